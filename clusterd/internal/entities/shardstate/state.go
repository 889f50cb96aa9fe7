package shardstate

import (
	"fmt"
	"maps"
	"slices"
	"sync"

	"github.com/pando-go/pando/clusterd/internal/entities/durablepb"
	"github.com/pando-go/pando/clusterd/internal/entities/nocopy"
	"github.com/pando-go/pando/clusterd/internal/primitives/pqueue"
	"github.com/pando-go/pando/clusterd/slots"
)

// State is the state of one shard: what follows from its log up to the entry
// that was applied last. All members of the group that have applied the same
// entries have the same.
//
// The commands of a run, which is one unbroken period in which a shard actor serves the shard, count from 1. One
// that does not follow its predecessor is skipped by everybody: a primary sends
// changes before the earlier ones are known to be in the log, and if one of them
// got lost, those built on it must not count.
type State struct {
	first uint16 // the shard's first slot
	span  int    // how many slots it has

	partial bool // see NewPartial
	inRows  bool // it is partial, and belongs to a replica of the embedded backend
	epoch   int64

	mu       sync.RWMutex
	run      uint64
	seq      uint64
	kinds    map[string]*table
	cache    cache
	bytes    int // what the entities take
	overhead int // the sum of Record.overhead and inbound.heapBytes
	timers   pqueue.Queue[*Timer]
	firing   map[*Timer]struct{} // whose messages are being handled
	out      outbox
	in       map[uint32]*inbound // by the sending shard

	ledger Ledger
	feed   feed
	names  nameCounts // of typed states and timers
	tasks  int        // the timers that stand for tasks

	// Both are nil unless inRows is set.
	rows    *totals
	journal Journal

	unknown unknownTypes
}

// table has the entities of one kind in a shard.
type table struct {
	slots []map[string]*Record // by slot, from the shard's first
	count int
}

func New(first uint16, span int) *State {
	st := &State{first: first, span: span, kinds: map[string]*table{}, firing: map[*Timer]struct{}{}, out: newOutbox(span), names: nameCounts{}, in: map[uint32]*inbound{}}
	st.out.parkedBy = parkedIndex{first: int(first), span: span}
	return st
}

// Apply carries out a command of the log, which it may keep. It reports whether it counted.
func (st *State) Apply(data []byte) (run, seq uint64, ok bool, err error) {
	var cmd durablepb.Command
	if err := nocopy.Unmarshal(data, &cmd, len(data)); err != nil {
		return 0, 0, false, fmt.Errorf("command: %w", err)
	}
	return cmd.GetRun(), cmd.GetSeq(), st.Commit(&cmd), nil
}

// Commit carries out a command, which it keeps parts of.
func (st *State) Commit(cmd *durablepb.Command) (ok bool) {
	st.mu.Lock()
	defer st.mu.Unlock()
	if !st.isNext(cmd) {
		return false
	}
	st.run, st.seq = cmd.GetRun(), cmd.GetSeq()
	for _, ch := range cmd.GetChanges() {
		st.put(Key{ch.GetKind(), ch.GetId()}, ch)
	}
	st.ledger.Apply(cmd.GetLedger())
	if st.inRows && cmd.Feed != nil {
		st.rows.changeFeed(cmd.Feed, st.feed.state.GetTrimmed())
	}
	st.bytes += st.feed.apply(cmd.GetFeed())
	for _, m := range cmd.GetConfirmed() {
		st.bytes -= st.out.confirm(Key{m.GetKind(), m.GetId()}, m.GetNumber())
	}
	return true
}

// IsNext reports whether a command would count.
func (st *State) IsNext(cmd *durablepb.Command) bool {
	st.mu.RLock()
	defer st.mu.RUnlock()
	return st.isNext(cmd)
}

func (st *State) isNext(cmd *durablepb.Command) bool {
	return cmd.GetRun() > st.run && cmd.GetSeq() == 1 || cmd.GetRun() == st.run && cmd.GetSeq() == st.seq+1
}

// put changes one entity. Callers hold the lock.
func (st *State) put(k Key, ch *durablepb.Change) {
	at := int(slots.Of(k.ID)) - int(st.first)
	if at < 0 || at >= st.span {
		return // not of this shard: no primary of ours proposes that
	}
	st.applySends(k, ch)
	if st.partial && IsTyped(k.Kind) {
		st.putCached(k, ch)
		if st.inRows && ChangesRecord(ch) {
			st.rows.changeEntity(k, ch)
		}
		return
	}
	t := st.kinds[k.Kind]
	if t == nil {
		t = &table{slots: make([]map[string]*Record, st.span)}
		st.kinds[k.Kind] = t
	}
	m := t.slots[at]
	before := m[k.ID]
	next := before.with(ch)
	if IsTyped(k.Kind) {
		st.countTyped(k.Kind, before, next, ch)
	} else {
		st.unknown.noteChange(ch, next)
	}
	if st.inRows && ChangesRecord(ch) {
		st.rows.residentTimers += next.TimerCount() - before.TimerCount()
		st.journal.Record(ch, before, next)
	}
	st.updateTimers(before, next, ch.GetTimers())
	st.bytes += next.Size(k) - before.Size(k)
	st.overhead += next.overhead() - before.overhead()
	switch {
	case next == nil && before != nil:
		delete(m, k.ID)
		t.count--
	case next != nil:
		if m == nil {
			m = map[string]*Record{}
			t.slots[at] = m
		}
		if before == nil {
			t.count++
		}
		m[k.ID] = next
	}
}

// Get returns an entity's state, nil if it has none.
func (st *State) Get(k Key) *Record {
	st.mu.RLock()
	defer st.mu.RUnlock()
	if st.partial && IsTyped(k.Kind) {
		return st.cache.records[k]
	}
	t := st.kinds[k.Kind]
	if t == nil {
		return nil
	}
	return t.slots[slots.Of(k.ID)-st.first][k.ID]
}

// IDs returns the ids of a kind in a slot, sorted.
func (st *State) IDs(kind string, slot uint16) []string {
	st.mu.RLock()
	defer st.mu.RUnlock()
	t := st.kinds[kind]
	if t == nil {
		return nil
	}
	return slices.Sorted(maps.Keys(t.slots[slot-st.first]))
}

// Count returns how many entities of a kind a slot has.
func (st *State) Count(kind string, slot uint16) int {
	st.mu.RLock()
	defer st.mu.RUnlock()
	t := st.kinds[kind]
	if t == nil {
		return 0
	}
	return len(t.slots[slot-st.first])
}

// Size returns about how many bytes the shard's state has.
func (st *State) Size() int {
	st.mu.RLock()
	defer st.mu.RUnlock()
	return st.bytes + st.ledger.SessionBytes + st.ledger.KeyBytes
}

// Total returns how many entities of a kind the shard has.
func (st *State) Total(kind string) int {
	st.mu.RLock()
	defer st.mu.RUnlock()
	if st.inRows && IsTyped(kind) {
		return st.rows.entities[Name{Kind: kind}]
	}
	if t := st.kinds[kind]; t != nil {
		return t.count
	}
	return 0
}

// Keys returns all entities of a kind.
func (st *State) Keys(kind string) (list []Key) {
	st.mu.RLock()
	defer st.mu.RUnlock()
	if t := st.kinds[kind]; t != nil {
		for _, m := range t.slots {
			for id := range m { // order: up to the caller
				list = append(list, Key{kind, id})
			}
		}
	}
	return list
}

// LastRun returns the run of the newest command that was applied.
func (st *State) LastRun() uint64 {
	st.mu.RLock()
	defer st.mu.RUnlock()
	return st.run
}
