package entities

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"strings"

	"github.com/pando-go/pando/clusterd/internal/entities/durablepb"
	"github.com/pando-go/pando/clusterd/internal/entities/shardstate"
	"github.com/pando-go/pando/clusterd/internal/entities/typed"
)

// maxTasks bounds the unfinished tasks of one shard.
const maxTasks = 100_000

// newTurn prepares a turn on a copy of the entity, including its uncommitted changes.
func (s *scheduler) newTurn(a *activation, in *durablepb.Invocation) *typed.Turn {
	t := &typed.Turn{Context: s.sa.ctx, System: s.rt.sys, Shard: s.sa.state, Kind: a.typed, ID: a.key.ID, In: in}
	if a.rec != nil {
		t.Record = *a.rec
	}
	return t
}

// reserveHandler takes a handler slot for storedWork. If there is none, the entity waits for one.
func (s *scheduler) reserveHandler(a *activation) bool {
	ok := s.rt.host.handlers.reserve(storedWork, 1)
	if !ok {
		a.postponed = true
		s.starved.push(a)
		s.pollLater()
	}
	return ok
}

// start runs a handler on a new goroutine, and then calls finish on the actor. The caller has reserved
// a handler slot of this class.
func (s *scheduler) start(a *activation, class workClass, m *typed.Method, t *typed.Turn, finish func(*durablepb.Outcome)) {
	run, query := s.sa.run, m.Role == typed.Query
	if query {
		a.readers++
	} else {
		a.running = true
	}
	handle := func(ctx context.Context, header map[string]string) *durablepb.Outcome {
		t.Context, t.Trace = ctx, header
		outcome := m.Run(t)
		if t.Err != nil {
			return typed.Failed(t.Err)
		}
		return outcome
	}
	go s.rt.observe(t.Context, userCall{key: a.key, method: m, hasCaller: class != storedWork, header: t.In.Trace}, handle, func(outcome *durablepb.Outcome) {
		s.rt.host.handlers.release(class, 1)
		s.post(run, func() {
			if query {
				a.readers--
			} else {
				a.running = false
			}
			finish(outcome)
			s.next(a)
		})
	})
}

// commit proposes a turn's change, which may be nil, and a receipt, which may be nil too. It returns
// nil, or why nothing was proposed.
func (s *scheduler) commit(a *activation, t *typed.Turn, ch *durablepb.Change, r *durablepb.Receipt) (failure *durablepb.Outcome) {
	if ch == nil && r != nil {
		ch = a.emptyChange()
	}
	if ch != nil {
		switch err := s.propose(a, t, ch, r); {
		case errors.Is(err, ErrTooLarge):
			return typed.Errorf(durablepb.Outcome_FAILED, "the turn stores more than %d bytes, including its reply", typed.MaxBytes)
		case err != nil:
			return refusal(err)
		}
	}
	var out []output
	for _, f := range t.AfterCommit {
		out = append(out, output{then: f, by: &a.entity})
	}
	if p := t.Parked; p != nil {
		s.rt.log.Error("entity send failed and was parked", "kind", typed.DeclaredName(p.To.GetKind()), "id", p.To.GetId(), "method", p.To.GetMethod(), "error", p.Error)
	}
	if len(out) > 0 {
		s.sa.hold(&a.entity, Quorum, &call{msg: startEntity{}}, 0, out) // the message marks it as internal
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
	}
	return outcome
}

func (e *entity) emptyChange() *durablepb.Change {
	return &durablepb.Change{Kind: e.key.Kind, Id: e.key.ID}
}

func (s *scheduler) propose(a *activation, t *typed.Turn, ch *durablepb.Change, r *durablepb.Receipt) error {
	if err := cmp.Or(s.cache.checkWrite(a, t, ch), s.checkLimits(a, t, ch)); err != nil {
		return err
	}
	for _, timer := range ch.Timers {
		if timer.Seq != 0 {
			timer.Run, timer.Seq = s.sa.run, s.sa.lastTimerSeq.Add(1)
		}
	}
	entries, size, err := s.feed.prepare(t, ch)
	if err != nil {
		return err
	}
	if err := s.sa.proposeWith(&a.entity, Quorum, ch, r, size); err != nil {
		return err
	}
	s.feed.add(t, entries, size)
	if t.Unparked != nil {
		s.sa.batch.Confirmed = append(s.sa.batch.Confirmed, t.Unparked)
	}
	a.markTaken(ch.Taken)
	s.cache.keyProposed(a, r)
	return nil
}

var errTypedNotFinalized = errors.New("typed entities need a finalized upgrade: run pandoctl finalize once all nodes have this release")

// checkLimits returns an error if the shard cannot take a change now.
func (s *scheduler) checkLimits(a *activation, t *typed.Turn, ch *durablepb.Change) error {
	state, maxSends := s.sa.state, maxPending
	if t.UsesReserve {
		maxSends += maxPending / 8
	}
	switch {
	case s.rt.lacksProtocol(typed.Protocol):
		return errTypedNotFinalized
	case len(ch.Sends) > 0 && t.Parked == nil && t.Unparked == nil && state.Unconfirmed()+len(ch.Sends) > maxSends:
		return errors.New("the shard has too many undelivered or parked sends")
	case t.Unparked != nil && !s.stillParked(a, t.Unparked):
		return errors.New("another change of the parked sends is being committed")
	}
	for _, timer := range ch.Timers {
		switch _, exists := a.rec.Timer(timer.Name); {
		case exists:
		case state.TimerCount() >= maxPending:
			return errors.New("the shard has too many timers")
		case strings.HasPrefix(timer.Name, shardstate.TaskPrefix) && state.Usage().Tasks >= maxTasks:
			return errors.New("the shard has too many unfinished tasks")
		}
	}
	// An outcome or a failure replaces a stored task or send, and exists only in memory until it is stored.
	exempt := t.UsesReserve && !s.sa.capacity().Critical
	return s.sa.checkCapacity(&Context{actor: s.sa, entity: &a.entity, askedForRoom: exempt}, ch)
}

// stillParked reports whether a send is certain to be parked. A turn sees only the committed outbox.
func (s *scheduler) stillParked(shardEntity *activation, c *durablepb.Confirmed) bool {
	_, _, parked := s.sa.state.NextSends(shardstate.Key{ID: c.Id}, 0, 1, 0)
	return parked && shardEntity.lastSeq <= s.sa.applied
}

// internalTurn is a turn that the runtime repeats until it is proposed.
type internalTurn struct {
	method   *typed.Method
	proposed func() // may be nil
}

func (s *scheduler) queueInternal(key shardstate.Key, work internalTurn) {
	a := s.activate(key)
	a.internal.push(work)
	s.next(a)
}

func (s *scheduler) startInternal(a *activation) {
	if !s.reserveHandler(a) {
		return
	}
	work, t := a.internal.pop(), s.newTurn(a, new(durablepb.Invocation))
	s.start(a, storedWork, work.method, t, func(outcome *durablepb.Outcome) {
		if outcome.Status != durablepb.Outcome_OK || s.commit(a, t, t.Change(), nil) != nil {
			s.after(retryDelay, func() { s.queueInternal(a.key, work) })
		} else if work.proposed != nil {
			work.proposed()
		}
	})
}

// methodFor returns the method of a timer or a send, or why it cannot run here.
func methodFor(k *typed.Kind, name string) (*typed.Method, error) {
	if m := k.Methods[name]; m != nil && m.Role != typed.Query {
		return m, nil
	}
	return nil, errNoMethod(k, name)
}

func errNoMethod(k *typed.Kind, name string) error {
	if k.Unhosted {
		return fmt.Errorf("the entity's node does not host kind %q", typed.DeclaredName(k.Name))
	}
	return fmt.Errorf("the entity's node has no such handler for %s.%.64s", typed.DeclaredName(k.Name), name)
}
