package actorroutine

import "time"

// checkState is called with the state of a Mover before it counts a note.
func (a *audit) checkState(entity string, count int64) {
	a.mu.Lock()
	defer a.mu.Unlock()
	if want, known := a.states[entity]; known && count != want {
		a.fail("lost states", "%s %s has counted %d notes, want %d", clock(time.Now()), entity, count, want)
	}
	if !a.exempt.affects(entity) {
		a.states[entity] = count + 1
	}
}

// discard is called when a match stops.
func (a *audit) discard(in instance) {
	a.mu.Lock()
	defer a.mu.Unlock()
	a.unreported[in.sys.Address()]++
	if !a.exempt.clusterStop && !a.exempt.hasLeft(in.sys.Address()) && in.sys != a.exempt.failedNode {
		a.fail("states discarded without a leave", "%s %v", clock(time.Now()), in)
	}
}
