package quorumlease

import (
	"iter"
	"time"

	"github.com/pando-go/pando/clusterd/engine/downing"
	"github.com/pando-go/pando/clusterd/internal/membership/internal/detector"
	"github.com/pando-go/pando/clusterd/internal/membership/internal/externallease"
	"github.com/pando-go/pando/clusterd/internal/membership/internal/viewchain"
	"github.com/pando-go/pando/clusterd/internal/membership/memberstate"
	"github.com/pando-go/pando/clusterd/internal/membership/message"
	"github.com/pando-go/pando/clusterd/internal/membership/rules"
	"github.com/pando-go/pando/seedjoin/member"
)

// Config describes the lease of one node.
type Config struct {
	Self      member.Node
	Downing   downing.Strategy // says what a quorum is
	Heartbeat time.Duration    // between two heartbeats to one node
	Drift     float64          // ρ: by how much the rate of a clock may be wrong
	Without   rules.Set

	// Length returns T_f, for how long the answers of a quorum count in a view of so many members.
	Length func(members int) time.Duration
	// LengthOfOthers is how long others may hold a lease, if longer than Length.
	LengthOfOthers time.Duration

	Clock    *detector.Clock
	Views    *viewchain.Chain
	External *externallease.Holder // takes the place of the quorum; nil = there is no external lease

	// Supporters yields, sorted by address, each node with the newest time that [Lease.OnHeartbeat]
	// returned for it. SupportOf returns that time for one node.
	Supporters iter.Seq2[member.Node, time.Time]
	SupportOf  func(member.Node) time.Time
}

// Lease is what a node knows of its own lease. Create it with [New].
type Lease struct {
	cfg          Config
	expiresAt    time.Time // may be in the past
	heldSince    time.Time // the start of the unbroken period that ends at expiresAt
	relayedUntil time.Time // the end of the lease that a voter passed on
	relayedFrom  time.Time // the stamp that relayedUntil counts from
	support      Support
	ended        bool

	stale       bool      // expiresAt must be recomputed
	recomputeAt time.Time // the earliest time for that while the lease holds
}

// New returns a lease that does not hold yet.
func New(cfg Config) *Lease { return &Lease{cfg: cfg} }

// Holds reports whether the node has a lease at all, and so may lead, accept joiners and
// answer for the cluster (rule S4). A leader that has just acknowledged its own Exiting
// still does: somebody must finish.
func (l *Lease) Holds() bool { return !l.ended && l.cfg.Clock.Now().Before(l.expiresAt) }

// HeldFor reports whether the node has had the lease for so long without a break.
func (l *Lease) HeldFor(d time.Duration) bool {
	return l.Holds() && l.cfg.Clock.Now().Sub(l.heldSince) >= d
}

// Until returns when the lease ends, as of the last [Lease.Renew]; zero = there is none.
func (l *Lease) Until() time.Time { return l.expiresAt }

// End gives the lease up for good.
func (l *Lease) End() { l.ended = true }

// Reset forgets all support: the node is in another branch of the cluster.
func (l *Lease) Reset() { *l = Lease{cfg: l.cfg} }

// Tick tells that time has passed: a node that is a quorum by itself needs no heartbeat.
func (l *Lease) Tick() { l.stale = true }

// Invalidate tells that the views or the external lease have changed. The next [Lease.Renew] takes
// that into account.
func (l *Lease) Invalidate() { l.stale, l.recomputeAt = true, time.Time{} }

// Renew recomputes the lease, and reports whether it was lost or has come back. Each heartbeat
// extends it only a little, so a held lease is recomputed a few times in a heartbeat interval. A
// missing one is recomputed at once.
func (l *Lease) Renew() (changed bool) {
	now := l.cfg.Clock.Now()
	held := now.Before(l.expiresAt)
	if !held && !l.expiresAt.IsZero() {
		l.expiresAt, l.stale, changed = time.Time{}, true, true
	}
	if !l.stale || held && now.Before(l.recomputeAt) {
		return changed
	}
	l.stale, l.recomputeAt = false, now.Add(l.cfg.Heartbeat/4)
	until := l.computeExpiry()
	if !now.Before(until) {
		until = time.Time{}
	}
	if l.expiresAt.IsZero() != until.IsZero() {
		l.heldSince, changed = now, true
	}
	l.expiresAt = until
	return changed
}

// computeExpiry returns until when the node holds a lease; the zero time for none (rules L3, L4).
func (l *Lease) computeExpiry() time.Time {
	v := l.cfg.Views
	if !v.Decided.Hosts(l.cfg.Self) || v.Removes(l.cfg.Self) {
		return time.Time{}
	}
	if limit := l.relayedFrom.Add(l.length()); limit.Before(l.relayedUntil) {
		l.relayedUntil = limit // it was passed on in a larger view, which FencingDelay may have forgotten
	}
	if l.cfg.External != nil {
		return later(l.relayedUntil, l.cfg.External.Until())
	}
	from := l.supportedSince(v.Decided)
	if v.Acked != v.Decided && !l.cfg.Without.Has(rules.L3Later) {
		if next := l.supportedSince(v.Acked); next.Before(from) {
			from = next
		}
	}
	if from.IsZero() {
		return l.relayedUntil
	}
	return later(l.relayedUntil, from.Add(l.length()))
}

// length returns T_f of the decided view.
func (l *Lease) length() time.Duration { return l.cfg.Length(len(l.cfg.Views.Decided.Members)) }

// supportedSince returns the newest time since which the voters that answered, with this node, are
// a quorum of a view; zero if there is none.
func (l *Lease) supportedSince(v *memberstate.View) time.Time {
	c := &l.cfg
	return l.support.Since(c.Clock.Now(), c.Self, v, c.Downing, c.Supporters, c.SupportOf)
}

// OnHeartbeat notes what a heartbeat does for the lease. support is since when its sender has
// supported this node, zero if it never did; the result takes its place.
func (l *Lease) OnHeartbeat(from member.Node, support time.Time, h *message.Heartbeat) time.Time {
	at := l.answeredAt(h)
	if at.IsZero() || l.senderIsAhead(h) {
		return support
	}
	if at.After(support) {
		if support.IsZero() {
			l.support.SupporterAdded()
		}
		support, l.stale = at, true
	}
	l.adoptRelayed(from, h, at)
	return support
}

// answeredAt returns from when on an answer counts, zero if it is none (rules L1 and L3).
// That is the stamp which this node put on its own heartbeat, however long the way there
// and back took: the other answered at some moment after it.
func (l *Lease) answeredAt(h *message.Heartbeat) time.Time {
	clock := l.cfg.Clock
	switch {
	case l.cfg.Without.Has(rules.L1Echo):
		return clock.Now()
	case h.Echo <= 0 || h.Echo > clock.Stamp():
		return time.Time{}
	case l.cfg.Without.Has(rules.L3Stamp):
		return clock.Now()
	}
	return clock.Time(h.Echo)
}

// senderIsAhead reports whether the sender has gone on to a view that is not known here. It counts
// for nothing then, for that view may have removed this node, or changed the quorum that it needs
// (rule L2). The number alone does not tell: a rival may have proposed another.
func (l *Lease) senderIsAhead(h *message.Heartbeat) bool {
	v := l.cfg.Views
	return !l.cfg.Without.Has(rules.L2Newer) && (v.Compare(h.View, h.Ballot) < 0 || h.Decided > v.Decided.Number)
}

// adoptRelayed takes over the rest of a voter's lease. It counts from the echoed stamp and is
// shortened by the drift of two clocks, so it ends before the voter's in real time. A node thus
// needs to hear one monitor node instead of half the cluster.
func (l *Lease) adoptRelayed(from member.Node, h *message.Heartbeat, at time.Time) {
	v, drift := l.cfg.Views, l.cfg.Drift
	left := min(time.Duration(h.Lease), l.length())
	until := at.Add(time.Duration(float64(left) * (1 - drift) / (1 + drift)))
	if left > 0 && until.After(l.relayedUntil) && v.Decided.Votes(from) && !v.Removes(from) {
		l.relayedUntil, l.relayedFrom, l.stale = until, at, true
	}
}

// Remaining returns the lease time that the node's heartbeats advertise.
func (l *Lease) Remaining() time.Duration {
	if l.cfg.Without.Has(rules.L3Relay) && l.cfg.Views.Decided.Votes(l.cfg.Self) {
		return l.length()
	}
	if !l.Holds() {
		return 0
	}
	return l.expiresAt.Sub(l.cfg.Clock.Now())
}

// FencingDelay returns T_w: for how long this node has to wait until a lease that begins now has
// ended by the clock of its holder, at the worst rates of the two:
//
//	T_w / (1+ρ) = T_f / (1−ρ)
//
// T_f is that of the largest view that a holder may go by. All have acknowledged the active
// view, so that is the one before it or a later one. This node may not have seen each of
// them, but their members are in the decided view or have left a tombstone.
func (l *Lease) FencingDelay() time.Duration {
	c := &l.cfg
	members, active := len(c.Views.Decided.Members), c.Views.ActiveNumber()
	for _, t := range c.Views.Decided.Removed {
		if t.View >= active {
			members++
		}
	}
	t := max(c.Length(members), c.LengthOfOthers)
	if c.Without.Has(rules.V4Half) {
		t /= 2
	}
	return time.Duration(float64(t) * (1 + c.Drift) / (1 - c.Drift))
}

func later(a, b time.Time) time.Time {
	if b.After(a) {
		return b
	}
	return a
}
