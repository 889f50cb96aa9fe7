package entities

import (
	"slices"
	"time"

	"github.com/pando-go/pando/actor"
	"github.com/pando-go/pando/clusterd/internal/entities/cache"
	"github.com/pando-go/pando/clusterd/internal/entities/contain"
	"github.com/pando-go/pando/clusterd/internal/entities/durablepb"
	"github.com/pando-go/pando/clusterd/internal/entities/index"
	"github.com/pando-go/pando/clusterd/internal/entities/items"
	"github.com/pando-go/pando/clusterd/internal/entities/projection"
	"github.com/pando-go/pando/clusterd/internal/entities/shardstate"
	"github.com/pando-go/pando/clusterd/internal/entities/timerqueue"
	"github.com/pando-go/pando/clusterd/internal/entities/typecheck/verdict"
	"github.com/pando-go/pando/clusterd/internal/entities/typed"
	"github.com/pando-go/pando/clusterd/slots"
)

// turnExecutor runs the typed entities of a shard during one run. Each turn runs on its own goroutine, on
// a copy of its entity, and then joins the commit log. Everything else happens on the shard actor.
type turnExecutor struct {
	run    *run
	rt     *Runtime
	queue  *typedQueue
	posted *workQueue

	// active holds the entities that have work or uncommitted changes, or that linger. No other takes memory here.
	active map[shardstate.Key]*activation
	// settling lists, oldest first, the entities that had no more work when they were added.
	settling fifo[*activation]
	// starved lists, oldest first, the entities whose timers or sends wait for a handler slot.
	starved fifo[*activation]
	// polling is set while a call of poll is scheduled.
	polling bool
	// open holds the calls that wait or run.
	open map[callID]*openCall
	// tasks holds the tasks that were started and whose end is not proposed yet.
	tasks map[taskID]*taskRun
	// purgedTasks holds the keys of purged tasks while their attempts may still make calls.
	purgedTasks map[string]bool
	// failedSends holds the attempts of the sends that are failing.
	failedSends map[sendSource]sendFailure
	// cache pins the active entities, keys holds the idempotency keys in use, and pager finds due timers.
	cache *cache.Cache
	keys  cache.Keys
	pager timerPager
	// feed numbers the events and runs the projections.
	feed *projection.Feed
	// held holds the reads that wait for a change, and history reads pages of events for queries.
	held    *heldReads
	history historyPages
	// verdict says whether the program may write. See refreshVerdict.
	verdict *verdict.Verdict

	runner   *turnRunner
	recovery *contain.Recovery
	indexer  *index.Indexer
	clock    clockRepair
}

// activation is a typed entity that has work.
type activation struct {
	entity
	typed     *typed.Kind
	cached    *cache.Entry // nil while it is loading, or if it cannot be stored
	loading   bool         // the record has not arrived from the store yet
	running   bool         // a turn that may change the entity is in progress
	synced    bool         // that turn has called typed.Storage.Sync
	readers   int          // queries in progress
	postponed bool         // a call of next is scheduled
	settling  bool         // the entity is in turnExecutor.settling, or lingers
	lingered  bool         // no writing turn has begun since it last began to linger
	sendsNext bool         // sends and calls take turns
	// latestFired is the highest due time among the timers that were passed to fire.
	latestFired int64
	items       items.Journal
	// storeRetries counts the attempts that awaitStore has repeated since a timer last succeeded.
	storeRetries int

	calls    callLine
	queries  fifo[*openCall] // that wait for an overdue timer
	packets  []*packet       // at most one per sending shard
	internal fifo[internalTurn]
	bytes    int          // of the open calls
	lastSend *runningTurn // the latest turn that was started for a send

	// firstRecord is the target of rec if the entity was in memory, which saves an allocation.
	firstRecord shardstate.Record
}

func (a *activation) idle() bool {
	return !a.loading && !a.running && !a.postponed && a.readers+a.calls.len()+len(a.queries)+len(a.packets)+len(a.internal) == 0
}

// hasWaitingWork reports whether anything waits for the running turn. now is the wall clock.
func (a *activation) hasWaitingWork(now int64) bool {
	due := func(t *shardstate.Timer) bool { return t.Due <= now && !t.IsTask() }
	return a.calls.len()+len(a.packets)+len(a.internal) > 0 || a.rec != nil && slices.ContainsFunc(a.rec.Timers, due)
}

// newTurnExecutor starts the run's projections, and initializes the entities that exist without a message.
func newTurnExecutor(r *run) *turnExecutor {
	x := &turnExecutor{
		run: r, rt: r.rt, queue: &r.shard.typedCalls, posted: newWorkQueue(&r.shard.signals),
		active: map[shardstate.Key]*activation{}, open: map[callID]*openCall{}, purgedTasks: map[string]bool{},
		tasks: map[taskID]*taskRun{}, failedSends: map[sendSource]sendFailure{}, held: &heldReads{run: r},
		verdict: r.rt.host.types.Verdict(),
	}
	x.queue.held.Store(x.held)
	notes := newNotes(r.shard, x.posted)
	x.recovery, x.clock = newRecovery(r, notes, x.posted), clockRepair{run: r, posted: x.posted, notes: notes}
	x.indexer = newIndexer(r, notes, x.posted)
	x.runner = newTurnRunner(x)
	r.shard.recovery.Store(x.recovery)
	if x.rt.host.hosted {
		notes.load(func(stored *durablepb.Notes) {
			x.recovery.TakeOver(stored.Recovery)
			x.clock.takeOver(stored.Clock)
			x.indexer.TakeOver()
		})
	}
	for _, k := range x.rt.host.Kinds { // order: entities are independent
		for _, id := range k.Always {
			if x.rt.ShardOf(slots.Of(id)) == r.shard.index {
				x.posted.push(postedTurn{shardstate.Key{Kind: k.Name, ID: id}, internalTurn{do: func(t *typed.Turn) { k.Init.Run(t) }}})
			}
		}
	}
	x.cache, x.feed = cache.New(&x.rt.caches), newFeed(r, x.recovery, x.posted)
	return x
}

// work handles incoming messages and posted work in turns, for one time slice.
func (x *turnExecutor) work() {
	defer x.retire()
	x.feed.Advance(x.run.log.Applied())
	x.runner.releaseSyncs()
	for slice := (timeSlice{}); !x.run.ended(); {
		resumed, m := x.resumeStarved(), x.queue.pop()
		var work postedWork
		if !x.run.log.Busy(Quorum) { // otherwise the backend wakes the actor
			work = x.posted.pop()
		}
		if m == nil && work == nil && !resumed {
			return
		}
		if work != nil && !x.run.ended() { // the end of the run may have caused its result
			work.do(x)
		}
		if m != nil {
			x.accept(m)
		}
		if !slice.next() {
			x.run.shard.wake()
			return
		}
	}
}

// resumeStarved gives a free handler slot to the entity that has waited longest, and reports whether it did.
func (x *turnExecutor) resumeStarved() bool {
	if len(x.starved) == 0 || !x.rt.host.handlers.available(storedWork) {
		return false
	}
	x.resume(x.starved.pop())
	return true
}

// pollInterval is the time between two calls of poll while work waits.
const pollInterval = 250 * time.Millisecond

func (x *turnExecutor) pollLater() {
	if !x.polling {
		x.polling = true
		x.posted.after(pollInterval, x.poll)
	}
}

// poll refuses the waiting calls that cannot finish in time, or blocked handlers could keep the node's queue
// full. It also wakes the actor for resumeStarved, because other shards free their slots without notice.
func (x *turnExecutor) poll() {
	x.polling = false
	now, waiting := x.run.now(), map[*activation]bool{}
	for _, c := range x.open { // order: into a set
		if a := x.active[c.key()]; a.calls.len()+len(a.queries) > 0 {
			waiting[a] = true
		}
	}
	for a := range waiting { // order: entities are independent
		x.shed(a, now)
	}
	x.publishQueues()
	if len(waiting)+len(x.starved) > 0 {
		x.pollLater()
	}
}

// accept passes a message to its entity.
func (x *turnExecutor) accept(m *call) {
	if !x.run.shard.MayAct() {
		x.queue.release(m)
		x.run.returnCall(m)
		return
	}
	switch msg := m.msg.(type) {
	case *durablepb.Call:
		x.acceptCall(m, msg)
	case *durablepb.Delivery:
		if isReminder(msg) {
			x.acceptReminder(m, msg)
		} else {
			x.acceptPacket(m, msg)
		}
	default:
		x.queue.release(m)
		x.rt.sys.ServiceHandle().DeadLetter(entityPID(m.kind.Name, m.id), m.from, m.msg, actor.ErrMessageType)
	}
}

// activate returns an entity. The caller must call next, or the entity is never retired.
func (x *turnExecutor) activate(key shardstate.Key) *activation {
	a := x.active[key]
	if a == nil {
		a = &activation{key: key, kind: x.rt.typedKind(key.Kind), typed: x.rt.host.kind(key.Kind)}
		if stored := x.run.state.Get(key); stored != nil {
			a.firstRecord = *stored.Clone()
			a.rec = &a.firstRecord
		}
		x.active[key] = a
		a.cached = x.cache.Pin(key)
		if a.cached == nil && mayBeStored(key) {
			x.load(a)
		}
	}
	return a
}

// retire forgets the idle entities whose changes are committed.
func (x *turnExecutor) retire() {
	for len(x.settling) > 0 {
		a := x.settling[0]
		if a.idle() && !(x.run.log.Settled(&a.pos) && x.run.log.Reached(&a.pos, Quorum)) {
			return
		}
		x.settling.pop().settling = false
		switch {
		case !a.idle():
		case !a.lingered && a.items.WorthKeeping():
			x.linger(a)
		default:
			delete(x.active, a.key)
			a.items.Release()
			if a.cached != nil {
				x.cache.Unpin(a.cached, a.rec.HeapBytes(a.key))
			}
		}
	}
}

// linger delays the retirement of an entity, whose cached items would otherwise be lost whenever all its callers
// wait for the same commit.
func (x *turnExecutor) linger(a *activation) {
	const pause = 100 * time.Millisecond
	a.settling, a.lingered = true, true
	x.posted.after(pause, func() { x.settling.push(a) })
}

// next starts an entity's next turn, unless one is running.
func (x *turnExecutor) next(a *activation) {
	x.refreshVerdict()
	for !a.loading {
		for len(a.queries) > 0 && x.run.timers.Overdue(a.rec, &a.queries[0].arrival) == nil {
			x.startQuery(a, a.queries.pop())
		}
		if a.running || a.postponed || !x.startOne(a) {
			break
		}
	}
	if a.calls.len()+len(a.queries) > 0 {
		x.pollLater()
	}
	if a.idle() && !a.settling {
		a.settling = true
		x.settling.push(a)
	}
}

// startOne starts or answers one item of an entity's work. It returns false if there is none.
func (x *turnExecutor) startOne(a *activation) bool {
	var m *timerqueue.Arrival
	send := len(a.packets) > 0 && (a.sendsNext || a.calls.len() == 0)
	switch {
	case send:
		m = &a.packets[0].arrival
	case a.calls.len() > 0:
		m = &a.calls.waiting[0].arrival
	case len(a.queries) > 0: // last, or a stream of queries would let slow timers starve the calls
		m = &a.queries[0].arrival
	}
	timer := x.firstTimer(a, m)
	switch {
	case m == nil && timer == nil && len(a.internal) == 0:
		return false
	case !x.run.shard.MayAct():
		x.postpone(a, leasePollInterval)
	case x.run.log.Busy(Quorum):
		x.postpone(a, 0)
	case !x.verdict.Decided() && !servesTypeCheck(a.key.Kind):
		a.postponed = true
		x.rt.host.types.WhenDecided(func() { x.posted.post(func() { x.resume(a) }) })
	case len(a.internal) > 0:
		x.startInternal(a)
	case timer != nil:
		x.startTimer(a, timer)
	case send:
		a.sendsNext = false
		x.startSend(a)
	case a.calls.waiting[0].awaitsKey():
		return false
	default:
		a.sendsNext = true
		x.startCall(a, a.calls.take(0))
	}
	return true
}

func (x *turnExecutor) postpone(a *activation, delay time.Duration) {
	a.postponed = true
	x.posted.after(delay, func() { x.resume(a) })
}

func (x *turnExecutor) resume(a *activation) {
	a.postponed = false
	x.next(a)
}

// endRun discards the unfinished turns without waiting for them. Their callers retry. It is idempotent.
func (x *turnExecutor) endRun() {
	const moving = "the entity is moving to another node"
	x.queue.held.Store(nil)
	x.held.Close(typed.Refused(moving))
	for _, c := range x.open { // order: callers are independent
		x.queue.refuse(c.call, moving)
	}
	for _, a := range x.active { // order: a sum
		a.items.Release()
		for _, p := range a.packets {
			x.queue.release(p.call)
		}
	}
	x.runner.endRun()
	if x.active != nil {
		x.cache.Close()
		x.run.state.EndCache()
	}
	x.posted.close()
	x.active, x.open, x.settling, x.starved, x.tasks = nil, nil, nil, nil, nil
	x.queue.depths.Store(nil)
}

// publishQueues records the queues of typed entities.
func (x *turnExecutor) publishQueues() {
	queues := map[shardstate.Key]int{}
	for key, a := range x.active { // order: into a map
		if n := a.calls.len() + len(a.queries); n > 0 {
			queues[key] = n
		}
	}
	x.queue.depths.Store(&queues)
}
