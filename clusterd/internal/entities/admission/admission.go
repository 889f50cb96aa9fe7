// Package admission decides which calls a busy entity can still answer in time.
//
// A queue that is served in order collapses under overload: it grows until each call begins just before its
// deadline, and ends just after it. A [Control] therefore estimates how long each call will wait, and refuses
// those that cannot finish. It uses no margin until it has had to refuse a call, so a burst that fits its
// deadlines is served in order. From then on new calls need time to spare, which keeps the queue short enough
// for slow commits and replies.
package admission

import "time"

// overloadMemory is how long a refusal keeps the margin in force.
const overloadMemory = time.Second

// weight is the number of turns that an average spans.
const weight = 8

// Control is the admission state of one entity. Times are readings of any steady clock. The zero value
// admits all calls.
type Control struct {
	costs map[string]cost // by method
	// measured is the method of the latest turn if another call was waiting for it, and began is its start.
	measured string
	began    time.Duration
	// overloadedUntil is the end of the margin.
	overloadedUntil time.Duration
}

// cost is the average time from the start of a method's turn to the start of the next call. It includes
// the timers and sends between them.
type cost struct {
	mean    time.Duration
	samples int
}

// add limits the effect of a single slow turn.
func (c cost) add(d time.Duration) cost {
	switch c.samples {
	case 0:
		return cost{d, 1}
	case 1:
		return cost{min(c.mean, d), 2}
	}
	n := time.Duration(weight)
	if d < c.mean/weight { // the turns have become much faster
		n = 2
	}
	return cost{c.mean + (min(d, weight*c.mean+time.Millisecond)-c.mean)/n, min(c.samples+1, weight)}
}

// Started records the start of a call's turn. waited is how long the call has been queued.
func (c *Control) Started(method string, now, waited time.Duration, othersWait bool) {
	if took := now - c.began; c.measured != "" && waited >= took {
		if c.costs == nil {
			c.costs = map[string]cost{}
		}
		c.costs[c.measured] = c.costs[c.measured].add(took)
	}
	if c.measured, c.began = "", now; othersWait {
		c.measured = method
	}
}

// Cost estimates by how much a call delays those behind it. An error is multiplied by the length of the
// queue, so it is 0 until there are enough samples.
func (c *Control) Cost(method string) time.Duration { return c.costs[method].estimate(weight) }

func (c *Control) ownCost(method string) time.Duration { return c.costs[method].estimate(2) }

func (c cost) estimate(minSamples int) time.Duration {
	if c.samples < minSamples {
		return 0
	}
	return c.mean
}

// Admit reports whether a new call should join the queue. ahead is the cost of the calls in the queue, and
// left is the time until the call's deadline.
func (c *Control) Admit(method string, now, ahead, left time.Duration) bool {
	if now < c.overloadedUntil {
		ahead = 2*ahead + c.ownCost(method)/2
	}
	return c.Keep(method, now, ahead, left)
}

// Keep is like Admit, for a call that is in the queue.
func (c *Control) Keep(method string, now, ahead, left time.Duration) bool {
	fits := left > 0 && ahead+c.ownCost(method) <= left
	if !fits {
		c.overloadedUntil = now + overloadMemory
	}
	return fits
}
