package layout

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"reflect"
	"slices"
	"time"

	"github.com/pando-go/pando/clusterd/internal/backend/raft/multiraft"
	"github.com/pando-go/pando/clusterd/internal/entities/durablepb"
	"github.com/pando-go/pando/clusterd/internal/entities/shardstate"
	"github.com/pando-go/pando/clusterd/internal/storeformat"
	"github.com/pando-go/pando/clusterd/slots"
	"github.com/pando-go/pando/clusterd/store"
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
	protocol := uint32(1)
	for i, s := range copies {
		version, err := ProtocolOf(s)
		if err != nil {
			return fmt.Errorf("durable: %w", storeformat.CopyError(copies, i, err))
		}
		protocol = max(protocol, version)
	}
	for i, s := range into {
		if reflect.ValueOf(s).Comparable() && slices.Contains(into[:i], s) {
			return fmt.Errorf("durable: store %d is given twice", i+1)
		}
		if err := wantEmpty(s, nil, nil); err != nil {
			return fmt.Errorf("store %d: %w", i+1, err)
		}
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
		if err := restoreShard(ch, shard, into, copies); err != nil {
			return fmt.Errorf("durable: restore: %w", err)
		}
		if progress != nil {
			progress(shard+1, int(ch.GetShards()))
		}
	}
	for i, s := range into { // the last step: without it the store is none
		if err := writeNow(s, ProtocolOp(protocol), store.Put(keyNode, nodeID(ch.GetNodes()[i])), IdentityOp(ch)); err != nil {
			return err
		}
	}
	return nil
}

// UncertainShards returns how many shards have so few copies that acknowledged writes may be
// missing. Copies from half of a shard's voters, rounded up, are enough. It returns an
// error if a shard is missing or damaged.
func UncertainShards(copies []store.Store) (shards int, err error) {
	ch, err := identityOf(copies)
	if err != nil {
		return 0, err
	}
	for shard := range ch.GetShards() {
		best, err := newestOf(copies, shard)
		if err != nil {
			return 0, err
		}
		if err := best.verifySnapshot(); err != nil {
			return 0, fmt.Errorf("shard %d: %w", shard, storeformat.CopyError(copies, best.position, err))
		}
		if newest, committed := best.stored.Voters(); !best.covers(newest) || !best.covers(committed) {
			shards++
		}
	}
	return shards, nil
}

// identityOf returns the store identity that all copies share. That of a node which has got no
// shards yet has nothing to add, and does not spoil the others.
func identityOf(copies []store.Store) (*Identity, error) {
	var first *Identity
	var firstName string
	for i, s := range copies {
		ch, name := new(Identity), storeformat.CopyName(copies, i)
		err := s.Range(keyIdentity, append(bytes.Clone(keyIdentity), 0), func(k, v []byte) error { return storeformat.Unmarshal(k, v, ch) })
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
func restoreShard(ch *Identity, shard int, into, copies []store.Store) error {
	best, err := newestOf(copies, uint32(shard))
	if err != nil {
		return err
	}
	message, err := best.state(slots.Count / int(ch.GetShards()))
	if err != nil {
		return storeformat.CopyError(copies, best.position, err)
	}
	state := storeformat.Marshal(nil, message)
	members := FirstMembers(ch, shard)
	meta := multiraft.SnapshotMeta{Index: best.index, Term: best.term, Voters: slices.Sorted(slices.Values(members)), Size: uint64(len(state))}
	for i, id := range ch.GetNodes() {
		if !slices.Contains(members, id) {
			continue
		}
		if err := writeShard(into[i], uint32(shard), GroupID(ch), meta, state); err != nil {
			return err
		}
	}
	return nil
}

// newestOf returns the newest copy of a shard.
func newestOf(copies []store.Store, shard uint32) (best *storedShard, err error) {
	nodes := map[string]bool{} // two backups of one node are one copy
	for i, s := range copies {
		c, err := readShard(s, shard)
		if err != nil {
			return nil, fmt.Errorf("shard %d: %w", shard, storeformat.CopyError(copies, i, err))
		}
		if c == nil {
			continue
		}
		err = s.Range(keyNode, append(bytes.Clone(keyNode), 0), func(_, id []byte) error { nodes[string(id)] = true; return nil })
		if err != nil {
			return nil, fmt.Errorf("shard %d: %w", shard, storeformat.CopyError(copies, i, err))
		}
		if best == nil || best.olderThan(c) {
			best, c.position = c, i
		}
	}
	if best == nil {
		return nil, fmt.Errorf("no copy has shard %d: add the copies of more nodes", shard)
	}
	best.nodes = nodes
	return best, nil
}

// covers tells whether there are copies of half of these voters. Others took no part in what
// the voters acknowledged.
func (c *storedShard) covers(voters []uint64) bool {
	missing := slices.DeleteFunc(slices.Clone(voters), func(id uint64) bool { return c.nodes[string(nodeID(id))] })
	return len(missing) <= len(voters)/2
}

// writeShard writes a replica that has a snapshot and no log.
func writeShard(s store.Store, shard uint32, group uint64, meta multiraft.SnapshotMeta, state []byte) error {
	l := Layout{Current: map[uint32]SnapshotID{}}
	for at := 0; at < len(state); at += restoreBatchBytes {
		ops := PutParts(nil, shard, SnapshotID{Index: meta.Index, From: Received}, uint64(at), state[at:min(at+restoreBatchBytes, len(state))], false)
		if err := s.Apply(ops, false); err != nil {
			return err
		}
	}
	return s.Apply(l.Ops(nil, multiraft.Write{
		Shard: shard, Group: group, Install: &meta, Hard: true, Term: meta.Term, Commit: meta.Index,
	}), true)
}

// restoreBatchBytes is how many bytes of a snapshot are written at once.
const restoreBatchBytes = 1 << 20

// storedShard is one copy of a shard.
type storedShard struct {
	from        store.Store
	position    int // of from among the copies, if this is the newest
	stored      multiraft.Stored
	snapshot    SnapshotID
	term, index uint64          // where its log ends
	nodes       map[string]bool // that have a copy, if this is the newest
}

// readShard returns nil if the store has no copy.
func readShard(s store.Store, shard uint32) (*storedShard, error) {
	l := Contents{Layout: Layout{Current: map[uint32]SnapshotID{}}}
	c := &storedShard{from: s, stored: multiraft.Stored{Shard: shard}}
	of := func([]byte) (*multiraft.Stored, error) { return &c.stored, nil }
	for _, tag := range []byte{tagHard, tagSnapshot, tagEntry} {
		err := s.Range(shardKey(tag, shard), shardKey(tag, shard+1), func(k, v []byte) error { return l.read(k, v, of) })
		if err != nil {
			return nil, err
		}
	}
	meta := c.stored.Snapshot
	if meta.Index == 0 {
		return nil, nil
	}
	c.snapshot, c.term, c.index = l.Layout.Current[shard], meta.Term, meta.Index
	if n := len(c.stored.Entries); n > 0 && c.stored.Entries[n-1].Index > meta.Index {
		c.term, c.index = c.stored.Entries[n-1].Term, c.stored.Entries[n-1].Index
	}
	return c, nil
}

// olderThan compares logs as an election does: the newer one has all that was committed
// in the other.
func (c *storedShard) olderThan(o *storedShard) bool {
	return c.term < o.term || c.term == o.term && c.index < o.index
}

// verifySnapshot checks the snapshot's size and checksum. readShard has checked the log.
func (c *storedShard) verifySnapshot() error {
	data, err := readWholeSnapshot(c.from, c.stored.Shard, c.snapshot, c.stored.Snapshot.Size)
	if err == nil {
		_, err = storeformat.Unseal(data)
	}
	return err
}

// state carries out the log on the snapshot. The end of the log may never have been
// acknowledged; as after any failure, it counts if nobody knows better.
func (c *storedShard) state(span int) (*durablepb.Shard, error) {
	st := shardstate.New(uint16(int(c.stored.Shard)*span), span)
	meta := c.stored.Snapshot
	if meta.Size > 0 {
		if err := LoadState(st, c.from, c.stored.Shard, c.snapshot, meta.Size); err != nil {
			return nil, err
		}
	}
	for _, e := range c.stored.Entries {
		if e.Index <= meta.Index || e.Kind != multiraft.Command || len(e.Data) == 0 {
			continue
		}
		if _, _, _, err := st.Apply(e.Data); err != nil {
			return nil, fmt.Errorf("entry %d: %w", e.Index, err)
		}
	}
	return st.Freeze().Message(), nil
}
