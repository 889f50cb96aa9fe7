package actor

import "context"

// Future is the pending result of [AskFuture]. It is not safe for concurrent use.
type Future[R any] struct {
	ctx      context.Context
	envelope Envelope
	corr     uint64
	replyCh  chan any // nil once there is a result
	span     sendSpan
	answer   R
	err      error
}

// AskFuture is like [Ask], but returns immediately, so that one goroutine can send many asks and
// then collect the replies. An ask holds memory until it completes. If Result might never be
// called, set a timeout with [Envelope.Within].
func AskFuture[R any](ctx context.Context, e Envelope) *Future[R] {
	f := &Future[R]{ctx: ctx, envelope: e, span: e.startSpan(ctx)}
	f.corr, f.replyCh, f.err = e.startAsk(ctx, f.span.header)
	if f.err != nil {
		f.span.end(f.err)
	}
	return f
}

// Result waits for the ask to complete and returns the same values as [Ask].
func (f *Future[R]) Result() (R, error) {
	if f.replyCh != nil {
		f.answer, f.err = await[R](f.ctx, f.envelope, f.corr, f.replyCh)
		f.replyCh = nil
		endAsk(f.span, f.answer, f.err)
	}
	return f.answer, f.err
}
