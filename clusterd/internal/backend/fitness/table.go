package fitness

import (
	"slices"
	"time"

	"github.com/pando-go/pando/seedjoin/member"
)

// Host is a member that can serve shards.
type Host struct {
	member.Node
	UpNumber uint64 // the order in which members became Up
}

// Stance is how a host treats shards.
type Stance uint8

// The stances.
const (
	Serve Stance = iota // take the planned shards
	Wait                // take no shards from other hosts yet
	Yield               // take no shards, and give up those that are here
)

// Table is what one host knows about the fitness of all hosts. The zero value is ready to use.
type Table struct {
	// Types is the result of this host's check of the stored types: Unchecked, Fit or MissingTypes.
	Types Verdict
	// Unreadable is set while this host cannot rely on reads of its store.
	Unreadable bool
	// Loading is set while this host runs no entities because it lacks the replicated data.
	Loading bool

	self         member.Node
	hosts        map[member.Node]*hostState
	peers        []member.Node
	clockChecked bool
	skewed       bool
}

type hostState struct {
	Host
	verdict Verdict
	clock   peerClock
}

// SetHosts adopts the hosts of a view, which need not include self.
func (t *Table) SetHosts(self member.Node, hosts []Host) {
	previous := t.hosts
	t.self, t.hosts, t.peers = self, make(map[member.Node]*hostState, len(hosts)), nil
	for _, h := range hosts {
		t.hosts[h.Node] = previous[h.Node]
		if previous[h.Node] == nil {
			t.hosts[h.Node] = &hostState{Host: h, verdict: Unchecked}
		}
		if h.Node != self {
			t.peers = append(t.peers, h.Node)
		}
	}
	t.judgeClock()
}

// Peers returns the hosts to probe. The caller must not modify them.
func (t *Table) Peers() []member.Node { return t.peers }

// Verdict returns this host's verdict.
func (t *Table) Verdict() Verdict {
	switch {
	case t.Unreadable:
		return Unreadable
	case t.skewed:
		return Skewed
	case t.Types == Fit && (!t.clockChecked || t.Loading):
		return Unchecked
	}
	return t.Types
}

// Probe returns a probe. now is the wall clock, as in [Message].
func (t *Table) Probe(now int64) Message { return Message{Verdict: t.Verdict(), Sent: now} }

// Receive takes a message, and returns the reply if it is a probe. It also answers a node that is not in
// its view yet.
func (t *Table) Receive(now int64, from member.Node, m Message) (reply Message, ok bool) {
	if h := t.hosts[from]; h != nil {
		h.verdict = m.Verdict
		if m.IsReply && h.clock.measure(time.Duration(m.Sent-m.Answered), time.Duration(now-m.Answered)) {
			t.judgeClock()
		}
	}
	return Message{Verdict: t.Verdict(), IsReply: true, Sent: m.Sent, Answered: now}, !m.IsReply
}

// Stance returns the stance of a host. candidates are the hosts that the backend could use instead.
//
// An unchecked host waits only for an older one, because checking the stored types needs primaries. A host
// with missing types does not yield to an unchecked one, which probably runs the same program.
func (t *Table) Stance(host member.Node, candidates []member.Node) Stance {
	own := t.verdictOf(host)
	preferred := func(other member.Node) bool {
		switch v := t.verdictOf(other); own {
		case Unchecked:
			return v != Skewed && v != Unreadable && t.isOlder(other, host)
		case Skewed, Unreadable:
			return v == Fit || v == Unchecked
		default:
			return v == Fit
		}
	}
	switch {
	case own == Fit || !slices.ContainsFunc(candidates, preferred):
		return Serve
	case own == Unchecked:
		return Wait
	}
	return Yield
}

func (t *Table) verdictOf(n member.Node) Verdict {
	switch h := t.hosts[n]; {
	case n == t.self:
		return t.Verdict()
	case h == nil:
		return Unchecked
	default:
		return h.verdict
	}
}

func (t *Table) isOlder(a, b member.Node) bool {
	return t.hosts[a] != nil && (t.hosts[b] == nil || t.hosts[a].UpNumber < t.hosts[b].UpNumber)
}
