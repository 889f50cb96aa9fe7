package durable

import (
	"context"

	"google.golang.org/protobuf/proto"

	"github.com/pando-go/pando/clusterd"
	"github.com/pando-go/pando/clusterd/internal/entities/shardstate"
	"github.com/pando-go/pando/clusterd/slots"
)

// Row is a node's knowledge of one shard.
type Row struct {
	Shard       int
	First, Last uint16 // the shard's first and last slot
	// Epoch is the Raft term of the shard, which grows with every new primary. It is 0 if unknown.
	Epoch uint64
	// Primary is the address of the node that runs the shard's entities, or "" if none is known.
	Primary string
	// Replicas holds the sorted addresses of the other nodes that have a complete replica.
	Replicas []string
	// Voters is the number of complete replicas, including those on missing nodes. Each write needs a
	// majority of them. It is 0 if unknown.
	Voters int
	// Filling is the number of further replicas that are still catching up.
	Filling int
	// To is the address of the planned next primary, or "" unless the shard is moving.
	To string
}

// Table returns the rows of all shards, as far as this node knows.
func Table(n *clusterd.Node) ([]Row, error) {
	d, err := driverOf(n)
	if err != nil {
		return nil, err
	}
	rows := make([]Row, d.Runtime().Shards())
	for shard := range rows {
		rows[shard] = Row(d.Describe(shard))
	}
	return rows, nil
}

// RowOf returns the row of the shard that a slot is in.
func RowOf(n *clusterd.Node, slot uint16) (Row, error) {
	d, err := driverOf(n)
	if err != nil {
		return Row{}, err
	}
	return Row(d.Describe(d.Runtime().ShardOf(slot % slots.Count))), nil
}

// Keys returns the sorted ids of the entities of a kind in a slot. It reads the local replica, which
// may lag behind the primary, and returns [ErrNoReplica] if there is none.
func Keys(n *clusterd.Node, kind string, slot uint16) ([]string, error) {
	r, err := replicaOf(n, slot)
	if err != nil {
		return nil, err
	}
	return r.IDs(kind, slot), nil
}

// Count is like [Keys], but returns only the number of entities.
func Count(n *clusterd.Node, kind string, slot uint16) (int, error) {
	r, err := replicaOf(n, slot)
	if err != nil {
		return 0, err
	}
	return r.Count(kind, slot), nil
}

// Total returns the number of entities of a kind in the shards whose primary is this node or, if
// replicas is true, in all shards that this node stores.
func Total(n *clusterd.Node, kind string, replicas bool) (int, error) {
	d, err := driverOf(n)
	if err != nil {
		return 0, err
	}
	total := 0
	for shard := range d.Runtime().Shards() {
		if r := d.State(shard); r != nil && (replicas || d.Runtime().Router().Primary(shard) == n.System().Address()) {
			total += r.Total(kind)
		}
	}
	return total, nil
}

// Peek unmarshals the state of a [Stateful] from the local replica, and reports whether the entity has
// a state or a timer. The state may be stale. Peek returns [ErrNoReplica] if this node does not store
// the shard, and an error for a [Sourced].
func Peek(n *clusterd.Node, kind, id string, into proto.Message) (bool, error) {
	r, err := replicaOf(n, slots.Of(id))
	if err != nil {
		return false, err
	}
	rec := r.Get(shardstate.Key{Kind: kind, ID: id})
	if rec == nil {
		return false, nil
	}
	return true, rec.Read(into)
}

func replicaOf(n *clusterd.Node, slot uint16) (*shardstate.State, error) {
	d, err := driverOf(n)
	if err != nil {
		return nil, err
	}
	if r := d.State(d.Runtime().ShardOf(slot % slots.Count)); r != nil {
		return r, nil
	}
	return nil, ErrNoReplica
}

// Transfer makes the node at an address the primary of a slot's shard: a planned hand-off, in which
// no message is lost or handled twice. It may be called on any node that knows the primary and
// returns once the new primary is known here. The planner may move the shard again later.
// It returns [ErrNoReplica] if that node does not store the shard.
func Transfer(ctx context.Context, n *clusterd.Node, slot uint16, to string) error {
	d, err := driverOf(n)
	if err != nil {
		return err
	}
	return d.Transfer(ctx, d.Runtime().ShardOf(slot%slots.Count), to)
}
