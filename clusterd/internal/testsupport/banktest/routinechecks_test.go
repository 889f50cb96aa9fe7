package banktest

import (
	"context"
	"slices"

	"google.golang.org/protobuf/types/known/wrapperspb"

	"github.com/pando-go/pando/clusterd/sharding/durable"
)

// shardTable returns the row that each shard's primary has, or else the newest row on a running node.
func (r *routine) shardTable() (table [routineShards]durable.Row) {
	for _, i := range r.running {
		rows, _ := durable.Table(r.Node(i)) // a node without a table adds nothing
		for shard, row := range rows {
			if best := table[shard].Epoch; row.Epoch > best || row.Epoch == best && row.Primary == r.Address(i) {
				table[shard] = row
			}
		}
	}
	return table
}

// holders returns the running nodes that vote in a shard.
func (r *routine) holders(row durable.Row) []int {
	return slices.DeleteFunc(slices.Clone(r.running), func(i int) bool {
		return r.Address(i) != row.Primary && !slices.Contains(row.Replicas, r.Address(i))
	})
}

// replicated reports whether every shard has all its replicas on running nodes, and none is moving.
func (r *routine) replicated() bool {
	for _, row := range r.shardTable() {
		if row.Voters != replicas || len(r.holders(row)) != replicas || row.Filling > 0 {
			return false
		}
	}
	return true
}

func (r *routine) awaitReplicas() {
	r.T.Helper()
	r.await("every shard has all its replicas", r.replicated)
}

// checkCrash checks that any one crash leaves every shard available. If a shard seems to need some node for
// its majority, it crashes that one. Otherwise it sometimes crashes a random node.
func (r *routine) checkCrash() {
	r.T.Helper()
	victim, crash := r.shuffled()[0], r.rnd.IntN(3) == 0
	for _, row := range r.shardTable() {
		if holders := r.holders(row); len(holders) > 0 && len(holders)-1 <= row.Voters/2 {
			victim, crash = holders[0], true
		}
	}
	if crash {
		r.crashAndRestart(victim)
	}
}

func (r *routine) crashAndRestart(i int) {
	r.T.Helper()
	r.crash(i)
	r.checkAvailable()
	r.start(i)
	r.awaitHealthy()
}

// checkAvailable writes to every shard.
func (r *routine) checkAvailable() {
	r.T.Helper()
	ctx, cancel := context.WithTimeout(r.T.Context(), callTimeout)
	defer cancel()
	for shard := range routineShards {
		if err := putBlob.Call(ctx, r.caller(shard), idIn(shard, "probe"), wrapperspb.Bytes([]byte(timestamp()))); err != nil {
			r.fatalf("shard %d is unavailable with nodes %v: %v", shard, r.running, err)
		}
	}
}
