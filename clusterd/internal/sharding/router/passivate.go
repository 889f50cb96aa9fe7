package router

import (
	"cmp"
	"slices"
	"time"
)

// Entities are passivated when they are idle or when there are too many. The time of an entity's last
// message comes from a coarse clock in seconds, which Passivate advances, so recording it usually costs
// only a comparison.

// passivates reports whether the kind has an idle timeout or a limit on running entities.
func (k *kind) passivates() bool { return k.Idle > 0 || k.Limit > 0 }

// touch notes that a message came for a queue. Callers hold the lock, at least
// for reading.
func (t *Tokens) touch(q *queue) {
	if now, k := t.clock.Load(), q.slot.host; k != nil && k.passivates() && q.lastUsed.Load() != now {
		q.lastUsed.Store(now)
	}
}

// clockAt returns the monotonic time in seconds, counted from 1.
func (t *Tokens) clockAt(now time.Time) uint32 { return 1 + uint32(now.Sub(t.startedAt)/time.Second) }

// Passivate advances the idle clock and stops idle entities. It returns when to call it again; zero
// if no kind passivates.
func (t *Tokens) Passivate(now time.Time) (next time.Time) {
	var due []string
	for name, k := range t.kinds { // order: kinds do not matter to each other
		if !k.passivates() {
			continue
		}
		t.clock.Store(t.clockAt(now))
		if !now.Before(k.nextScanAt) {
			k.nextScanAt = now.Add(k.scanInterval())
			if k.excess() > 0 || k.Idle > 0 && !now.Before(k.nextIdleScanAt) {
				k.nextIdleScanAt = now.Add(k.Idle / 8)
				if !k.scanning.Swap(true) {
					due = append(due, name)
				}
			}
		}
		if next.IsZero() || k.nextScanAt.Before(next) {
			next = k.nextScanAt
		}
	}
	if len(due) > 0 {
		t.background.Go(func() { t.passivateAll(due, t.clockAt(now)) }) // see [Router.runInBackground]
	}
	return next
}

// passivateAll scans the slots once for all kinds that are due.
func (t *Tokens) passivateAll(due []string, now uint32) {
	used := t.filterSlotsByKind(func(s *slot) bool { return len(s.queues) > 0 && s.host != nil && s.host.scanning.Load() })
	for _, name := range due {
		t.passivate(t.kinds[name], used[name], now)
		t.kinds[name].scanning.Store(false)
	}
}

// scanInterval is how often idle entities are looked for.
func (k *kind) scanInterval() time.Duration {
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
	usedAt uint32 // when it was used
}

// passivate stops the entities of a kind that have been idle too long, and those
// beyond the limit that were idle for longest.
func (t *Tokens) passivate(k *kind, used []*slot, now uint32) {
	// The clock advances only at each scan, and in whole seconds, so a message may have arrived that much
	// later than its recorded time.
	enough := k.Idle + k.scanInterval() + time.Second
	old := func(last uint32) bool { return k.Idle > 0 && time.Duration(now-min(now, last))*time.Second >= enough }
	excess, staying := k.excess(), 0
	var list []candidate
	for _, s := range used {
		s.shard.RLock()
		for _, q := range s.queues { // order: sorted below
			if q.entity != nil && q.state != stopping && !q.entity.has(stopsItself) {
				staying++
			}
			last := q.lastUsed.Load()
			if (excess > 0 || old(last)) && s.state == here && q.state == running &&
				q.alwaysRuns == nil && len(q.inbound)+len(q.local) == 0 {
				list = append(list, candidate{q, last})
			}
		}
		s.shard.RUnlock()
	}
	excess = min(excess, staying-k.Limit) // a stop may outlast many scans
	slices.SortFunc(list, func(a, b candidate) int { return cmp.Compare(a.usedAt, b.usedAt) })
	for i, c := range list {
		if !old(c.usedAt) && i >= excess {
			return // the rest were used more recently
		}
		t.sendIdleCheck(c)
	}
}

// sendIdleCheck asks an entity to passivate if it is idle after its current message.
func (t *Tokens) sendIdleCheck(c candidate) {
	c.lock()
	defer c.unlock()
	if c.idleSince(c.usedAt) {
		c.entity.PostUserMessage(idleCheck(c.usedAt))
	}
}

// idleSince reports whether a running entity has had no message since the time last. Callers hold the lock.
func (q *queue) idleSince(last uint32) bool {
	return q.state == running && len(q.inbound)+len(q.local) == 0 && q.lastUsed.Load() == last && q.entity.UserMessageCount() == 0
}

// idleCheck asks an entity to passivate if it is still idle. Its value is the time of the last use.
type idleCheck uint32

// maxOwingSeconds bounds how long an owed answer alone prevents passivation. The asker has given up
// by then, though the entity may not know.
const maxOwingSeconds = 600

// passivateIfIdle stops an entity that has nothing to do. One that has background work, stashed messages, an
// unanswered ask or unsaved changes counts as used. It runs on the entity's goroutine.
func (e *entity) passivateIfIdle(last uint32) {
	if e.stopIfIdle(last) {
		e.tokens.Passivated.Add(1)
		e.warnOfDiscardedTimers()
	}
}

func (e *entity) stopIfIdle(last uint32) bool {
	works, owes := e.cell.PendingWork()
	q, now := e.queue, e.tokens.clock.Load()
	works = works || q.saver.holdsUpPassivation()
	q.lock()
	defer q.unlock()
	switch {
	case !q.idleSince(last):
	case e.mustPause(): // without the lease, Stopped could not save the state
	case works:
		e.owingSince = 0
		q.lastUsed.Store(now)
	case owes && (e.owingSince == 0 || now-e.owingSince < maxOwingSeconds):
		if e.owingSince == 0 {
			e.owingSince = last
		}
		q.lastUsed.Store(now)
	default:
		q.stop()
		return true
	}
	return false
}

// touchAfter restarts the idle time after a message, whose handling may have taken long.
func (e *entity) touchAfter(msg any) {
	if now := e.tokens.clock.Load(); now != 0 && e.queue.lastUsed.Load() != now && isUserMessage(msg) {
		e.queue.lastUsed.Store(now)
	}
}
