package durable

import (
	"encoding/binary"
	"fmt"
	"slices"

	"google.golang.org/protobuf/proto"

	"github.com/pando-go/pando/clusterd/internal/storeformat"
	"github.com/pando-go/pando/clusterd/sharding/durable/internal/durablepb"
	"github.com/pando-go/pando/clusterd/sharding/internal/multiraft"
	"github.com/pando-go/pando/clusterd/store"
)

// This file says where things stand in a store. A key is a letter, then for all
// but "m" the shard, so that what belongs together stands together:
//
//	m node                  this store's id in its groups
//	m charter               the identity of the cluster's store
//	m protocol…             the version that all this needs; none is 1
//	h SHARD                 group, term, vote, commit
//	s SHARD                 which snapshot is current
//	e SHARD INDEX           an entry of the log
//	p SHARD FROM INDEX OFF  a piece of a snapshot, taken here (t) or received (r)
//
// Numbers are big-endian, so that their order is that of the keys. Values that can be
// large, or are more than a number, have a checksum.

var (
	keyNode     = []byte(storeformat.Durable)
	keyIdentity = []byte("mcharter")
)

const (
	tagHard     = 'h'
	tagSnapshot = 's'
	tagEntry    = 'e'
	tagPart     = 'p'

	takenHere = 't'
	received  = 'r'
)

// A snapshot is cut into parts for the store. bbolt needs one run of free pages for two to four
// neighboring values, even to delete. Large parts leave long runs behind, which large entries need.
// Small parts are for a full file, which has few of those.
const partSize, smallPartSize = 64 << 10, 8<<10 - 64

// putParts stores the bytes that a snapshot has at an offset.
func putParts(ops []store.Op, shard uint32, id snapshotID, offset uint64, data []byte, diskFull bool) []store.Op {
	size := partSize
	if diskFull {
		size = smallPartSize
	}
	for part := range slices.Chunk(data, size) {
		ops = append(ops, store.Put(partKey(shard, id.from, id.index, offset), part))
		offset += uint64(len(part))
	}
	return ops
}

// nodeID is the value of keyNode.
func nodeID(id uint64) []byte { return binary.BigEndian.AppendUint64(nil, id) }

func shardKey(tag byte, shard uint32) []byte {
	return binary.BigEndian.AppendUint32([]byte{tag}, shard)
}

func entryKey(shard uint32, index uint64) []byte {
	return binary.BigEndian.AppendUint64(shardKey(tagEntry, shard), index)
}

func partKey(shard uint32, from byte, index, offset uint64) []byte {
	k := append(shardKey(tagPart, shard), from)
	return binary.BigEndian.AppendUint64(binary.BigEndian.AppendUint64(k, index), offset)
}

// partsOf is the range of the pieces of one snapshot.
func partsOf(shard uint32, from byte, index uint64) (first, end []byte) {
	return partKey(shard, from, index, 0), partKey(shard, from, index+1, 0)
}

func shardOfKey(k []byte) uint32 { return binary.BigEndian.Uint32(k[1:]) }

// snapshotID names a snapshot of a shard.
type snapshotID struct {
	index uint64
	from  byte
}

// dropParts deletes the pieces of all snapshots of a shard with an index below
// limit, or all if that is 0, but those of keep.
func dropParts(ops []store.Op, shard uint32, limit uint64, keep snapshotID) []store.Op {
	for _, from := range []byte{takenHere, received} {
		first, end := partKey(shard, from, 0, 0), shardKey(tagPart, shard)
		if end = append(end, from+1); limit != 0 {
			end = partKey(shard, from, limit, 0)
		}
		if keep.from != from || limit != 0 && keep.index >= limit {
			ops = append(ops, store.DeleteRange(first, end))
			continue
		}
		head, tail := partsOf(shard, from, keep.index)
		ops = append(ops, store.DeleteRange(first, head), store.DeleteRange(tail, end))
	}
	return ops
}

// layout turns the groups' writes into operations of the store. It knows each shard's current
// snapshot. The shell owns it.
type layout struct {
	current  map[uint32]snapshotID
	diskFull bool
}

func (l *layout) ops(ops []store.Op, w multiraft.Write) []store.Op {
	shard := w.Shard
	if w.Destroy {
		delete(l.current, shard)
		ops = append(dropParts(ops, shard, 0, snapshotID{}),
			store.Delete(shardKey(tagSnapshot, shard)), dropEntries(shard, 0))
	}
	if p := w.Part; p != nil {
		if p.Offset == 0 {
			ops = l.stage(ops, shard)
		}
		ops = putParts(ops, shard, snapshotID{p.Index, received}, p.Offset, p.Data, l.diskFull)
	}
	if w.Install != nil {
		ops = append(ops, dropEntries(shard, 0))
		ops = l.setCurrent(ops, shard, w.Install, received)
		ops = dropParts(ops, shard, 0, l.current[shard])
	}
	if w.Taken != nil {
		ops = l.setCurrent(ops, shard, w.Taken, takenHere)
	}
	if w.Hard {
		k := shardKey(tagHard, shard)
		ops = append(ops, store.Put(k, storeformat.Marshal(k, &durablepb.Hard{
			Group: w.Group, Term: w.Term, Vote: w.Vote, Commit: w.Commit,
		})))
	}
	if len(w.Entries) > 0 {
		ops = append(ops, dropEntries(shard, w.Entries[0].Index))
		for _, e := range w.Entries {
			k := entryKey(shard, e.Index)
			ops = append(ops, store.Put(k, entryRecord(k, e)))
		}
	}
	if w.Compact > 0 {
		ops = append(ops, store.DeleteRange(entryKey(shard, 0), entryKey(shard, w.Compact)))
	}
	return ops
}

// stage makes room for a snapshot that begins to arrive: whatever arrived before
// it goes, unless it is the current one.
func (l *layout) stage(ops []store.Op, shard uint32) []store.Op {
	first, end := partKey(shard, received, 0, 0), append(shardKey(tagPart, shard), received+1)
	if keep := l.current[shard]; keep.from == received {
		head, tail := partsOf(shard, received, keep.index)
		return append(ops, store.DeleteRange(first, head), store.DeleteRange(tail, end))
	}
	return append(ops, store.DeleteRange(first, end))
}

func (l *layout) setCurrent(ops []store.Op, shard uint32, m *multiraft.SnapshotMeta, from byte) []store.Op {
	l.current[shard] = snapshotID{m.Index, from}
	k := shardKey(tagSnapshot, shard)
	return append(ops, store.Put(k, storeformat.Marshal(k, &durablepb.Snapshot{
		Index: m.Index, Term: m.Term, Voters: m.Voters, Learners: m.Learners, Size: m.Size, Taken: from == takenHere,
	})))
}

// dropEntries deletes the log from an index on.
func dropEntries(shard uint32, index uint64) store.Op {
	return store.DeleteRange(entryKey(shard, index), shardKey(tagEntry, shard+1))
}

// entryHead is what stands before an entry's data: the term and the kind.
const entryHead = 9

func entryRecord(k []byte, e multiraft.Entry) []byte {
	b := make([]byte, entryHead, entryHead+storeformat.SumSize+len(e.Data))
	binary.BigEndian.PutUint64(b, e.Term)
	b[entryHead-1] = byte(e.Kind)
	if len(e.Data) == 0 {
		return b
	}
	b = append(b[:entryHead+storeformat.SumSize], e.Data...)
	storeformat.Seal(b[entryHead:], k, b[:entryHead])
	return b
}

func parseEntry(k, b []byte) (e multiraft.Entry, err error) {
	if len(k) != 13 || len(b) < entryHead {
		return e, storeformat.ErrChecksum
	}
	head := b[:entryHead]
	e = multiraft.Entry{Index: binary.BigEndian.Uint64(k[5:]), Term: binary.BigEndian.Uint64(head), Kind: multiraft.Kind(head[8])}
	data, err := storeformat.Unseal(b[entryHead:], k, head)
	e.Data = append([]byte(nil), data...)
	return e, err
}

// marshal encodes what this package has made; that cannot fail.
func marshal(m proto.Message) []byte {
	b, err := proto.Marshal(m)
	if err != nil {
		panic("durable: " + err.Error())
	}
	return b
}

// loaded is what a store holds at the start.
type loaded struct {
	node     uint64 // 0 = none yet
	identity *storeIdentity
	stored   []multiraft.Stored
	layout   layout
}

// load reads a store.
func load(s store.Store) (*loaded, error) {
	if err := storeformat.Durable.Check(s); err != nil {
		return nil, err
	}
	l := &loaded{layout: layout{current: map[uint32]snapshotID{}}}
	at := map[uint32]int{}
	of := func(k []byte) (*multiraft.Stored, error) {
		if len(k) < 5 {
			return nil, fmt.Errorf("key %q", k)
		}
		shard := shardOfKey(k)
		if i, ok := at[shard]; ok {
			return &l.stored[i], nil
		}
		at[shard] = len(l.stored)
		l.stored = append(l.stored, multiraft.Stored{Shard: shard})
		return &l.stored[at[shard]], nil
	}
	err := s.Range(nil, []byte{tagPart}, func(k, v []byte) error { return l.read(k, v, of) })
	if err == nil {
		err = s.Range([]byte{tagPart + 1}, nil, func(k, v []byte) error { return l.read(k, v, of) })
	}
	if err != nil {
		return nil, fmt.Errorf("store: %w", storeformat.NodeError(err))
	}
	return l, nil
}

func (l *loaded) read(k, v []byte, of func([]byte) (*multiraft.Stored, error)) error {
	switch {
	case string(k) == string(keyNode) && len(v) == 8:
		l.node = binary.BigEndian.Uint64(v)
		return nil
	case string(k) == string(keyProtocol):
		return nil
	case string(k) == string(keyIdentity):
		l.identity = new(storeIdentity)
		return storeformat.Unmarshal(k, v, l.identity)
	}
	s, err := of(k)
	if err != nil {
		return err
	}
	switch k[0] {
	case tagHard:
		var h durablepb.Hard
		err = storeformat.Unmarshal(k, v, &h)
		s.Group, s.Term, s.Vote, s.Commit = h.GetGroup(), h.GetTerm(), h.GetVote(), h.GetCommit()
	case tagSnapshot:
		var m durablepb.Snapshot
		err = storeformat.Unmarshal(k, v, &m)
		s.Snapshot = multiraft.SnapshotMeta{Index: m.GetIndex(), Term: m.GetTerm(), Voters: m.GetVoters(), Learners: m.GetLearners(), Size: m.GetSize()}
		from := byte(received)
		if m.GetTaken() {
			from = takenHere
		}
		l.layout.current[s.Shard] = snapshotID{m.GetIndex(), from}
	case tagEntry:
		var e multiraft.Entry
		e, err = parseEntry(k, v)
		s.Entries = append(s.Entries, e)
	default:
		return fmt.Errorf("key %q", k)
	}
	if err != nil {
		return fmt.Errorf("record %q: %w", k, err)
	}
	return nil
}

// readWholeSnapshot returns a snapshot, which must have the given size.
func readWholeSnapshot(s store.Store, shard uint32, id snapshotID, size uint64) ([]byte, error) {
	data, err := readSnapshot(s, shard, id.from, id.index, 0, int(size))
	if err == nil && uint64(len(data)) != size {
		err = fmt.Errorf("snapshot %d has %d bytes, want %d", id.index, len(data), size)
	}
	return data, err
}

// readSnapshot returns up to max bytes of a snapshot from an offset on.
func readSnapshot(s store.Store, shard uint32, from byte, index, offset uint64, max int) ([]byte, error) {
	var out []byte
	start := offset - min(offset, maxPart)
	next := uint64(0)
	err := s.Range(partKey(shard, from, index, start), partKey(shard, from, index, offset+uint64(max)), func(k, v []byte) error {
		at := binary.BigEndian.Uint64(k[14:])
		end := at + uint64(len(v))
		if end <= offset {
			return nil
		}
		if len(out) == 0 {
			next = offset
		}
		if at > next {
			return fmt.Errorf("snapshot %d of shard %d has a hole at %d", index, shard, next)
		}
		out = append(out, v[next-at:]...)
		next = end
		return nil
	})
	if len(out) > max {
		out = out[:max]
	}
	return out, err
}

// maxPart is more than any piece of a snapshot has.
const maxPart = 4 << 20
