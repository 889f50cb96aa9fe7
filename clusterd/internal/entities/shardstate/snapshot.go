package shardstate

import (
	"bytes"
	"cmp"
	"errors"
	"fmt"
	"maps"
	"slices"

	"google.golang.org/protobuf/proto"

	"github.com/pando-go/pando/clusterd/internal/entities/durablepb"
	"github.com/pando-go/pando/clusterd/slots"
)

// Frozen is a replica at one moment, to be written out without holding it up.
type Frozen struct {
	run, seq uint64
	kinds    []frozenKind
	mail     *durablepb.Shard // what was sent and taken
}

type frozenKind struct {
	name    string
	ids     []string
	records []*Record
}

// Freeze takes the state as it is. Records never change, so it copies pointers.
func (st *State) Freeze() *Frozen {
	st.mu.RLock()
	defer st.mu.RUnlock()
	f := &Frozen{run: st.run, seq: st.seq, mail: st.snapshotSends()}
	st.feed.snapshot(f.mail)
	for _, name := range slices.Sorted(maps.Keys(st.kinds)) {
		t := st.kinds[name]
		k := frozenKind{name: name, ids: make([]string, 0, t.count), records: make([]*Record, 0, t.count)}
		for _, m := range t.slots {
			for id, rec := range m { // order: the same
				k.ids = append(k.ids, id)
				k.records = append(k.records, rec)
			}
		}
		f.kinds = append(f.kinds, k)
	}
	return f
}

// Message is the form in which it is stored and sent.
func (f *Frozen) Message() *durablepb.Shard {
	out := f.mail
	out.Run, out.Seq = f.run, f.seq
	for _, k := range f.kinds {
		kind := &durablepb.Kind{Name: k.name}
		for i, id := range k.ids {
			e := &durablepb.Entity{Id: id, State: k.records[i].State, Staged: k.records[i].staged, Maps: k.records[i].Maps}
			for _, ev := range k.records[i].Events {
				e.Events = append(e.Events, &durablepb.Event{Type: ev.Type, Data: ev.Data})
			}
			for _, t := range k.records[i].Timers {
				e.Timers = append(e.Timers, t.encode())
			}
			kind.Entities = append(kind.Entities, e)
		}
		out.Kinds = append(out.Kinds, kind)
	}
	return out
}

var errForeignEntity = errors.New("an entity of another shard")

// Restore replaces the whole state with an encoded snapshot. The caller has verified its checksum.
func (st *State) Restore(data []byte) error {
	var in durablepb.Shard
	if err := proto.Unmarshal(data, &in); err != nil {
		return fmt.Errorf("shard: %w", err)
	}
	fresh := New(st.first, st.span)
	for _, k := range in.GetKinds() {
		if err := fresh.PutAll(k); err != nil {
			return err
		}
	}
	fresh.RestoreMetadata(&in)
	st.mu.Lock()
	defer st.mu.Unlock()
	st.run, st.seq, st.kinds, st.bytes = in.GetRun(), in.GetSeq(), fresh.kinds, fresh.bytes
	st.timers, st.firing, st.out, st.in = fresh.timers, fresh.firing, fresh.out, fresh.in
	st.ledger, st.names, st.tasks = fresh.ledger, fresh.names, fresh.tasks
	st.feed = fresh.feed
	st.unknown, st.overhead = fresh.unknown, fresh.overhead
	return nil
}

// PutAll adds entities of a snapshot to a replica that nobody else has yet.
func (st *State) PutAll(k *durablepb.Kind) error {
	for _, e := range k.GetEntities() {
		if at := int(slots.Of(e.GetId())) - int(st.first); at < 0 || at >= st.span {
			return fmt.Errorf("shard: %w: %q", errForeignEntity, e.GetId())
		}
		bare := e.State == nil && len(e.GetEvents())+len(e.GetStaged())+len(e.GetTimers())+len(e.GetMaps()) > 0
		st.put(Key{k.GetName(), e.GetId()}, &durablepb.Change{
			Kind: k.GetName(), Id: e.GetId(), Maps: addMaps(e.GetMaps()),
			Replace: !bare, State: e.GetState(), Events: e.GetEvents(), Part: bytes.Join(e.GetStaged(), nil), Timers: e.GetTimers(),
		})
	}
	return nil
}

// snapshotSends is the part of a snapshot that tells what was sent and taken. Callers hold the lock.
func (st *State) snapshotSends() *durablepb.Shard {
	out := &durablepb.Shard{Sent: st.out.sent, Ledger: st.ledger.message()}
	for _, line := range st.out.queues { // order: each receiver has its own
		out.Sends = append(out.Sends, line...)
	}
	for shard, in := range st.in { // order: the same
		m := &durablepb.Received{Shard: shard, Low: in.low}
		for k, n := range in.last { // order: the same
			m.Last = append(m.Last, &durablepb.Confirmed{Kind: k.Kind, Id: k.ID, Number: n})
		}
		out.Received = append(out.Received, m)
	}
	return out
}

// RestoreMetadata restores everything in a snapshot except its entities. The state must not be shared
// yet.
func (st *State) RestoreMetadata(in *durablepb.Shard) {
	st.run, st.seq = in.GetRun(), in.GetSeq()
	slices.SortFunc(in.Sends, func(a, b *durablepb.Send) int { return cmp.Compare(a.GetNumber(), b.GetNumber()) })
	for _, s := range in.Sends {
		st.unknown.note(s.GetKind(), s.GetType())
		st.out.add(s)
		st.bytes += SendSize(s)
	}
	st.out.sent = in.GetSent()
	st.ledger.restore(in.GetLedger())
	st.bytes += st.feed.restore(in)
	for _, m := range in.GetReceived() {
		st.changeInbound(m.GetShard(), func(from *inbound) {
			from.raiseLow(m.GetLow())
			for _, l := range m.GetLast() {
				from.raiseLast(Key{l.GetKind(), l.GetId()}, l.GetNumber())
			}
		})
	}
}

// Marshal encodes a message that Pando has built itself, which cannot fail.
func Marshal(m proto.Message) []byte {
	b, err := proto.Marshal(m)
	if err != nil {
		panic("durable: " + err.Error())
	}
	return b
}
