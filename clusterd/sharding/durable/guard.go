package durable

import (
	"cmp"
	"errors"
	"sync"
)

// errGoexit stands for the value of a panic where an entity has called runtime.Goexit, as a
// test's FailNow does. It is not mailbox.ErrGoexit, with which an entity could panic.
var errGoexit = errors.New("runtime.Goexit was called")

// guard calls code of an entity, and then failed if that has not returned.
func (h *home) guard(c *Context, f func(), failed func(reason any)) {
	h.handling.Store(c)
	returned := false
	defer func() {
		h.handling.Store(nil)
		if r := recover(); !returned {
			failed(cmp.Or(r, any(errGoexit)))
		}
	}()
	f()
	returned = true
}

// guardOnGoroutine is guard on a goroutine of its own. Nothing stops runtime.Goexit, and the home may
// be in the midst of other work.
func (h *home) guardOnGoroutine(c *Context, f func(), failed func(reason any)) {
	var call sync.WaitGroup
	call.Go(func() { h.guard(c, f, failed) })
	call.Wait()
}
