package fitness

import (
	"time"

	"github.com/pando-go/pando/seedjoin/member"
)

const (
	// MaxSkew is the largest offset between two clocks that is tolerated.
	MaxSkew = 5 * time.Second
	// recoveredSkew is the offset within which a far clock is near again. The gap keeps shards from
	// moving back and forth.
	recoveredSkew = 4 * time.Second
)

// peerClock compares this host's clock with that of one peer.
type peerClock struct {
	measured, far bool
	ahead         time.Duration // by how much this host's clock is ahead at least, if far; negative if behind
}

// measure takes the two bounds of an offset, and reports whether the peer's vote has changed. The bounds
// are reversed if this host's clock was set back during the exchange.
func (c *peerClock) measure(a, b time.Duration) (changed bool) {
	before := *c
	c.measured = true
	switch low, high := min(a, b), max(a, b); {
	case low > MaxSkew:
		c.far, c.ahead = true, low
	case high < -MaxSkew:
		c.far, c.ahead = true, high
	case low >= -recoveredSkew && high <= recoveredSkew:
		c.far = false
	}
	return !before.measured || c.far != before.far
}

// votes counts the hosts whose clocks are known to be near to this host's and far from it, and all that
// take part.
func (t *Table) votes() (near, far, all int) {
	for _, n := range t.peers {
		if c := t.hosts[n].clock; c.far {
			far++
		} else if c.measured {
			near++
		}
	}
	return near + 1, far, len(t.peers) + 1
}

func (t *Table) judgeClock() {
	switch near, far, all := t.votes(); {
	case 2*far > all, 2*near > all:
		t.clockChecked, t.skewed = true, far > near
	case near+far == all:
		t.clockChecked = true
	}
}

// Skew describes a disagreement between this host's clock and others.
type Skew struct {
	Peer  member.Node   // one of the hosts that disagree
	Ahead time.Duration // how far this host's clock is ahead of the peer's; negative if it is behind
	Tied  bool          // exactly half of the hosts disagree, so it is unknown who is right
}

// Skew reports whether this host's clock needs an operator's attention. In a tie, it does not if the hosts
// that disagree know that they are wrong.
func (t *Table) Skew() (_ Skew, ok bool) {
	if _, far, all := t.votes(); t.skewed || 2*far == all {
		for _, n := range t.peers {
			if h := t.hosts[n]; h.clock.far && (t.skewed || h.verdict != Skewed) {
				return Skew{Peer: n, Ahead: h.clock.ahead, Tied: !t.skewed}, true
			}
		}
	}
	return Skew{}, false
}
