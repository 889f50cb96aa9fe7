package sim

import (
	"fmt"
	"slices"
	"time"

	"github.com/pando-go/pando/clusterd/engine"
	"github.com/pando-go/pando/clusterd/internal/membership/core"
	"github.com/pando-go/pando/clusterd/internal/membership/rules"
	"github.com/pando-go/pando/seedjoin"
	"github.com/pando-go/pando/seedjoin/member"
)

// node is one address and whatever runs there.
type node struct {
	id        int
	name      string   // cluster name of its configuration
	ownSeeds  []string // nil = the common seed list
	data      string   // on its disk; "" = none
	nonVoting bool
	skew      time.Duration // its clock minus the world's at the start
	drift     int64         // how fast its clock runs, in parts per million
	slow      time.Duration // the maximum delay of each of its inputs

	// These matter only with names.
	ip        int  // at first equal to id
	nat       bool // its connections do not show its IP address
	resolver  resolver
	sightings map[int]sighting // by node id; kept across the incarnations of one process

	process                         // the current or most recent one
	arrivals       []arrival        // the latest packet to each node; some may have arrived
	claimArrivesAt time.Duration    // when its latest claim reaches the external lease
	cutGraceUntil  time.Duration    // until then a healed cut of its links still justifies a second cluster
	knowledge      clusterKnowledge // kept across the incarnations of one process
	notes          []core.Note
	events         []engine.Event
}

// process is one incarnation of a node.
type process struct {
	self      member.Node
	seeds     []string // the seed list that it started with
	machine   Machine  // nil while nothing runs
	startedAt time.Duration
	former    core.RejoinState // from the previous incarnation; after a removal, for the next one
	seen      history          // for checking the invariants

	conns   map[string]*conn     // by address; nil without names
	replies map[string]seedReply // by address; nil without names

	frozen   bool
	deferred []event // events that arrived while it was frozen

	due   time.Duration // when Tick is due, as Ready said; never = not at all
	timer time.Duration // when the earliest wake in the queue comes; never = none
	ticks int           // ticks in a row without any time passing

	leaving        bool          // was told to leave
	disturbed      bool          // was crashed, cut or frozen, which justifies its removal
	removableUntil time.Duration // its removal stays justified until then, though all is calm again
	downed         bool          // an operator has downed it
	cause          string        // why it stopped
}

// arrival is the time at which the latest packet to a node arrives.
type arrival struct {
	to int
	at time.Duration
}

// million is the denominator of node.drift.
const million = 1_000_000

// localTime converts simulation time to the time on the node's clock.
func (n *node) localTime(t time.Duration) time.Duration {
	return t + n.skew + time.Duration(int64(t)/million*n.drift)
}

// worldTime is the inverse of localTime: the first moment at which the clock shows t.
func (n *node) worldTime(t time.Duration) time.Duration {
	w := t - n.skew
	if n.drift == 0 {
		return w
	}
	w = time.Duration(float64(w) / (1 + float64(n.drift)/million))
	for ; n.localTime(w) < t; w += million {
	}
	return w
}

// lag returns a random delay for a slow node, and 0 for any other.
func (s *Sim) lag(n *node) time.Duration {
	if n.slow == 0 {
		return 0
	}
	return time.Duration(s.rng.Int64N(int64(n.slow) + 1))
}

const never = time.Duration(1<<63 - 1)

// maxDelay is the longest delay, some two years. A duplicate may take a hundred times as
// long, and that must not overflow.
const maxDelay = never / 128

// maxTicksAtOnce is how often a node may ask for a Tick at one moment before that counts as a busy
// loop.
const maxTicksAtOnce = 50

// running reports whether a process is there, frozen or not.
func (n *node) running() bool { return n.machine != nil }

// boot starts a new incarnation.
func (s *Sim) boot(n *node, former core.RejoinState) error {
	n.self = member.Node{Address: Address(n.id), UID: member.NextUID(s.clock(n), n.self.UID, s.rng.Uint64())}
	if s.cfg.Without.Has(rules.Growing) {
		n.self.UID = s.rng.Uint64() | 1
	}
	n.seeds = slices.Clone(s.seeds)
	if n.ownSeeds != nil {
		n.seeds = slices.Clone(n.ownSeeds)
	}
	info := infoWith(n.data)
	info.NonVoting = n.nonVoting
	m, err := s.cfg.New(core.Config{
		Self: n.self, Info: info, Rand: s.randFor(n.self.UID), Timing: s.cfg.Timing, Downing: s.cfg.Downing,
		MinMembers: s.cfg.MinMembers, Fanout: s.cfg.Fanout, MaxMessage: s.cfg.MaxMessage, Without: s.cfg.Without,
		Join: seedjoin.Config{
			Name: n.name, Stores: storesFor(n.data),
			Seeds: n.seeds, Symmetric: s.cfg.Symmetric, ReportOnly: s.cfg.ReportIslands,
			FoundAlone: s.formAlone[n.id] && (former.Exceed == 0 || len(n.seeds) == 0),
		},
		Former: former,
	})
	if err != nil {
		return fmt.Errorf("start %s: %w", name(n.id), err)
	}
	if former.Exceed == 0 { // a new process
		n.knowledge = clusterKnowledge{}
	}
	n.machine, n.frozen = m, false // poorlyConnected must see it as running
	n.process = process{
		self: n.self, seeds: n.seeds, machine: m, startedAt: s.now, former: former, due: never, timer: never, disturbed: s.poorlyConnected(n),
	}
	if s.names {
		n.conns, n.replies = map[string]*conn{}, map[string]seedReply{}
		if former.Exceed == 0 || n.sightings == nil {
			n.sightings = map[int]sighting{}
		}
		s.markMisled()
	}
	m.Tick(s.clock(n))
	s.processReady(n)
	return nil
}

// halt ends the process, as SIGKILL does.
func (s *Sim) halt(n *node, cause string) {
	n.machine, n.frozen, n.deferred, n.cause = nil, false, nil, cause
	s.observe(Sight{Node: n.id})
}

// processReady does what Ready says, as the shell does after each input. It returns
// how many packets and events there were.
func (s *Sim) processReady(n *node) (done int) {
	rd := n.machine.Ready()
	for _, p := range rd.Packets {
		s.send(n, p)
	}
	for _, c := range rd.Claims {
		s.sendClaim(n, c)
	}
	removed := ""
	for _, e := range rd.Events {
		s.record(record{kind: evAction, to: n.id, event: e})
		s.counts.add(e)
		if s.cfg.Watch == 0 { // not in large clusters, since a view's event lists all members
			n.events = appendBounded(n.events, e, maxKeptEvents)
		}
		if gone, ok := e.(engine.SelfRemoved); ok {
			removed = "removed: " + gone.Cause
		}
		if _, ok := e.(engine.ViewActive); ok && n.data == "" && len(s.oracle.data) > 0 {
			s.push(event{at: s.now + s.cfg.Link.Max, kind: evCopyData, to: n.id, uid: n.self.UID})
		}
		if i, ok := e.(engine.IslandDetected); ok {
			s.oracle.reportedAt[[2]member.Identity{n.seen.views.Identity, i.Other}] = s.now
		}
		if _, over := e.(engine.ClusterShutdown); over {
			s.push(event{at: s.now, kind: evShutdown, to: n.id, uid: n.self.UID})
		}
	}
	for _, note := range rd.Notes {
		s.record(record{kind: evAction, to: n.id, text: noteText(note)})
		n.notes = appendBounded(n.notes, note, maxKeptEvents)
	}
	s.scheduleTick(n, rd.Wake)
	s.check(n)
	if removed != "" {
		s.handleSelfRemoved(n, removed)
	}
	return len(rd.Packets) + len(rd.Events)
}

// causeClusterLost ends a node that has given up its cluster (rule S5). The node itself is healthy.
const causeClusterLost = "removed: cluster lost"

// causeDissolved ends a node whose cluster dissolves into another.
const causeDissolved = "removed: " + core.CauseDissolved

// causeOtherData ends a node that joined a cluster with other data than its own.
const causeOtherData = "removed: " + core.CauseOtherData

// maxKeptEvents is how many events and notes a node keeps for scripts to print.
const maxKeptEvents = 4096

// appendBounded appends to a list, and first drops its older half if it has reached the limit.
func appendBounded[T any](list []T, x T, limit int) []T {
	if len(list) >= limit {
		list = append(list[:0], list[limit/2:]...)
	}
	return append(list, x)
}

// removable reports whether there is a reason to remove n.
func (s *Sim) removable(n *node) bool {
	return n.leaving || n.downed || n.disturbed || s.now < n.removableUntil || s.linkBrokenTooLong(n) || s.mayHaveMissedWelcome(n)
}

// mayHaveMissedWelcome reports whether n cannot know that a cluster accepted it: its welcome was lost at a
// link that is cut. The cluster then drops it, and it asks to join again.
func (s *Sim) mayHaveMissedWelcome(n *node) bool {
	if !n.seen.views.Identity.IsZero() {
		return false
	}
	for p := range s.cuts { // order: any match gives the same result
		if p.from == n.id || p.to == n.id {
			return true
		}
	}
	return false
}

// handleSelfRemoved stops a node that learned of its own removal.
func (s *Sim) handleSelfRemoved(n *node, cause string) {
	s.checkYield(n, cause)
	if !s.removable(n) && !s.clusterShutsDown(n) && cause != causeClusterLost && cause != causeDissolved && cause != causeOtherData {
		s.fail("healthy", "%s is told that it was %s, and was well", name(n.id), cause)
	}
	n.former = n.machine.RejoinState()
	n.carryKnowledge(cause)
	s.halt(n, cause)
	s.markDisturbed() // it can no longer relay probes around a broken link
	if s.cfg.Rejoin > 0 && !n.leaving {
		s.push(event{at: s.now + s.cfg.Rejoin, kind: evRejoin, to: n.id, uid: n.self.UID})
	}
}

// clusterShutsDown reports whether the cluster that n is in, or may be joining, is shutting down. Such a
// cluster turns joining nodes away.
func (s *Sim) clusterShutsDown(n *node) bool {
	id := n.seen.views.Identity
	return s.oracle.shuttingDown[id] || id.IsZero() && len(s.oracle.shuttingDown) > 0
}

// scheduleTick records when Tick is due. It reuses a queued wake that is early enough, so that
// moving a deadline does not fill the queue.
func (s *Sim) scheduleTick(n *node, wakeAt time.Time) {
	if wakeAt.IsZero() {
		n.due = never
		return
	}
	n.due = max(s.now, n.worldTime(wakeAt.Sub(epoch))+s.lag(n))
	if n.due < n.timer {
		n.timer = n.due
		s.push(event{at: n.due, kind: evWake, to: n.id, uid: n.self.UID})
	}
}

// tick runs the timer, unless its deadline has moved.
func (s *Sim) tick(n *node, e *event) {
	if e.at != n.timer {
		return // a later wake replaced by an earlier one
	}
	n.timer = never
	if n.due > s.now {
		if n.due != never {
			n.timer = n.due
			s.push(event{at: n.due, kind: evWake, to: n.id, uid: n.self.UID})
		}
		return
	}
	n.machine.Tick(s.clock(n))
	s.processReady(n)
	if !n.running() || n.due > s.now {
		n.ticks = 0
	} else {
		n.ticks++
		if n.ticks > maxTicksAtOnce {
			s.fail("wake", "%s asks again and again for a Tick at the same moment", name(n.id))
		}
	}
}

// noteText is the line that an operator would read.
func noteText(n core.Note) string {
	text := n.Text
	if n.By != "" {
		text += " (" + n.By + ")"
	}
	if n.Refused {
		return "refused: " + text
	}
	return text
}
