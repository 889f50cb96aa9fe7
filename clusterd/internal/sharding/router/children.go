package router

import (
	"fmt"
	"sync/atomic"
	"time"
)

// The children of an entity that moves or is passivated finish their queued messages first, for as long as
// they make progress. The entity's snapshot waits for them, so a leave limits that time.

// childrenInLeave is the state of that limit. It is safe for concurrent use.
type childrenInLeave struct {
	dueAt atomic.Pointer[time.Time] // nil unless the node is leaving
	err   atomic.Pointer[error]     // the first loss since dueAt was set
}

// StopChildrenAt sets when a leaving node stops waiting for the children of its entities.
func (t *Tokens) StopChildrenAt(at time.Time) { t.children.dueAt.Store(&at) }

// ChildrenError returns an error if children have left work unfinished since [Tokens.StopChildrenAt].
func (t *Tokens) ChildrenError() error {
	if err := t.children.err.Load(); err != nil {
		return *err
	}
	return nil
}

// StopIsOverdue reports whether the time of [Tokens.StopChildrenAt] has come.
func (e *entity) StopIsOverdue() bool {
	at := e.tokens.children.dueAt.Load()
	return at != nil && !time.Now().Before(*at)
}

// ReportUnfinishedChildren logs the loss, and makes a leave fail.
func (e *entity) ReportUnfinishedChildren() {
	t, q := e.tokens, e.queue
	t.log.Warn("children of an entity have not finished their queued work", "kind", q.slot.kind, "id", q.id,
		"remedy", "give their blocking calls a timeout, or raise LeaveTimeout if the node is leaving")
	if t.children.dueAt.Load() != nil {
		t.children.err.CompareAndSwap(nil, new(fmt.Errorf("sharding: the children of entity %q of kind %q have not finished their queued work", q.id, q.slot.kind)))
	}
}
