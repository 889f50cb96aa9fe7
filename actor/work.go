package actor

import (
	"context"

	"github.com/pando-go/pando/mailbox"
)

// Go runs work on a new goroutine and passes the result to the callback then. The actor handles the
// callback's result as a message; return [Context.None] to skip that. The callback runs in the
// actor, so it may use its state. If the actor stops or restarts, work's context is cancelled and
// the callback never runs. A panic in work is logged and becomes an error that wraps a *Failure, and
// runtime.Goexit becomes mailbox.ErrGoexit. The context continues the trace of the current message.
//
// If a stop, restart or move drops the callback, the ask whose handler called Go and took a
// [Replier] fails with [ErrAnswerLost], once all its work has returned without replying. That
// includes work started by the callback or by the handler of its result, and a stop or restart that
// their failure causes. Other asks, and stashed or forwarded ones, are not affected.
//
// [Stop] waits for work that such an ask or a stashed message depends on, as long as that progresses, and the
// move of an entity waits for it up to a second. Otherwise a stop does not wait for work to return. Work belongs to
// the instance and does not move: it is canceled, and the entity starts on the other node once its own work and that
// of its children has returned, or after five seconds.
func Go[T, M any](c *Context[M], work func(context.Context) (T, error), then func(T, error) M) {
	cell, ctx, gen := c.cell, c.Trace(), c.cell.core.gen
	d := &cell.core.extra().pending
	d.goroutines.Add(1)
	w, marker := cell.core.expectCallback(), cell.core.currentMarker()
	w.hold()
	entity := cell.core.enclosingEntity()
	if entity != nil {
		entity.CountWork(1)
	}
	cell.core.sys.tasks.run(func() {
		if entity != nil {
			defer entity.CountWork(-1)
		}
		defer d.goroutines.Add(-1) // when the result is in the mailbox
		defer w.release()
		var v T
		err := mailbox.ErrGoexit // unless work returns or panics
		defer func() {
			cell.core.postUser(&signal{gen: gen, run: func() { cell.handleResult(w, marker, func() M { return then(v, err) }) }})
		}()
		err = safeCall(func() (err error) { v, err = work(ctx); return err })
		if p, ok := err.(*panicError); ok { // the callback cannot see the stack, and may never run
			cell.core.logError("background work of an actor panicked", p)
		}
	})
}
