package sim

import (
	"fmt"
	"slices"
	"time"

	"github.com/pando-go/pando/clusterd/engine"
	"github.com/pando-go/pando/clusterd/engine/member"
	"github.com/pando-go/pando/clusterd/engine/rules"
	"github.com/pando-go/pando/clusterd/internal/core"
	"github.com/pando-go/pando/seedjoin"
)

// node is one address and whatever runs there.
type node struct {
	id     int
	name   string        // cluster name of its configuration
	list   []string      // the seeds of this node alone; nil = those of all
	data   string        // on its disk; "" = none
	spared bool          // it asks for no vote
	speaks uint32        // the newest version of the protocol that it speaks; 0 = this build's
	skew   time.Duration // its clock minus the world's at the start
	drift  int64         // by how many parts of a million its clock is fast
	slow   time.Duration // it does everything up to this late

	process                // that runs there, or ran last
	arrivals []arrival     // of the newest packet to each that is under way, and of some that came
	claimed  time.Duration // when its newest claim reaches the lease outside
	cutUntil time.Duration // until then a cut of its links that has ended is an excuse
	knows    acquaintance  // of the process, through all its incarnations
	notes    []core.Note
	events   []engine.Event
}

// process is one incarnation of a node.
type process struct {
	self    member.Node
	seeds   []string      // that it was given
	machine Machine       // nil while nothing runs
	started time.Duration // when it did
	heir    core.Heir     // what the incarnation before left to this one; after a removal, this one to the next
	seen    history       // of the invariants

	frozen bool
	held   []event // what happened to it while it was frozen

	due   time.Duration // when Tick is due, as Ready said; never = not at all
	timer time.Duration // when the earliest wake in the queue comes; never = none
	ticks int           // ticks in a row without any time passing

	leaving      bool          // was told to leave
	disturbed    bool          // was crashed, cut or frozen: its removal needs no excuse
	excusedUntil time.Duration // nor does it until then, though all is calm again
	downed       bool          // an operator wanted it out
	cause        string        // why it stopped
}

// arrival tells when the newest packet to a node arrives there.
type arrival struct {
	to int
	at time.Duration
}

// parts is of how many a drift is counted.
const parts = 1_000_000

// local returns what the node's clock shows after so much of the world's time.
func (n *node) local(t time.Duration) time.Duration {
	return t + n.skew + time.Duration(int64(t)/parts*n.drift)
}

// world is the reverse of local: the first moment at which the clock shows t.
func (n *node) world(t time.Duration) time.Duration {
	w := t - n.skew
	if n.drift == 0 {
		return w
	}
	w = time.Duration(float64(w) / (1 + float64(n.drift)/parts))
	for ; n.local(w) < t; w += parts {
	}
	return w
}

// lag draws how late a slow node is this time.
func (s *Sim) lag(n *node) time.Duration {
	if n.slow == 0 {
		return 0
	}
	return time.Duration(s.rng.Int64N(int64(n.slow) + 1))
}

const never = time.Duration(1<<63 - 1)

// longest is the longest delay, some two years. A duplicate may take a hundred times as
// long, and that must not overflow.
const longest = never / 128

// spin is how often a node may ask for a Tick at the same moment before that
// counts as a machine that would keep a processor busy for ever.
const spin = 50

// running reports whether a process is there, frozen or not.
func (n *node) running() bool { return n.machine != nil }

// boot starts a new incarnation.
func (s *Sim) boot(n *node, former core.Heir) error {
	n.self = member.Node{Address: Address(n.id), UID: member.NextUID(s.clock(n), n.self.UID, s.rng.Uint64())}
	if s.cfg.Without.Has(rules.Growing) {
		n.self.UID = s.rng.Uint64() | 1
	}
	if n.seeds = slices.Clone(s.seeds); n.list != nil {
		n.seeds = slices.Clone(n.list)
	}
	info := infoWith(n.data)
	info.NonVoting = n.spared
	m, err := s.cfg.New(core.Config{
		Config: engine.Config{
			Self: n.self, Info: info, Rand: s.generator(n.self.UID), Timing: s.cfg.Timing, Downing: s.cfg.Downing,
			MinMembers: s.cfg.MinMembers, Fanout: s.cfg.Fanout, MaxMessage: s.cfg.MaxMessage, Without: s.cfg.Without,
		},
		Join: seedjoin.Config{
			Name: n.name, Stores: stores(n.data), Versions: versions(n.speaks),
			Seeds: n.seeds, Symmetric: s.cfg.Symmetric, ReportOnly: s.cfg.ReportIslands,
			FoundAlone: s.alone[n.id] && (former.Exceed == 0 || len(n.seeds) == 0),
		},
		Former: former,
	})
	if err != nil {
		return fmt.Errorf("start %s: %w", name(n.id), err)
	}
	if former.Exceed == 0 { // a new process
		n.knows = acquaintance{}
	}
	n.machine, n.frozen = m, false // it counts as running for what follows
	n.process = process{
		self: n.self, seeds: n.seeds, machine: m, started: s.now, heir: former, due: never, timer: never, disturbed: s.troubled(n),
	}
	m.Tick(s.clock(n))
	s.settle(n)
	return nil
}

// halt ends the process, as SIGKILL does.
func (s *Sim) halt(n *node, cause string) {
	n.machine, n.frozen, n.held, n.cause = nil, false, nil, cause
	s.see(Sight{Node: n.id})
}

// settle does what Ready says, as the shell does after each input. It returns
// how many packets and events there were.
func (s *Sim) settle(n *node) (done int) {
	rd := n.machine.Ready()
	for _, p := range rd.Packets {
		s.send(n, p)
	}
	for _, c := range rd.Claims {
		s.claim(n, c)
	}
	removed := ""
	for _, e := range rd.Events {
		s.record(record{kind: action, to: n.id, event: e})
		s.tally.note(e)
		if s.cfg.Watch == 0 { // one that tells of a view lists all its members
			n.events = remember(n.events, e, memory)
		}
		if gone, ok := e.(engine.SelfRemoved); ok {
			removed = "removed: " + gone.Cause
		}
		if _, ok := e.(engine.ViewActive); ok && n.data == "" && len(s.law.data) > 0 {
			s.push(event{at: s.now + s.cfg.Link.Max, kind: copied, to: n.id, uid: n.self.UID})
		}
		if i, ok := e.(engine.IslandDetected); ok {
			s.law.told[[2]member.Identity{n.seen.holds.Identity, i.Other}] = s.now
		}
		if _, over := e.(engine.ClusterShutdown); over {
			s.push(event{at: s.now, kind: closing, to: n.id, uid: n.self.UID})
		}
	}
	for _, note := range rd.Notes {
		s.record(record{kind: action, to: n.id, text: noteText(note)})
		n.notes = remember(n.notes, note, memory)
	}
	s.plan(n, rd.Wake)
	s.check(n)
	if removed != "" {
		s.removed(n, removed)
	}
	return len(rd.Packets) + len(rd.Events)
}

// lostCluster is how a node ends that has given up its cluster (rule S5): healthy
// itself, it goes because too many others have.
const lostCluster = "removed: cluster lost"

// yielded is how a node ends whose cluster gives way to another.
const yielded = "removed: " + core.CauseYielded

// otherData is how a node ends that came into a cluster with other data than its own.
const otherData = "removed: " + core.CauseOtherData

// memory is how many events and notes a node keeps for scripts to print.
const memory = 4096

// remember appends to a list of at most so many, and forgets the older half of what is
// too much.
func remember[T any](list []T, x T, most int) []T {
	if len(list) >= most {
		list = append(list[:0], list[most/2:]...)
	}
	return append(list, x)
}

// removable reports whether there is a reason to remove n.
func (s *Sim) removable(n *node) bool {
	return n.leaving || n.downed || n.disturbed || s.now < n.excusedUntil || s.worn(n) || s.unwelcomed(n)
}

// unwelcomed reports whether n cannot know that a cluster accepted it: its welcome
// was lost at a link that is cut. It is taken off the list again, and asks anew.
func (s *Sim) unwelcomed(n *node) bool {
	if !n.seen.holds.Identity.IsZero() {
		return false
	}
	for p := range s.cuts { // order: any one decides
		if p.from == n.id || p.to == n.id {
			return true
		}
	}
	return false
}

// removed stops a node that learned of its own removal.
func (s *Sim) removed(n *node, cause string) {
	s.checkEnd(n, cause)
	if !s.removable(n) && !s.closes(n) && cause != lostCluster && cause != yielded && cause != otherData {
		s.fail("healthy", "%s is told that it was %s, and was well", name(n.id), cause)
	}
	n.heir = n.machine.Heir()
	n.bequeath(cause)
	s.halt(n, cause)
	s.trouble() // it helps nobody around a broken link any more
	if s.cfg.Rejoin > 0 && !n.leaving {
		s.push(event{at: s.now + s.cfg.Rejoin, kind: rejoin, to: n.id, uid: n.self.UID})
	}
}

// closes reports whether the cluster that n is in, or may be on its way into,
// shuts down: that sends joiners away.
func (s *Sim) closes(n *node) bool {
	id := n.seen.holds.Identity
	return s.law.closing[id] || id.IsZero() && len(s.law.closing) > 0
}

// plan notes when Tick is due. A wake that is already queued early enough
// stands for it, so that moving a deadline does not fill the queue.
func (s *Sim) plan(n *node, wakeAt time.Time) {
	if wakeAt.IsZero() {
		n.due = never
		return
	}
	n.due = max(s.now, n.world(wakeAt.Sub(epoch))+s.lag(n))
	if n.due < n.timer {
		n.timer = n.due
		s.push(event{at: n.due, kind: wake, to: n.id, uid: n.self.UID})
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
			s.push(event{at: n.due, kind: wake, to: n.id, uid: n.self.UID})
		}
		return
	}
	n.machine.Tick(s.clock(n))
	s.settle(n)
	if !n.running() || n.due > s.now {
		n.ticks = 0
	} else if n.ticks++; n.ticks > spin {
		s.fail("wake", "%s asks again and again for a Tick at the same moment", name(n.id))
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
