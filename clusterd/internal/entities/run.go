package entities

import (
	"context"
	"fmt"
	"runtime"
	"time"

	"github.com/pando-go/pando/clusterd/internal/entities/caller"
	"github.com/pando-go/pando/clusterd/internal/entities/caps"
	"github.com/pando-go/pando/clusterd/internal/entities/commitlog"
	"github.com/pando-go/pando/clusterd/internal/entities/contain"
	"github.com/pando-go/pando/clusterd/internal/entities/delays"
	"github.com/pando-go/pando/clusterd/internal/entities/durablepb"
	"github.com/pando-go/pando/clusterd/internal/entities/outbox"
	"github.com/pando-go/pando/clusterd/internal/entities/shardstate"
	"github.com/pando-go/pando/clusterd/internal/entities/timerqueue"
	"github.com/pando-go/pando/clusterd/internal/entities/typed"
	"github.com/pando-go/pando/clusterd/internal/sharding/router"
)

const (
	// retryDelay is the pause before the runtime repeats work of its own that has failed.
	retryDelay = time.Second
	// leasePollInterval is the time between two checks for a missing lease.
	leasePollInterval = 100 * time.Millisecond
)

// run is what both executors share during one unbroken period in which this node serves a shard. It
// connects the commit log, the timer queue and the outbox to each other and to the callers.
//
// Its fields never change, so any goroutine may read them. Only the shard actor calls its methods, or the
// holder of its [loan].
type run struct {
	rt     *Runtime
	shard  *shard
	number uint64
	began  time.Time
	// ctx is cancelled as soon as the backend ends the run.
	ctx    context.Context
	cancel context.CancelFunc
	// state is the shard's committed state. Only the backend applies commands to it.
	state *shardstate.State
	// store has the typed entities, which the turn executor loads into state.
	store  Store
	traits Traits

	log    *commitlog.Log[heldCall]
	timers *timerqueue.Queue
	outbox *outbox.Outbox
	// uncommitted is what the log adds to the counts of state.
	uncommitted *caps.Uncommitted
	// delays knows why work fails or waits. Any goroutine may use it.
	delays *delays.Ledger
}

// heldCall is a handled message whose outputs wait for a commit.
type heldCall struct {
	call    *call // nil if there is nothing to repeat in the next run
	outputs []output
}

func newRun(s *shard, number uint64, state *shardstate.State, store Store) *run {
	rt, term, lastSent := s.rt, number, state.LastSent()
	if rt.cfg.without.term {
		term = 1
	}
	if rt.cfg.without.counter {
		lastSent = 0
	}
	_, isDatabase := rt.backend.(Database)
	traits := store.Traits()
	r := &run{
		rt: rt, shard: s, number: number, began: time.Now(), state: state, store: store, traits: traits,
		log: commitlog.New[heldCall](commitlog.Config{
			Shard: s.index, Run: number, Backend: rt.backend, Encode: !isDatabase, Budget: rt.budget, Ledger: state.Ledger(),
		}),
		timers: timerqueue.New(state, number), uncommitted: new(caps.Uncommitted),
		delays: new(delays.Ledger),
		outbox: outbox.New(outbox.Config{State: state, LastNumber: lastSent, Windows: rt.windows, Reachable: rt.canReach}),
	}
	if traits.Capped && traits.Keys != nil {
		_ = traits.Keys(r.log.Receipts().CapStoredKeys()) // keys that cannot be read do not count toward the limits
	}
	r.timers.Wall = rt.caller.Wall
	r.ctx, r.cancel = caller.WithEpoch(router.WithTerm(context.Background(), fmt.Sprintf("%012x", rt.backend.Generation()), term), rt.sys, state.Epoch())
	s.current.Store(r)
	context.AfterFunc(r.ctx, func() { s.current.CompareAndSwap(r, nil) })
	s.cancelAtEndOfRun(r.cancel)
	return r
}

// ended reports whether the backend has ended the run. The actor may not have read that update yet.
func (r *run) ended() bool { return r.ctx.Err() != nil }

// now returns the shard's time.
func (r *run) now() int64 { return r.timeAt(time.Now()) }

// timeAt is like now, for a caller that has just read the clock.
func (r *run) timeAt(now time.Time) int64 {
	return r.log.Receipts().Now(r.rt.caller.Wall(now).UnixNano(), now.Sub(r.began))
}

// inheritedTimer identifies a timer or task that an earlier run may have begun. Otherwise it returns 0.
func (r *run) inheritedTimer(t *shardstate.Timer) contain.WorkID {
	if t.Run == r.number || t.Due > r.rt.caller.Now()-int64(time.Since(r.began)) {
		return 0
	}
	return contain.NewWorkID(fmt.Sprint("timer ", t.Key, t.Name, t.Run, t.Seq))
}

// inheritedSend is like inheritedTimer. A send from the future has a wrong clock, and may be of any age.
func (r *run) inheritedSend(from uint32, s *durablepb.Send) contain.WorkID {
	if age := time.Duration(r.rt.caller.Now() - s.Since); age <= time.Since(r.began) && age > -typed.ClockTolerance {
		return 0
	}
	return sendID(from, s)
}

func sendID(from uint32, s *durablepb.Send) contain.WorkID {
	return contain.NewWorkID(fmt.Sprint("send ", from, s.Number))
}

// propose adds a write to the log, and applies it to the entity. After an error it has done neither.
func (r *run) propose(e *entity, w commitlog.Write) error {
	deletes := w.Change.Delete || w.Change.Replace && len(w.Change.State) == 0 && shardstate.IsTyped(e.key.Kind)
	if w.Receipt.GetKey() != "" && !deletes { // a new key is growth too
		if err := r.shard.capacity().growthError(); err != nil {
			return err
		}
	}
	for _, s := range w.Change.Sends { // number order is commit order, however long a handler has taken
		s.Number = r.sendNumber()
	}
	if r.state.InRows() && shardstate.IsTyped(e.key.Kind) {
		w.Change.Prior = e.rec.Prior(w.Change)
	}
	if err := r.log.Propose(&e.pos, w); err != nil {
		return logError(err)
	}
	r.uncommitted.Add(e.pos.Seq(), growthOf(e.rec, w.Change))
	r.forgetDelays(e, w.Change)
	e.apply(w.Change)
	r.timers.Changed(w.Change)
	return nil
}

func (r *run) sendNumber() uint64 {
	if without := &r.rt.cfg.without; without.clock || without.counter {
		return r.outbox.Number(time.Unix(0, 0))
	}
	return r.outbox.Number(time.Now())
}

// hold emits a message's outputs once the entity's changes have reached a level. own is the message's
// command, or 0 if it has none.
func (r *run) hold(e *entity, level Level, m *call, own uint64, outputs []output) {
	if h := (heldCall{m, outputs}); !r.log.Hold(&e.pos, level, own, h) {
		r.release(h)
	}
}

// flush submits the log's batch if that is due, and has the actor woken if it waits for the backend.
//
// A busy shard first lets the goroutines that are ready add their messages. Go runs a woken goroutine
// next, so the first message of each burst would otherwise get a round of replication to itself. Waiting
// on a timer would save more CPU time, but would delay messages that arrive at random times by
// milliseconds.
func (r *run) flush() {
	if gather := r.log.Flush(); gather {
		runtime.Gosched()
		r.shard.mailbox.Tell(gathered{})
	}
	if r.log.AwaitsAccepted() {
		r.shard.awaitAccepted(r.log.Accepted())
	}
}

// advance records the backend's progress, and emits the outputs that have waited for it.
func (r *run) advance(p Progress) {
	r.log.Advance(p, r.release)
	r.uncommitted.Applied(r.log.Applied())
}

func (r *run) release(h heldCall) {
	for i := range h.outputs {
		h.outputs[i].emit(r.shard)
	}
}

// end closes the parts, after the last advance.
func (r *run) end() {
	r.cancel()
	r.outbox.Close()
	r.log.Close()
	r.returnHeld()
}

// returnHeld disposes of the messages whose commit this run will not see.
func (r *run) returnHeld() {
	unknown, repeat := r.log.TakeUnfinished()
	for _, h := range unknown {
		for _, o := range h.outputs {
			o.endTrace(ErrUnknownOutcome)
			r.rt.refuse(o.to, ErrUnknownOutcome)
		}
	}
	for _, h := range repeat {
		if h.call != nil {
			r.returnCall(h.call)
		}
	}
}

// returnCall gives up a message that has had no effect, so that it is handled later, here or elsewhere.
func (r *run) returnCall(m *call) {
	switch m.msg.(type) {
	case timerFired:
		r.timers.RetryAll(time.Now())
	case startEntity, incomingSend: // the start queue or the sender repeats it
	default:
		r.shard.requeue(m, time.Now())
	}
}
