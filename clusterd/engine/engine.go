package engine

import (
	"time"

	"github.com/pando-go/pando/clusterd/engine/downing"
	"github.com/pando-go/pando/clusterd/engine/gossip"
	"github.com/pando-go/pando/clusterd/engine/internal/consensus"
	"github.com/pando-go/pando/clusterd/engine/internal/detector"
	"github.com/pando-go/pando/clusterd/engine/internal/externallease"
	"github.com/pando-go/pando/clusterd/engine/internal/gossiper"
	"github.com/pando-go/pando/clusterd/engine/internal/peers"
	"github.com/pando-go/pando/clusterd/engine/internal/quorumlease"
	"github.com/pando-go/pando/clusterd/engine/internal/viewchain"
	"github.com/pando-go/pando/clusterd/engine/member"
	"github.com/pando-go/pando/clusterd/engine/rules"
)

// Engine is the membership core of one node: a function of its state, the
// input and now. It is owned by one goroutine. Create it with [New].
type Engine struct {
	cfg         Config
	self        member.Node
	now         time.Time // of the newest input
	loopCounter uint64    // inputs and ticks so far

	id          member.Identity // zero = not a member yet
	welcomeFrom member.Node     // from whom a Welcome is expected
	wasMember   bool            // of a decided view
	removed     bool            // this incarnation is over

	// What the node knows.
	views             viewchain.Chain
	table             gossip.Table
	tombstonesApplied uint64 // number of the newest view whose tombstones are in table
	peers             peers.Table
	partialView       *partialView // a view that comes in pages; nil = none does

	// The protocols, which share that and the detector's clock.
	gossiper  *gossiper.Gossiper
	detector  *detector.Detector
	consensus *consensus.Consensus
	lease     *quorumlease.Lease
	external  *externallease.Holder // nil unless a lease outside the cluster decides

	// State that is derived from the protocols.
	stale         stale // which parts of it must be recomputed
	rosterCache   rosterCache
	reachability  reachability
	downingTimers downing.Timers
	hosting       hosting
	succession    succession

	nextHeartbeatAt time.Time
	wakeAt          time.Time // when Tick was last said to be due
	outbox          []*Message
	published       published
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
	e.published.snapshot = Snapshot{Self: e.self}
	e.published.previous.view = &member.View{}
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
	Lease    Lease
	Messages []*Message // to send, in order
	Claims   []Claim    // to carry out, in order, after Lease was seen
	Events   []Event    // to publish, in order
	Wake     time.Time  // when Tick is due; zero = not before the next input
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
