package protocluster

import (
	"slices"

	pa "github.com/asynkron/protoactor-go/actor"
)

// callers holds the evictors that watch one grain, and forgets those whose nodes have left.
// protoactor-go would keep them, dial each for ten seconds when the grain stops, and make Shutdown
// wait for that. It is owned by the grain's goroutine.
type callers struct {
	topology *topology
	evictors []*pa.PID
}

// add records a watcher if it is the evictor of a known node, and reports whether it is.
func (c *callers) add(watcher *pa.PID) bool {
	if watcher.GetId() != evictorName || c.hasLeft(watcher) {
		return false
	}
	c.evictors = slices.DeleteFunc(c.evictors, c.hasLeft)
	if !slices.ContainsFunc(c.evictors, watcher.Equal) {
		c.evictors = append(c.evictors, watcher)
	}
	return true
}

// notify reports the termination of the grain to the evictors that are still in the cluster.
func (c *callers) notify(grain *pa.PID) {
	for _, evictor := range slices.DeleteFunc(c.evictors, c.hasLeft) {
		sendSystemMessage(c.topology.cluster.ActorSystem, evictor, &pa.Terminated{Who: grain})
	}
	c.evictors = nil
}

func (c *callers) hasLeft(evictor *pa.PID) bool { return !c.topology.includes(evictor.GetAddress()) }
