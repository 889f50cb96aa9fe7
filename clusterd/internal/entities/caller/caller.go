package caller

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/pando-go/pando/actor"
	"github.com/pando-go/pando/clusterd/internal/entities/durablepb"
	"github.com/pando-go/pando/clusterd/internal/entities/shardstate"
	"github.com/pando-go/pando/clusterd/internal/entities/typed"
	"github.com/pando-go/pando/clusterd/internal/primitives/inbox"
	"github.com/pando-go/pando/clusterd/slots"
)

// An attempt's timeout, and the pause after a refusal, double between these bounds.
const (
	minAttemptTimeout, maxAttemptTimeout = time.Second, 4 * time.Second
	minPause, maxPause                   = 4 * time.Millisecond, 500 * time.Millisecond
)

// Caller makes the calls of one actor system. It is safe for concurrent use.
type Caller struct {
	typed.Clock
	sys    *actor.System
	window *window
	// Hosted is the application that the system hosts, or nil.
	Hosted atomic.Pointer[typed.Application]
	// Paused marks the shards that a stopping node does not wait for, or is nil. Their calls are not retried.
	Paused atomic.Pointer[[]bool]

	deployment deployment

	mu   sync.Mutex
	idle sessionPool
	// offsets holds, by shard, how far its time is ahead of the local clock. It is empty before the
	// first reply.
	offsets []int64
}

// Of returns the system's caller.
func Of(sys *actor.System) *Caller {
	return inbox.Shared(sys.Proto(), "$entity.caller", func() *Caller {
		return &Caller{sys: sys, window: newWindow(), deployment: deployment{asking: make(chan struct{}, 1)}}
	})
}

// Request describes a call. durablepb.Call describes the fields.
type Request struct {
	Kind, ID, Method string
	Data             []byte
	Key              string
	Fingerprint      []byte
	OptionalFields   []byte
	Query, FromTurn  bool
	Identity         *durablepb.Identity // nil if the caller is anonymous
}

func (r Request) check() error {
	if len(r.Data) > typed.MaxBytes {
		return fmt.Errorf("the request has %d bytes; the limit is %d", len(r.Data), typed.MaxBytes)
	}
	return typed.CheckIdentity(r.Identity)
}

// Call makes attempts until one has a final outcome, ctx ends, or MaxCallTime has passed. The call
// takes effect at most once. It has no effect unless the outcome is OK or UNKNOWN.
func (c *Caller) Call(ctx context.Context, r Request) *durablepb.Outcome {
	if !r.Query && isReadOnly(ctx) {
		return writeForbidden
	}
	var outcome *durablepb.Outcome
	if keys := keySequenceOf(ctx, r); keys != nil {
		outcome = keys.call(ctx, c, r)
	} else {
		outcome = c.retry(ctx, r)
	}
	outcome = admitResult(ctx, r, outcome)
	notifyObserver(ctx, r, outcome)
	return outcome
}

func (c *Caller) retry(ctx context.Context, r Request) *durablepb.Outcome {
	if err := r.check(); err != nil {
		return typed.BadCall(err)
	}
	end := time.Now().Add(typed.MaxCallTime)
	if deadline, ok := ctx.Deadline(); ok && deadline.Before(end) {
		end = deadline
	}
	epoch := c.epochOf(ctx) // read once, or a call that is refused as stale would succeed when its run ends
	s := c.acquire(r.ID)
	defer c.release(r.ID, s)
	var previous *durablepb.Call // nil unless an attempt is unanswered
	var outcome *durablepb.Outcome
	for timeout, pause := minAttemptTimeout, minPause; ctx.Err() == nil && time.Now().Before(end); pause = min(2*pause, maxPause) {
		left := time.Until(end)
		call := s.next(r, previous, c.shardTime(r.ID)+int64(left))
		describeCallingTask(ctx, r, call)
		call.ReceiptBytes, call.Epoch = outcome.GetReceiptBytes(), epoch
		reply, stopped := c.attempt(ctx, r, call, max(min(timeout, left), 1))
		outcome = reply.Outcome
		switch outcome.Status {
		case durablepb.Outcome_OK, durablepb.Outcome_REJECTED, durablepb.Outcome_FAILED:
			c.acknowledge(r, call, outcome)
			return outcome
		case durablepb.Outcome_INVALID:
			stopped = previous == nil || r.Query
		case durablepb.Outcome_REFUSED:
		default:
			previous, timeout, stopped = call, min(2*timeout, maxAttemptTimeout), outcome.Code == shardstate.FinalUnknownCode
		}
		margin := pause / 2
		if previous != nil {
			previous = call
		} else {
			margin += 2 * (left - time.Until(end)) // the next refusal may be slower than this one
		}
		if stopped || c.paused(r.ID) {
			break
		}
		sleep(ctx, pause/2+rand.N(pause/2), margin, end)
	}
	switch {
	case outcome == nil:
		return typed.Refused("%v", cmp.Or(ctx.Err(), context.DeadlineExceeded))
	case previous != nil && !r.Query:
		return typed.Errorf(durablepb.Outcome_UNKNOWN, "%s", outcome.Text)
	case outcome.Status == durablepb.Outcome_INVALID, outcome.Status == durablepb.Outcome_REFUSED:
		return outcome
	}
	return typed.Refused("%s", outcome.Text)
}

func (c *Caller) paused(id string) bool {
	shards := c.Paused.Load()
	return shards != nil && (*shards)[shardOf(id, len(*shards))]
}

// acknowledge lets the shard forget a large reply. If the message is lost, the reply expires with the call.
func (c *Caller) acknowledge(r Request, call *durablepb.Call, outcome *durablepb.Outcome) {
	const large = 1 << 10
	if !r.Query && len(outcome.Result)+len(outcome.Text) >= large {
		actor.EntityRef[*durablepb.Call](c.sys, r.Kind, r.ID).Tell(&durablepb.Call{Session: call.Session, Number: call.Number, Delivered: true})
	}
}

// sleep pauses between two attempts. It sleeps until end if less than margin would be left: an attempt
// that is cut short turns a certain refusal into an unknown outcome.
func sleep(ctx context.Context, pause, margin time.Duration, end time.Time) {
	if left := time.Until(end); left < pause+margin {
		pause = left
	}
	select {
	case <-ctx.Done():
	case <-time.After(pause):
	}
}

// next returns the attempt that follows previous. If all attempts so far were refused, previous is nil,
// and the call starts over with a new number and a new expiry.
func (s *session) next(r Request, previous *durablepb.Call, deadline int64) *durablepb.Call {
	if previous == nil {
		s.number++
	}
	call := &durablepb.Call{
		Session: s.id, Number: s.number, Attempt: previous.GetAttempt() + 1, Expiry: cmp.Or(previous.GetExpiry(), deadline), Deadline: deadline,
		Method: r.Method, Request: r.Data, Key: r.Key, Fingerprint: r.Fingerprint, Query: r.Query, FromTurn: r.FromTurn,
		OptionalFields: r.OptionalFields,
	}
	if r.Identity != nil {
		call.Extend().Identity = r.Identity
	}
	return call
}

// attempt sends a call once. stopped reports that the local system can send no more.
func (c *Caller) attempt(ctx context.Context, r Request, call *durablepb.Call, timeout time.Duration) (reply *durablepb.Reply, stopped bool) {
	sentAt := c.Now()
	reply, err := actor.Ask[*durablepb.Reply](ctx, actor.EntityRef[*durablepb.Call](c.sys, r.Kind, r.ID).With(call).Within(timeout))
	if err != nil || reply.GetOutcome() == nil {
		outcome, stopped := unanswered(err)
		return &durablepb.Reply{Outcome: outcome}, stopped
	}
	c.adjustClock(r.ID, reply, sentAt)
	if c.awaitsDeployment(ctx, r, reply.Outcome) {
		return &durablepb.Reply{Outcome: typed.Refused("%s", reply.Outcome.Text)}, false
	}
	return reply, false
}

// answerLostCode marks an attempt whose reply was dropped on its way.
const answerLostCode = "$answer-lost"

// unanswered returns the outcome of an attempt without a reply.
func unanswered(err error) (outcome *durablepb.Outcome, stopped bool) {
	switch {
	case errors.Is(err, actor.ErrAnswerLost):
		outcome = typed.Errorf(durablepb.Outcome_UNKNOWN, "%v", err)
		outcome.Code = answerLostCode
		return outcome, false
	case errors.Is(err, actor.ErrClosed):
		return typed.Refused("this node or client has stopped"), true
	case errors.Is(err, actor.ErrNoActor), errors.Is(err, actor.ErrNotPortable):
		return typed.Refused("%v (does every node have entity.Host or durable.Proxy?)", err), false
	case errors.Is(err, actor.ErrMailboxFull):
		return typed.Refused("%v", err), false
	}
	return typed.Errorf(durablepb.Outcome_UNKNOWN, "%v", err), false
}

func (c *Caller) acquire(id string) *session {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.idle.get(shardOf(id, len(c.offsets)))
}

func (c *Caller) release(id string, s *session) {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.idle.put(shardOf(id, len(c.offsets)), s)
}

func shardOf(id string, shards int) int { return int(slots.Of(id)) * shards / slots.Count }

// shardTime estimates the current time of an entity's shard.
func (c *Caller) shardTime(id string) int64 {
	now := c.Now()
	c.mu.Lock()
	defer c.mu.Unlock()
	if len(c.offsets) == 0 {
		return now
	}
	return now + c.offsets[shardOf(id, len(c.offsets))]
}

// adjustClock corrects a shard's offset as little as necessary. The shard read its clock at some moment
// between sentAt and now, so a slow reply does not disturb a good estimate.
func (c *Caller) adjustClock(id string, reply *durablepb.Reply, sentAt int64) {
	shards, now := int(reply.Shards), c.Now()
	if shards < 1 || shards > slots.Count {
		return
	}
	clamp := func(offset int64) int64 { return min(max(offset, reply.Time-now), reply.Time-sentAt) }
	c.mu.Lock()
	defer c.mu.Unlock()
	if len(c.offsets) != shards {
		c.offsets = slices.Repeat([]int64{clamp(0)}, shards)
	}
	offset := &c.offsets[shardOf(id, shards)]
	*offset = clamp(*offset)
}

// GuardedKind returns a kind by its stored name if this system hosts it with guards, and otherwise nil.
func (c *Caller) GuardedKind(name string) *typed.Kind {
	if app := c.Hosted.Load(); app != nil && app.Kinds[name] != nil && app.Kinds[name].Guarded {
		return app.Kinds[name]
	}
	return nil
}
