package entities

import (
	"context"
	"sync"
	"time"
)

// deadlineContext is like the result of context.WithDeadline, for a parent without a deadline. It creates that
// context, with its timer, only once someone waits for it or it has ended. Most handlers never look at theirs.
type deadlineContext struct {
	parent   context.Context
	deadline time.Time

	mu        sync.Mutex
	cancelled bool
	timed     context.Context // nil until it is needed
	stop      context.CancelFunc
}

func (c *deadlineContext) Deadline() (time.Time, bool) { return c.deadline, true }

func (c *deadlineContext) Done() <-chan struct{} {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.start().Done()
}

func (c *deadlineContext) Err() error {
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.timed == nil && !c.cancelled && c.parent.Err() == nil && time.Now().Before(c.deadline) {
		return nil
	}
	return c.start().Err()
}

// Value lets package context find the timed context, so that derived ones need no goroutine.
func (c *deadlineContext) Value(key any) any {
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.timed == nil {
		return c.parent.Value(key)
	}
	return c.timed.Value(key)
}

func (c *deadlineContext) cancel() {
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.timed != nil {
		c.stop()
	}
	c.cancelled = true
}

// start is called with the lock held.
func (c *deadlineContext) start() context.Context {
	if c.timed == nil {
		c.timed, c.stop = context.WithDeadline(c.parent, c.deadline)
		if c.cancelled {
			c.stop()
		}
	}
	return c.timed
}
