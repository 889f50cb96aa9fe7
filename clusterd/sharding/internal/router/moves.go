package router

import (
	"maps"
	"slices"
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

// A move of more than so many entities, or bytes of their states, is carried out beside the
// node's goroutine. Smaller ones are not, so that they do not pile up. With hash tags any
// number of entities may be in one slot.
const (
	manyEntities = 2 << 10
	manyBytes    = 64 << 10
)

// moveEach does f for each slot, beside the node's goroutine if the move is large.
func (t *Tokens) moveEach(large bool, list []*slot, f func(*slot)) {
	all := func() {
		for _, s := range list {
			f(s)
		}
	}
	if large {
		t.walks.Go(all)
	} else {
		all()
	}
}

// run starts what is asked for in slots whose tokens are here.
func (t *Tokens) run(a homes.Run) {
	cargo, size := map[uint16]*homes.Cargo{}, 0
	for _, c := range a.Cargo {
		cargo[c.Slot] = &c
		size += len(c.Data)
	}
	host := t.kinds[a.Kind]
	host.held.Add(int64(a.Slots.Len()))
	var withCargo []*slot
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
		s.state, s.late, s.cargo = here, true, cargo[number]
		if s.cargo != nil {
			withCargo = append(withCargo, s)
		}
		t.stand(s)
		t.pumpAll(s)
	}
	t.moveEach(size > manyBytes, withCargo, func(s *slot) { t.unpack(s, cargo[s.slot]) })
}

// unpack gives the entities that ran at the former home their state, and starts them. The
// slot may be lost meanwhile, or be released again.
func (t *Tokens) unpack(s *slot, cargo *homes.Cargo) {
	var c shardpb.Cargo
	if err := proto.Unmarshal(cargo.Data, &c); err != nil {
		t.log.Error("states are lost in a move", "kind", s.kind, "slot", s.slot, "error", err)
		c.Reset()
	}
	for _, e := range c.GetEntities() {
		s.shard.Lock()
		if id := e.GetId(); s.cargo == cargo && id != "" && slots.Of(id) == s.slot {
			q := s.queue(id)
			q.restored = e
			t.tidy(q)
		}
		s.shard.Unlock()
	}
	s.shard.Lock()
	if s.cargo == cargo {
		s.cargo = nil
	}
	closed, onward := t.closed(s)
	t.pumpAll(s)
	if closed {
		t.cfg.Closed(homes.Stopped{Kind: s.kind, Slots: slots.SetOf(s.slot), Cargo: onward})
	}
}

// release stops what runs in slots, and keeps what comes for it.
func (t *Tokens) release(a homes.Release) *homes.Stopped {
	out := &homes.Stopped{Kind: a.Kind, Slots: new(slots.Set)}
	t.kinds[a.Kind].held.Add(-int64(a.Slots.Len()))
	var busy []*slot
	entities, now := 0, t.second(time.Now())
	for number := range a.Slots.Slots() {
		s := t.locked(key{a.Kind, number})
		s.state, s.closing = closing, now
		s.dismiss()
		if ok, cargo := t.closed(s); ok {
			out.Slots.Add(number)
			out.Cargo = append(out.Cargo, cargo...)
		} else {
			busy, entities = append(busy, s), entities+len(s.queues)
		}
		s.shard.Unlock()
	}
	t.moveEach(entities > manyEntities, busy, (*slot).close)
	if len(busy) > 0 {
		time.AfterFunc(slowStop, func() { t.warnSlow(busy, now) })
	}
	return out
}

// slowStop is how long an entity may hold up a move before the log names it. Messages for its
// slot have not expired by then.
const slowStop = homeWait / 2

// warnSlow names one entity of each slot that has been closing since then.
func (t *Tokens) warnSlow(list []*slot, since uint32) {
	for _, s := range list {
		s.shard.RLock()
		id, slow := s.oneRunning(), s.state == closing && s.closing == since
		s.shard.RUnlock()
		if slow && id != "" && !t.stopped.Load() {
			t.log.Warn("entities did not stop in time", "kind", s.kind, "id", id,
				"error", "its slot cannot move until its handler returns: give long work to actor.Go")
		}
	}
}

// close tells what runs in a closing slot to stop, and to take its state along. Those that are
// being spawned are told by who spawns them.
func (s *slot) close() {
	s.shard.Lock()
	list := slices.Collect(maps.Values(s.queues))
	s.shard.Unlock()
	for _, q := range list {
		q.lock()
		if s.state == closing && q.entity != nil {
			q.entity.moving = true
			q.stop()
		}
		q.unlock()
	}
}

// closed tells whether a closing slot has nothing left that runs, and what of
// it moves on. It is then in transit. Callers hold the lock.
func (t *Tokens) closed(s *slot) (bool, []homes.Cargo) {
	if s.state != closing || s.open > 0 || s.cargo != nil {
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
	var lost []*slot
	for number := range list.Slots() {
		sh := t.shard(key{name, number})
		sh.Lock()
		if host.unused[number] {
			host.unused[number] = false
			host.held.Add(-1)
		}
		if s := sh.slots[key{name, number}]; s != nil && (s.state != away || s.open > 0) {
			lost = append(lost, s)
		}
		sh.Unlock()
	}
	for _, s := range lost {
		s.shard.Lock()
		if s.state == here {
			host.held.Add(-1)
		}
		s.state, s.leaves = away, nil
		t.abandon(s)
	}
}
