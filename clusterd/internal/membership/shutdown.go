package membership

import "github.com/pando-go/pando/clusterd/internal/membership/memberstate"

// A full-cluster shutdown is requested by a fact and decided by a view. Once that view is active
// nobody is let in and nothing is taken over; each node stops what it hosts and leaves, and the
// last one finds itself alone.

func (e *Engine) requestShutdown() {
	if !e.ownRecord().Own.Halt {
		e.updateOwnRecord(func(o *memberstate.Own) { o.Halt = true })
	}
}
