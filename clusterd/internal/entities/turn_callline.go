package entities

import (
	"slices"
	"time"

	"github.com/pando-go/pando/clusterd/internal/sharding/shedding"
)

// callLine holds the calls that wait for their turn at one entity. Times are the shard's.
type callLine struct {
	waiting fifo[*openCall]
	control shedding.Control
	cost    time.Duration // the sum of the waiting calls' costs
	first   [1]*openCall  // the array of waiting until that has a second call
}

func (l *callLine) len() int { return len(l.waiting) }

// push adds a call, unless it is unlikely to finish in time. idle means that no turn is running.
func (l *callLine) push(c *openCall, now int64, idle bool) bool {
	if first := idle && l.len() == 0; !first && !c.isUrgent() && !l.control.Admit(c.method.Name, time.Duration(now), l.cost, c.timeLeft(now)) {
		return false
	}
	c.queuedAt, c.cost = now, l.control.Cost(c.method.Name, time.Duration(now))
	l.cost += c.cost
	if l.waiting == nil {
		l.waiting = l.first[:0]
	}
	l.waiting.push(c)
	if l.len() > 1 {
		l.first[0] = nil
	}
	return true
}

// take removes the call at an index.
func (l *callLine) take(i int) *openCall {
	c := l.waiting[i]
	l.cost -= c.cost
	if i == 0 {
		return l.waiting.pop()
	}
	l.waiting = slices.Delete(l.waiting, i, i+1)
	return c
}

// start reports whether a call that was taken should run. One that delays no other may always try.
func (l *callLine) start(c *openCall, now int64) bool {
	if !l.control.Keep(c.method.Name, time.Duration(now), 0, c.timeLeft(now)) && l.len() > 0 && !c.isUrgent() {
		return false
	}
	l.control.Started(c.method.Name, time.Duration(now), time.Duration(now-c.queuedAt), l.len() > 0)
	return true
}

// finish records the end of the turn that start has allowed. Most turns need not read the clock.
func (l *callLine) finish(now func() int64) {
	if l.control.Measuring() {
		l.control.Finished(time.Duration(now()))
	}
}

// shed removes and returns the calls that can no longer finish in time.
func (l *callLine) shed(now int64) (hopeless []*openCall) {
	l.cost = 0
	l.waiting = slices.DeleteFunc(l.waiting, func(c *openCall) bool {
		left := c.timeLeft(now)
		if exempt := c.isUrgent() && left > 0; !exempt && !l.control.Keep(c.method.Name, time.Duration(now), l.cost, left) {
			hopeless = append(hopeless, c)
			return true
		}
		c.cost = l.control.Cost(c.method.Name, time.Duration(now))
		l.cost += c.cost
		return false
	})
	return hopeless
}
