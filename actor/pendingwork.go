package actor

import "sync/atomic"

// duties are what an actor has begun beside its mailbox. Any goroutine may count.
type duties struct {
	work atomic.Int32 // calls of Go that run
	owed atomic.Int32 // answers that somebody waits for and a Replier is to give
}

// Engaged tells whether work of the actor goes on though its mailbox is empty, and
// whether it still owes somebody an answer or has messages in its stash. For mailboxes
// that end an idle actor: it is called on the actor's goroutine.
func (c *core) Engaged() (works, owes bool) {
	owes = c.kept.holds()
	if c.x == nil {
		return false, owes
	}
	return len(c.x.calls) > 0 || c.x.duties.work.Load() > 0, owes || c.x.duties.owed.Load() > 0
}
