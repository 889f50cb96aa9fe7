package actor

import "context"

// Future is the pending result of [AskFuture]. It is not safe for concurrent use.
type Future[R any] struct {
	ctx      context.Context
	envelope Envelope
	corr     uint64
	replyCh  chan any      // nil once there is a result
	awaited  chan struct{} // of a traced ask: closed once there is a result
	answer   R
	err      error
}

// AskFuture is like [Ask], but returns immediately, so that one goroutine can send many asks and
// then collect the replies. An ask holds memory until it completes. If Result might never be
// called, set a timeout with [Envelope.Within].
func AskFuture[R any](ctx context.Context, e Envelope) *Future[R] {
	declare[R]()
	f, span := &Future[R]{ctx: ctx, envelope: e}, e.startSpan(ctx)
	f.corr, f.replyCh, f.err = e.startAsk(ctx, span.header)
	switch {
	case f.err != nil:
		span.end(f.err)
	case span.span != nil: // the span ends with the ask, even if Result is called late or never
		f.awaited = make(chan struct{})
		go f.awaitTraced(span)
	}
	return f
}

// Result waits for the ask to complete and returns the same values as [Ask].
func (f *Future[R]) Result() (R, error) {
	if f.awaited != nil {
		<-f.awaited
	} else if f.replyCh != nil {
		f.await()
	}
	return f.answer, f.err
}

func (f *Future[R]) await() {
	f.answer, f.err = await[R](f.ctx, &f.envelope, f.corr, f.replyCh)
	f.replyCh = nil
}

func (f *Future[R]) awaitTraced(span sendSpan) {
	defer close(f.awaited)
	f.await()
	endAsk(span, f.answer, f.err)
}
