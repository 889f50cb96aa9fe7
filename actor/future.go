package actor

import "context"

// Future is the answer to a question that [AskFuture] has sent. One goroutine at a time
// uses it.
type Future[R any] struct {
	ctx    context.Context
	asked  Envelope
	corr   uint64
	wire   chan any // nil once there is a result
	step   step
	answer R
	err    error
}

// AskFuture sends the message of e as [Ask] does and returns at once, so that one goroutine
// can ask many and then wait for all. Who may not come to call Result gives the question an
// end with [Envelope.Within]: it takes memory until then.
func AskFuture[R any](ctx context.Context, e Envelope) *Future[R] {
	f := &Future[R]{ctx: ctx, asked: e, step: e.begin(ctx)}
	f.corr, f.wire, f.err = e.pose(ctx, f.step.header)
	if f.err != nil {
		f.step.end(f.err)
	}
	return f
}

// Result waits for what [Ask] would have returned.
func (f *Future[R]) Result() (R, error) {
	if f.wire != nil {
		f.answer, f.err = await[R](f.ctx, f.asked, f.corr, f.wire)
		f.wire = nil
		f.step.end(f.err)
	}
	return f.answer, f.err
}
