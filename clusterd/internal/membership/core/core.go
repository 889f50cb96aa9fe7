package core

import (
	"cmp"
	"errors"
	"fmt"
	"iter"
	"slices"
	"time"

	"github.com/pando-go/pando/clusterd/engine"
	"github.com/pando-go/pando/clusterd/engine/downing"
	"github.com/pando-go/pando/clusterd/internal/membership"
	"github.com/pando-go/pando/seedjoin"
	"github.com/pando-go/pando/seedjoin/member"
)

// Core is one node's membership: a function of state, input and now. See the
// package comment for the contract of its methods.
type Core struct {
	self     member.Node
	engine   *membership.Engine
	join     *seedjoin.Machine
	downing  downing.Strategy
	standing seedjoin.Standing // as the machine knows it

	syncedChanges        uint64 // membership.Changes when standing was last compared
	engineWake, joinWake time.Time
	started              bool // the first Tick came
	joinDirty            bool // join had an input since it was last drained

	notes  recentNotes
	ended  bool // the core itself has ended this incarnation
	rejoin RejoinState
	former RejoinState // from the previous incarnation
	cause  string      // of the end, where the machine decided it; "" = the engine did
	stores stores

	out Ready
}

// Ready is the output of a core, which its caller must act on.
type Ready struct {
	Packets []*Packet          // in order
	Claims  []membership.Claim // on the lease outside the cluster, in order
	Events  []engine.Event     // in order
	Notes   []Note             // for the log: waiting for whom, refused by whom and why
	Wake    time.Time          // when Tick is due; zero = not before the next Step

	// DataConflict describes a process with other data that has just tried to find its cluster through this
	// member, or is "". Unlike the note about it, it is repeated with each attempt.
	DataConflict string
}

// New returns a core that rests until its first Tick. The error lists every
// fault of cfg.
func New(cfg Config) (*Core, error) {
	engineConfig, join := cfg.parts()
	e, engineErr := membership.New(engineConfig)
	strategy := cmp.Or[downing.Strategy](engineConfig.Downing, downing.KeepMajority{})
	join.Views = views{e, strategy}
	j, joinErr := seedjoin.New(join)
	if err := errors.Join(engineErr, joinErr); err != nil {
		return nil, err
	}
	cfg.Former.GivenUp = false // it is not handed on: the node may get data anew
	return &Core{self: cfg.Self, engine: e, join: j, downing: strategy, former: cfg.Former, stores: stores{own: join.Stores, cluster: join.Stores}}, nil
}

// Step takes one input. An error means that it was refused.
func (c *Core) Step(now time.Time, in Input) error {
	err := c.step(now, in)
	c.propagate(now)
	return err
}

func (c *Core) step(now time.Time, in Input) error {
	switch in := in.(type) {
	case *Packet:
		return c.handlePacket(now, in)
	case SendFailed:
		return c.handleSendFailed(now, in)
	case SetStores:
		return c.handleSetStores(now, in)
	case membership.Input:
		return c.engine.Step(now, in)
	case seedjoin.Seeds, seedjoin.Connected, seedjoin.Dissolve:
		return c.stepJoin(now, in.(seedjoin.Input))
	}
	return fmt.Errorf("%w: %T", ErrUnknownInput, in)
}

// Tick tells that time has passed. The first Tick starts the core.
func (c *Core) Tick(now time.Time) {
	if due(now, c.engineWake) {
		c.engine.Tick(now)
	}
	if !c.started || due(now, c.joinWake) {
		c.started, c.joinDirty = true, true
		c.join.Tick(now)
	}
	c.propagate(now)
}

// due reports whether a Tick is due that one of the two parts asked for.
func due(now, wake time.Time) bool { return !wake.IsZero() && !now.Before(wake) }

// stepJoin gives the join machine an input.
func (c *Core) stepJoin(now time.Time, in seedjoin.Input) error {
	c.joinDirty = true
	return c.join.Step(now, in)
}

// Ready returns the pending output and clears it.
func (c *Core) Ready() Ready {
	rd := c.out
	c.out = Ready{}
	rd.Wake = c.engineWake
	if rd.Wake.IsZero() || !c.joinWake.IsZero() && c.joinWake.Before(rd.Wake) {
		rd.Wake = c.joinWake
	}
	return rd
}

// Snapshot returns what this node knows of its cluster. It is immutable, and
// cheap when nothing changed.
func (c *Core) Snapshot() engine.Snapshot { return c.engine.Snapshot() }

// Seeds yields the current seeds: see [seedjoin.Machine.Seeds].
func (c *Core) Seeds() iter.Seq2[string, string] { return c.join.Seeds() }

// CauseDissolved is the cause of SelfRemoved when this cluster dissolves to join another.
const CauseDissolved = "yielded to another cluster"

// Changes counts changes of what is shown: see [membership.Engine.Changes].
func (c *Core) Changes() uint64 { return c.engine.Changes() }

// Outline returns the snapshot without its members: see [membership.Engine.Outline].
func (c *Core) Outline() engine.Snapshot { return c.engine.Outline() }

// RejoinState is the state that an ended incarnation passes to the next one.
type RejoinState struct {
	Exceed   uint64          // the number that the next UID must exceed
	Contacts []string        // addresses of the cluster to join, beside the seeds
	Cluster  seedjoin.Former // the cluster that removed it, and lives; zero = there is none
	Shun     member.Identity // the cluster that was left, and is not to be joined again for a while
	GivenUp  bool            // an operator has just given up the data of this process: it joins as if it had none
}

// RejoinState returns the state for the next incarnation. Call it after SelfRemoved.
func (c *Core) RejoinState() RejoinState {
	h := c.rejoin
	h.Exceed = max(h.Exceed, c.self.UID)
	if h.Contacts == nil {
		h.Contacts = c.rejoinContacts()
	}
	return h
}

// recordFormerCluster records the cluster for the next incarnation, if a view removed this node. A
// cluster that was lost or dissolved is not remembered.
func (c *Core) recordFormerCluster(gone engine.SelfRemoved) {
	switch gone.Cause {
	case member.CauseUnreachable.String(), member.CauseDown.String(), member.CauseReplaced.String():
		voters := slices.Collect(c.standing.Voters.All())
		if len(voters) == 1 && voters[0] == c.self {
			return // it was alone: that cluster ended with it
		}
		last, strategy := c.engine.InspectViews().Decided, c.downing
		quorum := func(have func(member.Node) bool) bool { return downing.MayAct(strategy, last.Members, have) }
		c.rejoin.Cluster = seedjoin.Former{Identity: c.standing.Identity, Voters: voters, Stores: c.stores.cluster, Quorum: quorum}
	}
}

// rejoinContacts returns members of the cluster that this node was in. The next
// incarnation asks them too: the seeds may have gone in the meantime. They are
// taken from all over the list, since neighbours may be gone together.
func (c *Core) rejoinContacts() []string {
	var known []string
	for _, m := range c.Snapshot().Members {
		if m.Node != c.self {
			known = append(known, m.Address)
		}
	}
	if len(known) <= seedjoin.MaxContacts {
		return known
	}
	spread := make([]string, seedjoin.MaxContacts)
	for i := range spread {
		spread[i] = known[i*len(known)/len(spread)]
	}
	return spread
}

// Lease returns the lease of what is hosted here: see [engine.Lease].
func (c *Core) Lease() engine.Lease { return c.engine.Lease() }

// Inspect returns what a simulator's invariants look at.
func (c *Core) Inspect() membership.Inspection { return c.engine.Inspect() }

// InspectViews is Inspect without the tables: see [membership.Engine.InspectViews].
func (c *Core) InspectViews() membership.Inspection { return c.engine.InspectViews() }

func (c *Core) handlePacket(now time.Time, p *Packet) error {
	if err := p.check(c.self); err != nil {
		return err
	}
	if p.Engine != nil {
		return c.engine.Step(now, p.Engine)
	}
	return c.stepJoin(now, p.Join)
}

// handleSendFailed tells both parts: which of them the lost packet was of is not
// known, and what it tells of the address is true for both.
func (c *Core) handleSendFailed(now time.Time, f SendFailed) error {
	if f.Exceed > c.self.UID {
		c.handleSuperseded(now, f.Exceed)
	}
	return errors.Join(
		c.engine.Step(now, membership.SendFailed{To: f.To}),
		c.stepJoin(now, seedjoin.SendFailed{To: f.To, Nobody: f.Nobody, Refused: f.Refused, Exceed: f.Exceed}),
	)
}

// propagate passes outputs between the two parts until neither has any. It terminates: the machine
// emits events only on input, and gets the engine's standing only when that has changed.
func (c *Core) propagate(now time.Time) {
	for again := true; again; {
		c.drainEngine(now)
		synced := c.syncStanding(now)
		again = c.drainJoin(now) || synced
	}
}

func (c *Core) drainEngine(now time.Time) {
	rd := c.engine.Ready()
	c.engineWake = rd.Wake
	for _, m := range rd.Messages {
		c.out.Packets = append(c.out.Packets, &Packet{From: m.From, To: m.To, Engine: m})
	}
	c.out.Claims = append(c.out.Claims, rd.Claims...)
	for _, e := range rd.Events {
		if gone, ok := e.(engine.SelfRemoved); ok {
			c.recordFormerCluster(gone)
			gone.Cause = cmp.Or(c.cause, gone.Cause)
			e = gone
		}
		c.out.Events = append(c.out.Events, e)
		c.observeStores(now, e)
	}
}

// syncStanding passes the engine's standing to the machine if it has changed, and reports that.
func (c *Core) syncStanding(now time.Time) bool {
	if change := c.engine.Changes(); change == c.syncedChanges && change != 0 {
		return false
	} else {
		c.syncedChanges = change
	}
	s := c.engine.Standing()
	if sameStanding(&s, &c.standing) {
		return false
	}
	c.standing = s
	// A SetStanding is never refused.
	_ = c.stepJoin(now, seedjoin.SetStanding{Standing: s})
	return true
}

func sameStanding(a, b *seedjoin.Standing) bool {
	return a.Identity == b.Identity && a.View == b.View && a.Lease == b.Lease && a.Leaving == b.Leaving &&
		a.Steward == b.Steward && a.OtherSteward == b.OtherSteward && a.Change == b.Change &&
		a.Finalized == b.Finalized && a.Protocol == b.Protocol &&
		slices.Equal(a.Replaced, b.Replaced) && a.PartialQuorum == b.PartialQuorum
}

// drainJoin handles the machine's output, and reports whether that may have changed the engine. A
// machine that had no input has no new output.
func (c *Core) drainJoin(now time.Time) bool {
	if !c.joinDirty {
		return false
	}
	c.joinDirty = false
	rd := c.join.Ready()
	c.joinWake = rd.Wake
	for _, m := range rd.Messages {
		c.out.Packets = append(c.out.Packets, &Packet{From: m.From, To: m.To, Join: m})
	}
	for _, e := range rd.Events {
		c.handleJoinEvent(now, e)
	}
	return len(rd.Events) > 0
}

// handleJoinEvent turns a decision of the machine into an input of the engine.
func (c *Core) handleJoinEvent(now time.Time, e seedjoin.Event) {
	switch e := e.(type) {
	case seedjoin.Founded:
		c.command(now, membership.Bootstrap{ID: e.ID})
	case seedjoin.JoinSent:
		c.command(now, membership.Expect{From: e.To})
	case seedjoin.Replaced:
		c.command(now, membership.Replace{Old: e.Old})
	case seedjoin.SyncWith:
		c.command(now, membership.SyncWith{Node: e.Node})
	case seedjoin.Lost:
		c.command(now, membership.Abandon{})
	case seedjoin.RecoveryAgreed:
		c.command(now, membership.RecoverWithout(e))
	case seedjoin.Dissolved:
		c.handleYielded(now, e)
	case seedjoin.SeparateClusterDetected:
		c.out.Events = append(c.out.Events, engine.IslandDetected{
			By: e.By.Address, Other: e.Other, Size: e.Size, Own: e.Own, Plan: e.Plan,
		})
	case seedjoin.DataConflict:
		if !c.standing.Identity.IsZero() {
			c.out.DataConflict = e.Why
		}
	case seedjoin.Admit:
		c.admit(now, e)
	case seedjoin.Refused:
		c.handleRefused(e)
	}
	if n, ok := noteFor(e); ok {
		c.emitNote(now, n)
	}
}

// emitNote outputs a note, unless it was emitted recently.
func (c *Core) emitNote(now time.Time, n Note) {
	if c.notes.isNew(now, n) {
		c.out.Notes = append(c.out.Notes, n)
	}
}

// handleRefused ends this incarnation when it can never be let in: it was accepted and
// removed again before it heard of that, or a later one has its address. The
// engine is no member and so does not learn it by itself.
func (c *Core) handleRefused(r seedjoin.Refused) {
	if c.ended || r.Code != seedjoin.StaleUID || !c.standing.Identity.IsZero() {
		return
	}
	c.ended, c.rejoin = true, c.former // it was in no cluster, and goes on remembering the last one
	c.rejoin.Exceed = r.Exceed
	cause := member.CauseReplaced
	if r.Exceed == c.self.UID {
		cause = member.CauseUnreachable
	}
	c.out.Events = append(c.out.Events, engine.SelfRemoved{Cause: cause.String()})
}

// handleSuperseded ends a joining incarnation if a member knows a later one at its address. That
// member never talks to it again, and it needs all its links to become Up. An incarnation that is
// already Up is removed by the others if the link is missed.
func (c *Core) handleSuperseded(now time.Time, by uint64) {
	members := c.Snapshot().Members
	i := slices.IndexFunc(members, func(m engine.Member) bool { return m.Node == c.self })
	if i < 0 || members[i].Status != member.Joining && members[i].Status != member.WeaklyUp {
		return
	}
	c.rejoin, c.cause = c.former, member.CauseReplaced.String()
	c.rejoin.Exceed = by
	c.command(now, membership.Abandon{})
}

// handleYielded ends this incarnation, since its cluster dissolves into another.
func (c *Core) handleYielded(now time.Time, y seedjoin.Dissolved) {
	c.rejoin.Contacts, c.rejoin.Shun, c.rejoin.GivenUp = []string{y.By.Address}, y.From, y.Asked
	c.cause = CauseDissolved
	c.command(now, membership.Abandon{})
}

// command steps the engine and ignores the error. The engine refuses a command that became stale
// within the same step, and the machine repeats it if necessary.
func (c *Core) command(now time.Time, in membership.Input) { _ = c.engine.Step(now, in) }

// admit has the engine welcome a joiner, or the machine say why it would not.
func (c *Core) admit(now time.Time, a seedjoin.Admit) {
	err := c.engine.Step(now, membership.Admit{Node: a.Node, Info: a.Info})
	if err == nil {
		return
	}
	d := seedjoin.Denied{Node: a.Node, Text: err.Error()}
	if old, ok := errors.AsType[*membership.OldUIDError](err); ok {
		d.Exceed = old.Exceed
	}
	var limit *membership.LimitError
	d.Full = errors.As(err, &limit)
	// A Denied is never refused.
	_ = c.stepJoin(now, d)
}
