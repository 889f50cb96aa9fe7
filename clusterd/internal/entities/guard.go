package entities

import (
	"cmp"
	"errors"
	"sync"

	"github.com/pando-go/pando/clusterd/internal/sharding/meter"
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

// guard calls code of an entity, which the backend names in the log if it blocks.
func (sa *shardActor) guard(c *Context, f func(), failed func(reason any)) {
	guard(func() {
		defer sa.handling.Store(sa.handling.Swap(c))
		if c.actor != nil { // not for Context.Then, which is called while outputs are being released
			sa.loan.offer()
			defer sa.loan.reclaim()
		}
		meter.Run(c, f)
	}, failed)
}

// guardOnGoroutine is guard for a shard actor that is in the middle of other work.
func (sa *shardActor) guardOnGoroutine(c *Context, f func(), failed func(reason any)) {
	if c.actor == nil || !sa.rt.host.hosted {
		onGoroutine(func() { sa.guard(c, f, failed) })
		return
	}
	defer sa.handling.Store(sa.handling.Swap(c))
	sa.turns.serveDuring(func() { guard(func() { meter.Run(c, f) }, failed) })
}
