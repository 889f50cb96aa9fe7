package layout

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"reflect"
	"slices"
	"time"

	"github.com/pando-go/pando/clusterd/internal/backend/raft/multiraft"
	"github.com/pando-go/pando/clusterd/internal/storage/storeformat"
	"github.com/pando-go/pando/clusterd/store"
	"github.com/pando-go/pando/seedjoin/member"
)

// ErrNotEmpty is matched by the error of [Restore] if a target store is not empty.
var ErrNotEmpty = errors.New("durable: the store is not empty")

// Restore fills empty stores from backups, under a new identity. See durable.Restore.
func Restore(ctx context.Context, into, copies []store.Store, progress func(done, all int)) error {
	old, err := identityOf(copies)
	if err != nil {
		return err
	}
	if len(into) == 0 {
		return errors.New("durable: there is no store to restore into")
	}
	protocol, err := newestProtocol(copies)
	if err != nil {
		return fmt.Errorf("durable: %w", err)
	}
	for i, s := range into {
		if reflect.ValueOf(s).Comparable() && slices.Contains(into[:i], s) {
			return fmt.Errorf("durable: store %d is given twice", i+1)
		}
		if err := wantEmpty(s, nil, nil); err != nil {
			return fmt.Errorf("store %d: %w", i+1, err)
		}
	}
	renamed, err := kindsToRename(ctx, copies)
	if err != nil {
		return fmt.Errorf("durable: restore: %w", err)
	}
	ch := &Identity{Id: RandomID(), View: 1, Shards: old.GetShards(), Replicas: uint32(min(len(into), 3)), Open: true}
	ch.CreatedMs = max(uint64(time.Now().UnixMilli()), old.GetCreatedMs()+1)
	for range into {
		ch.Nodes = append(ch.Nodes, RandomID())
	}
	slices.Sort(ch.Nodes)
	for shard := range int(ch.GetShards()) {
		if err := ctx.Err(); err != nil {
			return err
		}
		if err := restoreShard(ctx, ch, shard, into, copies, renamed); err != nil {
			return fmt.Errorf("durable: restore: %w", err)
		}
		if progress != nil {
			progress(shard+1, int(ch.GetShards()))
		}
	}
	for i, s := range into { // last, because a store without an id cannot be opened
		if err := writeNow(s, ProtocolOp(max(protocol, member.MinProtocol)), store.Put(keyNode, nodeID(ch.GetNodes()[i])), IdentityOp(ch)); err != nil {
			return err
		}
	}
	return nil
}

// identityOf returns the store identity that all copies share. It ignores the copy of a node that has no
// shards yet.
func identityOf(copies []store.Store) (*Identity, error) {
	var first *Identity
	var firstName string
	for i, s := range copies {
		name := storeformat.CopyName(copies, i)
		ch, err := readIdentity(s)
		switch err := errors.Join(err, storeformat.Durable.Check(s)); {
		case err != nil:
			return nil, fmt.Errorf("durable: %w", storeformat.CopyError(copies, i, err))
		case !ch.GetOpen():
			if wantEmpty(s, []byte{tagHard}, []byte{tagHard + 1}) != nil {
				return nil, fmt.Errorf("durable: copy %s has shards of an unknown cluster: it is damaged, or its restore did not end", name)
			}
		case first == nil:
			first, firstName = ch, name
		case ch.GetId() != first.GetId():
			return nil, fmt.Errorf("copies %s and %s: %w", firstName, name, ErrForeignStore)
		}
	}
	if first == nil {
		return nil, errors.New("durable: there is no copy with shards: the backups are from nodes that never joined a cluster")
	}
	return first, nil
}

func wantEmpty(s store.Store, from, to []byte) error {
	return s.Range(from, to, func(_, _ []byte) error { return ErrNotEmpty })
}

// restoreShard writes the newest copy of a shard into the stores of its first replicas.
func restoreShard(ctx context.Context, ch *Identity, shard int, into, copies []store.Store, renamed []string) error {
	best, err := newestOf(copies, uint32(shard))
	if err != nil {
		return err
	}
	members := slices.Sorted(slices.Values(FirstMembers(ch, shard)))
	// A store with a hard state but no id does not open, so an interrupted restore cannot pass for a new store.
	head := new(Layout).Ops(nil, multiraft.Write{Shard: uint32(shard), Group: GroupID(ch), Hard: true})
	write := func(ops []store.Op) (err error) {
		ops, head = append(head, ops...), nil
		for i, id := range ch.GetNodes() {
			if err == nil && slices.Contains(members, id) {
				err = into[i].Apply(ops, false) // the last step of the restore syncs
			}
		}
		return cmp.Or(err, ctx.Err())
	}
	return best.use(ch.GetShards(), renamed, func(f *FrozenShard) error { return f.encode(GroupID(ch), members, write) })
}
