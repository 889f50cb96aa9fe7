package multiraft

import (
	"slices"

	"go.etcd.io/raft/v3/raftpb"
)

// A shard's stored log grows about as large as its state, but only a lagging replica needs entries
// that were already applied. So a replica evicts those from memory, and keeps their terms and sizes.
//
// For an evicted entry the Raft library gets a stub. The entry is read back only when a message with
// the stub is really sent: the library also builds many appends that send drops.

// evictedEntry is what stays in memory of an evicted entry.
type evictedEntry struct {
	term     uint64
	dataSize int
}

// stubType marks a stub. No log has entries of this type, and receivers reject them.
const stubType = raftpb.EntryConfChange

func isStub(e *raftpb.Entry) bool { return e.GetType() == stubType }

// evictApplied reduces the entries in memory to the shard's share of Limits.CacheBytes. The last
// applied entry stays: the library would take stubs at the end of the durable log for small entries,
// and add more to their message.
func (g *group) evictApplied() {
	if cfg := &g.m.cfg; g.m.evictsEntries() {
		g.storage.evict(g.applied, cfg.Limits.CacheBytes/cfg.Shards)
	}
}

// evictsEntries reports whether entries can be read back from the storage.
func (m *Machine) evictsEntries() bool { return !m.cfg.Volatile }

// evict removes the oldest entries before an index from memory, if they exceed limit bytes.
func (st *storage) evict(before uint64, limit int) {
	if st.cachedBytes <= limit {
		return
	}
	n, left := 0, st.cachedBytes
	for ; n < len(st.log) && st.log[n].GetIndex() < before && left > limit/2; n++ {
		e := st.log[n]
		left -= entrySize(e)
		st.evicted = append(st.evicted, evictedEntry{e.GetTerm(), len(e.GetData())})
	}
	if n > 0 {
		st.log, st.cachedBytes = slices.Clone(st.log[n:]), left // the library may still hold the old slice
	}
}

// stubs returns stubs for the evicted entries in [lo, hi).
func (st *storage) stubs(lo, hi uint64) []*raftpb.Entry {
	stubs := make([]*raftpb.Entry, 0, hi-lo)
	for i := lo; i < hi; i++ {
		stubs = append(stubs, &raftpb.Entry{Index: new(i), Term: new(st.termAt(i)), Type: stubType.Enum()})
	}
	return stubs
}
