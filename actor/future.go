package actor

import "context"

// Future is the answer to an ask that [AskFuture] has sent. One goroutine at a time
// uses it.
type Future[R any] struct {
	ctx      context.Context
	envelope Envelope
	corr     uint64
	replyCh  chan any // nil once there is a result
	span     sendSpan
	answer   R
	err      error
}

// AskFuture sends the message of e as [Ask] does and returns at once, so that one goroutine can
// ask many and then wait for all. A caller that may never call Result should bound the ask with
// [Envelope.Within]: it takes memory until it ends.
func AskFuture[R any](ctx context.Context, e Envelope) *Future[R] {
	f := &Future[R]{ctx: ctx, envelope: e, span: e.startSpan(ctx)}
	f.corr, f.replyCh, f.err = e.startAsk(ctx, f.span.header)
	if f.err != nil {
		f.span.end(f.err)
	}
	return f
}

// Result waits for what [Ask] would have returned.
func (f *Future[R]) Result() (R, error) {
	if f.replyCh != nil {
		f.answer, f.err = await[R](f.ctx, f.envelope, f.corr, f.replyCh)
		f.replyCh = nil
		f.span.end(f.err)
	}
	return f.answer, f.err
}
