package entities

import (
	"math"
	"time"

	"github.com/pando-go/pando/clusterd/internal/entities/shardstate"
	"github.com/pando-go/pando/clusterd/internal/entities/typed"
)

const (
	maxTimerPages  = 4       // that a node loads concurrently
	timerPageSize  = 128     // the most positions in a page
	firstTimerPage = 8       // positions, while the size of their entities is unknown
	timerPageBytes = 4 << 20 // of the entities that a page should load

	// A scan ends this long after now. The time doubles with each scan that finds nothing.
	minLookahead, maxLookahead = time.Second, time.Minute
)

// timerPager loads the entities whose timers or tasks are due. It fires nothing itself: a loaded
// entity's timers are in the state's heap, like those of a durable behavior.
//
// Every stored timer belongs to a cached or loading entity, has fired in this run, or follows cursor and is
// due no earlier than next. The zero value reads from the beginning, immediately.
type timerPager struct {
	cursor    TimerPosition // everything up to it was loaded
	horizon   int64         // the cursor does not pass it, even with the page that is being read
	next      int64
	lookahead time.Duration // of the last scan, if that was empty
	reading   bool
	// The last page had this many due positions, and loaded this many bytes.
	due         int
	loadedBytes int64
	// awaited holds the entities of the current page that are still loading. done is closed after the last.
	awaited map[shardstate.Key]bool
	done    chan struct{}
	// unreadable holds the entities of earlier pages whose loads are being retried.
	unreadable map[shardstate.Key]bool
}

// takeOver makes the pager responsible for the timers of an entity that is about to be evicted. It
// returns false if one of them might be behind the cursor and has not fired yet.
func (p *timerPager) takeOver(state *shardstate.State, key shardstate.Key, now int64) bool {
	rec, next := state.Get(key), p.next
	for i := range rec.TimerCount() {
		if t := rec.Timers[i]; t.Due > p.horizon {
			next = min(next, t.Due)
		} else if !state.HasFired(t) || t.Due > now { // the clock may have been set back
			return false
		}
	}
	p.next = next
	return true
}

func (p *timerPager) loaded(key shardstate.Key, bytes int64) {
	delete(p.unreadable, key)
	p.settle(key, bytes)
}

// loadFailed reports whether the load must be retried because a timer is due. The pager continues past a
// few such entities, so that a damaged one does not stop the timers of its shard.
func (p *timerPager) loadFailed(key shardstate.Key) (retry bool) {
	if p.awaited[key] && len(p.unreadable) < timerPageSize {
		if p.unreadable == nil {
			p.unreadable = map[shardstate.Key]bool{}
		}
		p.unreadable[key] = true
		p.settle(key, 0)
	}
	return p.awaited[key] || p.unreadable[key]
}

// settle stops waiting for an entity.
func (p *timerPager) settle(key shardstate.Key, bytes int64) {
	if p.awaited[key] {
		delete(p.awaited, key)
		p.loadedBytes += bytes
		p.finishIfLoaded()
	}
}

func (p *timerPager) finishIfLoaded() {
	if len(p.awaited) == 0 {
		close(p.done)
		p.reading, p.awaited = false, nil
	}
}

// nextPageSize lets pages grow while many timers are due, unless their entities are large.
func (p *timerPager) nextPageSize() int {
	size := min(max(4*p.due, firstTimerPage), timerPageSize)
	if p.loadedBytes > 0 {
		size = min(size, int(int64(p.due)*timerPageBytes/p.loadedBytes))
	}
	return max(size, 1)
}

// pageTimers starts to read the next page, or returns the time for that.
func (x *turnExecutor) pageTimers() time.Time {
	p, now := &x.pager, x.rt.caller.Now()
	if !p.reading && time.Duration(p.horizon-now) > typed.ClockTolerance { // the clock was set back
		*p = timerPager{}
	}
	if p.reading || p.next == math.MaxInt64 || len(x.starved) > 0 || x.run.log.Busy(Quorum) { // other code wakes the actor
		return time.Time{}
	}
	if p.next > now {
		return time.Unix(0, p.next).Add(-time.Duration(x.rt.caller.Skew.Load()))
	}
	if !x.run.shard.MayAct() {
		return time.Now().Add(leasePollInterval)
	}
	p.reading, p.done, p.horizon, p.next = true, make(chan struct{}), max(p.horizon, now), math.MaxInt64
	p.lookahead = min(max(2*p.lookahead, minLookahead), maxLookahead)
	ctx, done, scan := x.run.ctx, p.done, TimerRange{After: p.cursor, Until: now + int64(p.lookahead), Limit: p.nextPageSize()}
	p.due, p.loadedBytes = 0, 0
	go func() { // it ends with the run
		x.rt.timerPages <- struct{}{}
		defer func() { <-x.rt.timerPages }()
		if x.rt.caches.Bytes()/2 > x.rt.caches.Limit { // entities are loaded faster than they are handled
			scan.Limit = 1
		}
		page, err := x.run.store.NextTimers(ctx, scan)
		x.posted.post(func() { x.loadPage(page, err, now, len(page.Positions) == scan.Limit) })
		select {
		case <-done:
		case <-ctx.Done():
		case <-time.After(retryDelay): // a stalled shard must not stop the others
		}
	}()
	return time.Time{}
}

// loadPage activates the entities of a page whose timers were due at the given time.
func (x *turnExecutor) loadPage(page TimerPage, err error, now int64, more bool) {
	p, next := &x.pager, page.End
	switch {
	case err != nil:
		next = x.rt.caller.Now() + int64(retryDelay)
	case more:
		next = now
	}
	p.awaited = map[shardstate.Key]bool{}
	for _, at := range page.Positions {
		p.lookahead = 0
		if at.Due > now {
			next = at.Due
			break
		}
		p.cursor, p.due = at, p.due+1
		a := x.activate(at.Entity)
		x.next(a)
		if a.loading {
			p.awaited[a.key] = true
		}
	}
	if err == nil && next > now && p.cursor.Due < now { // no later scan needs to cross the empty range
		p.cursor = TimerPosition{Due: now}
	}
	p.next = min(p.next, next)
	p.finishIfLoaded()
}
