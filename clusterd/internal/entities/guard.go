package entities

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
