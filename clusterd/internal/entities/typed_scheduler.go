package entities

import (
	"sync"
	"time"

	pa "github.com/asynkron/protoactor-go/actor"

	"github.com/pando-go/pando/actor"
	"github.com/pando-go/pando/clusterd/internal/entities/durablepb"
	"github.com/pando-go/pando/clusterd/internal/entities/shardstate"
	"github.com/pando-go/pando/clusterd/internal/entities/typed"
	"github.com/pando-go/pando/clusterd/slots"
)

// scheduler runs the typed entities of one shard. Each turn runs on its own goroutine, on a copy of its
// entity, and then joins the shard's pending batch. Everything else happens on the shard actor.
type scheduler struct {
	sa *shardActor
	rt *Runtime
	// nudge tells serveDuring that there is work.
	nudge chan struct{}
	// confirmer is nil until confirmTo needs it.
	confirmer *pa.PID
	schedulerRun

	mu       sync.Mutex
	incoming fifo[*call]      // calls and deliveries that the actor has not looked at
	posted   fifo[postedWork] // finished turns, and other work that needs space in the log
	closed   bool
}

// schedulerRun is the state that is discarded when a run ends.
type schedulerRun struct {
	// active holds the entities that have work or uncommitted changes. No other entity takes memory here.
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
	// failedSends holds the attempts of the sends that are failing.
	failedSends map[sendSource]sendFailure
	// cache is nil unless entities are loaded on demand.
	cache *cache
	// feed numbers the events and runs the projections.
	feed *feedRun
}

// anyRun marks posted work that remains valid when a run ends.
const anyRun = 0

type postedWork struct {
	run uint64
	do  func()
}

// activation is a typed entity that has work.
type activation struct {
	entity
	typed     *typed.Kind
	loading   bool // the record has not arrived from the store yet
	running   bool // a turn that may change the entity is in progress
	readers   int  // queries in progress
	postponed bool // a call of next is scheduled
	settling  bool // the entity is in scheduler.settling

	calls     fifo[*openCall]
	queries   fifo[*openCall] // that wait for an overdue timer
	packets   []*packet       // at most one per sending shard
	internal  fifo[internalTurn]
	bytes     int  // of the open calls
	sendsNext bool // sends and calls take turns
}

func (a *activation) idle() bool {
	return !a.loading && !a.running && !a.postponed && a.readers+len(a.calls)+len(a.queries)+len(a.packets)+len(a.internal) == 0
}

// fifo is a queue.
type fifo[T any] []T

func (q *fifo[T]) push(v T) { *q = append(*q, v) }

// pop returns the zero value if the queue is empty.
func (q *fifo[T]) pop() (v T) {
	if len(*q) > 0 {
		v, (*q)[0] = (*q)[0], v
		*q = (*q)[1:]
	}
	if len(*q) == 0 {
		*q = nil // frees the array of a burst
	}
	return v
}

func newScheduler(sa *shardActor) *scheduler {
	return &scheduler{sa: sa, rt: sa.rt, nudge: make(chan struct{}, 1)}
}

// take accepts a message from the router. It may be called from any goroutine.
func (s *scheduler) take(m *call) {
	if !s.rt.host.queuedBytes.reserve(classOf(m), queueCost(m)) {
		s.rt.refuseAttempt(m.msg, m.from, "too many calls are waiting on the entity's node")
		return
	}
	s.mu.Lock()
	closed := s.closed
	if !closed {
		s.incoming.push(m)
	}
	s.mu.Unlock()
	if closed {
		s.turnAway(m, "the entity's node has stopped")
		return
	}
	s.sa.resumeLater()
}

// queueCost returns the bytes that a message counts for while it waits.
func queueCost(m *call) int {
	if d, ok := m.msg.(*durablepb.Delivery); ok {
		return packetCost(d.Sends)
	}
	c, _ := m.msg.(*durablepb.Call)
	return itemCost + len(c.GetRequest())
}

func (s *scheduler) release(m *call) { s.rt.host.queuedBytes.release(classOf(m), queueCost(m)) }

func (s *scheduler) turnAway(m *call, reason string) {
	s.release(m)
	s.rt.refuseAttempt(m.msg, m.from, reason)
}

// post has the actor call do once the log has space, unless the run has ended by then. It may be
// called from any goroutine.
func (s *scheduler) post(run uint64, do func()) {
	s.mu.Lock()
	s.posted.push(postedWork{run, do})
	s.mu.Unlock()
	s.sa.resumeLater()
}

// after is like post, after a delay. Only the actor calls it.
func (s *scheduler) after(delay time.Duration, do func()) {
	run := s.sa.run
	time.AfterFunc(delay, func() { s.post(run, do) })
}

// work handles incoming messages and posted work in turns, for one time slice.
func (s *scheduler) work() {
	defer s.retire()
	for slice := (timeSlice{}); !s.sa.interrupted(); {
		resumed := s.resumeStarved()
		var w postedWork
		s.mu.Lock()
		m := s.incoming.pop()
		if !s.sa.busy(defaultLane) { // otherwise the backend wakes the actor
			w = s.posted.pop()
		}
		s.mu.Unlock()
		if m == nil && w.do == nil && !resumed {
			return
		}
		if w.do != nil && (w.run == s.sa.run || w.run == anyRun) && !s.sa.interrupted() {
			w.do()
		}
		if m != nil {
			s.accept(m)
		}
		if !slice.next() {
			s.sa.resumeLater()
			return
		}
	}
}

// resumeStarved gives a free handler slot to the entity that has waited longest, and reports whether it did.
func (s *scheduler) resumeStarved() bool {
	if len(s.starved) == 0 || !s.rt.host.handlers.available(storedWork) {
		return false
	}
	a := s.starved.pop()
	a.postponed = false
	s.next(a)
	return true
}

// pollInterval is the time between two calls of poll while work waits.
const pollInterval = 250 * time.Millisecond

func (s *scheduler) pollLater() {
	if !s.polling {
		s.polling = true
		s.after(pollInterval, s.poll)
	}
}

// poll drops the expired calls that wait, or blocked handlers could keep the node's queue full. It also
// wakes the actor for resumeStarved, because other shards free their slots without notice.
func (s *scheduler) poll() {
	s.polling = false
	now, waiting, stale := s.sa.now(), len(s.starved), map[*activation]bool{}
	for _, c := range s.open { // order: into a set
		a := s.active[shardstate.Key{Kind: c.kind.Name, ID: c.id}]
		if waiting += min(len(a.calls)+len(a.queries), 1); c.latest.Deadline <= now {
			stale[a] = true
		}
	}
	for a := range stale { // order: entities are independent
		s.dropExpired(a, now)
	}
	s.publishQueues()
	if waiting > 0 {
		s.pollLater()
	}
}

// accept passes a message to its entity.
func (s *scheduler) accept(m *call) {
	if s.sa.run == 0 || !s.sa.MayAct() {
		s.release(m)
		s.sa.returnToRouter(m)
		return
	}
	switch msg := m.msg.(type) {
	case *durablepb.Call:
		s.acceptCall(m, msg)
	case *durablepb.Delivery:
		s.acceptPacket(m, msg)
	default:
		s.release(m)
		s.rt.sys.DeadLetter(entityPID(m.kind.Name, m.id), m.from, m.msg, actor.ErrMessageType)
	}
}

// activate returns an entity. The caller must call next, or the entity is never retired.
func (s *scheduler) activate(key shardstate.Key) *activation {
	a := s.active[key]
	if a == nil {
		a = &activation{entity: entity{key: key, kind: s.rt.typedKind(key.Kind), rec: s.sa.state.Get(key).Clone()}, typed: s.rt.host.kind(key.Kind)}
		s.active[key] = a
		s.cache.activated(a)
	}
	return a
}

// retire forgets the idle entities whose changes are committed.
func (s *scheduler) retire() {
	for len(s.settling) > 0 {
		a := s.settling[0]
		if a.idle() && max(a.lastSeq, a.holdSeq) > min(s.sa.applied, s.sa.reached[Quorum]) {
			return
		}
		if s.settling.pop().settling = false; a.idle() {
			delete(s.active, a.key)
			s.cache.touch(a)
		}
	}
}

// next starts an entity's next turn, unless one is running.
func (s *scheduler) next(a *activation) {
	for !a.loading {
		for len(a.queries) > 0 && s.overdueTimer(a, a.queries[0].call) == nil {
			s.startQuery(a, a.queries.pop())
		}
		if a.running || a.postponed || !s.startOne(a) {
			break
		}
	}
	if len(a.calls)+len(a.queries) > 0 {
		s.pollLater()
	}
	if a.idle() && !a.settling {
		a.settling = true
		s.settling.push(a)
	}
}

// startOne starts or answers one item of an entity's work. It returns false if there is none.
func (s *scheduler) startOne(a *activation) bool {
	var m *call
	send := len(a.packets) > 0 && (a.sendsNext || len(a.calls) == 0)
	switch {
	case send:
		m = a.packets[0].call
	case len(a.calls) > 0:
		m = a.calls[0].call
	case len(a.queries) > 0: // last, or a stream of queries would let slow timers starve the calls
		m = a.queries[0].call
	}
	timer := s.dueTimer(a, m)
	switch {
	case m == nil && timer == nil && len(a.internal) == 0:
		return false
	case !s.sa.MayAct():
		s.postpone(a, leasePollInterval)
	case s.sa.busy(defaultLane):
		s.postpone(a, 0)
	case len(a.internal) > 0:
		s.startInternal(a)
	case timer != nil:
		s.startTimer(a, timer)
	case send:
		a.sendsNext = false
		s.startSend(a)
	case a.calls[0].awaitsKey():
		return false
	default:
		a.sendsNext = true
		s.startCall(a, a.calls.pop())
	}
	return true
}

func (s *scheduler) postpone(a *activation, delay time.Duration) {
	a.postponed = true
	s.after(delay, func() { a.postponed = false; s.next(a) })
}

// beginRun prepares a run, and initializes the entities that exist without a message.
func (s *scheduler) beginRun() {
	s.schedulerRun = schedulerRun{
		active: map[shardstate.Key]*activation{}, open: map[callID]*openCall{},
		tasks: map[taskID]*taskRun{}, failedSends: map[sendSource]sendFailure{}, cache: newCache(s),
	}
	for _, k := range s.rt.host.Kinds { // order: entities are independent
		for _, id := range k.Always {
			if s.rt.ShardOf(slots.Of(id)) == s.sa.shard {
				s.post(s.sa.run, func() { s.queueInternal(shardstate.Key{Kind: k.Name, ID: id}, internalTurn{method: k.Init}) })
			}
		}
	}
}

// endRun discards the unfinished turns without waiting for them. Their callers retry.
func (s *scheduler) endRun() {
	for _, c := range s.open { // order: callers are independent
		s.turnAway(c.call, "the entity is moving to another node")
	}
	for _, a := range s.active { // order: a sum
		for _, p := range a.packets {
			s.release(p.call)
		}
	}
	s.cache.close()
	s.schedulerRun = schedulerRun{}
	s.sa.published.queues.Store(nil)
}

// close refuses all current and future messages.
func (s *scheduler) close() {
	s.endRun()
	s.mu.Lock()
	left := s.incoming
	s.incoming, s.closed = nil, true
	s.mu.Unlock()
	for _, m := range left {
		s.turnAway(m, "the entity's node has stopped")
	}
}
