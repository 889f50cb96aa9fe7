// Package shedding implements load shedding: it decides which calls a busy entity can still answer in time.
//
// A queue that is served in order collapses under overload: it grows until each call begins just before its
// deadline, and ends just after it. A [Control] therefore estimates how long each call will wait, and refuses
// those that cannot finish. It uses no margin until it has had to refuse a call, so a burst that fits its
// deadlines is served in order. From then on new calls need time to spare, which keeps the queue short enough
// for slow commits and replies.
//
// A refused method gets no new samples, so estimates expire.
package shedding

import "time"

// overloadMemory is how long a refusal keeps the margin in force.
const overloadMemory = time.Second

// weight is the number of turns that an average spans.
const weight = 8

// An estimate lasts for as long as weight of its turns would take, within these bounds. Finding out that a
// method is still too slow thus takes a small part of the entity's time.
const minLifetime, maxLifetime = 10 * time.Second, 10 * time.Minute

// Control is the admission state of one entity. Times are readings of any steady clock. The zero value
// admits all calls.
type Control struct {
	costs map[string]cost // of the turns, by method
	gap   cost            // between two calls, which timers and sends fill
	// measured is the method of the latest call, unless that is not measured. since is the start of its turn,
	// and later the end.
	measured string
	since    time.Duration
	// overloadedUntil is the end of the margin.
	overloadedUntil time.Duration
}

// cost is a moving average of durations.
type cost struct {
	mean    time.Duration
	samples int
	expires time.Duration
}

// add limits the effect of a single slow turn.
func (c cost) add(d, now time.Duration) cost {
	switch {
	case c.samples == 0:
		c.mean = d
	case c.samples == 1 || now >= c.expires: // an expired estimate counts as one sample
		c.mean, c.samples = min(c.mean, d), 1
	case d < c.mean/weight: // the turns have become much faster
		c.mean += (d - c.mean) / 2
	default:
		c.mean += (min(d, weight*c.mean+time.Millisecond) - c.mean) / weight
	}
	return cost{c.mean, min(c.samples+1, weight), now + max(weight*min(c.mean, maxLifetime/weight), minLifetime)}
}

func (c cost) estimate(minSamples int, now time.Duration) time.Duration {
	if c.samples < minSamples || now >= c.expires {
		return 0
	}
	return c.mean
}

// Started records the start of a call's turn. waited is how long the call has been queued.
func (c *Control) Started(method string, now, waited time.Duration, othersWait bool) {
	if gap := now - c.since; c.measured != "" && waited >= gap {
		c.gap = c.gap.add(gap, now)
	}
	c.measured, c.since = "", now
	if othersWait || c.costs[method].samples > 0 {
		c.measured = method
	}
}

// Measuring reports whether the running turn needs a call of [Control.Finished].
func (c *Control) Measuring() bool { return c.measured != "" }

// Finished records the end of a turn that is being measured.
func (c *Control) Finished(now time.Duration) {
	if c.costs == nil {
		c.costs = map[string]cost{}
	}
	c.costs[c.measured], c.since = c.costs[c.measured].add(now-c.since, now), now
}

// Cost estimates by how much a call delays those behind it. An error is multiplied by the length of the
// queue, so it is 0 until there are enough samples.
func (c *Control) Cost(method string, now time.Duration) time.Duration {
	return c.costs[method].estimate(weight, now) + c.gap.estimate(weight, now)
}

func (c *Control) ownCost(method string, now time.Duration) time.Duration {
	return c.costs[method].estimate(2, now)
}

// Admit reports whether a new call should join the queue. ahead is the cost of the calls in the queue, and
// left is the time until the call's deadline.
func (c *Control) Admit(method string, now, ahead, left time.Duration) bool {
	if now < c.overloadedUntil {
		ahead = 2*ahead + c.ownCost(method, now)/2
	}
	return c.Keep(method, now, ahead, left)
}

// Keep is like Admit, for a call that is in the queue.
func (c *Control) Keep(method string, now, ahead, left time.Duration) bool {
	fits := left > 0 && ahead+c.ownCost(method, now) <= left
	if !fits {
		c.overloadedUntil = now + overloadMemory
	}
	return fits
}
