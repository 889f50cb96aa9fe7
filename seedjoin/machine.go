package seedjoin

import (
	"fmt"
	"time"

	"github.com/pando-go/pando/seedjoin/member"
)

// Machine runs the bootstrap protocol for one process. The package documentation describes how to
// drive it.
type Machine struct {
	// cfg is the validated configuration, with defaults applied.
	cfg Config

	// startedAt is the time of the first Tick or Step, and zero before that. Stamps are measured
	// from it.
	startedAt time.Time
	// now is the latest time passed to Tick or Step. It never decreases, so startedAt <= now.
	now time.Time
	// standing is the engine's state from the most recent SetStanding. Its Members and Voters are
	// never nil.
	standing Standing
	// cluster identifies the cluster that this process formed or last belonged to. It is zero
	// while the process is seeking a cluster, and never returns to zero: after a removal, the next
	// incarnation uses a new Machine.
	cluster member.Identity

	// contacts holds the addresses to probe and their latest replies. The seeds come first, in
	// list order, followed by configured and learned contacts. No address appears twice.
	contacts []*contact
	// numSeeds is the number of seeds, which are contacts[:numSeeds]. Only they vote.
	// Invariant: numSeeds <= min(len(contacts), MaxSeeds).
	numSeeds int
	// unsettled is true while the discovered seed list is still changing. No cluster is formed
	// during that time.
	unsettled bool
	// nextProbe is when the next round of probes is due. It applies only while seeking.
	nextProbe time.Time
	// nextReport is when the next Waiting event is due.
	nextReport time.Time
	// nextConflictReport is the earliest time at which reportDataConflict may emit an event.
	nextConflictReport time.Time
	// stores identifies the data of this process and its cluster. It is empty if none is known.
	stores Stores

	// candidateSince is when this process became a candidate to form a cluster. It is zero if the
	// process is not a candidate.
	candidateSince time.Time
	// stalled is how long the process has been paused since the current candidacy or quorum
	// recovery began. It received nothing during that time, so waits are extended by this amount.
	stalled time.Duration
	// delayedSince is when this process would first have formed a cluster, had it not waited for a
	// seed that runs but has not answered. It is zero again once no seed owes an answer. It outlasts
	// a candidacy, which a lower address may keep interrupting.
	delayedSince time.Time
	// wakeAt is the Wake time of the last Ready. The next input compares it with now to detect a
	// stall, and then resets it to zero.
	wakeAt time.Time
	// abstainUntil is the earliest time at which this process may be a candidate again after
	// failing to win a majority. See maybeAbstain.
	abstainUntil time.Time
	// candidateStamp is greater than the stamp of every probe sent before the current candidacy.
	// A reply counts as a vote only if it echoes a greater stamp.
	candidateStamp Stamp
	// promise records the candidate that holds this process's vote (rule S2). The process does not
	// become a candidate while the promise is active.
	promise promise

	// join is the pending join request. There is at most one, and it is cleared on joining.
	join joinAttempt
	// waiters lists the nodes to invite as soon as they can be admitted, oldest first. It has at
	// most one entry per address and at most maxWaiters in total.
	waiters []waiter
	// addressChecks lists the pending probes of addresses that both a joiner and a member claim,
	// oldest first. It has at most one entry per address and at most maxAddressChecks in total.
	addressChecks []addressCheck
	// leaseLoss holds what this member has learned about its last view since it lost its lease
	// (rule S5).
	leaseLoss leaseLoss
	// hadLease records that this process has held a lease as a member. It is never reset.
	hadLease bool
	// former holds what this process has learned about cfg.Former. Its maps are never nil.
	former formerState
	// recovery collects the votes of restarted processes while this member recovers a lost quorum.
	recovery quorumRecovery
	// separateCluster tracks another running cluster with the same name. It is cleared whenever
	// standing.Identity changes.
	separateCluster separateCluster

	// lastStamp is the most recent stamp issued. Stamps increase strictly, even if now does not.
	lastStamp Stamp
	// out accumulates messages and events until Ready returns and clears them.
	out Ready
}

// New returns a machine that is idle until its first Tick or Step. The error lists every invalid
// setting in cfg.
func New(cfg Config) (*Machine, error) {
	cfg = cfg.withDefaults()
	if err := cfg.validate(); err != nil {
		return nil, err
	}
	m := &Machine{cfg: cfg, stores: cfg.Stores.With(cfg.Former.Stores)}
	m.former = formerState{ended: map[member.Node]bool{}, replaced: map[member.Node]bool{}}
	fillNilLists(&m.standing)
	for _, s := range cfg.Seeds {
		if m.contact(s) == nil {
			m.contacts = append(m.contacts, &contact{address: s, seed: true, self: s == cfg.Self.Address})
		}
	}
	m.numSeeds = len(m.contacts)
	for _, s := range cfg.Contacts {
		if m.contact(s) == nil && s != cfg.Self.Address {
			m.contacts = append(m.contacts, &contact{address: s, permanent: true})
		}
	}
	return m, nil
}

// Step processes one input. If it returns an error, the input was rejected and the machine is
// unchanged.
func (m *Machine) Step(now time.Time, in Input) error {
	if err := m.checkInput(in); err != nil {
		return err
	}
	m.advance(now)
	switch in := in.(type) {
	case *Message:
		m.receive(in)
	case SetStanding:
		m.onStanding(in.Standing)
	case SendFailed:
		m.onSendFailed(in)
	case Connected:
		m.onConnected(in.Address)
	case Denied:
		m.onDenied(in)
	case Seeds:
		m.replaceSeeds(in)
	case SetStores:
		m.stores = in.Stores
	case Dissolve:
		m.onDissolveRequest()
	}
	m.runDue()
	return nil
}

// Tick advances the time. The first Tick starts the machine.
func (m *Machine) Tick(now time.Time) {
	m.advance(now)
	m.runDue()
}

// Ready returns the pending output and clears it.
func (m *Machine) Ready() Ready {
	rd := m.out
	rd.Wake = m.nextWake()
	m.wakeAt = rd.Wake
	m.out = Ready{}
	return rd
}

func (m *Machine) checkInput(in Input) error {
	switch in := in.(type) {
	case *Message:
		return m.checkMessage(in)
	case SetStanding, SendFailed, Connected, Denied, SetStores, Dissolve:
		return nil
	case Seeds:
		if !m.cfg.Symmetric {
			return errFixedSeeds
		}
		return nil
	}
	return fmt.Errorf("%w: %T", errUnknownInput, in)
}

func (m *Machine) checkMessage(msg *Message) error {
	switch {
	case msg == nil, msg.From.Address == "", msg.From.UID == 0, msg.Body == nil:
		return errMalformed
	case msg.To.UID != 0 && msg.To.UID != m.cfg.Self.UID:
		return fmt.Errorf("%w: %s", errMisaddressed, msg.To)
	}
	switch msg.Body.(type) {
	case Probe, Answer, Join, Refusal, Invite, Look, Reached, Yielding:
		return nil
	}
	return fmt.Errorf("%w: body %T", errUnknownInput, msg.Body)
}

func (m *Machine) advance(now time.Time) {
	if m.startedAt.IsZero() {
		m.startedAt, m.now = now, now
		m.nextReport, m.nextConflictReport = now.Add(m.cfg.Found), now.Add(m.cfg.Found/6)
	}
	if now.After(m.now) {
		m.now = now
	}
	m.recordStall()
}

func (m *Machine) receive(msg *Message) {
	if msg.From == m.cfg.Self {
		m.onOwnMessage(msg.Body)
		return
	}
	if c := m.contact(msg.From.Address); c != nil && c.address != m.cfg.Self.Address {
		c.self, c.claimedAt = false, m.now
	}
	switch b := msg.Body.(type) {
	case Probe:
		m.onProbe(msg.From, b)
	case Answer:
		m.onAnswer(msg.From, b)
	case Join:
		m.onJoin(msg.From, b)
	case Refusal:
		m.onRefusal(msg.From, b)
	case Invite:
		m.onInvite(msg.From, b)
	case Look:
		m.onLook(msg.From, b)
	case Reached:
		m.onReached(msg.From, b)
	case Yielding:
		m.onYielding(msg.From, b)
	}
}

// onOwnMessage learns, from a message that came back to its sender, which contact is this process.
// An address that another process advertises is not: its name resolves wrongly.
func (m *Machine) onOwnMessage(b Body) {
	asked := ""
	switch b := b.(type) {
	case Probe:
		asked = b.Asked
	case Answer:
		asked = b.Asked
	case Invite:
		asked = b.Asked
	}
	if c := m.contact(asked); c != nil && (c.claimedAt.IsZero() || m.now.Sub(c.claimedAt) > m.cfg.GiveUp) {
		c.setReply(noReply, m.now, c.stamp)
		c.self, c.node = true, member.Node{}
	}
}

func (m *Machine) onStanding(s Standing) {
	joined := s.Identity != m.standing.Identity
	fillNilLists(&s)
	m.standing = s
	m.trackLeaseLoss()
	m.trackQuorumLoss()
	if joined { // or out of a cluster
		m.separateCluster = separateCluster{}
	}
	if s.Identity.IsZero() {
		return
	}
	m.cluster = s.Identity
	if joined {
		m.join = joinAttempt{}
	}
	m.inviteWaiters()
}

// fillNilLists replaces nil lists of members and voters with empty ones.
func fillNilLists(s *Standing) {
	if s.Members == nil {
		s.Members = member.Nodes(nil)
	}
	if s.Voters == nil {
		s.Voters = member.Nodes(nil)
	}
}

// seeking reports whether this process looks for a cluster. One that is or was
// a member does not: what comes after a removal is a new incarnation.
func (m *Machine) seeking() bool { return m.cluster.IsZero() }

// joined reports whether the engine is in a cluster now.
func (m *Machine) joined() bool { return !m.standing.Identity.IsZero() }

// runDue does the work that is due now.
func (m *Machine) runDue() {
	if !m.seeking() {
		m.inviteSeeds()
		m.tickLeaseLoss()
		m.tickQuorumRecovery()
		m.tickMerge()
		return
	}
	m.expireContacts()
	m.updateCandidacy()
	m.probeContacts()
	m.maybeForm()
	if m.seeking() {
		m.tryJoin()
		m.reportWaiting()
	}
}

// nextWake returns the earliest time at which runDue has work.
func (m *Machine) nextWake() time.Time {
	var w time.Time
	earliest := func(t time.Time) {
		if !t.IsZero() && (w.IsZero() || t.Before(w)) {
			w = t
		}
	}
	switch {
	case m.startedAt.IsZero():
	case !m.seeking():
		earliest(m.nextInvite())
		earliest(m.leaseLoss.next)
		earliest(m.recovery.next)
		earliest(m.mergeWake())
	default:
		earliest(m.nextProbe)
		earliest(m.nextReport)
		earliest(m.formAt())
		if c := m.joinTarget(); c != nil {
			earliest(m.joinAt(c))
		} else if a, _ := m.dataConflict(); a != nil {
			earliest(m.conflictReportAt())
		}
	}
	return w
}

func (m *Machine) send(to member.Node, b Body) {
	m.out.Messages = append(m.out.Messages, &Message{From: m.cfg.Self, To: to, Body: b})
}

func (m *Machine) emit(e Event) { m.out.Events = append(m.out.Events, e) }

// nextStamp returns the time on this machine's own clock. Stamps increase strictly, so two probes
// are ordered even if no time passed between them.
func (m *Machine) nextStamp() Stamp {
	m.lastStamp = max(m.lastStamp+1, m.now.Sub(m.startedAt))
	return m.lastStamp
}

// elapsed returns the time on this machine's own clock without using up a stamp.
func (m *Machine) elapsed() Stamp { return max(m.lastStamp, m.now.Sub(m.startedAt)) }

// jitter spreads d by a tenth either way, so that processes started together
// do not ask together for ever.
func (m *Machine) jitter(d time.Duration) time.Duration {
	return d - d/10 + time.Duration(m.cfg.Rand.Int64N(int64(d/5)+1))
}
