package caller

import (
	"bytes"
	"context"
	"math/rand/v2"
	"time"

	"github.com/pando-go/pando/clusterd/internal/entities/durablepb"
	"github.com/pando-go/pando/clusterd/internal/entities/heldread"
	"github.com/pando-go/pando/clusterd/internal/entities/typed"
)

const (
	// heldTimeout is how long a caller waits for the reply to a held read.
	heldTimeout = heldread.MaxHold + 2*time.Second
	// lostResultBytes is the assumed size of a result that a full send queue has dropped.
	lostResultBytes = 256 << 10
)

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
	// slow is set while the shard answers probes, but not held reads.
	slow bool

	// Each call of next resets the following fields.
	epoch  int64
	outage outage
	polled time.Time // when next was called, or last polled a full node
}

func (c *Caller) newPoller(r Request) *poller {
	r.Query = true
	return &poller{caller: c, request: r}
}

// next returns a result that differs from the previous one, or a final failure.
func (p *poller) next(ctx context.Context) (outcome *durablepb.Outcome) {
	defer func() { notifyObserver(ctx, p.request, outcome) }()
	if err := p.request.check(); err != nil {
		return typed.BadCall(err)
	}
	p.caller.window.join()
	defer p.caller.window.leave()
	p.epoch, p.outage, p.polled = p.caller.epochOf(ctx), newOutage(ctx), time.Now()
	var refusal *durablepb.Outcome // of the latest read
	for pause := minPause; ctx.Err() == nil; {
		reply, final := p.read(ctx, refusal)
		switch status := reply.Outcome.Status; {
		case status == durablepb.Outcome_OK:
			if p.accept(reply) {
				return admitResult(ctx, p.request, reply.Outcome)
			}
			refusal, pause = nil, minPause
		case status != durablepb.Outcome_REFUSED || final:
			return reply.Outcome
		default:
			p.outage.begin(time.Now())
			sleep(ctx, pause/2+rand.N(pause/2), 0, time.Now().Add(pause))
			if p.outage.tooLong() {
				return reply.Outcome
			}
			refusal, pause = reply.Outcome, min(2*pause, maxPause)
		}
	}
	if refusal != nil {
		return refusal
	}
	return typed.Refused("%v", ctx.Err())
}

// read makes one held read, and fetches its result if that is large. refusal is that of the previous
// read, or nil. final reports that a refusal must not be retried.
func (p *poller) read(ctx context.Context, refusal *durablepb.Outcome) (reply *durablepb.Reply, final bool) {
	_ = passGate(ctx, 0)
	hold := &durablepb.Hold{MaxBytes: uint32(p.caller.window.allowance())}
	if refusal.GetCode() == typed.HeldReadsFullCode && time.Since(p.polled) >= heldread.MaxHold {
		p.polled = time.Now() // a read without a digest does not wait, so a full node accepts it
	} else {
		hold.Version, hold.Digest = p.version, p.digest
	}
	reply, final = p.send(ctx, hold)
	if reply.Outcome.Code == answerLostCode {
		reply.ResultBytes = lostResultBytes
	}
	for reply.ResultBytes > 0 {
		reply, final = p.fetch(ctx, int(min(reply.ResultBytes, typed.MaxBytes)))
	}
	switch {
	case reply.Outcome.Code == answerLostCode:
		reply.Outcome = typed.Refused("%s", reply.Outcome.Text)
	case reply.Outcome.Status == durablepb.Outcome_UNKNOWN:
		reply = p.afterSilence(ctx)
	case reply.Unchanged && hold.Digest == nil && !p.slow: // the reader still waits for its first evaluation
		p.outage.begin(p.polled)
		if p.outage.tooLong() {
			return &durablepb.Reply{Outcome: typed.Refused("too many live reads of the entity wait for their queries")}, true
		}
	}
	return reply, final
}

// fetch reads the current result once the reader has memory for it, and the window has room.
func (p *poller) fetch(ctx context.Context, size int) (reply *durablepb.Reply, final bool) {
	if err := passGate(ctx, size); err != nil {
		return &durablepb.Reply{Outcome: typed.Refused("%v", err)}, true
	}
	waiting, cancel := p.outage.limit(ctx)
	defer cancel()
	limit, err := p.caller.window.reserve(waiting, size)
	if err != nil {
		return &durablepb.Reply{Outcome: typed.Refused("too many live reads are fetching large results")}, true
	}
	defer p.caller.window.release(limit)
	for {
		reply, final = p.send(ctx, &durablepb.Hold{MaxBytes: uint32(limit), Reserved: true})
		if !reply.Unchanged { // otherwise its evaluation is still queued
			return reply, final
		}
	}
}

// send makes one attempt, and notes whether the shard serves the reader.
func (p *poller) send(ctx context.Context, hold *durablepb.Hold) (reply *durablepb.Reply, stopped bool) {
	c, sentAt := p.caller, time.Now()
	call := newSession().next(p.request, nil, c.shardTime(p.request.ID)+int64(heldTimeout))
	call.Epoch, call.Extend().Hold = p.epoch, hold
	reply, stopped = c.attempt(ctx, p.request, call, heldTimeout)
	switch status := reply.Outcome.Status; {
	case status == durablepb.Outcome_UNKNOWN:
		p.outage.begin(sentAt)
		p.version = 0 // only an evaluation can show that the outage is over
	case status != durablepb.Outcome_OK:
		p.version = 0
	case reply.Version != 0:
		p.slow = false
		if hold.Digest != nil {
			p.outage.end()
		}
	}
	return reply, stopped
}

// afterSilence follows a held read that got no reply. The short attempts of a probe find a new primary
// sooner than another held read would. If the shard answers probes but not the read, the handler is slow,
// and an ordinary query waits for it.
func (p *poller) afterSilence(ctx context.Context) *durablepb.Reply {
	probing, cancel := p.outage.limit(ctx)
	defer cancel()
	if outcome := p.caller.retry(probing, probeOf(p.request)); outcome.Status == durablepb.Outcome_REFUSED {
		return &durablepb.Reply{Outcome: outcome}
	}
	if !p.slow {
		p.slow = true
		return &durablepb.Reply{Outcome: typed.OK(nil), Unchanged: true}
	}
	outcome := p.caller.retry(ctx, p.request)
	if outcome.Status == durablepb.Outcome_OK {
		p.outage.end()
	}
	return &durablepb.Reply{Outcome: outcome}
}

// probeOf returns a query for the same entity that runs no user code and has no result. Its position is
// malformed, so the primary answers that it is invalid.
func probeOf(r Request) Request {
	return Request{Kind: r.Kind, ID: r.ID, Method: typed.EventsQuery, Data: []byte{0}, Query: true}
}

// accept records a successful reply, and reports whether it has a new result.
func (p *poller) accept(reply *durablepb.Reply) bool {
	p.version = reply.Version
	if reply.Unchanged {
		return false
	}
	previous := p.digest
	p.digest = heldread.Digest(reply.Outcome.Result)
	return !bytes.Equal(p.digest, previous)
}
