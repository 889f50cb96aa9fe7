package entities

import (
	"cmp"
	"errors"
	"slices"
	"sync/atomic"
	"time"

	"google.golang.org/protobuf/proto"

	"github.com/pando-go/pando/clusterd/internal/entities/cache"
	"github.com/pando-go/pando/clusterd/internal/entities/caps"
	"github.com/pando-go/pando/clusterd/internal/entities/commitlog"
	"github.com/pando-go/pando/clusterd/internal/entities/durablepb"
	"github.com/pando-go/pando/clusterd/internal/entities/shardstate"
	"github.com/pando-go/pando/clusterd/internal/entities/typecheck/shape"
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

	keys       []string     // see typed.StoredKeys
	storedKeys []*cache.Key // the lookups of those keys

	// tried is set by findCancellations, and cancels is the turn whose timer the trial has removed.
	tried   bool
	cancels *runningTurn

	// The entity's callLine sets the following fields.
	queuedAt int64
	cost     time.Duration
}

func (c *openCall) timeLeft(now int64) time.Duration { return time.Duration(c.latest.Deadline - now) }

func (c *openCall) awaitsKey() bool { return slices.ContainsFunc(c.storedKeys, (*cache.Key).Loading) }

// isUrgent reports whether the call deletes or repairs its entity, which must work however busy that is.
func (c *openCall) isUrgent() bool {
	return c.method.Role == typed.Write && c.method.IsBuiltIn() && c.method.Name != typed.ReindexMethod && c.method.Name != typed.RewriteMethod
}

// acceptCall queues or refuses an attempt. One that repeats an open call takes over its place.
func (x *turnExecutor) acceptCall(m *call, attempt *durablepb.Call) {
	if !wellFormed(attempt) {
		x.queue.release(m)
		if m.from != nil {
			x.rt.answer(m.from, &durablepb.Reply{Outcome: typed.Errorf(durablepb.Outcome_INVALID, "malformed call")})
		}
		return
	}
	if attempt.Delivered {
		x.queue.release(m)
		x.run.log.Receipts().Delivered(attempt.Session, attempt.Number)
		return
	}
	id := callID{attempt.Session, attempt.Number}
	if c := x.open[id]; c != nil || m.from == nil {
		x.queue.release(m)
		if m.from != nil && repeats(attempt, c.latest) {
			c.latest, c.msg, c.from = attempt, attempt, m.from
		}
		return
	}
	x.refreshVerdict()
	a := x.activate(m.key())
	defer x.next(a)
	c := &openCall{call: m, latest: attempt, method: a.typed.Methods[attempt.MethodName()], keys: typed.StoredKeys(attempt.Identity().GetSubject(), attempt.Key)}
	full := a.bytes >= maxEntityQueueBytes
	x.open[id] = c
	a.bytes += queueCost(m)
	switch known := x.knownOutcome(c); {
	case !x.run.state.InEpoch(attempt.Epoch):
		x.reply(a, c, typed.Refused("the database server has restarted or failed over, and shards are reloading"))
	case known != nil:
		x.reply(a, c, known)
	case c.method == nil || c.method.Role == typed.Internal || attempt.Query != (c.method.Role == typed.Query):
		x.reply(a, c, unsupported(x.rt.backend, errNoMethod(a.typed, attempt.MethodName())))
	case !a.typed.Callable(c.method):
		x.reply(a, c, unsupported(x.rt.backend, errUnlisted))
	case attempt.Query && !a.loading && (attempt.FromTurn || x.run.timers.Overdue(a.rec, &m.arrival) == nil):
		x.startQuery(a, c)
	case full && !c.isUrgent():
		x.reply(a, c, typed.Refused("too many calls are waiting for the entity"))
	case attempt.Query:
		a.queries.push(c)
	case a.calls.push(c, x.run.now(), !a.running):
		for _, name := range c.keys {
			c.storedKeys = append(c.storedKeys, x.useKey(a.key, name))
		}
	default:
		x.replyTooLate(a, c)
	}
}

var errUnlisted = errors.New("the kind has guards, and no Allow lists this method")

// unsupported returns the outcome of a call that only another version of the program could accept.
func unsupported(b Backend, err error) *durablepb.Outcome {
	if b.Upgrading() {
		return typed.Refused("%v", err)
	}
	return typed.Errorf(durablepb.Outcome_INVALID, "%v", err)
}

// wellFormed reports whether an attempt can be deduplicated, and its receipt has a bounded size.
func wellFormed(c *durablepb.Call) bool {
	const maxFingerprint = 32
	return c.Session != 0 && (c.Query || !c.FromTurn) && len(c.Fingerprint) <= maxFingerprint && len(c.OptionalFields) <= shape.MaxOptional &&
		(c.Key == "" || typed.CheckText("key", c.Key) == nil) && typed.CheckIdentity(c.Identity()) == nil
}

// repeats reports whether next is a later attempt that can take the place of previous.
func repeats(next, previous *durablepb.Call) bool {
	return next.Attempt > previous.Attempt && len(next.Request) == len(previous.Request) &&
		next.Epoch == previous.Epoch && next.Query == previous.Query && next.FromTurn == previous.FromTurn &&
		proto.Equal(next.Identity(), previous.Identity())
}

var expiredOutcome = typed.Refused("the deadline passed before the entity could handle the call")

var overloadedOutcome = typed.Refused("the entity is overloaded, and cannot answer before the deadline")

// shed refuses the entity's waiting calls that cannot finish in time.
func (x *turnExecutor) shed(a *activation, now int64) {
	for _, c := range a.calls.shed(now) {
		x.replyTooLate(a, c)
	}
	a.queries = slices.DeleteFunc(a.queries, func(c *openCall) bool {
		if c.timeLeft(now) > 0 {
			return false
		}
		x.reply(a, c, expiredOutcome)
		return true
	})
}

func (x *turnExecutor) replyTooLate(a *activation, c *openCall) {
	if c.timeLeft(x.run.log.Receipts().Time()) > 0 {
		x.reply(a, c, overloadedOutcome)
	} else {
		x.reply(a, c, expiredOutcome)
	}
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
	case c.method.ReadsShard && x.run.log.Lagging():
		return typed.Refused("the shard's primary has not applied all acknowledged changes")
	case c.latest.Query:
	case c.latest.Expiry > now+int64(2*typed.MaxCallTime): // its receipt would stay for too long
		return typed.Refused("the caller's clock is ahead of the shard's")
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
		run := c.method.RunCall
		if c.method.Name == typed.EventsQuery {
			run = x.history.handler(x.feed)
		}
		decodes := c.method.Name != typed.EventsQuery || a.typed.Guarded
		if decodes && class == callWork && a.rec != nil && len(a.rec.State) >= largeStateBytes {
			run = x.rt.host.largeQueries.limit(run)
		}
		t := x.newCallTurn(a, c)
		t.run, t.finish = run, t.finishQuery
		x.runner.start(&t.runningTurn, &t.turn)
	}
}

// callTurn is the turn of a call. It holds all parts that live as long, so that they take one allocation.
type callTurn struct {
	runningTurn
	x       *turnExecutor
	open    *openCall
	turn    typed.Turn
	request durablepb.Invocation
	limited deadlineContext // see setTimeout

	replay *durablepb.Outcome // nil if the idempotency key is new
	// handled is set once the handler is called. Only the handler's outcome is stored under the key.
	handled atomic.Bool
}

// newCallTurn prepares the turn of a call. The identity is only in its context, so it is never stored.
func (x *turnExecutor) newCallTurn(a *activation, c *openCall) *callTurn {
	t := &callTurn{x: x, open: c}
	t.a, t.class, t.source.method = a, classOf(c.call), c.method
	t.request.Request, t.request.Trace, t.request.OptionalFields = c.latest.Request, c.header, c.latest.OptionalFields
	x.initTurn(&t.turn, a, &t.request)
	t.turn.Origin.Source, t.turn.Key = caps.Call, c.ownKey()
	if who := c.latest.Identity(); who != nil {
		t.turn.Context = typed.WithIdentity(t.turn.Context, who)
	}
	return t
}

// setTimeout limits the turn's context. Its finish function must cancel that.
func (t *callTurn) setTimeout(d time.Duration) {
	t.limited.parent, t.limited.deadline = t.turn.Context, time.Now().Add(d)
	t.turn.Context = &t.limited
}

func (t *callTurn) finishQuery(outcome *durablepb.Outcome) {
	if len(outcome.Result) > typed.MaxBytes {
		outcome = typed.Errorf(durablepb.Outcome_FAILED, "the reply has %d bytes; the limit is %d", len(outcome.Result), typed.MaxBytes)
	}
	t.x.reply(t.a, t.open, outcome)
}

// ownKey returns the name under which the call stores its idempotency key, or "".
func (c *openCall) ownKey() string {
	if len(c.keys) == 0 {
		return ""
	}
	return c.keys[0]
}

func (c *openCall) keyedRequest(a *activation) keyedRequest {
	return keyedRequest{key: c.ownKey(), method: c.method.Name, fingerprint: c.latest.Fingerprint, methods: a.typed.Methods}
}

// replayOf returns the outcome that a call's idempotency key has stored, or nil if the key is new.
//
// A caller with a subject has two stored keys: its own, and the same key as an anonymous caller would store it.
// A different request under the first is an error. Under the second it is ignored, because an anonymous caller
// could otherwise make any key unusable for everyone.
func (x *turnExecutor) replayOf(a *activation, c *openCall) (replay, failure *durablepb.Outcome) {
	for i, key := range c.storedKeys {
		switch r, err := key.Receipt(); {
		case err != nil:
			return nil, typed.Refused("cannot look up the idempotency key: %v", err)
		case r.GetKeyExpiry() <= x.run.now():
		case c.keyedRequest(a).repeats(r):
			return r.Outcome, nil
		case i == 0:
			return typed.BadCall(typed.ErrKeyReused), nil
		}
	}
	return nil, nil
}

var keyExpired = &durablepb.Outcome{Code: shardstate.FinalUnknownCode, Text: "the task has outlived its idempotency key, which an earlier attempt may have used"}

// receiptsFull tells the caller how much space its call needs, so that a retry need not run the handler.
func receiptsFull(size int) *durablepb.Outcome {
	outcome := refusal(commitlog.ErrSessionsFull)
	outcome.ReceiptBytes = uint32(size)
	return outcome
}

// reserveTurn takes a handler slot for a call, or returns why its handler must not run.
func (x *turnExecutor) reserveTurn(a *activation, c *openCall, isReplay bool) *durablepb.Outcome {
	if err := x.checkProgram(a, c.method); err != nil && !isReplay {
		return refusal(err)
	}
	receipts, needed := x.run.log.Receipts(), int(c.latest.ReceiptBytes)
	switch _, kept := x.clock.taskKeyExpiry(c); {
	case kept <= receipts.Time() && !isReplay:
		return keyExpired
	case needed > 0 && !receipts.SessionFits(c.latest.Session, needed):
		return receiptsFull(needed)
	case !a.calls.start(c, receipts.Time()):
		return overloadedOutcome
	case !x.rt.host.handlers.reserve(callWork, 1):
		return handlersFull
	}
	return nil
}

func (x *turnExecutor) startCall(a *activation, c *openCall) {
	if outcome := x.checkCall(c); outcome != nil {
		x.reply(a, c, outcome)
		return
	}
	t := x.newCallTurn(a, c)
	if outcome := x.checkPurge(c, &t.turn); outcome != nil {
		x.reply(a, c, outcome)
		return
	}
	replay, failure := x.replayOf(a, c)
	if replay != nil && c.method.Guard == nil {
		x.reply(a, c, x.conclude(a, c, &t.turn, replay, ""))
		return
	}
	if failure == nil {
		failure = x.reserveTurn(a, c, replay != nil)
	}
	if failure != nil {
		x.reply(a, c, failure)
		return
	}
	t.setTimeout(c.timeLeft(x.run.log.Receipts().Time()))
	t.source.name, t.replay, t.run, t.finish = c.ownKey(), replay, t.runWrite, t.finishWrite
	x.runner.start(&t.runningTurn, &t.turn)
}

// runWrite runs a call's guard, and then either replays its idempotency key or runs its handler.
func (t *callTurn) runWrite(turn *typed.Turn) *durablepb.Outcome {
	if outcome := cmp.Or(t.source.method.Denial(turn), t.replay); outcome != nil {
		return outcome
	}
	t.handled.Store(true)
	return t.source.method.Run(turn)
}

func (t *callTurn) finishWrite(outcome *durablepb.Outcome) {
	defer t.limited.cancel()
	x, a, c := t.x, t.a, t.open
	switch {
	case outcome == t.replay:
	case outcome.Status == durablepb.Outcome_OK:
		t.turn.Touch()
	case outcome.Status == durablepb.Outcome_FAILED && t.expired():
		outcome = expiredOutcome
	case outcome.Status == durablepb.Outcome_FAILED:
		x.logFailure(a.key, c.method.Name, "call", outcome)
	}
	var key string
	if t.handled.Load() {
		key = c.ownKey()
	}
	x.reply(a, c, x.conclude(a, c, &t.turn, outcome, key))
}

func (x *turnExecutor) logFailure(key shardstate.Key, method, source string, outcome *durablepb.Outcome) {
	x.rt.log.Warn("entity handler failed", "kind", typed.DeclaredName(key.Kind), "id", key.ID, "method", method, "source", source, "error", outcome.Text,
		"remedy", "fix the handler, or declare an expected error with entity.NewError")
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
		keep, _ := x.clock.taskKeyExpiry(c)
		r.KeyExpiry = max(r.KeyExpiry, keep)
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
	for _, key := range c.storedKeys {
		x.keys.Release(key)
	}
	x.queue.release(c.call)
	held := &struct { // one allocation for both
		reply   durablepb.Reply
		outputs [1]output
	}{reply: durablepb.Reply{Outcome: outcome, Time: x.run.now(), Shards: uint32(x.rt.cfg.Shards)}}
	switch {
	case outcome == expiredOutcome:
		x.rt.host.expired.Add(1)
	case outcome.GetStatus() == durablepb.Outcome_REFUSED:
		x.rt.host.refused.Add(1)
	default:
		held.outputs[0] = output{to: c.from, answer: &held.reply}
		x.run.hold(&a.entity, Quorum, c.call, a.pos.Seq(), held.outputs[:])
		return
	}
	x.rt.answer(c.from, &held.reply)
}
