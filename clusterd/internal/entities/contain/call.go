package contain

import (
	"context"
	"errors"
	"hash/fnv"
	"sync/atomic"
	"time"
)

var (
	// ErrFatal means that work must not run again.
	ErrFatal = errors.New("its process crashed each time it ran")
	// ErrHung means that a handler has too many abandoned calls. Its text continues their description.
	ErrHung = errors.New("have ignored their deadline and are still running")
)

// WorkID identifies a piece of stored work within its shard, in all runs.
type WorkID uint64

// NewWorkID hashes the identity of a piece of work. The result is never 0.
func NewWorkID(identity string) WorkID {
	h := fnv.New64a()
	h.Write([]byte(identity))
	return WorkID(h.Sum64() | 1)
}

// Work describes what a call does. The zero value is new work.
type Work struct {
	// Inherited is 0 unless an earlier run may have begun the work. Recovery then admits it.
	Inherited WorkID
	Recovery  *Recovery
	// Turn means that the work holds up its entity while it waits, so it precedes other suspects.
	Turn bool
	// MaxAbandoned raises the bound on the handler's abandoned calls, which is at least 10,000.
	MaxAbandoned int
}

// Handler is the user code of a call.
type Handler interface {
	// HandlerName identifies it for operators. It is called only once calls have been abandoned.
	HandlerName() string
}

// Call is one call of user code. It is meant to be a field of its caller's state, and must not be copied.
type Call struct {
	node    *Node
	handler Handler
	fate    fate
	ticket  atomic.Pointer[ticket]
}

// Init must happen before all other methods.
func (c *Call) Init(n *Node, h Handler) { c.node, c.handler = n, h }

// Begin waits until the code may run. ctx must end with the run. The error is [ErrFatal], [ErrHung] or that
// of ctx. After an error the call holds nothing, and needs [Call.Returned] only if it may be abandoned.
func (c *Call) Begin(ctx context.Context, w Work) error {
	t, err := w.Recovery.admit(ctx, w.Inherited, w.Turn)
	if err != nil {
		return err
	}
	if err := c.node.abandoned.check(c.handler, max(maxAbandoned, w.MaxAbandoned)); err != nil {
		t.end(false)
		return err
	}
	c.ticket.Store(t)
	return nil
}

// Returned must be called once, when the code has returned or will not be run. finished means that the work
// needs no further attempt. The result is false if the call was abandoned.
func (c *Call) Returned(finished bool) (inTime bool) {
	c.ticket.Load().end(finished)
	return c.node.abandoned.returned(&c.fate)
}

// Abandon gives up the call and returns true, unless it has returned or was abandoned before.
func (c *Call) Abandon() bool {
	abandoned := c.node.abandoned.abandon(&c.fate, c.handler.HandlerName())
	if abandoned {
		c.ticket.Load().vacate()
	}
	return abandoned
}

// Abandoned reports whether the call was abandoned.
func (c *Call) Abandoned() bool { return c.fate.abandoned.Load() }

// Await waits for done, which the call's goroutine closes after [Call.Returned]. If that takes longer than
// limit, it abandons the call and returns false.
func (c *Call) Await(done <-chan struct{}, limit time.Duration) (inTime bool) {
	select {
	case <-done:
	case <-time.After(limit):
		if c.Abandon() {
			return false
		}
		<-done
	}
	return true
}

// Batch is the admission of inherited work that runs in any number of calls. Exactly one of End and Abandon
// must be called. The zero value stands for new work.
type Batch struct{ ticket *ticket }

// AdmitBatch waits like [Call.Begin]. The error is [ErrFatal] or that of ctx.
func (r *Recovery) AdmitBatch(ctx context.Context, work WorkID) (Batch, error) {
	t, err := r.admit(ctx, work, false)
	return Batch{t}, err
}

// Inherited reports whether the batch has needed admission.
func (b Batch) Inherited() bool { return b.ticket != nil }

// End records that all calls have returned. finished means that the work needs no further attempt.
func (b Batch) End(finished bool) { b.ticket.end(finished) }

// Abandon records that a call was abandoned. It may yet crash the process, until done is closed.
func (b Batch) Abandon(done <-chan struct{}) {
	if b.Inherited() {
		b.ticket.vacate()
		go func() {
			<-done
			b.End(false)
		}()
	}
}
