package placement

import (
	"errors"
	"slices"
	"strings"
	"time"

	"github.com/pando-go/pando/clusterd/internal/sharding/slotset"
	"github.com/pando-go/pando/clusterd/slots"
	"github.com/pando-go/pando/seedjoin/member"
)

// Errors of [Machine.Step]. The input was then without effect.
var (
	ErrOldView   = errors.New("placement: view is not newer than the active one")
	ErrNotMember = errors.New("placement: sender is not a member of the active view")
	ErrStale     = errors.New("placement: message belongs to another view or hand-over")
	ErrKind      = errors.New("placement: kind is not hosted here")
	ErrLimit     = errors.New("placement: too much is under way")
)

// Config of a [Machine].
type Config struct {
	Self  member.Node
	Kinds []string      // the kinds that this node hosts
	Retry time.Duration // the first retry interval, which doubles up to 8 times this; 0 = 250 ms
	Limit int           // bytes of state that may arrive at a time, and of deferred messages. 0 = 64 MiB
	Moves int           // the most slots of one kind that move out at a time; 0 = 64, or more with high latency

	// Rebalance is the minimum interval at which the coordinator rebalances by load. 0 disables that.
	Rebalance time.Duration

	// Fits reports whether this node has memory for size bytes of moving states, beside those that it has promised to
	// take. If it is nil, all fit.
	Fits func(size, promised int) bool

	// sameEpoch is a rule switch for tests: a slot that resumes here keeps its epoch.
	sameEpoch bool
}

// Machine has the tokens of one node. See the package for the rules.
type Machine struct {
	cfg           Config
	view          View
	tables        []*table  // for the kinds of the view and of this node, sorted by name
	dirtyTables   []*table  // whose progress may have to be reported
	kinds         []*tokens // sorted by name
	loading       bool      // see SetLoading
	drained       bool      // the node is leaving, and has released all tokens
	nextID        uint64
	outgoing      []*outgoingHandOff // by ID
	incoming      []*incomingHandOff // in order of their first part
	incomingBytes int                // total size of the incomplete incoming hand-offs
	coordinator   *coordinator       // nil unless this node is the coordinator
	toSelf        []PlanAck          // this node's answers to its own coordinator
	fetchTimer    retryTimer         // zero unless plans are missing
	departure     *departure         // nil while this node may own slots
	deferred      []Packet           // from views not active here yet
	deferredBytes int
	ready         Ready

	windows      map[member.Node]*window
	adaptive     bool      // Config.Moves was not set
	leavingSince time.Time // zero while this node is Up

}

// Ready is the work that the machine asks of the shell.
type Ready struct {
	Packets []Packet // to send
	Actions []Action // in order
	Wake    time.Time
}

// New returns a machine that holds nothing.
func New(cfg Config) *Machine {
	if cfg.Retry <= 0 {
		cfg.Retry = 250 * time.Millisecond
	}
	if cfg.Limit <= 0 {
		cfg.Limit = 64 << 20
	}
	adaptive := cfg.Moves <= 0
	if adaptive {
		cfg.Moves = 64
	}
	m := &Machine{cfg: cfg, adaptive: adaptive, windows: map[member.Node]*window{}}
	for _, name := range slices.Compact(slices.Sorted(slices.Values(cfg.Kinds))) {
		t := newTable(name)
		m.tables = append(m.tables, t)
		m.kinds = append(m.kinds, newTokens(t, cfg.Moves))
	}
	return m
}

// Input is one of [View], [Packet], [Stopped], [Discarded], [Stalled], [Settled], [Hurry], [Usage], [Pins], [Refused].
type Input interface{ input() }

// Stopped reports that all entities in some slots of a [Release] have stopped, and carries their
// state.
type Stopped struct {
	Kind   string
	Slots  *slotset.Set
	States []SlotState
}

func (View) input()    {}
func (Packet) input()  {}
func (Stopped) input() {}

// Step takes one input. An error means that it was refused without effect.
func (m *Machine) Step(now time.Time, in Input) error {
	err := m.step(now, in)
	m.afterInput(now)
	return err
}

func (m *Machine) step(now time.Time, in Input) error {
	switch in := in.(type) {
	case View:
		return m.enterView(now, in)
	case Packet:
		return m.receive(now, in)
	case Stopped:
		return m.handleStopped(now, in, false)
	case Discarded:
		return m.handleStopped(now, Stopped(in), true)
	case Stalled:
		return m.handleStalled(in)
	case Settled:
		return m.handleSettled(in)
	case Hurry:
		m.handleHurry()
		return nil
	case Usage:
		return m.handleUsage(now, LoadReport(in))
	case Pins:
		return m.setPins(now, in)
	case Refused:
		return m.handleRefused(now, in)
	}
	panic("placement: unknown input")
}

// afterInput reports progress and starts the departure if it is due.
func (m *Machine) afterInput(now time.Time) {
	for m.reportProgress(); len(m.toSelf) > 0; m.reportProgress() {
		p := m.toSelf[0]
		m.toSelf = m.toSelf[1:]
		if m.coordinator != nil { // otherwise the ack is obsolete
			_ = m.coordinator.receive(now, m, m.cfg.Self, p)
		}
	}
	m.maybeStartDeparture(now)
}

// Tick runs the timers that are due. Most of them resend a message.
func (m *Machine) Tick(now time.Time) {
	for _, t := range m.outgoing {
		if t.timer.due(now) {
			t.resend(now, m)
		}
	}
	for _, a := range m.incoming {
		if a.timer.due(now) {
			a.sendAck(now, m)
		}
	}
	if m.coordinator != nil {
		m.coordinator.tick(now, m)
	}
	if m.fetchTimer.due(now) {
		m.fetchPlans(now)
	}
	if m.departure != nil && m.departure.timer.due(now) {
		m.departure.broadcastLeave(now, m)
	}
	m.afterInput(now)
}

// Ready returns the pending work and clears it.
func (m *Machine) Ready() Ready {
	r := m.ready
	m.ready = Ready{}
	r.Wake = m.nextTick()
	return r
}

func (m *Machine) nextTick() time.Time {
	first := m.fetchTimer.at
	for _, t := range m.outgoing {
		first = Earliest(first, t.timer.at)
	}
	for _, a := range m.incoming {
		first = Earliest(first, a.timer.at)
	}
	if m.coordinator != nil {
		first = Earliest(first, m.coordinator.nextTick())
	}
	if m.departure != nil && m.departure.awaitsAnswers() {
		first = Earliest(first, m.departure.timer.at)
	}
	return first
}

// Kinds returns the kinds that this node or a member of the active view hosts, sorted.
func (m *Machine) Kinds() (names []string) {
	for _, t := range m.tables {
		names = append(names, t.name)
	}
	return names
}

// Held returns the slots of kind whose tokens are here: those that run and
// those that stop.
func (m *Machine) Held(kind string) *slotset.Set {
	s := new(slotset.Set)
	if k := m.kind(kind); k != nil {
		s.Union(&k.held)
		s.Union(&k.stopping)
	}
	return s
}

// Epoch returns the highest epoch of a slot that was ever seen here.
func (m *Machine) Epoch(kind string, slot uint16) Epoch {
	if k := m.kind(kind); k != nil {
		return k.epoch[slot%slots.Count]
	}
	return 0
}

// Idle reports whether this node has handed off all slots and may own none in the active view. If
// it is still a member, the others must also have been told.
func (m *Machine) Idle() bool {
	if m.view.Find(m.cfg.Self) == nil {
		return m.holdsNothing()
	}
	return m.departure != nil && !m.departure.awaitsAnswers() && m.holdsNothing()
}

func (m *Machine) holdsNothing() bool {
	for _, k := range m.kinds {
		if !k.held.Empty() || !k.stopping.Empty() {
			return false
		}
	}
	return len(m.outgoing) == 0
}

// MarkDrained tells the machine that the shell reported this node as drained: from now on it accepts no
// tokens.
func (m *Machine) MarkDrained() { m.drained = true }

// enterView makes v the active view.
func (m *Machine) enterView(now time.Time, v View) error {
	if v.Number <= m.view.Number {
		return ErrOldView
	}
	m.view, m.coordinator, m.toSelf = v, nil, nil
	m.syncTables()
	m.pruneWindows()
	if v.Find(m.cfg.Self) == nil {
		m.dropAll()
		return nil
	}
	m.pruneIncoming()
	back := m.abortHandOffs()
	m.resetClaims()
	m.resendHandOffs(now)
	for _, t := range back {
		t.kind.stopping.Subtract(t.slots)
		m.handOffOrResume(now, t.kind, t.slots, t.states, t.required)
	}
	m.markDirty(m.tables...)
	if self := m.view.Find(m.cfg.Self); self != nil && self.Status != member.Up && m.leavingSince.IsZero() {
		m.leavingSince = now
	}
	m.pruneDeparture()
	m.fetchTimer.reset()
	m.fetchPlans(now)
	if coordinator, _ := v.Coordinator(); coordinator == m.cfg.Self && !v.Shutdown {
		m.startInventory(now)
	}
	m.replayDeferred(now) // last, since some messages may need the new coordinator
	return nil
}

// syncTables keeps one table for each kind of the view, and prunes removed members from them.
func (m *Machine) syncTables() {
	for _, t := range m.tables { // include those deleted below, so that the router forgets their holders
		if gone := t.prune(&m.view); !gone.Empty() {
			m.emit(Route{Kind: t.name, Slots: gone})
		}
	}
	hosted := m.view.kinds()
	m.tables = slices.DeleteFunc(m.tables, func(t *table) bool {
		_, found := slices.BinarySearch(hosted, t.name)
		return !found && m.kind(t.name) == nil
	})
	for _, name := range hosted {
		if m.table(name) == nil {
			m.tables = append(m.tables, newTable(name))
			slices.SortFunc(m.tables, func(a, b *table) int { return strings.Compare(a.name, b.name) })
		}
	}
	for _, k := range m.kinds {
		k.early.Clear()
		k.earlyPlan, k.extraMoves = 0, 0
	}
}

// dropAll forgets everything: this incarnation is not a member.
func (m *Machine) dropAll() {
	for _, k := range m.kinds {
		all := k.custody(m.outgoing)
		k.held.Clear()
		k.stopping.Clear()
		k.stalled.Clear()
		k.unconfirmed.Clear()
		k.unsettled.Clear()
		k.claimed.Clear()
		k.inTransit = 0
		if !all.Empty() {
			m.emit(Drop{Kind: k.name, Slots: all})
		}
	}
	m.outgoing, m.incoming, m.incomingBytes, m.departure, m.fetchTimer = nil, nil, 0, nil, retryTimer{}
	clear(m.windows)
}

// resendHandOffs resends unanswered parts and acknowledgements at once: the peers may have entered
// the new view too.
func (m *Machine) resendHandOffs(now time.Time) {
	for _, t := range m.outgoing {
		t.timer.reset()
		t.resend(now, m)
	}
	for _, a := range m.incoming {
		if a.complete {
			a.timer.reset()
			a.sendAck(now, m)
		}
	}
}

// handleStopped hands off or resumes the slots whose entities have stopped. required is [Part.Required].
func (m *Machine) handleStopped(now time.Time, in Stopped, required bool) error {
	k := m.kind(in.Kind)
	if k == nil {
		return ErrKind
	}
	s := in.Slots.Clone()
	s.Intersect(&k.stopping)
	if s.Empty() {
		return ErrStale
	}
	k.stopping.Subtract(s)
	k.stalled.Subtract(s)
	m.handOffOrResume(now, k, s, in.States, required)
	m.releaseNext(k) // dropped and resumed slots no longer count against the move limit
	return nil
}

// handOffOrResume decides on stopped slots. It hands off those that the view's plan assigns
// elsewhere and resumes the rest. Without a plan, or during shutdown, all resume. If no member may
// own the kind, this node cannot be Up, and the tokens are dropped.
func (m *Machine) handOffOrResume(now time.Time, k *tokens, s *slotset.Set, states []SlotState, required bool) {
	away := new(slotset.Set)
	if m.hasPlan(k.table) && !m.view.Shutdown {
		if !m.view.Hosted(k.name) {
			k.table.clearHolders(s)
			m.emit(Route{Kind: k.name, Slots: s})
			m.emit(Drop{Kind: k.name, Slots: s, States: filterStates(states, s)})
			return
		}
		away = s.Clone()
		away.Subtract(&k.table.owned)
	}
	stay := s.Clone()
	stay.Subtract(away)
	if !stay.Empty() {
		m.resume(k, stay, filterStates(states, stay))
	}
	if !away.Empty() {
		m.startHandOffs(now, k, away, states, required)
	}
}

// resume runs stopped slots here again. A removed receiver may have run them under the last epoch, so they get a
// new one.
func (m *Machine) resume(k *tokens, s *slotset.Set, states []SlotState) {
	for slot := range s.Slots() {
		if !m.cfg.sameEpoch {
			k.epoch[slot] = k.epoch[slot].next(m.view.Number)
		}
	}
	k.held.Union(s)
	m.routeToSelf(k, s)
	m.emit(Run{Kind: k.name, Slots: s.Clone(), States: states})
}

// receive handles a message from another machine.
func (m *Machine) receive(now time.Time, p Packet) error {
	if p.Message.View > m.view.Number {
		return m.deferPacket(p)
	}
	if m.view.Find(p.Peer) == nil {
		return ErrNotMember
	}
	switch b := p.Message.Body.(type) {
	case LoadReport:
		return m.handleLoadReport(now, p.Peer, b)
	case Correction:
		return m.handleCorrection(b)
	case Part:
		return m.handlePart(now, p.Peer, b)
	case PartAck:
		return m.handlePartAck(now, p.Peer, b)
	case HandOffDone:
		return m.handleHandOffDone(p.Peer, b)
	case Leave:
		m.handleLeave(p.Peer, b)
		return nil
	case LeaveAck:
		return m.handleLeaveAck(p.Peer)
	}
	return m.handleCoordination(now, p)
}

// handleCoordination handles messages between a view's coordinator and its members. They are valid
// in that view only.
func (m *Machine) handleCoordination(now time.Time, p Packet) error {
	coordinator, _ := m.view.Coordinator()
	if p.Message.View != m.view.Number {
		return ErrStale
	}
	switch b := p.Message.Body.(type) {
	case Inventory:
		m.reportPins(now, m.kinds...) // first, so that the first plan keeps them
		m.send(p.Peer, m.ownClaims())
		return nil
	case Issue:
		if p.Peer == coordinator {
			return m.handleIssue(p.Peer, b)
		}
	case Plan:
		if p.Peer == coordinator {
			return m.handlePlan(p.Peer, b)
		}
	default:
		if m.coordinator != nil {
			return m.coordinator.receive(now, m, p.Peer, b)
		}
	}
	return ErrStale
}

// deferPacket buffers a message of a view that is not active here yet. Handling it now could hide a
// token from an inventory; see the package comment.
func (m *Machine) deferPacket(p Packet) error {
	size := p.Message.size()
	if m.deferredBytes+size > m.cfg.Limit || len(m.deferred) >= maxDeferred {
		return ErrLimit // the sender will retry
	}
	m.deferred = append(m.deferred, p)
	m.deferredBytes += size
	return nil
}

// maxDeferred is the number of messages from newer views that are kept.
const maxDeferred = 4096

func (m *Machine) replayDeferred(now time.Time) {
	list := m.deferred
	m.deferred, m.deferredBytes = nil, 0
	for _, p := range list {
		// Senders retry refused messages if they still matter.
		_ = m.receive(now, p)
	}
}

func (m *Machine) send(to member.Node, b Body) {
	m.ready.Packets = append(m.ready.Packets, Packet{Peer: to, Message: Message{View: m.view.Number, Body: b}})
}

func (m *Machine) emit(a Action) { m.ready.Actions = append(m.ready.Actions, a) }

// table returns the table of a kind, nil if nobody hosts it.
func (m *Machine) table(name string) *table {
	i, found := slices.BinarySearchFunc(m.tables, name, func(t *table, name string) int { return strings.Compare(t.name, name) })
	if !found {
		return nil
	}
	return m.tables[i]
}

// kind returns the tokens of a kind, nil if it is not hosted here.
func (m *Machine) kind(name string) *tokens {
	i, found := slices.BinarySearchFunc(m.kinds, name, func(k *tokens, name string) int { return strings.Compare(k.name, name) })
	if !found {
		return nil
	}
	return m.kinds[i]
}
