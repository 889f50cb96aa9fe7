package membership

import (
	"time"

	"github.com/pando-go/pando/clusterd/engine"
	"github.com/pando-go/pando/clusterd/engine/downing"
	"github.com/pando-go/pando/clusterd/internal/membership/gossip"
	"github.com/pando-go/pando/clusterd/internal/membership/internal/consensus"
	"github.com/pando-go/pando/clusterd/internal/membership/internal/detector"
	"github.com/pando-go/pando/clusterd/internal/membership/internal/externallease"
	"github.com/pando-go/pando/clusterd/internal/membership/internal/gossiper"
	"github.com/pando-go/pando/clusterd/internal/membership/internal/peers"
	"github.com/pando-go/pando/clusterd/internal/membership/internal/quorumlease"
	"github.com/pando-go/pando/clusterd/internal/membership/internal/removal"
	"github.com/pando-go/pando/clusterd/internal/membership/internal/viewchain"
	"github.com/pando-go/pando/clusterd/internal/membership/memberstate"
	"github.com/pando-go/pando/clusterd/internal/membership/rules"
	"github.com/pando-go/pando/seedjoin/member"
)

// Engine is the membership core of one node: a function of its state, the
// input and now. It is owned by one goroutine. Create it with [New].
type Engine struct {
	// cfg is the validated configuration, with defaults applied.
	cfg Config
	// self is the incarnation that this engine runs. It never changes: a node that rejoins creates
	// a new Engine.
	self member.Node
	// now is the latest time passed to Step or Tick. It never decreases, even if the caller's clock
	// does, and always equals the detector's clock.
	now time.Time
	// loopCounter is the number of inputs and ticks so far. Heartbeats carry it, so that peers can
	// detect a node whose loop has stalled.
	loopCounter uint64

	// id identifies this node's cluster. It is zero until the node forms or joins one, and afterwards
	// changes only when a recovery starts a new branch. If it is not zero, views.Decided is not nil.
	id member.Identity
	// welcomeFrom is the only node from which a Welcome is accepted, as set by the latest Expect.
	// A UID of 0 matches any incarnation at that address.
	welcomeFrom member.Node
	// wasMember records that a decided view has listed self. From then on, a decided view without
	// self means removal, even if the tombstone has been pruned. It is never reset.
	wasMember bool
	// removed records that this incarnation has been removed. It is never reset: Step then returns
	// ErrRemoved, Tick does nothing, and the node has no lease.
	removed bool

	// views holds the newest acknowledged, decided and active views. For a member,
	// Active.Number <= Decided.Number <= Acked.Number <= Decided.Number+1.
	views viewchain.Chain
	// table holds the gossiped facts: at most one member record and one reachability row per address.
	table gossip.Table
	// tombstonesApplied is the number of the newest view whose tombstones have been merged into
	// table. Between inputs, it equals views.Decided.Number on a member.
	tombstonesApplied uint64
	// peers holds the link state for the other nodes in views and table. It lags behind them only
	// while stalePeers is set.
	peers peers.Table
	// partialView is the view that is being reassembled from pages, or nil. At most one is in
	// progress, and it does not affect views until it is complete.
	partialView *partialView

	// The subprotocols hold pointers to views, table, peers and the detector's clock, so an Engine
	// must not be copied.

	// gossiper disseminates the facts in table and repairs differences by anti-entropy.
	gossiper *gossiper.Gossiper
	// detector decides which peers this node monitors and suspects. It owns the shared clock.
	detector *detector.Detector
	// consensus decides and activates views, and records them in views.
	consensus *consensus.Consensus
	// lease tracks how long this node may act for the cluster. Running entities has further
	// conditions; see hosting.
	lease *quorumlease.Lease
	// external tracks the external lease. It is non-nil if and only if cfg.Downing is a
	// [downing.Leased].
	external *externallease.Holder

	// stale marks the derived state that must be recomputed. Code that changes an input of that
	// state sets the flag, and reconcile or the next reader clears it.
	stale stale
	// rosterCache holds results derived from the decided view and table, so that most inputs need
	// not scan all members.
	rosterCache rosterCache
	// reachability holds the unreachable members, the leader and the monitor nodes, as derived from
	// the suspicions of all members. It must be recomputed when staleReachability is set.
	reachability reachability
	// downingTimers records how long each member has been unreachable, which determines when a
	// leader may propose its removal.
	downingTimers removal.Timers
	// hosting holds the lease for running entities as of the last accepted input. That lease is zero
	// unless the node is Up or Leaving and has not drained.
	hosting hosting
	// succession is the state of an automatic recovery, in which restarted voters agree to continue
	// the cluster on a new branch.
	succession succession

	// nextHeartbeatAt is when the next round of heartbeats is due. It is zero until the node joins.
	nextHeartbeatAt time.Time
	// wakeAt is the Wake time of the last Ready, or zero if there was none. A call that comes more
	// than one heartbeat interval later counts as a stall of this node, not as silence of its peers.
	wakeAt time.Time
	// outbox holds the messages produced since the last Ready, in order. Ready passes the slice to
	// the caller, so it is never reused.
	outbox []*Message
	// published holds the snapshot that callers see, and the events that the next Ready returns.
	published published
}

// New returns an engine that has not joined a cluster: it forms one with
// [Bootstrap] or is welcomed to one after [Expect].
func New(cfg Config) (*Engine, error) {
	cfg, err := cfg.validated()
	if err != nil {
		return nil, err
	}
	e := &Engine{cfg: cfg, self: cfg.Self}
	if leased, ok := cfg.Downing.(downing.Leased); ok {
		e.external = externallease.New(e.self.String(), leased.Lease(), cfg.Timing.Retry)
	}
	e.detector = e.newDetector()
	e.peers = peers.Table{Self: e.self, Views: &e.views, Facts: &e.table, Detector: e.detector, Rand: cfg.Rand}
	e.gossiper = e.newGossiper()
	e.lease = e.newLease()
	e.consensus = e.newConsensus()
	e.table.Limit = e.cfg.MaxMessage
	e.published.snapshot = engine.Snapshot{Self: e.self}
	e.published.previous.view = &memberstate.View{}
	e.published.standing, e.stale = nonMemberStanding(), staleSnapshot|staleMembers
	return e, nil
}

// Step takes one input. An error means that it was refused and has changed
// nothing; see the sentinels of this package. Step never panics.
func (e *Engine) Step(now time.Time, in Input) error {
	if e.removed {
		return ErrRemoved
	}
	e.advanceClock(now)
	if err := e.dispatch(in); err != nil {
		return err
	}
	e.reconcile()
	return nil
}

// Tick tells that time has passed. It is due at [Ready.Wake]; calling it more
// often does no harm.
func (e *Engine) Tick(now time.Time) {
	if e.removed {
		return
	}
	e.advanceClock(now)
	e.retryPages()
	if e.id.IsZero() {
		return
	}
	if !e.now.Before(e.nextHeartbeatAt) {
		e.heartbeatTick()
	}
	if e.stale.has(stalePeers) { // heartbeatTick may have changed facts
		e.refreshPeers()
	}
	e.gossiper.Tick()
	e.consensus.Tick()
	e.lease.Tick()
	e.stale.mark(staleLeaderActions)
	e.reconcile()
}

// advanceClock moves the clock, which never goes back. An engine that is called late was stalled,
// and does not count the stall as silence of its peers.
func (e *Engine) advanceClock(now time.Time) {
	before := e.now
	e.now = e.detector.Advance(now)
	e.loopCounter++
	// Several inputs may come before the Tick that is overdue: only the first counts the stall.
	if late := min(e.now.Sub(e.wakeAt), e.now.Sub(before)); !e.wakeAt.IsZero() && late > e.cfg.Timing.Heartbeat {
		e.detector.AddStall(late)
	}
}

// reconcile recomputes all stale derived state and acts on it.
func (e *Engine) reconcile() {
	if e.removed || e.id.IsZero() {
		return
	}
	if e.stale.has(stalePeers) {
		e.refreshPeers()
	}
	if e.stale.has(staleReachability) {
		e.updateReachability()
	}
	e.renewLease()
	for !e.removed && e.stale.testAndClear(staleLeaderActions) {
		e.stale.markIf(e.consensus.Drive(), staleLeaderActions)
		if e.stale.has(stalePeers) {
			e.refreshPeers()
			e.updateReachability()
			e.renewLease()
		}
	}
	e.leaveIfLastMember()
	e.updateHosting()
}

// Ready is the output of an engine, which its caller must act on.
type Ready struct {
	// Lease guards the work that is hosted here. Publish it before sending Messages, which may tell
	// other nodes that it was released.
	Lease    engine.Lease
	Messages []*Message     // to send, in order
	Claims   []Claim        // to carry out, in order, after Lease was seen
	Events   []engine.Event // to publish, in order
	Wake     time.Time      // when Tick is due; zero = not before the next input
}

// Ready returns the pending output and clears it. Call it after each input or batch of inputs.
func (e *Engine) Ready() Ready {
	e.publish()
	e.wakeAt = e.nextWake()
	rd := Ready{Lease: e.Lease(), Messages: e.outbox, Events: e.published.events, Wake: e.wakeAt}
	if e.external != nil {
		rd.Claims = e.external.Claims()
	}
	e.outbox, e.published.events = nil, nil
	return rd
}

func (e *Engine) nextWake() time.Time {
	if e.removed || e.id.IsZero() {
		return e.partialView.dueAt()
	}
	round, news := e.gossiper.Due()
	return earliest(e.partialView.dueAt(), e.nextHeartbeatAt, round, news, e.consensus.Due(), e.lease.Until())
}

// earliest returns the first of the times that are set.
func earliest(times ...time.Time) (first time.Time) {
	for _, t := range times {
		if !t.IsZero() && (first.IsZero() || t.Before(first)) {
			first = t
		}
	}
	return first
}

// without reports whether the simulator has taken a rule out.
func (e *Engine) without(r rules.Rule) bool { return e.cfg.Without.Has(r) }

func (e *Engine) send(to member.Node, b Body) {
	if to == e.self {
		return
	}
	e.outbox = append(e.outbox, &Message{From: e.self, To: to, Identity: e.id, Body: b})
}
