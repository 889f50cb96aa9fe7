package entities

import (
	"sync/atomic"
	"time"

	pa "github.com/asynkron/protoactor-go/actor"

	"github.com/pando-go/pando/actor"
	"github.com/pando-go/pando/clusterd/internal/entities/caps"
	"github.com/pando-go/pando/clusterd/internal/entities/contain"
	"github.com/pando-go/pando/clusterd/internal/entities/shardstate"
	"github.com/pando-go/pando/clusterd/internal/entities/timerqueue"
	"github.com/pando-go/pando/clusterd/internal/sharding/router"
)

// shard is the part of a shard that outlives its runs, and that other goroutines use. It implements
// [Shard]: it queues what the router and the backend pass to it, and signals the shard actor.
type shard struct {
	rt    *Runtime
	index int

	signals
	// calls and typedCalls hold the messages that the two executors have not looked at yet.
	calls      callQueue
	typedCalls typedQueue
	// relay collects the answers to the shard's sends.
	relay relay
	// current is the run in progress, or nil.
	current atomic.Pointer[run]
	// recovery belongs to the latest run. It is nil before the first.
	recovery atomic.Pointer[contain.Recovery]
	// keyExpiry passes the argument of Runtime.NoteKeyExpiry to the actor, which resets it to 0.
	keyExpiry atomic.Int64
	// needsBarrier is set if an entity has published or called Context.Then since the last barrier.
	needsBarrier atomic.Bool
	// watchdog knows the user code that occupies the actor.
	watchdog watchdog
	// live is the shard's part of the node's limit on live behaviors.
	live liveShare
	// lastQueue is the state of calls at the last check for overload. The backend's goroutine owns it.
	lastQueue router.QueueSample
}

// call is a message for an entity.
type call struct {
	kind    *Kind
	id      string
	msg     any
	from    *pa.PID // the caller, or nil
	header  map[string]string
	arrival timerqueue.Arrival
	origin  caps.Origin // for a behavior
	number  uint32      // its place in the callQueue
	waits   bool        // the callQueue counts it as waiting
}

func (m *call) key() shardstate.Key { return shardstate.Key{Kind: m.kind.Name, ID: m.id} }

func newShard(rt *Runtime, index int) *shard {
	s := &shard{rt: rt, index: index, nudge: make(chan struct{}, 1), live: liveShare{node: &rt.live}}
	s.typedCalls.rt = rt
	s.relay.sys, s.relay.signals = rt.sys, &s.signals
	return s
}

// MayAct reports whether this node may answer for the shard at this moment.
func (s *shard) MayAct() bool { return s.rt.backend.MayServe(s.index) && !s.rt.groups.Loading() }

// HasRoom implements router.Home.
func (s *shard) HasRoom(kind string, msg any, factor int) bool {
	if shardstate.IsTyped(kind) {
		return true
	}
	if gauge := s.rt.sys.ServiceHandle().Memory(); gauge.Full() && factor == 1 { // a former primary has accepted the others
		if queue, _ := s.calls.sample(time.Time{}); gauge.Refuses(queue.Queued) {
			return false
		}
	}
	return s.calls.hasRoom(s.rt.kinds[kind], pa.UnwrapEnvelopeMessage(msg), factor)
}

// Take implements router.Home.
func (s *shard) Take(kind, id string, msg any, since time.Time) {
	_, m, from := pa.UnwrapEnvelope(msg)
	c := &call{kind: s.rt.kinds[kind], id: id, msg: m, from: from, arrival: timerqueue.Arrival{Time: since}, header: headerOf(msg)}
	if shardstate.IsTyped(kind) {
		c.kind = s.rt.typedKind(kind)
		if s.typedCalls.push(c) {
			s.wake()
		}
		return
	}
	switch s.calls.push(c) {
	case needsSignal:
		s.mailbox.Tell(callsWaiting{})
	case runEnded:
		s.requeue(c, since) // now, so that it precedes its sender's next message
	case queueClosed:
		s.dropStopped(c)
	}
}

// BeginRun implements [Shard].
func (s *shard) BeginRun(run uint64, state *shardstate.State, store Store) {
	s.changeRun(runChange{run: run, state: state, store: store})
	s.calls.beginRun()
}

// EndRun implements [Shard].
func (s *shard) EndRun(last Progress) {
	s.expectReturn()
	s.changeRun(runChange{last: last})
}

// expectReturn keeps later calls from overtaking those of the run that ends.
func (s *shard) expectReturn() {
	if len(s.rt.kinds) > 0 {
		s.rt.groups.ExpectReturn(s.index)
		s.calls.endRun(s.returnQueued)
	}
}

// returnQueued returns the queued calls of ended runs to the router, which then releases the later ones. The
// other calls of those runs must have returned before. Any goroutine may call it.
func (s *shard) returnQueued() {
	calls, runs := s.calls.takeEnded()
	now := time.Now()
	for _, m := range calls {
		s.requeue(m, now)
	}
	if runs > 0 {
		s.rt.groups.Returned(s.index, runs)
	}
}

func (s *shard) capacity() Capacity { return s.rt.backend.Capacity(s.index) }

// requeue lets the router find the shard's next primary for a call. The time before lostPrimary does not
// count toward Config.MaxWait.
func (s *shard) requeue(m *call, lostPrimary time.Time) {
	s.calls.release(m)
	msg, since := m.msg, m.arrival.Time
	if m.from != nil || m.header != nil {
		msg = &pa.MessageEnvelope{Message: m.msg, Sender: m.from, Header: m.header}
	}
	if lostPrimary.After(since) {
		since = lostPrimary
	}
	s.rt.groups.Requeue(m.kind.Name, m.id, msg, since, m.number)
}

// hasUnfinished reports whether the shard may still hold messages of a run that has ended.
func (s *shard) hasUnfinished() bool { return len(s.peek().runChanges) > 0 || s.calls.len() > 0 }

// close refuses the queued calls and all later ones.
func (s *shard) close() {
	s.typedCalls.close()
	for _, m := range s.calls.close() {
		s.dropStopped(m)
	}
}

// dropStopped makes a call a dead letter, like a message in the mailbox of any actor that has stopped.
func (s *shard) dropStopped(m *call) {
	s.rt.sys.ServiceHandle().DeadLetter(entityPID(m.kind.Name, m.id), m.from, m.msg, actor.ErrStopped)
}
