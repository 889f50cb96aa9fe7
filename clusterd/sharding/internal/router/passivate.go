package router

import (
	"cmp"
	"slices"
	"time"
)

// Entities that are not used end, by age or because there are too many. The time
// of the last message is kept in seconds of a clock that Passivate moves, so that it
// costs a message no more than a comparison.

// passivates tells whether entities of the kind end by themselves.
func (k *kind) passivates() bool { return k.Idle > 0 || k.Limit > 0 }

// touch notes that a message came for a queue. Callers hold the lock, at least
// for reading.
func (t *Tokens) touch(q *queue) {
	if now, k := t.clock.Load(), q.slot.host; k != nil && k.passivates() && q.used.Load() != now {
		q.used.Store(now)
	}
}

// second counts time, from 1 on, whatever somebody does to the wall clock.
func (t *Tokens) second(now time.Time) uint32 { return 1 + uint32(now.Sub(t.begun)/time.Second) }

// Passivate moves the clock and ends what has been idle, and returns when to call it
// again; zero if no kind passivates.
func (t *Tokens) Passivate(now time.Time) (next time.Time) {
	var due []string
	for name, k := range t.kinds { // order: kinds do not matter to each other
		if !k.passivates() {
			continue
		}
		t.clock.Store(t.second(now))
		if !now.Before(k.look) {
			k.look = now.Add(k.lookEvery())
			if k.excess() > 0 || k.Idle > 0 && !now.Before(k.aged) {
				k.aged = now.Add(k.Idle / 8)
				if !k.looking.Swap(true) {
					due = append(due, name)
				}
			}
		}
		if next.IsZero() || k.look.Before(next) {
			next = k.look
		}
	}
	if len(due) > 0 {
		t.walks.Go(func() { t.passivateAll(due, t.second(now)) }) // see [Router.walk]
	}
	return next
}

// passivateAll is one walk for all kinds that are due.
func (t *Tokens) passivateAll(due []string, now uint32) {
	used := t.byKind(func(s *slot) bool { return len(s.queues) > 0 && s.host != nil && s.host.looking.Load() })
	for _, name := range due {
		t.passivate(t.kinds[name], used[name], now)
		t.kinds[name].looking.Store(false)
	}
}

// lookEvery is how often idle entities are looked for.
func (k *kind) lookEvery() time.Duration {
	if k.Limit > 0 {
		return time.Second
	}
	return max(k.Idle/8, time.Second)
}

// excess is how many entities run beyond the limit; not positive if none does.
func (k *kind) excess() int {
	if k.Limit == 0 {
		return 0
	}
	return int(k.entities.Load()) - k.Limit
}

// candidate is an entity that may be stopped.
type candidate struct {
	*queue
	last uint32 // when it was used
}

// passivate stops the entities of a kind that have been idle too long, and those
// beyond the limit that were idle for longest.
func (t *Tokens) passivate(k *kind, used []*slot, now uint32) {
	// The clock stands still between two looks, and tells whole seconds: a message
	// may have come as much later than it says.
	enough := k.Idle + k.lookEvery() + time.Second
	old := func(last uint32) bool { return k.Idle > 0 && time.Duration(now-min(now, last))*time.Second >= enough }
	excess := k.excess()
	var list []candidate
	for _, s := range used {
		s.shard.RLock()
		for _, q := range s.queues { // order: sorted below
			if last := q.used.Load(); (excess > 0 || old(last)) && s.state == here && q.state == running && q.standing == nil && len(q.waiting)+len(q.own) == 0 {
				list = append(list, candidate{q, last})
			}
		}
		s.shard.RUnlock()
	}
	slices.SortFunc(list, func(a, b candidate) int { return cmp.Compare(a.last, b.last) })
	for i, c := range list {
		if !old(c.last) && i >= excess {
			return // the others are younger still
		}
		t.retire(c)
	}
}

// retire asks an entity to stop if it is idle. What it is at work on comes first.
func (t *Tokens) retire(c candidate) {
	c.lock()
	defer c.unlock()
	if c.rests(c.last) {
		c.entity.PostUserMessage(idleMark(c.last))
	}
}

// rests tells whether no message has come for an entity since it was last used. Callers
// hold the lock.
func (q *queue) rests(last uint32) bool {
	return q.state == running && len(q.waiting)+len(q.own) == 0 && q.used.Load() == last && q.entity.UserMessageCount() == 0
}

// idleMark is a message to an entity that seems to be idle: when it was last used.
type idleMark uint32

// maxOwing is for how many seconds an entity may do nothing but owe an answer. Who asked
// has given up by then, though the entity may not know.
const maxOwing = 600

// retire stops an entity that has nothing to do. One that works beside its mailbox, or
// owes an answer, counts as used. It runs on the entity's goroutine.
func (e *entity) retire(last uint32) {
	works, owes := e.cell.Engaged()
	q, now := e.queue, e.tokens.clock.Load()
	q.lock()
	defer q.unlock()
	switch {
	case !q.rests(last):
	case works:
		e.owing = 0
		q.used.Store(now)
	case owes && (e.owing == 0 || now-e.owing < maxOwing):
		if e.owing == 0 {
			e.owing = last
		}
		q.used.Store(now)
	default:
		e.tokens.Passivated.Add(1)
		q.stop()
	}
}

// handled notes the end of a message that took the entity some time: it is idle from then on.
func (e *entity) handled(msg any) {
	if now := e.tokens.clock.Load(); now != 0 && e.queue.used.Load() != now && isUsers(msg) {
		e.queue.used.Store(now)
	}
}
