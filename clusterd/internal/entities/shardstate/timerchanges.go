package shardstate

import (
	"slices"

	"github.com/pando-go/pando/clusterd/internal/entities/durablepb"
)

// MaxTimers bounds the timers and tasks of one entity. Successors do not count.
const MaxTimers = 1000

// TimerChanges stages the timers that one turn sets and removes. The zero value has no changes. Every
// call must pass the same record, which is the entity before the turn and may be nil.
type TimerChanges struct {
	// list has at most one change per name. A change whose Seq is 0 removes a stored timer.
	list []*durablepb.Timer
	// growth is the effect of list on Count.
	growth int
}

// Stage sets a timer, or removes it if its Seq is 0. The last call for a name counts.
func (c *TimerChanges) Stage(r *Record, t *durablepb.Timer) {
	if i := c.index(t.Name); i >= 0 {
		c.growth -= timerGrowth(r, c.list[i])
		c.list = slices.Delete(c.list, i, i+1)
	}
	c.add(r, t)
}

// Remove removes the named timer, if there is one.
func (c *TimerChanges) Remove(r *Record, name string) { c.Stage(r, &durablepb.Timer{Name: name}) }

// RemoveFunc removes the timers for whose names remove returns true.
func (c *TimerChanges) RemoveFunc(r *Record, remove func(name string) bool) {
	staged := c.list
	*c = TimerChanges{}
	for _, t := range staged {
		if !remove(t.Name) {
			c.add(r, t)
		}
	}
	for i := range r.TimerCount() {
		if name := r.Timers[i].Name; remove(name) {
			c.add(r, &durablepb.Timer{Name: name})
		}
	}
}

// Get returns the named timer as the turn has left it so far, or nil.
func (c *TimerChanges) Get(r *Record, name string) *durablepb.Timer {
	if i := c.index(name); i >= 0 {
		if c.list[i].Seq == 0 {
			return nil
		}
		return c.list[i]
	}
	if stored, ok := r.Timer(name); ok {
		return stored.encode()
	}
	return nil
}

// Changed reports whether the turn sets or removes the named timer.
func (c *TimerChanges) Changed(name string) bool { return c.index(name) >= 0 }

// Count returns the number of timers that the turn leaves, without successors.
func (c *TimerChanges) Count(r *Record) int { return r.TimerCount() - r.successorCount() + c.growth }

// Growth returns the effect of the changes on Count.
func (c *TimerChanges) Growth() int { return c.growth }

// Fits reports whether the turn can set the named timer without exceeding [MaxTimers].
func (c *TimerChanges) Fits(r *Record, name string) bool {
	return r.TimerCount()+c.growth < MaxTimers || c.Get(r, name) != nil || c.Count(r) < MaxTimers
}

// List returns the changes for a durablepb.Change.
func (c *TimerChanges) List() []*durablepb.Timer { return c.list }

func (c *TimerChanges) index(name string) int {
	return slices.IndexFunc(c.list, func(t *durablepb.Timer) bool { return t.Name == name })
}

// add appends the change of a name that has none yet, unless it removes a timer that is not stored.
func (c *TimerChanges) add(r *Record, t *durablepb.Timer) {
	if _, stored := r.Timer(t.Name); stored || t.Seq != 0 {
		c.list = append(c.list, t)
		c.growth += timerGrowth(r, t)
	}
}

// timerGrowth returns the effect of one staged change on the number of timers.
func timerGrowth(r *Record, t *durablepb.Timer) int {
	switch _, stored := r.Timer(t.Name); {
	case IsSuccessor(t.Name):
	case t.Seq == 0:
		return -1
	case !stored:
		return 1
	}
	return 0
}
