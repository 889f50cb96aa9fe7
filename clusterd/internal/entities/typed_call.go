package entities

import (
	"cmp"
	"context"
	"slices"
	"time"

	"github.com/pando-go/pando/clusterd/internal/entities/durablepb"
	"github.com/pando-go/pando/clusterd/internal/entities/shardstate"
	"github.com/pando-go/pando/clusterd/internal/entities/typed"
)

// maxEntityQueueBytes bounds the open calls of one entity, and separately its waiting sends. The last
// message may exceed it.
const maxEntityQueueBytes = 8 << 20

type callID struct{ session, number uint64 }

// openCall is a call that waits or runs.
type openCall struct {
	*call
	latest *durablepb.Call // the newest attempt, which gets the reply
	method *typed.Method

	storedKey *keyEntry // nil unless its idempotency key is in a Store
}

// acceptCall queues or refuses an attempt. One that repeats an open call takes over its place.
func (x *turnExecutor) acceptCall(m *call, attempt *durablepb.Call) {
	if !wellFormed(attempt) {
		if x.queue.release(m); m.from != nil {
			x.rt.answer(m.from, &durablepb.Reply{Outcome: typed.Errorf(durablepb.Outcome_INVALID, "malformed call")})
		}
		return
	}
	id := callID{attempt.Session, attempt.Number}
	if c := x.open[id]; c != nil || m.from == nil {
		if x.queue.release(m); m.from != nil && repeats(attempt, c.latest) {
			c.latest, c.msg, c.from = attempt, attempt, m.from
		}
		return
	}
	a := x.activate(m.key())
	defer x.next(a)
	c := &openCall{call: m, latest: attempt, method: a.typed.Methods[attempt.Method]}
	full := a.bytes >= maxEntityQueueBytes
	x.open[id] = c
	a.bytes += queueCost(m)
	switch known := x.knownOutcome(c); {
	case known != nil:
		x.reply(a, c, known)
	case c.method == nil || c.method.Role == typed.Internal || attempt.Query != (c.method.Role == typed.Query):
		outcome := typed.Errorf(durablepb.Outcome_INVALID, "%v", errNoMethod(a.typed, attempt.Method))
		if x.rt.backend.Upgrading() {
			outcome.Status = durablepb.Outcome_REFUSED
		}
		x.reply(a, c, outcome)
	case attempt.Query && !a.loading && (attempt.FromTurn || x.run.timers.Overdue(a.rec, &m.arrival) == nil):
		x.startQuery(a, c)
	case full:
		x.reply(a, c, typed.Refused("too many calls are waiting for the entity"))
	case attempt.Query:
		a.queries.push(c)
	default:
		a.calls.push(c)
		x.cache.lookUpKey(a, c)
	}
}

// wellFormed reports whether an attempt can be deduplicated, and its receipt has a bounded size.
func wellFormed(c *durablepb.Call) bool {
	const maxFingerprint, maxOptionalFields = 32, 1024
	return c.Session != 0 && (c.Query || !c.FromTurn) && len(c.Fingerprint) <= maxFingerprint && len(c.OptionalFields) <= maxOptionalFields &&
		(c.Key == "" || typed.CheckText("key", c.Key) == nil)
}

// repeats reports whether next is a later attempt that can take the place of previous.
func repeats(next, previous *durablepb.Call) bool {
	return next.Attempt > previous.Attempt && len(next.Request) == len(previous.Request) &&
		next.Query == previous.Query && next.FromTurn == previous.FromTurn
}

var expiredOutcome = typed.Refused("the deadline passed before the entity could handle the call")

// dropExpired refuses the entity's waiting calls whose deadline has passed.
func (x *turnExecutor) dropExpired(a *activation, now int64) {
	drop := func(c *openCall) bool {
		if c.latest.Deadline > now {
			return false
		}
		x.reply(a, c, expiredOutcome)
		return true
	}
	a.calls, a.queries = slices.DeleteFunc(a.calls, drop), slices.DeleteFunc(a.queries, drop)
}

// knownOutcome returns the stored outcome of a call, or a refusal if the shard may have forgotten it.
// It returns nil if the call has certainly not taken effect.
func (x *turnExecutor) knownOutcome(c *openCall) *durablepb.Outcome {
	switch r := x.run.log.Receipts().Session(c.latest.Session); {
	case c.latest.Query:
	case r != nil && r.Number == c.latest.Number:
		return r.Outcome
	case r.GetNumber() > c.latest.Number || c.latest.Expiry <= x.run.log.Receipts().Floor():
		return expiredOutcome
	}
	return nil
}

// checkCall returns nil if a call may run now, and otherwise its outcome.
func (x *turnExecutor) checkCall(c *openCall) *durablepb.Outcome {
	switch now := x.run.now(); {
	case c.latest.Deadline <= now:
		return expiredOutcome
	case c.latest.Query:
	case c.latest.Expiry > now+int64(2*typed.MaxCallTime): // its receipt would stay for too long
		return typed.Refused("the caller's clock is ahead of the shard's")
	case x.rt.lacksProtocol(typed.Protocol):
		return refusal(errTypedNotFinalized)
	}
	return x.knownOutcome(c)
}

var handlersFull = typed.Refused("too many handlers are running on the entity's node")

func (x *turnExecutor) startQuery(a *activation, c *openCall) {
	class := classOf(c.call)
	if outcome := x.checkCall(c); outcome != nil {
		x.reply(a, c, outcome)
	} else if !x.rt.host.handlers.reserve(class, 1) {
		x.reply(a, c, handlersFull)
	} else {
		x.start(a, class, c.method, x.newTurn(a, c.invocation()), func(outcome *durablepb.Outcome) {
			if len(outcome.Result) > typed.MaxBytes {
				outcome = typed.Errorf(durablepb.Outcome_FAILED, "the reply has %d bytes; the limit is %d", len(outcome.Result), typed.MaxBytes)
			}
			x.reply(a, c, outcome)
		})
	}
}

func (c *openCall) invocation() *durablepb.Invocation {
	return &durablepb.Invocation{Request: c.latest.Request, Trace: c.header, OptionalFields: c.latest.OptionalFields}
}

func (c *openCall) keyedRequest(a *activation) keyedRequest {
	return keyedRequest{key: c.latest.Key, method: c.method.Name, fingerprint: c.latest.Fingerprint, methods: a.typed.Methods}
}

var keyExpired = &durablepb.Outcome{Code: typed.KeyExpiredCode, Text: "the task has outlived its idempotency key, which an earlier attempt may have used"}

// taskKeyExpiry returns the time until which the key of a call from a task is certain to be kept. It is
// the same in all attempts of the task, so it does not depend on anyone's clock being right.
func (c *openCall) taskKeyExpiry() int64 {
	return shardstate.Nanos(time.Unix(0, c.latest.KeyHorizon).Add(cmp.Or(c.kind.KeyTTL, defaultKeyTTL)))
}

func (x *turnExecutor) startCall(a *activation, c *openCall) {
	if outcome := x.checkCall(c); outcome != nil {
		x.reply(a, c, outcome)
		return
	}
	t := x.newTurn(a, c.invocation())
	if r, failure := x.receiptForKey(a, c); failure != nil {
		x.reply(a, c, failure)
		return
	} else if r != nil {
		outcome := r.Outcome
		if !c.keyedRequest(a).repeats(r) {
			outcome = typed.BadCall(errKeyReused)
		}
		x.reply(a, c, x.conclude(a, c, t, outcome, ""))
		return
	}
	if c.latest.KeyHorizon != 0 && c.taskKeyExpiry() <= x.run.log.Receipts().Time() {
		x.reply(a, c, keyExpired)
		return
	}
	if !x.rt.host.handlers.reserve(callWork, 1) {
		x.reply(a, c, handlersFull)
		return
	}
	ctx, cancel := context.WithTimeout(t.Context, time.Duration(c.latest.Deadline-x.run.log.Receipts().Time()))
	t.Context = ctx
	x.start(a, callWork, c.method, t, func(outcome *durablepb.Outcome) {
		defer cancel()
		switch {
		case outcome.Status == durablepb.Outcome_OK:
			t.Touch()
		case outcome.Status == durablepb.Outcome_FAILED && ctx.Err() != nil:
			outcome = expiredOutcome
		case outcome.Status == durablepb.Outcome_FAILED:
			x.logFailure(a.key, c.method.Name, "call", outcome)
		}
		x.reply(a, c, x.conclude(a, c, t, outcome, c.latest.Key))
	})
}

func (x *turnExecutor) logFailure(key shardstate.Key, method, source string, outcome *durablepb.Outcome) {
	x.rt.log.Warn("entity handler failed", "kind", typed.DeclaredName(key.Kind), "id", key.ID, "method", method, "source", source, "error", outcome.Text)
}

// conclude proposes what a call has to store, and returns the outcome for its caller. A repeated attempt
// stores its outcome even if it changes nothing, because an earlier attempt may still arrive.
func (x *turnExecutor) conclude(a *activation, c *openCall, t *typed.Turn, outcome *durablepb.Outcome, key string) *durablepb.Outcome {
	if known := x.knownOutcome(c); known != nil { // the caller has moved on while the handler ran
		return known
	}
	switch outcome.Status {
	case durablepb.Outcome_OK:
	case durablepb.Outcome_REJECTED:
		t.Effects = typed.Effects{}
	case durablepb.Outcome_FAILED:
		t.Effects, key = typed.Effects{}, ""
	default:
		return outcome
	}
	ch := t.Change()
	if ch == nil && key == "" && c.latest.Attempt <= 1 && len(t.AfterCommit) == 0 && len(outcome.Result) <= typed.MaxBytes {
		return outcome
	}
	r := &durablepb.Receipt{
		Outcome: outcome, Session: c.latest.Session, Number: c.latest.Number,
		Expiry: max(c.latest.Expiry, x.run.log.Receipts().Session(c.latest.Session).GetExpiry()),
	}
	if key != "" {
		c.keyedRequest(a).addTo(r, &a.entity, x.run.now())
		r.KeyExpiry = max(r.KeyExpiry, c.taskKeyExpiry())
	}
	if failure := x.commit(a, t, ch, r); failure != nil {
		return x.conclude(a, c, t, failure, "")
	}
	return outcome
}

// reply closes a call. Any outcome but a refusal waits until everything that the turn saw is committed.
func (x *turnExecutor) reply(a *activation, c *openCall, outcome *durablepb.Outcome) {
	delete(x.open, callID{c.latest.Session, c.latest.Number})
	a.bytes -= queueCost(c.call)
	x.cache.callClosed(c)
	x.queue.release(c.call)
	reply := &durablepb.Reply{Outcome: outcome, Time: x.run.now(), Shards: uint32(x.rt.cfg.Shards)}
	switch {
	case outcome == expiredOutcome:
		x.rt.host.expired.Add(1)
	case outcome.GetStatus() == durablepb.Outcome_REFUSED:
		x.rt.host.refused.Add(1)
	default:
		x.run.hold(&a.entity, Quorum, c.call, a.pos.Seq(), []output{{to: c.from, answer: reply}})
		return
	}
	x.rt.answer(c.from, reply)
}
