package router

import (
	"context"
	"errors"
	"log/slog"
	"sync/atomic"
	"time"

	pa "github.com/asynkron/protoactor-go/actor"

	"github.com/pando-go/pando/actor"
	"github.com/pando-go/pando/actor/proclimit"
	"github.com/pando-go/pando/clusterd/internal/node/barrier"
	"github.com/pando-go/pando/clusterd/internal/operations/health"
	"github.com/pando-go/pando/clusterd/internal/sharding/meter"
	"github.com/pando-go/pando/clusterd/internal/sharding/placement"
	"github.com/pando-go/pando/clusterd/internal/sharding/shardpb"
	"github.com/pando-go/pando/clusterd/slots"
	"github.com/pando-go/pando/seedjoin/member"
)

const (
	noHomeTimeout = 10 * time.Second // how long a message waits for its home
	noHostTimeout = 3 * time.Second  // the same if no member hosts the kind
)

// Tokens owns the kinds of which each slot has a token, and runs the entities whose
// token is on this node: each is an actor. One goroutine calls all methods that move slots.
type Tokens struct {
	*Router
	cfg           TokensConfig
	log           *slog.Logger
	kinds         map[string]*kind // the kinds hosted here; fixed before traffic
	view          atomic.Pointer[View]
	lease         atomic.Pointer[lease]
	startedAt     time.Time
	clock         atomic.Uint32 // seconds since startedAt; it advances only if some kind passivates
	drained       atomic.Bool   // see [Tokens.RefuseHomeless]
	stopped       atomic.Bool   // nothing starts any more
	allStopped    chan struct{} // signalled when the last entity may have stopped
	resetting     atomic.Bool   // Reset waits for the entities
	removedUID    atomic.Uint64 // the incarnation of this node that Reset last ended; 0 = none
	links         links
	waits         atomic.Pointer[waits]
	unordered     atomic.Bool // see [Tokens.TimedOut]
	watchdog      watchdog
	failedStarts  failedStarts
	children      childrenInLeave
	losses        leaveLosses
	awaitingWrite atomic.Int32          // see [saver.awaitLastWrite]
	snapshotErr   atomic.Pointer[error] // see [Tokens.SnapshotError]

	// Owned by the node's goroutine.
	releases        []*release
	checkReleasesAt time.Time
}

// TokensConfig holds the dependencies of Tokens.
type TokensConfig struct {
	System        *actor.System
	MayAct        func() bool             // the node has its lease
	MayBeReplaced func() bool             // other nodes may be running its entities
	Finalized     func() uint32           // returns the finalized protocol version
	Poke          func()                  // asks for a Tick soon
	Step          func(placement.Input)   // passes an input to the machine soon; called on any goroutine
	SlotsStopped  func(placement.Stopped) // reports that the entities of slots have stopped; called on any goroutine
	SlotsRefused  func(placement.Refused) // reports pinned slots that stay; called by Apply
}

// View is the part of the active view that Tokens need. It is immutable.
type View struct {
	placement.View
	Cluster string               // a fixed-length ID that sorts higher for later clusters and branches
	Routers map[member.Node]bool // the members that answer requests about routes
}

// NewTokens registers the owner of kinds with tokens with the actor system. It runs before traffic.
func NewTokens(cfg TokensConfig) (*Tokens, error) {
	r := getOrCreate(cfg.System, cfg.Poke)
	if r.tokens != nil {
		return nil, errors.New("sharding: installed twice in this actor system")
	}
	t := &Tokens{
		Router: r, cfg: cfg, startedAt: time.Now(), log: proclimit.Logger(r.sys.Log()),
		kinds: map[string]*kind{}, allStopped: make(chan struct{}, 1),
	}
	t.watchdog.shed = map[string]Shed{}
	t.watchdog.watchlist.Store(new(watchlist))
	t.lease.Store(newLease())
	t.view.Store(&View{})
	t.waits.Store(newWaits())
	t.links.byNode = map[member.Node]*link{}
	r.tokens = t
	r.sys.ServiceHandle().HandlePrefix(tokenPrefix, ProcessFunc(t.receive))
	r.sys.ServiceHandle().HandlePrefix(requestPrefix, requestProcess{t.receiveRequest})
	barrier.AddBuffer(r.sys, t.awaitBuffered)
	barrier.SetRelay(r.sys, func(ctx context.Context) error { return t.awaitLinks(ctx, func(*link) bool { return true }) })
	health.Register(r.sys, t.failedStarts.findings)
	return t, nil
}

// receive handles a message that another node has forwarded.
func (t *Tokens) receive(id string, msg any) {
	to, ok := parseTokenID(id)
	if !ok {
		t.refuse(to, msg, ErrBadID)
		return
	}
	t.route(to, msg)
}

// isRemoved reports whether this node was removed and has no new incarnation yet.
func (t *Tokens) isRemoved() bool {
	uid := t.removedUID.Load()
	return uid != 0 && uid == t.sys.UID()
}

// Options say how entities of a kind run here.
type Options struct {
	Idle     time.Duration // they end after that long without a message; 0 = never
	Limit    int           // how many may run; 0 = any number
	Remember bool          // they start at a new home without a message
	Always   []string      // the ids of those that run wherever their slots are

	MaxQueue int // how many messages may wait for an entity; 0 = any number

	Supervisor actor.Supervisor                // decides about entities that have started; nil = restart with the same state
	Prepare    func(behavior any) error        // is called with each new behavior, and may refuse it; optional without StateOf
	StateOf    func(behavior any) any          // returns a pointer to the State of a behavior's Movable, or nil
	Encode     func(state any) ([]byte, error) // returns such a state as a move encodes it
	Saving     *Saving                         // nil unless the entities keep a stored copy
}

// kind is a kind that runs here.
type kind struct {
	Options
	meter          *meter.Kind
	always         map[uint16][]string // Options.Always by slot
	spawn          func(*entity) error // starts the actor
	finalized      func() uint32       // TokensConfig.Finalized
	nextScanAt     time.Time           // for passivation; owned by the node's goroutine
	nextIdleScanAt time.Time           // the same while the kind is within its limit
	scanning       atomic.Bool         // a scan for idle entities runs
	waiting        DurationRecorder    // the queueing times of sampled messages
	handling       DurationRecorder
	hasStopped     atomic.Bool // an entity has stopped other than for a hand-off
	heldSlots      atomic.Int64
	entities       atomic.Int64
	droppedAsks    atomic.Uint64
	refused        atomic.Uint64
	discardsTimers atomic.Bool // passivation has discarded a timer
	unsaved        unsavedSet
	movedWrites    movedWrites
	optionalWrites chan struct{} // a semaphore; see [saver.writeOptional]
	lostSave       atomic.Bool   // a last save has failed while the node was stopping

	hasMovers     atomic.Bool            // an entity has started with a behavior that implements Mover
	hasEmpty      atomic.Bool            // one has started with an empty struct that does not
	losesState    atomic.Bool            // one has had something that a move discards; see [slot.isPinned]
	losesPhase    atomic.Bool            // one that implements Mover has called Become
	reverted      atomic.Int64           // behaviors from Become that moves have ended, and that are not logged yet
	failedUnder   atomic.Uint32          // the finalized protocol version when a snapshot last failed in a join, or 0
	discarded     atomic.Int64           // states that moves have discarded, and that are not logged yet
	discardReason atomic.Pointer[string] // of the last one
	stranded      atomic.Int64           // states without another host that are not counted as discarded yet

	// unsettled marks the slots that have come with a hand-off, until they have settled. Each slot's lock guards its element.
	unsettled [slots.Count]bool

	// unused has the state of each slot that has no [slot] value because nothing has arrived for it.
	// Most slots are unused, so moving them must be cheap. An element is away if the value exists,
	// is never closing, and is guarded by its slot's lock.
	unused [slots.Count]slotState
}

// SetView stores the active view.
func (t *Tokens) SetView(v *View) {
	t.noteCrashes(v)
	t.view.Store(v)
	t.links.prune(v)
}

// KeepRoutes forgets the routes of all kinds but these, which are sorted.
func (t *Tokens) KeepRoutes(kinds []string) { t.table.retainKinds(kinds) }

// View returns the active view.
func (t *Tokens) View() *View { return t.view.Load() }

func (t *Tokens) bufferTimeout(kind string) (time.Duration, error) {
	switch {
	case t.stopped.Load():
		return 0, ErrStopped
	case len(t.View().Members) == 0:
		return noHostTimeout, errNotJoined
	case !t.View().Hosted(kind):
		return noHostTimeout, ErrNobody
	}
	return noHomeTimeout, ErrNoHome
}

func (t *Tokens) refuse(to target, msg any, reason error) {
	if marker, ok := msg.(*shardpb.Arrived); ok {
		t.bypassQueue(to, marker)
		return
	}
	switch reason {
	case errMaxQueue, errNoMemoryToQueue, errNoMemoryToStart:
		if k := t.kinds[to.kind]; k != nil { // a proxy also has queues
			k.refused.Add(1)
		}
	case ErrBadID:
		reason = errInvalidName
	}
	_, m, from := pa.UnwrapEnvelope(msg)
	t.sys.ServiceHandle().DeadLetter(to.ref(), from, m, reason)
}

func (t *Tokens) tryDeliver(s *slot, q *queue, to target, msg any) bool {
	if q == nil || q.state != running || len(q.inbound)+len(q.local) > 0 || s.mayBeClosed && to.hops == 0 || isControl(msg) {
		return false
	}
	if s.host.MaxQueue > 0 && !q.tryReserve(to, msg) {
		return false
	}
	t.touch(q)
	if Sampled(s.delivered.Add(1)) {
		q.entity.Box.PostUserMessage(stampOf(time.Now()))
	}
	q.entity.Box.PostUserMessage(msg)
	s.shard.RUnlock()
	return true
}

func (t *Tokens) stepLocal(q *queue) bool {
	q.slot.mayBeClosed = t.awaitsRoute(q)
	switch ready := t.hasDeliverable(q); {
	case q.slot.movedState != nil:
		return false
	case q.awaitsDetached():
		return t.stepDetached(q)
	case q.state == running && ready:
		t.deliverBuffered(q)
	case q.state == idle && q.inBackoff():
		return t.refuseAsks(q)
	case q.state == paused && t.mayAct():
		q.state = running
		q.entity.PostSystemMessage(resumeSignal{})
	case q.state == idle && (ready || q.restored != nil && !q.gaveUp || q.restartDue()) && !t.stopped.Load() && t.mayAct():
		t.startEntity(q)
	default:
		return false
	}
	return true
}

// deliverBuffered posts the buffered messages to the running entity. Callers hold the lock.
func (t *Tokens) deliverBuffered(q *queue) {
	t.touch(q)
	list := t.takeDeliverable(q)
	q.slot.delivered.Add(uint32(len(list)))
	for _, h := range list {
		if lateStateOf(h.msg) != nil {
			continue // too late: the entity has started without it
		}
		if q.isBounded() {
			q.inMailbox.Add(1)
			q.entity.Box.PostUserMessage(countMark{})
		}
		q.entity.Box.PostUserMessage(stampOf(h.arrivedAt))
		q.entity.Box.PostUserMessage(h.msg)
	}
}
