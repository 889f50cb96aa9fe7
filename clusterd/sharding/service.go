package sharding

import (
	"context"
	"fmt"
	"log/slog"
	"slices"
	"strconv"
	"sync/atomic"
	"time"

	"github.com/pando-go/pando/actor/proclimit"
	"github.com/pando-go/pando/clusterd"
	"github.com/pando-go/pando/clusterd/internal/node/leavetime"
	"github.com/pando-go/pando/clusterd/internal/operations/health"
	"github.com/pando-go/pando/clusterd/internal/sharding/placement"
	"github.com/pando-go/pando/clusterd/internal/sharding/router"
	"github.com/pando-go/pando/clusterd/internal/sharding/slotset"
	"github.com/pando-go/pando/clusterd/internal/sharding/wire"
	"github.com/pando-go/pando/seedjoin/member"
)

// service drives the machine that has a node's tokens, for all its kinds, and
// has the entities do what the machine wants. Its methods are called on the
// node's goroutine unless they say otherwise.
type service struct {
	node      node
	tokens    *router.Tokens
	machine   *placement.Machine // made by the first call, when all kinds are known
	nextTick  time.Time          // what Tick returned last
	leaving   bool
	dueAt     time.Time   // when the hand-off of a leave should be complete
	hurryAt   time.Time   // when the next placement.Hurry is due; zero unless the node is leaving
	idleSince time.Time   // since when everything is handed off; zero = it is not
	misrouted uint64      // messages that had come for moved slots when the grace period began
	confirmed func() bool // the members' messages by way of this node have arrived; nil until it is idle
	drained   bool

	settings Settings
	roles    map[string]string // by kind: the role that it needs and this node lacks
	log      *slog.Logger
	progress progressTracker
	loadDue  time.Time // when the next report of the load is due
	shutdown bool      // the whole cluster stops
	closed   closedSlots
	inputs   inputs
	last     lastReleases

	underused atomic.Pointer[[]placement.Underuse] // as of the last report of the load

	unconfirmed     atomic.Bool // the node has left before confirmed returned true
	stopsGracefully atomic.Bool // FinishWork was called
	halted          atomic.Bool // StopEntities was called
}

var _ clusterd.Attached = (*service)(nil)

// routerKey is the metadata key of the members that answer requests about routes.
const routerKey = "sharding.routes"

// newService creates the service and registers its router. It runs before traffic.
func newService(n node) (*service, error) {
	s := &service{node: n, log: proclimit.Logger(n.System().Log())}
	s.closed.node = n
	s.roles = map[string]string{}
	s.underused.Store(new([]placement.Underuse))
	health.Register(n.System(), s.findings)
	var err error
	s.tokens, err = router.NewTokens(router.TokensConfig{
		System: n.System(), MayAct: n.MayAct, MayBeReplaced: n.MayBeReplaced, Finalized: n.Finalized,
		Poke: func() { n.Poke(serviceName) }, SlotsStopped: s.closed.add, SlotsRefused: s.slotsRefused,
		Step: func(in placement.Input) { s.inputs.add(in); n.Poke(serviceName) },
	})
	if err != nil {
		return nil, err
	}
	s.closed.tokens = s.tokens
	return s, n.PublishMeta(routerKey, "1")
}

func (s *service) ensureMachine() *placement.Machine {
	if s.machine == nil {
		cfg := placement.Config{Self: s.self(), Kinds: s.tokens.Kinds(), Moves: s.settings.Moves, Fits: s.tokens.Fits}
		if r := s.settings.Rebalance; r > 0 {
			cfg.Rebalance = max(r, loadPeriod)
		}
		s.machine = placement.New(cfg)
	}
	return s.machine
}

// ViewActive follows a new active view.
func (s *service) ViewActive(v clusterd.ViewActive) {
	in := placement.View{Number: v.Number, Leader: v.Leader, Shutdown: v.Shutdown}
	s.shutdown = v.Shutdown
	for _, kind := range s.tokens.Kinds() {
		s.updateMoveLimit(kind)
	}
	routers := map[member.Node]bool{}
	for _, m := range v.Members {
		routers[m.Node] = slices.ContainsFunc(m.Info.Meta, func(p member.Pair) bool { return p.Key == routerKey })
		in.Members = append(in.Members, placement.Member{
			Node: m.Node, Status: m.Status, Kinds: m.Info.Kinds, Weight: weightOf(m.Info), Version: m.Info.Version, UpNumber: m.UpNumber,
			Numbered: numberedCounts(m.Info),
		})
	}
	at := s.node.View()
	cluster := fmt.Sprintf("%s.%016x.", at.ClusterID, at.Branch)
	if s.settings.bareTerm {
		cluster = ""
	}
	s.tokens.SetView(&router.View{View: in, Cluster: cluster, Routers: routers})
	s.ensureMachine().SetLoading(time.Now(), s.tokens.Loading())
	s.reportPins() // for the first plan of the view
	s.step(in)
	s.tokens.KeepRoutes(s.ensureMachine().Kinds())
	for kind, role := range s.roles { // order: only of the log
		if !v.Shutdown && !slices.ContainsFunc(in.Members, func(m placement.Member) bool { return slices.Contains(m.Kinds, kind) }) {
			s.log.Warn("no member hosts a kind", "kind", kind, "role", role,
				"remedy", "start a node that has the kind, and its role in Roles")
		}
	}
}

// WeightKey is the key in clusterd.Config.Meta for a node's weight, a whole number from 1 to 1000.
// The node's share of the slots is proportional to it. The default is 1.
const WeightKey = "weight"

func weightOf(info member.Info) int {
	for _, p := range info.Meta {
		if p.Key == WeightKey {
			w, _ := strconv.Atoi(p.Value)
			return min(max(w, 1), 1000)
		}
	}
	return 1
}

// Receive takes a packet of another node's service.
func (s *service) Receive(from member.Node, payload []byte) {
	m, err := wire.Decode(payload)
	if err != nil {
		s.log.Debug("sharding packet refused", "from", from, "error", err)
		return
	}
	s.step(placement.Packet{Peer: from, Message: m})
}

// SendFailed needs no answer: what matters is sent again.
func (s *service) SendFailed(member.Node, []byte, error) {}

// entitiesPerBatch is how many entities a node moves at a time, about: a larger batch makes
// each of them wait longer, a smaller one is mostly waiting for answers.
const entitiesPerBatch = 512

// updateMoveLimit fits the slots that move at a time to how many entities are in one.
func (s *service) updateMoveLimit(kind string) {
	slots, entities := s.tokens.Count(kind)
	s.ensureMachine().SetMoveLimit(kind, entitiesPerBatch*max(slots, 1)/max(entities, 1))
}

// Leaving notes that the node leaves. The view that says so moves the slots.
func (s *service) Leaving() {
	now := time.Now()
	s.leaving = true
	s.dueAt = now.Add(leavetime.Of(s.node.System()).Allow(now, leavetime.NoLimit, leavetime.Rest))
	s.hurryAt = s.dueAt.Add(-hurryPeriod)
	s.tokens.Leaving()
	s.tokens.StopChildrenAt(now.Add(s.dueAt.Sub(now) / 4 * 3))
	s.maybeReportDrained(now)
}

// For the last hurryPeriod of its hand-off, a leaving node gives the machine a placement.Hurry every hurryInterval.
const (
	hurryPeriod   = 5 * time.Second // well below the time for which messages wait for a moving entity
	hurryInterval = 5 * time.Millisecond
)

// Fenced pauses what runs here, or lets it go on.
func (s *service) Fenced(fenced bool) { s.tokens.Fence(fenced) }

// Tick passes time on to the machine and the router.
func (s *service) Tick(now time.Time) time.Time {
	for _, in := range s.inputs.take() {
		s.step(in)
	}
	passed, slow, slowAt := s.closed.take(now)
	for _, in := range passed {
		s.updateMoveLimit(in.Kind)
		s.step(in)
	}
	s.resumeReleases()
	stalled, checkAt := s.tokens.CheckReleases(now)
	for _, in := range append(stalled, slow...) {
		s.step(in)
	}
	if !s.hurryAt.IsZero() && !now.Before(s.hurryAt) {
		s.hurryAt = now.Add(hurryInterval)
		s.step(placement.Hurry{})
	}
	s.sendCorrections()
	s.ensureMachine().SetLoading(now, s.tokens.Loading())
	s.ensureMachine().Tick(now)
	wake := s.processReady()
	s.nextTick = placement.Earliest(wake, checkAt, slowAt, s.hurryAt, s.tokens.Sweep(now), s.tokens.Passivate(now))
	if len(s.tokens.Kinds()) > 0 {
		if !now.Before(s.loadDue) {
			s.reportLoad()
			s.loadDue = now.Add(loadPeriod)
		}
		s.nextTick = placement.Earliest(s.nextTick, s.loadDue, s.tokens.Watch(now))
	}
	if !s.idleSince.IsZero() && !s.drained {
		s.nextTick = placement.Earliest(s.nextTick, s.idleSince.Add(s.gracePeriod()))
	}
	return s.nextTick
}

// Removed ends the entities, since others run them now, and forgets the tokens:
// the next incarnation begins without any.
func (s *service) Removed(ctx context.Context) error {
	s.tokens.LogDiscarded(s.tokens.Kinds()...)
	s.last.end()
	s.last = lastReleases{}
	err := s.tokens.Reset(ctx)
	s.closed.discard()
	s.inputs.take()
	s.progress.abortMoves(time.Now())
	s.machine, s.nextTick, s.confirmed = nil, time.Time{}, nil
	s.leaving, s.hurryAt, s.idleSince, s.drained = false, time.Time{}, time.Time{}, false
	return err
}

// Stop ends the entities.
func (s *service) Stop(ctx context.Context) {
	s.last.end()
	if err := s.tokens.Stop(ctx); err != nil {
		s.log.Warn("entities did not stop in time", "entities", s.tokens.Running.Load(), "error", err,
			"remedy", "give the blocking calls of handlers a timeout, or run them with actor.Go")
	}
	s.closed.discard()
	if s.stopsGracefully.Load() && !s.shutdown {
		s.tokens.DiscardStranded()
	}
	s.tokens.LogDiscarded(s.tokens.Kinds()...)
	s.progress.close()
}

// step gives the machine an input.
func (s *service) step(in placement.Input) {
	if in, ok := in.(placement.Stopped); ok {
		s.progress.addBytes(in)
	}
	if err := s.ensureMachine().Step(time.Now(), in); err != nil {
		s.log.Debug("sharding input refused", "error", err)
	}
	if next := placement.Earliest(s.nextTick, s.processReady()); next != s.nextTick {
		s.nextTick = next
		s.node.Poke(serviceName)
	}
}

// processReady applies the machine's actions and sends its packets until none are left. It returns
// when Tick is due.
func (s *service) processReady() time.Time {
	for {
		rd := s.ensureMachine().Ready()
		for _, a := range rd.Actions {
			s.apply(a)
		}
		for _, p := range rd.Packets {
			s.send(p)
		}
		if len(rd.Actions) == 0 {
			s.maybeReportDrained(time.Now())
			return rd.Wake
		}
	}
}

func (s *service) apply(a placement.Action) {
	if p, ok := a.(placement.Progress); ok {
		s.progress.update(p, time.Now())
		if p.Left == 0 {
			s.tokens.LogDiscarded(p.Kind)
		}
		return
	}
	if r, ok := a.(placement.Release); ok && s.postponeRelease(r) {
		return
	}
	if in := s.tokens.Apply(a); in != nil && !in.Slots.Empty() {
		// The machine never refuses slots that it has just released.
		_ = s.machine.Step(time.Now(), *in)
	}
}

func (s *service) send(p placement.Packet) {
	payload, err := wire.Append(nil, p.Message)
	if err != nil {
		s.log.Error("cannot encode control packet", "to", p.Peer, "error", err)
		return
	}
	s.node.Post(p.Peer, serviceName, payload)
}

// gracePeriod is how long a node that has handed off everything still forwards: its
// last answers, and messages that were under way when their senders learned
// that it leaves, travel on other connections than what it waited for.
func (s *service) gracePeriod() time.Duration {
	return 250*time.Millisecond + s.ensureMachine().RoundTrip()
}

// stillForwarding tells whether late messages have come since the last call, or wait for a send
// queue. On a slow link either lasts for seconds. Once the hand-off is due, only waiting messages count.
func (s *service) stillForwarding(now time.Time) bool {
	before := s.misrouted
	s.misrouted = s.tokens.Corrected.Load()
	return s.misrouted > before && now.Before(s.dueAt) || s.tokens.Backlogged()
}

// maybeReportDrained tells the node, once, that all slots are handed off. In a cluster shutdown,
// and if no member stays, nothing moves, so it waits for the entities to stop instead.
func (s *service) maybeReportDrained(now time.Time) {
	if !s.leaving || s.drained {
		return
	}
	switch {
	case s.shutdown || s.halted.Load():
		s.tokens.Halt()
		s.drained = s.tokens.Running.Load() == 0
	case !s.ensureMachine().Idle() || s.tokens.Running.Load() > 0: // detached entities run without a slot
		s.idleSince = time.Time{}
	case s.idleSince.IsZero():
		s.confirmed = s.tokens.ConfirmLeave()
		s.stillForwarding(now)
		s.idleSince = now
		s.node.Poke(serviceName)
	case now.Sub(s.idleSince) < s.gracePeriod():
	case !s.confirmed() && now.Before(s.dueAt), s.stillForwarding(now) || s.tokens.RefuseHomeless():
		s.idleSince = now
	default:
		s.drained = true
		s.unconfirmed.Store(!s.confirmed())
	}
	if s.drained {
		s.hurryAt = time.Time{}
		s.ensureMachine().MarkDrained()
		s.node.Drained(serviceName)
	}
}

// sendCorrections updates the nodes that sent messages here by a stale route.
func (s *service) sendCorrections() {
	s.tokens.TakeCorrections(func(to member.Node, kind string, set *slotset.Set) {
		if p, ok := s.ensureMachine().Correction(to, kind, set); ok {
			s.send(p)
		}
	})
}

func (s *service) self() member.Node {
	sys := s.node.System()
	return member.Node{Address: sys.Address(), UID: sys.UID()}
}
