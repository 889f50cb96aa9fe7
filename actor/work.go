package actor

import (
	"context"

	"github.com/pando-go/pando/mailbox"
)

// Go runs work on a goroutine of its own and brings its result back as a message:
// what then makes of it is handled like any other. then runs in the actor, so it
// may use its state. work's context is done when the actor stops or restarts; then
// is not called in that case. A panic of work is an error of *Failure's kind,
// runtime.Goexit is mailbox.ErrGoexit. [Context.None] is for when there is nothing to handle.
func Go[T, M any](c *Context[M], work func(context.Context) (T, error), then func(T, error) M) {
	cell, ctx, gen := c.cell, c.cell.lifetime(), c.cell.gen
	d := &cell.extra().pending
	d.goroutines.Add(1)
	cell.sys.tasks.run(func() {
		defer d.goroutines.Add(-1) // when the result is in the mailbox
		var v T
		err := mailbox.ErrGoexit // unless work returns or panics
		defer func() {
			cell.postUser(&signal{gen: gen, run: func() { cell.handleResult(func() M { return then(v, err) }) }})
		}()
		err = safeCall(func() (err error) { v, err = work(ctx); return err })
	})
}
