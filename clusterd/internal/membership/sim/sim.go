package sim

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"time"

	"github.com/pando-go/pando/clusterd/internal/membership"
	"github.com/pando-go/pando/clusterd/internal/membership/core"
	"github.com/pando-go/pando/clusterd/internal/primitives/pqueue"
)

// epoch is the start time of every simulation. It is arbitrary, but must not change.
var epoch = time.Date(2026, 1, 1, 0, 0, 0, 0, time.UTC)

// Sim is one simulated world. Node ids count from 1; a node exists from the
// first time that it is named.
type Sim struct {
	cfg   Config
	rng   *rand.Rand
	queue pqueue.Queue[*event] // the pending events
	seq   uint64
	now   time.Duration

	nodes     []*node // by id; nodes[0] stays empty
	seeds     []string
	formAlone map[int]bool
	cuts      map[pair]time.Duration // when each began
	links     map[pair]Link

	filters []messageFilter // the first matching filter applies

	names bool // addresses are names, which nodes resolve and dial
	moves int  // how many new IP addresses have been given out

	eventCount       uint64 // events that happened
	packets          uint64 // packets that were sent
	bytes            uint64 // of the packets sent while size was set
	size             func(*core.Packet) int
	log              transcript
	oracle           oracle
	graceUntil       time.Duration // until then a second cluster may be formed because of bad links
	lastActionAt     time.Duration // when the world was last changed from outside
	separateClusters bool          // a fault or an operator has justified a second cluster

	recovering bool // an operator's recovery is being carried out
	counts     eventCounts
	store      store
	err        *Failure
}

// New returns an empty world.
func New(cfg Config) *Sim {
	cfg = cfg.withDefaults()
	if cfg.New == nil {
		cfg.New = newCore
	}
	s := &Sim{
		cfg:       cfg,
		rng:       rand.New(rand.NewPCG(cfg.Seed, 0)),
		nodes:     []*node{nil},
		formAlone: map[int]bool{},
		cuts:      map[pair]time.Duration{},
		links:     map[pair]Link{},
		log:       transcript{tailLen: cfg.Tail, out: cfg.Transcript},
		oracle:    newOracle(),
	}
	for _, id := range cfg.Seeds {
		s.seeds = append(s.seeds, Address(id))
	}
	return s
}

// SetSeeds sets the seed list to these addresses, for nodes that start later.
// [Alias] gives another spelling of a node's address.
func (s *Sim) SetSeeds(seeds ...string) { s.seeds = seeds }

// Rename gives node id another cluster name for its next start.
func (s *Sim) Rename(id int, cluster string) { s.node(id).name = cluster }

// FoundAlone lets node id bootstrap a cluster alone at its next start, overriding rule S1.
func (s *Sim) FoundAlone(id int) { s.formAlone[id] = true }

// Start starts node id, again under a new UID if it ran before. It does
// nothing when the node is running.
func (s *Sim) Start(id int) { s.startIncarnation(s.node(id), core.RejoinState{}) }

// startIncarnation starts n unless it runs. former comes from the previous incarnation in the same
// process, if any.
func (s *Sim) startIncarnation(n *node, former core.RejoinState) {
	if n.running() {
		return
	}
	s.recordAction("start n%d", n.id)
	if err := s.boot(n, former); err != nil {
		s.fail("start", "%v", err)
	}
}

// Crash ends the process of node id abruptly, as SIGKILL does.
func (s *Sim) Crash(id int) {
	s.recordAction("crash n%d", id)
	n := s.node(id)
	n.disturbed = true
	s.halt(n, "crashed")
	s.markDisturbed()
}

// operatorCommand records an operator's command to node id. It fails if the node is stopped or
// frozen.
func (s *Sim) operatorCommand(id int, format string, args ...any) (*node, error) {
	s.recordAction(format, args...)
	n, what := s.node(id), fmt.Sprintf(format, args...)
	switch {
	case !n.running():
		return n, fmt.Errorf("%s: it is not running", what)
	case n.frozen:
		return n, fmt.Errorf("%s: it is frozen", what)
	}
	return n, nil
}

// Leave tells node id to leave. Its services finish their hand-off after Config.Drain. It returns
// the machine's error.
func (s *Sim) Leave(id int) error {
	n, err := s.operatorCommand(id, "leave n%d", id)
	if err != nil {
		return err
	}
	uid, before := n.self.UID, n.leaving
	n.leaving = true // a node that is alone is gone at once
	if err := s.step(n, membership.Leave{}); err != nil {
		n.leaving = before
		return err
	}
	s.push(event{at: s.now + s.cfg.Drain, kind: evDrained, to: id, uid: uid})
	return nil
}

// Down makes an operator at node at down node id. It returns the machine's error.
func (s *Sim) Down(at, id int) error {
	n, err := s.operatorCommand(at, "down n%d at n%d", id, at)
	if err != nil {
		return err
	}
	s.node(id).downed = true
	return s.step(n, membership.Down{Address: Address(id)})
}

// Shutdown tells node at that an operator wants the whole cluster to stop: every
// node drains and leaves. The error is the machine's.
func (s *Sim) Shutdown(at int) error {
	n, err := s.operatorCommand(at, "shutdown at n%d", at)
	if err != nil {
		return err
	}
	if err = s.step(n, membership.Shutdown{}); err == nil {
		s.oracle.shuttingDown[n.seen.views.Identity] = true
	}
	return err
}

// Recover forces node at and the reachable members onto a new branch without a quorum, as an
// operator does. It returns the machine's error.
func (s *Sim) Recover(at int) error {
	n, err := s.operatorCommand(at, "recover at n%d", at)
	if err != nil {
		return err
	}
	excused := make([]bool, len(s.nodes))
	for i, o := range s.nodes[1:] {
		excused[i+1], o.disturbed = o.disturbed, true // nodes that it does not reach are left behind
	}
	s.recovering = true
	err = s.step(n, membership.Recover{})
	s.recovering = false
	s.separateClusters = s.separateClusters || err == nil
	for i, o := range s.nodes[1:] {
		o.disturbed = err == nil || excused[i+1]
	}
	return err
}

// Freeze stops node id as SIGSTOP does. Its inputs are queued.
func (s *Sim) Freeze(id int) {
	s.recordAction("freeze n%d", id)
	n := s.node(id)
	n.frozen, n.disturbed = n.running(), true
	s.markDisturbed()
}

// Thaw resumes node id. It handles its queued inputs in order, and an overdue timer before or after
// them.
func (s *Sim) Thaw(id int) {
	n := s.node(id)
	if !n.frozen {
		return
	}
	s.recordAction("thaw n%d", id)
	held := n.deferred
	n.frozen, n.deferred = false, nil
	if s.rng.Uint64()&1 == 0 {
		slices.SortStableFunc(held, func(a, b event) int { return wakeFirst(a) - wakeFirst(b) })
	}
	for _, e := range held {
		if e.kind == evWake {
			n.timer = s.now
		}
		e.at = s.now
		s.push(e)
	}
}

func wakeFirst(e event) int {
	if e.kind == evWake {
		return 0
	}
	return 1
}

// Run lets d pass, or less if an invariant breaks.
func (s *Sim) Run(d time.Duration) {
	end := s.now + d
	for s.err == nil && s.queue.Len() > 0 && s.queue.First().at <= end {
		e := s.queue.First()
		s.queue.Remove(e)
		s.now = e.at
		s.handleEvent(e)
	}
	if s.err == nil {
		s.now = end
	}
}

// Settle runs for at most d until [Sim.Calm] would pass, and reports whether it would. It checks
// every tenth of a second.
func (s *Sim) Settle(d time.Duration) bool {
	const step = 100 * time.Millisecond
	for end := s.now + d; s.err == nil && s.now < end; {
		s.Run(step)
		if s.err == nil && s.whyNotCalm() == "" {
			return true
		}
	}
	return false
}

func (s *Sim) handleEvent(e *event) {
	n := s.nodes[e.to]
	if e.uid != 0 && e.uid != n.self.UID {
		return // it concerned an incarnation that is gone
	}
	if n.frozen && e.kind != evClaim {
		if e.kind != evWake || e.at == n.timer {
			n.deferred = append(n.deferred, *e)
		}
		return
	}
	switch e.kind {
	case evDeliver:
		s.record(record{kind: evDeliver, from: e.from, to: e.to, packet: e.packet})
		if e.extra != nil && e.extra.seal != hashOf(e.packet) {
			s.fail("sealed", "somebody wrote to this packet of %s after it was sent", name(e.from))
		}
		s.arrive(s.nodes[e.from], n, e.packet)
	case evClaim:
		s.handleClaim(n, e.extra.claim)
	case evRejoin:
		s.startIncarnation(n, n.former)
	default:
		if n.running() {
			s.handleLocalEvent(n, e)
		}
	}
}

// handleLocalEvent handles an event that needs a running process.
func (s *Sim) handleLocalEvent(n *node, e *event) {
	switch e.kind {
	case evSendFailed:
		s.record(record{kind: evSendFailed, to: e.to, fail: e.extra.fail})
		n.closeFailed(e.extra.fail.To)
		_ = s.step(n, *e.extra.fail) // step records any error
	case evDialed:
		s.finishDial(n, e.extra.conn)
	case evDrained:
		s.record(record{kind: evDrained, to: e.to})
		_ = s.step(n, membership.Drained{})
	case evShutdown:
		_ = s.Leave(e.to) // Leave records any error
	case evCopyData:
		s.copyClusterData(n)
	case evClaimResult:
		_ = s.step(n, e.extra.answer)
	case evWake:
		s.tick(n, e)
	}
}

// step passes one input to a node's machine, and processes the output.
func (s *Sim) step(n *node, in core.Input) error {
	err := n.machine.Step(s.clock(n), in)
	if err != nil {
		s.record(record{kind: evAction, to: n.id, text: "refuses: " + err.Error()})
	}
	done := s.processReady(n)
	if _, ok := in.(*core.Packet); ok && err != nil && done > 0 {
		s.fail("step", "%s refused an input (%v) and yet had %d things to do", name(n.id), err, done)
	}
	return err
}

// Slow delays everything that node id does by up to d. A d of 0 restores its normal speed.
func (s *Sim) Slow(id int, d time.Duration) {
	s.recordAction("slow n%d %v", id, d)
	n := s.node(id)
	n.slow = min(d, maxDelay)
	if d > maxHealthyLag {
		n.disturbed = true
	}
}

// clock is what the node's own clock shows.
func (s *Sim) clock(n *node) time.Time { return epoch.Add(n.localTime(s.now)) }

// push queues an event.
func (s *Sim) push(e event) {
	s.seq++
	e.seq = s.seq
	s.queue.Set(&e)
}

// node returns node id, creating it if needed.
func (s *Sim) node(id int) *node {
	if id < 1 {
		panic(fmt.Sprintf("sim: node ids count from 1, got %d", id))
	}
	for len(s.nodes) <= id {
		n := &node{id: len(s.nodes), ip: len(s.nodes), name: s.cfg.Name}
		if s.cfg.Skew > 0 {
			n.skew = time.Duration(s.rng.Int64N(int64(s.cfg.Skew)))
		}
		if d := int64(s.cfg.Drift * million); d > 0 {
			n.drift = s.rng.Int64N(2*d+1) - d
		}
		s.nodes = append(s.nodes, n)
	}
	return s.nodes[id]
}

// randFor returns a separate random generator for one incarnation, so that one node's random choices do not
// affect another's.
func (s *Sim) randFor(uid uint64) *rand.Rand {
	return rand.New(rand.NewPCG(s.cfg.Seed, uid))
}

// Now returns how much time has passed since the start of the world.
func (s *Sim) Now() time.Duration { return s.now }

// Events returns how many events have happened.
func (s *Sim) Events() uint64 { return s.eventCount }

// Packets returns how many packets have been sent.
func (s *Sim) Packets() uint64 { return s.packets }

// MeasurePackets adds the size of every packet sent from now on to [Sim.Bytes]; nil stops that. The
// caller provides size, because the simulator does not know the wire format.
func (s *Sim) MeasurePackets(size func(*core.Packet) int) { s.size = size }

// Bytes returns the total size of the measured packets: see [Sim.MeasurePackets].
func (s *Sim) Bytes() uint64 { return s.bytes }
