package actor

import "sync/atomic"

// pendingWork counts an actor's work outside its mailbox.
type pendingWork struct {
	goroutines atomic.Int32 // calls of Go that run
	replies    atomic.Int32 // answers that somebody waits for and a Replier is to give

	// Owned by the actor.
	callbacks  int                // calls of Go and AskThen whose callbacks have not begun
	byAsk      map[askID]*askWork // the work with outstanding callbacks
	inCallback *askWork           // the work whose callback is running or has failed
}

// The router of entities finds these methods by type assertion.
var _ interface {
	HasAttachments() bool
	PendingWork() (works, owes bool)
	AwaitsResults() bool
	CheckOwn(msg any) error
	TakeStash() []any
	HasLiveParts() bool
} = (*core)(nil)

// AwaitsResults reports whether an unanswered ask or the stash may depend on a callback of Go or AskThen. It is
// called on the actor's goroutine.
func (c *core) AwaitsResults() bool {
	if c.x == nil {
		return false
	}
	return c.x.pending.owedReplies() > 0 || c.stash.hasMessages() && c.x.pending.callbacks > 0
}

// HasAttachments reports whether the actor has set a timer, or has watches or children. Its mailbox calls
// it, on the actor's goroutine.
func (c *core) HasAttachments() bool {
	x := c.x
	return x != nil && (x.timers != nil || len(x.watched) > 0 || !x.children.Empty())
}

// HasLiveParts reports whether the actor has watches or children, which cannot be stored. It is called on the
// actor's goroutine.
func (c *core) HasLiveParts() bool {
	return c.x != nil && (len(c.x.watched) > 0 || !c.x.children.Empty())
}

// PendingWork reports whether the actor has stashed messages, or asks or goroutines running, and whether it has
// unanswered asks. Mailboxes that passivate an idle actor call it, on the actor's goroutine.
func (c *core) PendingWork() (works, owes bool) {
	works = c.stash.hasMessages()
	if c.x == nil {
		return works, false
	}
	return works || len(c.x.asks) > 0 || c.x.pending.goroutines.Load() > 0, c.x.pending.replies.Load() > 0
}
