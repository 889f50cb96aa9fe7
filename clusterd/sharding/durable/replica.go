package durable

import (
	"bytes"
	"errors"
	"fmt"
	"maps"
	"slices"
	"sync"

	"github.com/pando-go/pando/clusterd/internal/pqueue"
	"github.com/pando-go/pando/clusterd/internal/storeformat"
	"github.com/pando-go/pando/clusterd/sharding/durable/internal/durablepb"
	"github.com/pando-go/pando/clusterd/sharding/internal/nocopy"
	"github.com/pando-go/pando/clusterd/slots"
	"github.com/pando-go/pando/clusterd/store"
)

// replica is the state of one shard: what follows from its log up to the entry
// that was applied last. All members of the group that have applied the same
// entries have the same.
//
// The commands of a run, which is one unbroken period in which a home serves the shard, count from 1. One
// that does not follow its predecessor is skipped by everybody: a primary sends
// changes before the earlier ones are known to be in the log, and if one of them
// got lost, those built on it must not count.
type replica struct {
	first uint16 // the shard's first slot
	span  int    // how many slots it has

	mu     sync.RWMutex
	run    uint64
	seq    uint64
	kinds  map[string]*table
	bytes  int // what the entities take
	timers pqueue.Queue[*timer]
	firing map[*timer]struct{} // whose messages are being handled
	out    outbox
	in     map[uint32]*inbound // by the sending shard

	unknown     unknownTypes
	hostedKinds int // how many of kinds the shell has found in the program
}

// table has the entities of one kind in a shard.
type table struct {
	slots []map[string]*record // by slot, from the shard's first
	count int
}

func newReplica(first uint16, span int) *replica {
	return &replica{first: first, span: span, kinds: map[string]*table{}, firing: map[*timer]struct{}{}, out: newOutbox(), in: map[uint32]*inbound{}}
}

// apply carries out a command of the log, which it may keep. It reports whether it counted.
func (r *replica) apply(data []byte) (run, seq uint64, ok bool, err error) {
	var cmd durablepb.Command
	if err := nocopy.Unmarshal(data, &cmd, len(data)); err != nil {
		return 0, 0, false, fmt.Errorf("command: %w", err)
	}
	return cmd.GetRun(), cmd.GetSeq(), r.commit(&cmd), nil
}

// commit carries out a command, which it keeps parts of.
func (r *replica) commit(cmd *durablepb.Command) (ok bool) {
	r.mu.Lock()
	defer r.mu.Unlock()
	switch {
	case cmd.GetRun() > r.run:
		ok = cmd.GetSeq() == 1
	case cmd.GetRun() == r.run:
		ok = cmd.GetSeq() == r.seq+1
	}
	if !ok {
		return false
	}
	r.run, r.seq = cmd.GetRun(), cmd.GetSeq()
	for _, ch := range cmd.GetChanges() {
		r.put(key{ch.GetKind(), ch.GetId()}, ch)
	}
	for _, m := range cmd.GetConfirmed() {
		r.bytes -= r.out.confirm(key{m.GetKind(), m.GetId()}, m.GetNumber())
	}
	return true
}

// put changes one entity. Callers hold the lock.
func (r *replica) put(k key, ch *durablepb.Change) {
	at := int(slots.Of(k.id)) - int(r.first)
	if at < 0 || at >= r.span {
		return // not of this shard: no primary of ours proposes that
	}
	r.applySends(k, ch)
	t := r.kinds[k.kind]
	if t == nil {
		t = &table{slots: make([]map[string]*record, r.span)}
		r.kinds[k.kind] = t
	}
	m := t.slots[at]
	before := m[k.id]
	next := before.with(ch)
	r.unknown.noteChange(ch, next)
	r.updateTimers(before, next, ch.GetTimers())
	r.bytes += next.size(k) - before.size(k)
	switch {
	case next == nil && before != nil:
		delete(m, k.id)
		t.count--
	case next != nil:
		if m == nil {
			m = map[string]*record{}
			t.slots[at] = m
		}
		if before == nil {
			t.count++
		}
		m[k.id] = next
	}
}

// get returns an entity's state, nil if it has none.
func (r *replica) get(k key) *record {
	r.mu.RLock()
	defer r.mu.RUnlock()
	t := r.kinds[k.kind]
	if t == nil {
		return nil
	}
	return t.slots[slots.Of(k.id)-r.first][k.id]
}

// ids returns the ids of a kind in a slot, sorted.
func (r *replica) ids(kind string, slot uint16) []string {
	r.mu.RLock()
	defer r.mu.RUnlock()
	t := r.kinds[kind]
	if t == nil {
		return nil
	}
	return slices.Sorted(maps.Keys(t.slots[slot-r.first]))
}

// count returns how many entities of a kind a slot has.
func (r *replica) count(kind string, slot uint16) int {
	r.mu.RLock()
	defer r.mu.RUnlock()
	t := r.kinds[kind]
	if t == nil {
		return 0
	}
	return len(t.slots[slot-r.first])
}

// size returns about how many bytes the shard's state has.
func (r *replica) size() int {
	r.mu.RLock()
	defer r.mu.RUnlock()
	return r.bytes
}

// total returns how many entities of a kind the shard has.
func (r *replica) total(kind string) int {
	r.mu.RLock()
	defer r.mu.RUnlock()
	if t := r.kinds[kind]; t != nil {
		return t.count
	}
	return 0
}

// frozen is a replica at one moment, to be written out without holding it up.
type frozen struct {
	run, seq uint64
	kinds    []frozenKind
	mail     *durablepb.Shard // what was sent and taken
}

type frozenKind struct {
	name    string
	ids     []string
	records []*record
}

// freeze takes the state as it is. Records never change, so it copies pointers.
func (r *replica) freeze() *frozen {
	r.mu.RLock()
	defer r.mu.RUnlock()
	f := &frozen{run: r.run, seq: r.seq, mail: r.snapshotSends()}
	for _, name := range slices.Sorted(maps.Keys(r.kinds)) {
		t := r.kinds[name]
		k := frozenKind{name: name, ids: make([]string, 0, t.count), records: make([]*record, 0, t.count)}
		for _, m := range t.slots {
			for id, rec := range m {
				k.ids = append(k.ids, id)
				k.records = append(k.records, rec)
			}
		}
		f.kinds = append(f.kinds, k)
	}
	return f
}

// message is the form in which it is stored and sent.
func (f *frozen) message() *durablepb.Shard {
	out := f.mail
	out.Run, out.Seq = f.run, f.seq
	for _, k := range f.kinds {
		kind := &durablepb.Kind{Name: k.name}
		for i, id := range k.ids {
			e := &durablepb.Entity{Id: id, State: k.records[i].state, Staged: k.records[i].staged}
			for _, ev := range k.records[i].events {
				e.Events = append(e.Events, &durablepb.Event{Type: ev.kind, Data: ev.data})
			}
			for _, t := range k.records[i].timers {
				e.Timers = append(e.Timers, t.message())
			}
			kind.Entities = append(kind.Entities, e)
		}
		out.Kinds = append(out.Kinds, kind)
	}
	return out
}

var errForeignEntity = errors.New("an entity of another shard")

// load replaces everything by a snapshot that is stored.
func (r *replica) load(s store.Store, shard uint32, id snapshotID, size uint64) error {
	data, err := readWholeSnapshot(s, shard, id, size)
	if err != nil {
		return err
	}
	return r.restore(data)
}

// restore replaces everything by a snapshot.
func (r *replica) restore(data []byte) error {
	var in durablepb.Shard
	if err := storeformat.Unmarshal(nil, data, &in); err != nil {
		return fmt.Errorf("shard: %w", err)
	}
	fresh := newReplica(r.first, r.span)
	for _, k := range in.GetKinds() {
		if err := fresh.putAll(k); err != nil {
			return err
		}
	}
	fresh.restoreSends(&in)
	r.mu.Lock()
	defer r.mu.Unlock()
	r.run, r.seq, r.kinds, r.bytes = in.GetRun(), in.GetSeq(), fresh.kinds, fresh.bytes
	r.timers, r.firing, r.out, r.in = fresh.timers, fresh.firing, fresh.out, fresh.in
	r.unknown, r.hostedKinds = fresh.unknown, 0
	return nil
}

// putAll adds entities of a snapshot to a replica that nobody else has yet.
func (r *replica) putAll(k *durablepb.Kind) error {
	for _, e := range k.GetEntities() {
		if at := int(slots.Of(e.GetId())) - int(r.first); at < 0 || at >= r.span {
			return fmt.Errorf("shard: %w: %q", errForeignEntity, e.GetId())
		}
		bare := e.State == nil && len(e.GetEvents())+len(e.GetStaged())+len(e.GetTimers()) > 0
		r.put(key{k.GetName(), e.GetId()}, &durablepb.Change{
			Kind: k.GetName(), Id: e.GetId(),
			Replace: !bare, State: e.GetState(), Events: e.GetEvents(), Part: bytes.Join(e.GetStaged(), nil), Timers: e.GetTimers(),
		})
	}
	return nil
}
