package entities

import (
	"cmp"
	"errors"
	"fmt"
	"strings"
	"time"

	"github.com/pando-go/pando/clusterd/internal/entities/caps"
	"github.com/pando-go/pando/clusterd/internal/entities/commitlog"
	"github.com/pando-go/pando/clusterd/internal/entities/delays"
	"github.com/pando-go/pando/clusterd/internal/entities/durablepb"
	"github.com/pando-go/pando/clusterd/internal/entities/shardstate"
	"github.com/pando-go/pando/clusterd/internal/entities/typed"
)

// newTurn prepares a turn on a copy of the entity, including its uncommitted changes.
func (x *turnExecutor) newTurn(a *activation, in *durablepb.Invocation) *typed.Turn {
	t := new(typed.Turn)
	x.initTurn(t, a, in)
	return t
}

func (x *turnExecutor) initTurn(t *typed.Turn, a *activation, in *durablepb.Invocation) {
	*t = typed.Turn{Context: x.run.ctx, System: x.rt.sys, Clock: &x.rt.caller.Clock, Shard: x.run.state, Kind: a.typed, ID: a.key.ID, In: in}
	t.Origin.Source, t.Indexer = caps.Stored, x.indexer
	if a.rec != nil {
		t.Record = *a.rec
	}
}

// reserveHandler takes a handler slot for storedWork. If there is none, the entity waits for one.
func (x *turnExecutor) reserveHandler(a *activation) bool {
	ok := x.rt.host.handlers.reserve(storedWork, 1)
	if !ok {
		a.postponed = true
		x.starved.push(a)
		x.pollLater()
	}
	return ok
}

// commit proposes a turn's change, which may be nil, and a receipt, which may be nil too. It returns
// nil, or why nothing was proposed.
func (x *turnExecutor) commit(a *activation, t *typed.Turn, ch *durablepb.Change, r *durablepb.Receipt) (failure *durablepb.Outcome) {
	if t.Publishes {
		x.run.shard.needsBarrier.Store(true)
	}
	changed := ch != nil // no query can see a receipt
	if !changed && r != nil {
		ch = a.emptyChange()
	}
	if ch != nil {
		switch err := x.propose(a, t, ch, r); {
		case errors.Is(err, ErrTooLarge):
			return typed.Errorf(durablepb.Outcome_FAILED, "the turn stores more than %d bytes, including its reply", typed.MaxBytes)
		case err != nil && r != nil && !x.run.log.Receipts().SessionFits(r.Session, shardstate.ReceiptSize(r)):
			return receiptsFull(shardstate.ReceiptSize(r))
		case err != nil:
			return refusal(err)
		}
	}
	if a.key.Kind == typed.LimitKind {
		x.noteLimit(a)
	}
	if changed {
		x.held.Changed(a.key)
	}
	var out []output
	for _, f := range t.AfterCommit {
		out = append(out, output{then: f, by: &a.entity})
	}
	if a.key.Kind == typed.LimitKind && len(ch.GetSends())+len(t.Reminders) > 0 {
		out = append(out, output{then: func() { x.remindLater(append(t.Reminders, ch.GetSends()...)) }})
	}
	if p := t.Parked; p != nil {
		x.rt.log.Error("entity send failed and was parked", "kind", typed.DeclaredName(p.To.GetKind()), "id", p.To.GetId(), "method", p.To.GetMethod(), "error", p.Error,
			"remedy", "fix the cause, and then run pandoctl retry or pandoctl discard")
	}
	if len(out) > 0 {
		x.run.hold(&a.entity, Quorum, nil, 0, out)
	}
	return nil
}

// refusal turns an error of the runtime into a retryable outcome.
func refusal(err error) *durablepb.Outcome {
	outcome := typed.Refused("%s", strings.TrimPrefix(strings.TrimPrefix(err.Error(), ErrFull.Error()+": "), ErrNotDone.Error()+": "))
	switch {
	case errors.Is(err, ErrDiskFull):
		outcome.Code = typed.DiskFullCode
	case errors.Is(err, ErrMemoryFull):
		outcome.Code = typed.MemoryFullCode
	case errors.As(err, new(OutageError)):
		outcome.Code = typed.StoreFailedCode
	}
	return outcome
}

func (x *turnExecutor) propose(a *activation, t *typed.Turn, ch *durablepb.Change, r *durablepb.Receipt) error {
	t.MergeTasks(ch, a.rec)
	if err := cmp.Or(x.checkRepair(t, ch), x.checkWrite(a, t, ch), x.checkLimits(a, t, ch)); err != nil {
		return err
	}
	for _, timer := range ch.Timers {
		if timer.Seq != 0 {
			x.run.timers.Number(timer)
		}
	}
	entries, size, err := x.feed.Prepare(t, a.cached, ch)
	if err != nil {
		return err
	}
	if t.MarksDeletion {
		t.NumberDeletion(x.feed.LastAfter(entries))
	}
	w := commitlog.Write{Level: Quorum, Change: ch, Receipt: r, Unparked: t.PurgedParked, PurgedReplies: t.PurgedReplies, FeedBytes: size}
	if t.Unparked != nil {
		w.Unparked = append(w.Unparked, t.Unparked)
	}
	if err := x.run.propose(&a.entity, w); err != nil {
		return err
	}
	if len(ch.Maps) > 0 {
		a.items.Add(t.Maps(), ch.Maps, a.pos.Seq(), x.run.log.Applied())
	}
	x.feed.Add(t, a.cached, entries, size)
	x.keys.Proposed(a.key, r, x.run.log.Seq())
	x.purgeProposed(a, t)
	if t.PlansTick && r == nil {
		x.clock.stamp()
	}
	return nil
}

// checkLimits returns an error if the shard cannot take a change now.
func (x *turnExecutor) checkLimits(a *activation, t *typed.Turn, ch *durablepb.Change) error {
	if t.Unparked != nil && !x.stillParked(a, t.Unparked) {
		return errors.New("another change of the parked sends is being committed")
	}
	if err := x.run.checkCaps(&a.entity, t, ch); err != nil {
		return err
	}
	// An outcome or a failure replaces a stored task or send, and exists only in memory until it is stored.
	capacity := x.run.shard.capacity()
	return capacity.check(a.rec, ch, t.UsesReserve && (!capacity.Critical || t.Deleted()))
}

// stillParked reports whether a send is certain to be parked. A turn sees only the committed outbox.
func (x *turnExecutor) stillParked(shardEntity *activation, c *durablepb.Confirmed) bool {
	_, _, parked := x.run.state.NextSends(shardstate.Key{ID: c.Id}, 0, 1, 0)
	return parked && shardEntity.pos.Seq() <= x.run.log.Applied()
}

// internalTurn is a turn that the runtime repeats until it is proposed. It calls no user code, so it runs
// on the shard actor and needs no handler slot.
type internalTurn struct {
	do       func(*typed.Turn)
	proposed func()     // may be nil
	key      delays.Key // under which a failure is reported; may be zero
	// instead, unless it is nil, may do something else in place of this turn. It reports whether it has.
	instead func(*activation) bool
}

func (x *turnExecutor) queueInternal(key shardstate.Key, work internalTurn) {
	a := x.activate(key)
	a.internal.push(work)
	x.next(a)
}

func (x *turnExecutor) startInternal(a *activation) {
	work := a.internal.pop()
	if work.instead != nil && work.instead(a) {
		return
	}
	t := x.newTurn(a, new(durablepb.Invocation))
	work.do(t)
	var failure *durablepb.Outcome
	if t.Err != nil {
		failure = typed.Failed(t.Err)
	} else {
		failure = x.commit(a, t, t.Change(), nil)
	}
	key := cmp.Or(work.key, delays.Key{Entity: a.key, Class: delays.Update})
	if failure != nil {
		x.run.delays.Fail(key, delays.Failure{Error: failure.Text, Pause: retryDelay}, time.Now())
		x.posted.after(retryDelay, func() { x.queueInternal(a.key, work) })
		return
	}
	x.run.delays.Forget(key)
	if work.proposed != nil {
		work.proposed()
	}
}

// methodFor returns the method of a timer or a send, or why it cannot run here.
func (x *turnExecutor) methodFor(a *activation, name string) (*typed.Method, error) {
	if m := a.typed.Methods[name]; m != nil && m.Role != typed.Query {
		return m, x.checkProgram(a, m)
	}
	return nil, errNoMethod(a.typed, name)
}

func errNoMethod(k *typed.Kind, name string) error {
	if k.Unhosted {
		return fmt.Errorf("the entity's node does not host kind %q", typed.DeclaredName(k.Name))
	}
	return fmt.Errorf("the entity's node has no such handler for %s.%.64s", typed.DeclaredName(k.Name), name)
}
