package router

import "fmt"

// Near its memory limit, a node starts no further in-memory entities, and refuses new messages for those with
// a backlog. It accepts the mailboxes of moving entities, and their states up to [Tokens.Fits].
// A durable shard applies the limit in [Home.HasRoom].

var (
	errNoMemoryToQueue = fmt.Errorf("%w: the entity has a backlog, and the node is near its memory limit", ErrFull)
	errNoMemoryToStart = fmt.Errorf("%w: the node is near its memory limit, and starts no new entities", ErrFull)
)

// isMoved reports whether the message comes from the mailbox of the entity's former instance on another node.
func (t target) isMoved() bool { return t.hops > 0 && t.origin == 0 }

// checkMemory returns an error if a queue may not take a new message while the node is near its limit.
// Callers hold the lock.
func (r *Router) checkMemory(q *queue) error {
	switch {
	case r.hasBacklog(q):
		return errNoMemoryToQueue
	case q.wouldStartNewEntity():
		return errNoMemoryToStart
	}
	return nil
}

// hasBacklog reports whether a queue, which may be nil, is too long for the memory that is left. Callers hold
// the lock, at least for reading.
func (r *Router) hasBacklog(q *queue) bool {
	return q != nil && q.slot.kind != groupPrefix && r.memory.Refuses(q.depth())
}

// wouldStartNewEntity reports whether a message would start an entity of which this node holds nothing yet.
// While the states of a slot are being unpacked, that is not known. Callers hold the lock.
func (q *queue) wouldStartNewEntity() bool {
	s := q.slot
	return s.host != nil && s.state == here && s.movedState == nil &&
		q.entity == nil && q.restored == nil && q.alwaysRuns == nil && q.length() == 0
}

// LargestKind returns the in-memory kind with the most entities on this node. r may be nil.
func (r *Router) LargestKind() (name string, entities int) {
	if r == nil || r.tokens == nil {
		return "", 0
	}
	for _, kind := range r.tokens.Kinds() {
		if _, n := r.tokens.Count(kind); n > entities {
			name, entities = kind, n
		}
	}
	return name, entities
}
