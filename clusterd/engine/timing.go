package engine

import "time"

// Timing holds the intervals and timeouts of the membership protocol. Start from one of the presets
// [Fast], [Lan] or [Wan]; the zero Timing means Lan. No duration may exceed a year.
type Timing struct {
	// Gossip is the interval between gossip rounds.
	Gossip time.Duration
	// Heartbeat is the interval between heartbeats to one peer.
	Heartbeat time.Duration
	// Accuse is the suspicion timeout, T_acc in the membership protocol: the shortest silence after which a
	// node is suspected.
	Accuse time.Duration
	// Probe is the silence after which indirect probes start, before the node is suspected. The
	// default, which all presets use, is half of Accuse.
	Probe time.Duration
	// Phi is the threshold of the phi accrual failure detector. The default, 8, corresponds to a
	// chance of one in a hundred million that the reply is merely late.
	Phi float64
	// Deviation is the minimum standard deviation that the failure detector assumes for the
	// intervals between heartbeat replies. The default is 50 ms.
	Deviation time.Duration
	// Pause is the acceptable heartbeat pause, which is added to the mean interval. The default is
	// 1.9 s.
	Pause time.Duration
	// StableAfter is how long a member must stay unreachable before it is downed. The effective
	// value grows with the logarithm of the cluster size.
	StableAfter time.Duration
	// Mend is how long the link between two members may stay broken before one of them is removed.
	// Zero disables such removals.
	Mend time.Duration
	// LeaseFor is the lease duration, T_f in the membership protocol: how long replies from a quorum allow this
	// node to run entities. It must be at least four heartbeat intervals.
	LeaseFor time.Duration
	// Drift is the maximum error in the rate of a clock as a fraction, ρ in the membership protocol. The
	// default is 0.05.
	Drift float64
	// Found is the bootstrap timeout, T_found in seedjoin/protocol.md: how long the first seed
	// collects replies before it forms a cluster.
	Found time.Duration
	// GiveUp, T_giveup in seedjoin/protocol.md, is how long a node waits for a cluster that has
	// lost its quorum.
	GiveUp time.Duration
	// Retry is the interval between attempts of a join, broadcast or hand-off.
	Retry time.Duration
	// WeaklyUp is how long healthy joining nodes wait for a new view before they become WeaklyUp.
	// Zero disables that status.
	WeaklyUp time.Duration
	// Leave is how long a leaving member may take to hand off its work. After that it is removed as
	// if it were down.
	Leave time.Duration
	// Tombstones is how long a removed UID is remembered. Use less than a day only in tests.
	Tombstones time.Duration

	// LeaseOfOthers is the lease length of other nodes, if it exceeds LeaseFor. Set it while a
	// cluster changes its Timing.
	LeaseOfOthers time.Duration
}

// Fast returns the preset for one machine or rack. A crashed node is removed after about 1.5 s.
func Fast() Timing {
	return Timing{
		Gossip:      100 * time.Millisecond,
		Heartbeat:   100 * time.Millisecond,
		Accuse:      900 * time.Millisecond,
		Phi:         8,
		Deviation:   25 * time.Millisecond,
		Pause:       600 * time.Millisecond,
		StableAfter: 500 * time.Millisecond,
		Mend:        10 * time.Second,
		LeaseFor:    800 * time.Millisecond,
		Found:       1500 * time.Millisecond,
		GiveUp:      15 * time.Second,
		Retry:       200 * time.Millisecond,
		WeaklyUp:    3 * time.Second,
		Leave:       10 * time.Second,
		Tombstones:  24 * time.Hour,
	}
}

// Lan returns the default preset, for one data center. A crashed node is removed after about 4 s.
func Lan() Timing {
	return Timing{
		Gossip:      200 * time.Millisecond,
		Heartbeat:   250 * time.Millisecond,
		Accuse:      2600 * time.Millisecond,
		Phi:         8,
		Deviation:   50 * time.Millisecond,
		Pause:       1900 * time.Millisecond,
		StableAfter: 1500 * time.Millisecond,
		Mend:        20 * time.Second,
		LeaseFor:    2 * time.Second,
		Found:       3 * time.Second,
		GiveUp:      30 * time.Second,
		Retry:       500 * time.Millisecond,
		WeaklyUp:    7 * time.Second,
		Leave:       15 * time.Second,
		Tombstones:  24 * time.Hour,
	}
}

// Wan returns the preset for several regions. A crashed node is removed after about 19 s.
func Wan() Timing {
	return Timing{
		Gossip:      time.Second,
		Heartbeat:   time.Second,
		Accuse:      8 * time.Second,
		Phi:         8,
		Deviation:   250 * time.Millisecond,
		Pause:       5 * time.Second,
		StableAfter: 6 * time.Second,
		Mend:        60 * time.Second,
		LeaseFor:    6 * time.Second,
		Found:       15 * time.Second,
		GiveUp:      120 * time.Second,
		Retry:       2 * time.Second,
		WeaklyUp:    20 * time.Second,
		Leave:       60 * time.Second,
		Tombstones:  24 * time.Hour,
	}
}
