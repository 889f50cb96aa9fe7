package contain

import (
	"cmp"
	"errors"
)

// ErrGoexit stands for the value of a panic where user code has called runtime.Goexit, as a
// test's FailNow does. It is not mailbox.ErrGoexit, with which that code could panic.
var ErrGoexit = errors.New("runtime.Goexit was called")

// Guard calls f, and then failed if f has panicked or called runtime.Goexit.
func Guard(f func(), failed func(reason any)) {
	returned := false
	defer func() {
		if r := recover(); !returned {
			failed(cmp.Or(r, any(ErrGoexit)))
		}
	}()
	f()
	returned = true
}
