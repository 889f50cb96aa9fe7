package actor

import (
	"context"
	"sync"
	"sync/atomic"
)

// waitGroup counts a system's children or goroutines. Unlike sync.WaitGroup, it waits with a
// context.
type waitGroup struct {
	n atomic.Int64

	mu   sync.Mutex
	zero chan struct{} // closed when n falls to 0; nil if nobody waits
}

func (t *waitGroup) add() { t.n.Add(1) }

func (t *waitGroup) done() {
	if t.n.Add(-1) == 0 {
		t.wakeIfZero()
	}
}

func (t *waitGroup) wakeIfZero() {
	t.mu.Lock()
	defer t.mu.Unlock()
	if t.zero != nil && t.n.Load() == 0 {
		close(t.zero)
		t.zero = nil
	}
}

// run counts f, which gets a goroutine of its own.
func (t *waitGroup) run(f func()) {
	t.add()
	go func() {
		defer t.done()
		f()
	}()
}

// wait returns when none is left, or with ctx's error.
func (t *waitGroup) wait(ctx context.Context) error {
	t.mu.Lock()
	if t.zero == nil {
		t.zero = make(chan struct{})
	}
	zero := t.zero
	t.mu.Unlock()
	t.wakeIfZero()
	select {
	case <-zero:
		return nil
	case <-ctx.Done():
		return ctx.Err()
	}
}
