package router

import (
	"time"

	"google.golang.org/protobuf/proto"

	"github.com/pando-go/pando/clusterd/sharding/internal/homes"
	"github.com/pando-go/pando/clusterd/sharding/internal/shardpb"
	"github.com/pando-go/pando/clusterd/slots"
)

// This file moves slots, as the machine that has the tokens wants.

// Do carries out what the machine wants. For a [homes.Release] it returns the slots
// that nothing runs in; the others follow by TokensConfig.Closed.
func (t *Tokens) Do(a homes.Act) *homes.Stopped {
	switch a := a.(type) {
	case homes.Route:
		t.redirect(a)
	case homes.Run:
		t.run(a)
	case homes.Release:
		return t.release(a)
	case homes.Pass:
		t.pass(a)
	case homes.Drop:
		t.lose(a.Kind, a.Slots)
	}
	return nil
}

// redirect notes where slots are, and looks again at what waits in them.
func (t *Tokens) redirect(a homes.Route) {
	t.table.set(a.Kind, a.Slots, a.To, uint64(a.Epoch), time.Now())
	if t.Waiting.Load() == 0 {
		return
	}
	for number := range a.Slots.Slots() {
		k := key{a.Kind, number}
		sh := t.shard(k)
		sh.Lock()
		if s := sh.slots[k]; s != nil {
			t.pumpAll(s)
		} else {
			sh.Unlock()
		}
	}
}

// run starts what is asked for in slots whose tokens are here.
func (t *Tokens) run(a homes.Run) {
	cargo := map[uint16][]byte{}
	for _, c := range a.Cargo {
		cargo[c.Slot] = c.Data
	}
	host := t.kinds[a.Kind]
	host.held.Add(int64(a.Slots.Len()))
	for number := range a.Slots.Slots() {
		k := key{a.Kind, number}
		sh := t.shard(k)
		sh.Lock()
		if sh.slots[k] == nil && cargo[number] == nil && host.always[number] == nil {
			host.unused[number] = true
			sh.Unlock()
			continue
		}
		s := t.slot(k)
		s.state, s.late = here, true
		t.stand(s)
		t.unpack(s, cargo[number])
		t.pumpAll(s)
	}
}

// unpack gives the entities that ran at the former home their state.
func (t *Tokens) unpack(s *slot, data []byte) {
	if len(data) == 0 {
		return
	}
	var c shardpb.Cargo
	if err := proto.Unmarshal(data, &c); err != nil {
		t.log.Error("states are lost in a move", "kind", s.kind, "slot", s.slot, "error", err)
		return
	}
	for _, e := range c.GetEntities() {
		if id := e.GetId(); id != "" && slots.Of(id) == s.slot {
			q := s.queue(id)
			q.restored = e
			t.tidy(q)
		}
	}
}

// release stops what runs in slots, and keeps what comes for it.
func (t *Tokens) release(a homes.Release) *homes.Stopped {
	out := &homes.Stopped{Kind: a.Kind, Slots: new(slots.Set)}
	t.kinds[a.Kind].held.Add(-int64(a.Slots.Len()))
	for number := range a.Slots.Slots() {
		s := t.locked(key{a.Kind, number})
		s.state = closing
		s.dismiss()
		s.stop(func(q *queue) { q.entity.moving.Store(true) })
		if ok, cargo := t.closed(s); ok {
			out.Slots.Add(number)
			out.Cargo = append(out.Cargo, cargo...)
		}
		s.shard.Unlock()
	}
	return out
}

// closed tells whether a closing slot has nothing left that runs, and what of
// it moves on. It is then in transit. Callers hold the lock.
func (t *Tokens) closed(s *slot) (bool, []homes.Cargo) {
	if s.state != closing || s.open > 0 {
		return false, nil
	}
	s.state = inTransit
	// States that came and were not started yet move on as they are.
	for _, q := range s.queues { // order: entities do not matter to each other
		if q.restored != nil {
			s.leaves = append(s.leaves, q.restored)
			q.restored = nil
		}
	}
	if len(s.leaves) == 0 {
		return true, nil
	}
	data, err := proto.Marshal(&shardpb.Cargo{Entities: s.leaves})
	s.leaves = nil
	if err != nil {
		t.log.Error("states are lost in a move", "kind", s.kind, "slot", s.slot, "error", err)
		return true, nil
	}
	return true, []homes.Cargo{{Slot: s.slot, Data: data}}
}

// pass sends what has waited after the tokens.
func (t *Tokens) pass(a homes.Pass) {
	t.Moved.Add(uint64(a.Slots.Len()))
	for number := range a.Slots.Slots() {
		s := t.locked(key{a.Kind, number})
		s.state = away
		t.pumpAll(s)
	}
}

// lose gives up those of some slots that are here: their tokens are lost.
func (t *Tokens) lose(name string, list *slots.Set) {
	host := t.kinds[name]
	for number := range list.Slots() {
		sh := t.shard(key{name, number})
		sh.Lock()
		if host.unused[number] {
			host.unused[number] = false
			host.held.Add(-1)
		}
		sh.Unlock()
	}
	t.each(func(s *slot) bool { return s.kind == name && list.Has(s.slot) && (s.state != away || s.open > 0) }, func(s *slot) {
		if s.state == here {
			host.held.Add(-1)
		}
		s.state, s.leaves = away, nil
		t.abandon(s)
	})
}
