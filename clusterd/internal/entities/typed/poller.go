package typed

import (
	"bytes"
	"context"
	"math/rand/v2"
	"time"

	"github.com/pando-go/pando/clusterd/internal/entities/durablepb"
	"github.com/pando-go/pando/clusterd/internal/entities/heldread"
)

// heldTimeout is how long a caller waits for the reply to a held read.
const heldTimeout = heldread.MaxHold + 2*time.Second

var emptyDigest = heldread.Digest(nil)

// Watch yields the result of a query, and then each different one, until yield returns false. It retries
// until ctx ends. It returns the failure that has ended the sequence, or nil.
func (c *Caller) Watch(ctx context.Context, r Request, yield func(result []byte) bool) (failure *durablepb.Outcome) {
	for p := c.newPoller(r); ; {
		if outcome := p.next(ctx); outcome.Status != durablepb.Outcome_OK {
			return outcome
		} else if !yield(outcome.Result) {
			return nil
		}
	}
}

// poller is the caller's side of a series of held reads. It has one read open at a time, and each is
// evaluated after it was sent, so its results never go back.
type poller struct {
	caller  *Caller
	request Request
	// version and digest describe the latest result; see durablepb.Hold.
	version uint64
	digest  []byte
}

func (c *Caller) newPoller(r Request) *poller {
	r.Query, r.NeedsProtocol4 = true, true
	return &poller{caller: c, request: r}
}

// next returns a result that differs from the previous one, or a final failure.
func (p *poller) next(ctx context.Context) (outcome *durablepb.Outcome) {
	defer func() { notifyObserver(ctx, p.request, outcome) }()
	if err := p.request.check(); err != nil {
		return BadCall(err)
	}
	var refusal *durablepb.Outcome // of the latest read
	for epoch, pause := p.caller.epochOf(ctx), minPause; ctx.Err() == nil; {
		reply, stopped := p.read(ctx, epoch)
		switch status := reply.Outcome.Status; {
		case status == durablepb.Outcome_OK:
			if refusal, pause = nil, minPause; p.accept(reply) {
				return reply.Outcome
			}
		case status != durablepb.Outcome_REFUSED || stopped:
			return reply.Outcome
		default:
			sleep(ctx, pause/2+rand.N(pause/2), 0, time.Now().Add(pause))
			refusal, pause = reply.Outcome, min(2*pause, maxPause)
		}
	}
	if refusal != nil {
		return refusal
	}
	return Refused("%v", ctx.Err())
}

// read makes one held read. If that gets no reply, it makes an ordinary query, whose shorter attempts find
// a new primary sooner, and which waits for a slow handler.
func (p *poller) read(ctx context.Context, epoch int64) (reply *durablepb.Reply, stopped bool) {
	c := p.caller
	call := newSession().next(p.request, nil, c.shardTime(p.request.ID)+int64(heldTimeout))
	call.Epoch, call.Extension.Hold = epoch, &durablepb.Hold{Version: p.version, Digest: p.digest}
	if reply, stopped = c.attempt(ctx, p.request, call, heldTimeout); reply.Outcome.Status == durablepb.Outcome_UNKNOWN {
		reply = &durablepb.Reply{Outcome: c.retry(ctx, p.request)}
	}
	return reply, stopped
}

// accept records a successful reply, and reports whether it has a new result.
func (p *poller) accept(reply *durablepb.Reply) bool {
	if p.version = reply.Version; reply.Unchanged {
		return false
	}
	previous := p.digest
	p.digest = heldread.Digest(reply.Outcome.Result)
	return !bytes.Equal(p.digest, previous)
}
