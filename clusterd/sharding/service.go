package sharding

import (
	"context"
	"fmt"
	"log/slog"
	"slices"
	"strconv"
	"sync"
	"time"

	"github.com/pando-go/pando/clusterd"
	"github.com/pando-go/pando/clusterd/engine/member"
	"github.com/pando-go/pando/clusterd/sharding/internal/homes"
	"github.com/pando-go/pando/clusterd/sharding/internal/router"
	"github.com/pando-go/pando/clusterd/sharding/internal/wire"
	"github.com/pando-go/pando/clusterd/slots"
	"github.com/pando-go/pando/remote/throttle"
)

// service drives the machine that has a node's tokens, for all its kinds, and
// has the entities do what the machine wants. Its methods are called on the
// node's goroutine unless they say otherwise.
type service struct {
	node    node
	tokens  *router.Tokens
	machine *homes.Machine // made by the first call, when all kinds are known
	next    time.Time      // what Tick returned last
	leaving bool
	idle    time.Time // since when everything is handed over; zero = it is not
	late    lateMessages
	drained bool

	settings Settings
	log      *slog.Logger
	progress progress
	loadDue  time.Time // when the next report of the load is due
	shutdown bool      // the whole cluster stops

	mu     sync.Mutex
	closed []homes.Stopped // slots that closed since the last Tick
}

var _ clusterd.Attached = (*service)(nil)

// newService takes its place in the actor system. It runs before traffic.
func newService(n node) (*service, error) {
	s := &service{node: n, log: throttle.Logger(n.System().Log()), settings: Settings{Rebalance: loadPeriod}}
	var err error
	s.tokens, err = router.NewTokens(router.TokensConfig{
		System: n.System(), MayAct: n.MayAct, Poke: func() { n.Poke(serviceName) }, Closed: s.slotClosed,
	})
	return s, err
}

// slotClosed takes note that nothing runs in a slot any more. Any goroutine.
func (s *service) slotClosed(in homes.Stopped) {
	s.mu.Lock()
	if i := slices.IndexFunc(s.closed, func(o homes.Stopped) bool { return o.Kind == in.Kind }); i >= 0 {
		// Those that close together move together.
		s.closed[i].Slots.Union(in.Slots)
		s.closed[i].Cargo = append(s.closed[i].Cargo, in.Cargo...)
	} else {
		s.closed = append(s.closed, in)
	}
	s.mu.Unlock()
	s.node.Poke(serviceName)
}

func (s *service) takeClosed() []homes.Stopped {
	s.mu.Lock()
	defer s.mu.Unlock()
	list := s.closed
	s.closed = nil
	return list
}

func (s *service) get() *homes.Machine {
	if s.machine == nil {
		cfg := homes.Config{Self: s.self(), Kinds: s.tokens.Kinds(), Moves: s.settings.Moves, Rebalance: s.settings.Rebalance}
		s.machine = homes.New(cfg)
	}
	return s.machine
}

// ViewActive follows a new active view.
func (s *service) ViewActive(v clusterd.ViewActive) {
	in := homes.View{Number: v.Number, Leader: v.Leader, Shutdown: v.Shutdown}
	s.shutdown = v.Shutdown
	for _, kind := range s.tokens.Kinds() {
		s.setPace(kind)
	}
	for _, m := range v.Members {
		in.Members = append(in.Members, homes.Member{
			Node: m.Node, Status: m.Status, Kinds: m.Info.Kinds, Weight: weightOf(m.Info), Version: m.Info.Version, UpNumber: m.UpNumber,
			Numbered: numberedBy(m.Info),
		})
	}
	at := s.node.View()
	cluster := fmt.Sprintf("%s.%016x.", at.ClusterID, at.Branch)
	if s.settings.bareTerm {
		cluster = ""
	}
	s.tokens.Follow(&router.View{View: in, Cluster: cluster})
	s.step(in)
	s.tokens.KeepRoutes(s.get().Kinds())
}

// WeightKey is the key in clusterd.Config.Meta under which a node may say, as a
// whole number from 1 to 1000, how large its share of the slots is beside those
// of others; without it, 1.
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
	s.step(homes.Packet{Peer: from, Message: m})
}

// SendFailed needs no answer: what matters is sent again.
func (s *service) SendFailed(member.Node, []byte, error) {}

// moveAtOnce is how many entities a node moves at a time, about: a larger batch makes
// each of them wait longer, a smaller one is mostly waiting for answers.
const moveAtOnce = 512

// setPace fits the slots that move at a time to how many entities are in one.
func (s *service) setPace(kind string) {
	slots, entities := s.tokens.Count(kind)
	s.get().Pace(kind, moveAtOnce*max(slots, 1)/max(entities, 1))
}

// Leaving notes that the node leaves. The view that says so moves the slots.
func (s *service) Leaving() {
	s.leaving = true
	s.finish(time.Now())
}

// Fenced pauses what runs here, or lets it go on.
func (s *service) Fenced(fenced bool) { s.tokens.Fence(fenced) }

// Tick passes time on to the machine and the router.
func (s *service) Tick(now time.Time) time.Time {
	for _, in := range s.takeClosed() {
		s.setPace(in.Kind)
		s.step(in)
	}
	s.tellCorrections()
	s.get().Tick(now)
	wake := s.carryOut()
	s.next = homes.Earliest(wake, s.tokens.Sweep(now), s.tokens.Passivate(now))
	if len(s.tokens.Kinds()) > 0 {
		if !now.Before(s.loadDue) {
			s.reportLoad()
			s.loadDue = now.Add(loadPeriod)
		}
		s.next = homes.Earliest(s.next, s.loadDue)
	}
	if !s.idle.IsZero() && !s.drained {
		s.next = homes.Earliest(s.next, s.idle.Add(s.grace()))
	}
	return s.next
}

// Removed ends the entities, since others run them now, and forgets the tokens:
// the next incarnation begins without any.
func (s *service) Removed(ctx context.Context) error {
	err := s.tokens.Reset(ctx)
	s.takeClosed()
	s.progress.abandon(time.Now())
	s.machine, s.next = nil, time.Time{}
	s.leaving, s.idle, s.late, s.drained = false, time.Time{}, lateMessages{}, false
	return err
}

// Stop ends the entities.
func (s *service) Stop(ctx context.Context) {
	if err := s.tokens.Stop(ctx); err != nil {
		s.log.Warn("entities did not stop in time", "entities", s.tokens.Running.Load(), "error", err)
	}
	s.progress.end()
}

// step gives the machine an input.
func (s *service) step(in homes.Input) {
	if in, ok := in.(homes.Stopped); ok {
		s.progress.carried(in)
	}
	if err := s.get().Step(time.Now(), in); err != nil {
		s.log.Debug("sharding input refused", "error", err)
	}
	if next := homes.Earliest(s.next, s.carryOut()); next != s.next {
		s.next = next
		s.node.Poke(serviceName)
	}
}

// carryOut does what the machine wants until it wants nothing more, and returns
// when its Tick is due.
func (s *service) carryOut() time.Time {
	for {
		rd := s.get().Ready()
		for _, a := range rd.Acts {
			s.do(a)
		}
		for _, p := range rd.Packets {
			s.post(p)
		}
		if len(rd.Acts) == 0 {
			s.finish(time.Now())
			return rd.Wake
		}
	}
}

func (s *service) do(a homes.Act) {
	if p, ok := a.(homes.Progress); ok {
		s.progress.update(p, time.Now())
		return
	}
	if in := s.tokens.Do(a); in != nil && !in.Slots.Empty() {
		// What was asked to stop is always taken.
		_ = s.machine.Step(time.Now(), *in)
	}
}

func (s *service) post(p homes.Packet) {
	payload, err := wire.Append(nil, p.Message)
	if err != nil {
		s.log.Error("control packet cannot be encoded", "to", p.Peer, "error", err)
		return
	}
	s.node.Post(p.Peer, serviceName, payload)
}

// grace is how long a node that has handed over everything still forwards: its
// last answers, and messages that were under way when their senders learned
// that it leaves, travel on other connections than what it waited for.
func (s *service) grace() time.Duration { return 250*time.Millisecond + s.get().RoundTrip() }

// lateMessages is what a node that has handed over everything saw when its grace began.
type lateMessages struct {
	came   uint64 // messages that were sent here for slots that had moved
	queued int    // bytes that waited for other nodes
}

// forwarding tells whether late messages have come, or queues have shrunk, since the last call.
// On a slow link either lasts for seconds. A queue that does not shrink is one of other traffic,
// or of a broken link.
func (s *service) forwarding() bool {
	before := s.late
	s.late = lateMessages{came: s.tokens.Corrected.Load()}
	if n, ok := s.node.(*clusterd.Node); ok {
		for _, p := range n.PeerStats() {
			s.late.queued += p.Queued
		}
	}
	return s.late.came > before.came || before.queued > shortQueue && s.late.queued < before.queued
}

// shortQueue is how many bytes get out while the cluster removes a node that has drained.
const shortQueue = 32 << 10

// finish tells the node once that everything has been handed over, or, when the whole
// cluster stops and nothing is, that nothing runs any more.
func (s *service) finish(now time.Time) {
	if !s.leaving || s.drained {
		return
	}
	switch {
	case s.shutdown:
		s.tokens.Halt()
		s.drained = s.tokens.Running.Load() == 0
	case !s.get().Idle():
		s.idle = time.Time{}
	case s.idle.IsZero():
		s.forwarding()
		s.idle = now
		s.node.Poke(serviceName)
	case now.Sub(s.idle) < s.grace():
	case s.forwarding():
		s.idle = now
	default:
		s.drained = true
	}
	if s.drained {
		s.get().Drained()
		s.node.Drained(serviceName)
	}
}

// tellCorrections tells nodes that have asked here under an old idea of where slots are.
func (s *service) tellCorrections() {
	s.tokens.Corrections(func(to member.Node, kind string, set *slots.Set) {
		if p, ok := s.get().Correction(to, kind, set); ok {
			s.post(p)
		}
	})
}

func (s *service) self() member.Node {
	sys := s.node.System()
	return member.Node{Address: sys.Address(), UID: sys.UID()}
}
