package durable

import (
	"cmp"
	"errors"
	"sync"
)

// errGoexit stands for the value of a panic where an entity has called runtime.Goexit, as a
// test's FailNow does. It is not mailbox.ErrGoexit, with which an entity could panic.
var errGoexit = errors.New("runtime.Goexit was called")

// guard calls f, and then failed if f has panicked or called runtime.Goexit.
func guard(f func(), failed func(reason any)) {
	returned := false
	defer func() {
		if r := recover(); !returned {
			failed(cmp.Or(r, any(errGoexit)))
		}
	}()
	f()
	returned = true
}

// onGoroutine calls f on a new goroutine and waits for it, so that runtime.Goexit does not end the caller.
func onGoroutine(f func()) {
	var call sync.WaitGroup
	call.Go(f)
	call.Wait()
}

// guard calls code of an entity, which the shell names in the log if it blocks.
func (h *home) guard(c *Context, f func(), failed func(reason any)) {
	guard(func() {
		defer h.handling.Store(h.handling.Swap(c))
		if c.home != nil { // not for Context.Then, which is called while outputs are being released
			h.loan.offer()
			defer h.loan.reclaim()
		}
		f()
	}, failed)
}

// guardOnGoroutine is guard for a home that is in the middle of other work.
func (h *home) guardOnGoroutine(c *Context, f func(), failed func(reason any)) {
	onGoroutine(func() { h.guard(c, f, failed) })
}
