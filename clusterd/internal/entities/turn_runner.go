package entities

import (
	"context"
	"errors"
	"sync/atomic"
	"time"
	"weak"

	"github.com/pando-go/pando/clusterd/internal/entities/contain"
	"github.com/pando-go/pando/clusterd/internal/entities/durablepb"
	"github.com/pando-go/pando/clusterd/internal/entities/index"
	"github.com/pando-go/pando/clusterd/internal/entities/items"
	"github.com/pando-go/pando/clusterd/internal/entities/shardstate"
	"github.com/pando-go/pando/clusterd/internal/entities/typed"
	"github.com/pando-go/pando/clusterd/internal/primitives/wait"
)

const (
	// watchInterval is the time between two checks of the running turns.
	watchInterval = time.Second
	// extensionTTL is how long work keeps its doubled timeout without another attempt.
	extensionTTL = time.Hour
	// neededTTL is how long a method keeps a longer timeout without using it. It covers a daily timer.
	neededTTL = 26 * time.Hour
)

// turnRunner runs the handlers of one run, each on its own goroutine, and stops waiting for those that
// take too long. The shard actor owns it.
type turnRunner struct {
	rt       *Runtime
	posted   *workQueue
	recovery *contain.Recovery
	indexer  *index.Indexer
	run      *run
	// next starts an entity's next turn, and preempt may interrupt a slow one.
	next    func(*activation)
	preempt func(*runningTurn)

	running  map[*runningTurn]struct{}
	syncs    []pendingSync
	watching bool // a call of watch is scheduled
	// extensions holds the timeout for the next attempt of the work that has run out of time.
	extensions map[turnSource]*time.Duration
	// needed holds a sufficient timeout for the methods that have needed an extension, so that not every
	// tick of a slow repeating timer runs out of time.
	needed map[*typed.Method]neededTimeout
}

func newTurnRunner(x *turnExecutor) *turnRunner {
	return &turnRunner{
		rt: x.rt, posted: x.posted, recovery: x.recovery, indexer: x.indexer, run: x.run, next: x.next, preempt: x.preempt,
		running: map[*runningTurn]struct{}{}, extensions: map[turnSource]*time.Duration{}, needed: map[*typed.Method]neededTimeout{},
	}
}

// neededTimeout is a timeout that a method has needed.
type neededTimeout struct {
	timeout time.Duration
	used    time.Time
}

// current returns the timeout, or 0 if it has expired.
func (n neededTimeout) current() time.Duration {
	if n.timeout == 0 || time.Since(n.used) >= neededTTL {
		return 0
	}
	return n.timeout
}

// turnSource is the same for all attempts of one timer, send or call.
type turnSource struct {
	entity shardstate.Key
	method *typed.Method
	name   string // of the timer, or the call's idempotency key
	number uint64 // of the send
}

// runningTurn is one call of a handler.
type runningTurn struct {
	a         *activation
	class     workClass
	source    turnSource
	inherited contain.WorkID // see contain.Work
	trial     bool           // the turn will not be committed
	// run replaces the Run of the method, unless it is nil.
	run func(*typed.Turn) *durablepb.Outcome
	// finish gets the outcome on the shard actor. If that is a refusal, the handler may still be running,
	// so finish must not use the turn.
	finish func(*durablepb.Outcome)

	// start sets the following fields.
	call userCall
	// began is the age of the run when the handler was called. It is forever while it waits for admission.
	began    atomic.Int64
	timeout  time.Duration
	extended bool // an earlier attempt has run out of time
	ctx      context.Context
	watched  watchedContext     // for the handler
	cancel   context.CancelFunc // nil unless the class is storedWork
	items    *items.Snapshot    // nil if the entity has no maps
	storage  turnStorage

	// returned sets the following fields.
	outcome *durablepb.Outcome
	took    time.Duration
	late    bool
}

func (r *runningTurn) readsOnly() bool { return r.trial || r.source.method.Role == typed.Query }

func (r *runningTurn) expired() bool { return r.ctx.Err() != nil }

// watchedContext notes whether anyone has checked for its end.
type watchedContext struct {
	context.Context
	heeded atomic.Bool
}

func (c *watchedContext) Done() <-chan struct{} { c.heeded.Store(true); return c.Context.Done() }
func (c *watchedContext) Err() error            { c.heeded.Store(true); return c.Context.Err() }
func (c *watchedContext) Deadline() (time.Time, bool) {
	c.heeded.Store(true)
	return c.Context.Deadline()
}

// start runs a turn. The caller has reserved a handler slot of its class.
func (tr *turnRunner) start(r *runningTurn, t *typed.Turn) {
	r.source.entity, r.timeout = r.a.key, typed.MaxCallTime
	r.began.Store(int64(forever))
	if r.run == nil {
		r.run = r.source.method.Run
	}
	r.call = userCall{key: r.a.key, method: r.source.method, hasCaller: r.class != storedWork, header: t.In.Trace}
	r.call.Init(tr.rt.containment, &r.call)
	if r.class == storedWork {
		r.timeout = max(tr.rt.host.turnTimeout, tr.needed[r.source.method].current())
		t.Context, r.cancel = context.WithCancel(t.Context)
	}
	if extension := tr.extensions[r.source]; extension != nil {
		r.timeout, r.extended = max(r.timeout, *extension), true
		delete(tr.extensions, r.source)
	}
	r.ctx = t.Context
	if r.readsOnly() {
		r.a.readers++
	} else {
		r.a.running, r.a.lingered = true, false
		r.storage = turnStorage{tr, r}
		t.Storage = &r.storage
	}
	if len(t.Record.Maps) > 0 {
		r.items = r.a.items.Open(itemStore{tr.run}, tr.run.log.Applied())
		t.Items = r.items
		if !r.readsOnly() {
			t.Items = r.a.items.Cached(r.items, t.Record.Maps, &tr.rt.itemCaches)
		}
	}
	tr.running[r] = struct{}{}
	tr.watchLater()
	go tr.handle(r, t)
}

// handle is the goroutine of a turn.
func (tr *turnRunner) handle(r *runningTurn, t *typed.Turn) {
	returned := func(outcome *durablepb.Outcome) { tr.returned(r, outcome) }
	var err error
	if !r.readsOnly() && tr.rt.host.hosted {
		err = tr.indexer.AwaitStart(r.ctx)
	}
	if err == nil {
		err = r.call.Begin(r.ctx, contain.Work{Inherited: r.inherited, Recovery: tr.recovery, Turn: true})
	}
	if err != nil {
		outcome := refusal(err)
		if errors.Is(err, contain.ErrFatal) {
			outcome.Status, outcome.Code = durablepb.Outcome_INVALID, typed.FatalCode
		}
		returned(outcome)
		return
	}
	r.began.Store(int64(time.Since(tr.run.began)))
	r.watched.Context = r.ctx
	if r.class == storedWork && r.timeout != forever {
		ctx, cancel := context.WithTimeout(r.ctx, r.timeout)
		defer cancel()
		r.watched.Context = ctx
	}
	tr.rt.observe(&r.watched, &r.call, func(ctx context.Context, header map[string]string) *durablepb.Outcome {
		t.Context, t.Trace = ctx, header
		outcome := t.Run(r.run)
		if outcome.Status == durablepb.Outcome_OK && !r.readsOnly() {
			tr.rt.warnOfDeletion(t, r.source.method.Name)
		}
		return outcome
	}, returned)
}

// elapsed returns how long a handler has run. It is negative if the handler has not been called.
func (tr *turnRunner) elapsed(r *runningTurn) time.Duration {
	return time.Since(tr.run.began) - time.Duration(r.began.Load())
}

// returned passes an outcome to the actor. After the deadline even a success is discarded if the handler
// has looked at its context, because it may have cut its work short.
func (tr *turnRunner) returned(r *runningTurn, outcome *durablepb.Outcome) {
	took := tr.elapsed(r)
	late := r.class == storedWork && took >= r.timeout && (r.watched.heeded.Load() || outcome.Status != durablepb.Outcome_OK)
	inTime := r.call.Returned(!late && outcome.Status == durablepb.Outcome_OK)
	if !inTime {
		return
	}
	tr.rt.host.handlers.release(r.class, 1)
	r.outcome, r.took, r.late = outcome, took, late
	tr.posted.push(r)
}

// do implements postedWork for a turn that has returned.
func (r *runningTurn) do(x *turnExecutor) {
	tr, outcome := x.runner, r.outcome
	if r.late {
		outcome = tr.timedOut(r)
	} else if outcome.Status == durablepb.Outcome_OK {
		tr.succeeded(r, r.took)
	}
	tr.end(r, outcome)
	tr.next(r.a)
}

// succeeded keeps a longer timeout for a method while its turns use a good part of it.
func (tr *turnRunner) succeeded(r *runningTurn, took time.Duration) {
	switch needed := tr.needed[r.source.method].current(); {
	case r.extended:
		tr.needed[r.source.method] = neededTimeout{2 * took, time.Now()}
	case needed > 0 && took >= needed/4:
		tr.needed[r.source.method] = neededTimeout{needed, time.Now()}
	}
}

func (tr *turnRunner) end(r *runningTurn, outcome *durablepb.Outcome) {
	delete(tr.running, r)
	if r.readsOnly() {
		r.a.readers--
	} else {
		r.a.running, r.a.synced = false, false
		if r.class == callWork {
			r.a.calls.finish(tr.run.now)
		}
	}
	if r.items != nil {
		r.a.items.Close(r.items)
	}
	r.finish(outcome)
	if r.cancel != nil {
		r.cancel()
	}
}

// timedOut gives the next attempt of a turn twice the time, and returns the outcome of this one.
func (tr *turnRunner) timedOut(r *runningTurn) *durablepb.Outcome {
	if source, extension := r.source, new(wait.Sum(r.timeout, r.timeout)); !r.readsOnly() {
		tr.extensions[source] = extension
		tr.posted.after(extensionTTL, func() {
			if tr.extensions[source] == extension {
				delete(tr.extensions, source)
			}
		})
	}
	return typed.Refused("the handler did not finish within %v", r.timeout)
}

func (tr *turnRunner) watchLater() {
	if !tr.watching && tr.rt.host.abandonAfter != forever {
		tr.watching = true
		tr.posted.after(watchInterval, tr.watch)
	}
}

// watch abandons the handlers that have ignored their deadline. Nobody repeats an expired call, so its
// handler may continue until it is in the way.
func (tr *turnRunner) watch() {
	tr.watching = false
	for r := range tr.running { // order: entities are independent
		overdue := tr.elapsed(r) >= wait.Sum(r.timeout, tr.rt.host.abandonAfter)
		inTheWay := r.class == storedWork || r.readsOnly() || r.a.hasWaitingWork(tr.rt.caller.Now()) || !tr.rt.host.handlers.available(r.class)
		if overdue && inTheWay && tr.abandon(r) {
			tr.end(r, tr.timedOut(r))
			tr.next(r.a)
		} else if !r.readsOnly() && (r.class == storedWork || r.expired()) {
			tr.preempt(r)
		}
	}
	if len(tr.running) > 0 {
		tr.watchLater()
	}
}

// interrupt ends a turn without an effect, and reports whether it has. The caller starts the next turn.
func (tr *turnRunner) interrupt(r *runningTurn) bool {
	abandoned := tr.abandon(r)
	if abandoned {
		tr.end(r, typed.Refused("the handler was interrupted by a cancellation, a deletion or a repair"))
	}
	return abandoned
}

// abandon frees what a handler holds, unless it has returned. Any goroutine may call it.
func (tr *turnRunner) abandon(r *runningTurn) bool {
	abandoned := r.call.Abandon()
	if abandoned {
		tr.rt.host.handlers.release(r.class, 1)
	}
	return abandoned
}

// endRun abandons the handlers that ignore the end of the run.
func (tr *turnRunner) endRun() {
	for r := range tr.running { // order: turns are independent
		// The pointers are weak, or the timer would keep the run's state in memory after the handler's return.
		runner, turn := weak.Make(tr), weak.Make(r)
		if tr.rt.host.abandonAfter != forever {
			time.AfterFunc(tr.rt.host.abandonAfter, func() {
				if tr, r := runner.Value(), turn.Value(); tr != nil && r != nil {
					tr.abandon(r)
				}
			})
		}
	}
	clear(tr.running)
}
