package engine

import (
	"cmp"
	"time"
)

// Timing is a preset of every duration of the protocol. See [Fast], [Lan] and
// [Wan]; a zero Timing means Lan. None may be longer than a year.
type Timing struct {
	Gossip      time.Duration // between two gossip rounds
	Heartbeat   time.Duration // between two heartbeats to one peer
	Accuse      time.Duration // suspicion timeout T_acc: the shortest silence after which a node is suspected
	Probe       time.Duration // silence after which indirect probes start, before the suspicion; 0 = half of Accuse, as in all presets
	Phi         float64       // φ from which silence is suspect: 8 is one chance in a hundred million; 0 = 8
	Deviation   time.Duration // the minimum standard deviation of the intervals between answers; 0 = 50 ms
	Pause       time.Duration // acceptable heartbeat pause, added to the mean interval; 0 = 1.9 s
	StableAfter time.Duration // base of the stable time before downing; grows with the logarithm of the size
	Mend        time.Duration // broken-link timeout: after it one end of the link is removed; 0 = never
	LeaseFor    time.Duration // T_f: how long a quorum's answers let this node act; at least four heartbeats
	Drift       float64       // ρ: by how much the rate of a clock may be wrong, as a part of 1; 0 = 0.05
	Found       time.Duration // bootstrap timeout T_found: how long a first seed collects answers
	GiveUp      time.Duration // T_giveup: how long a node waits for a cluster that has lost its quorum
	Retry       time.Duration // between two tries of a join, a broadcast or a hand-off
	WeaklyUp    time.Duration // after so long without a new view healthy joiners become WeaklyUp; 0 = never
	Leave       time.Duration // a leaving member that has not drained after this is removed as if it were down
	Tombstones  time.Duration // how long a removed UID is remembered; less than a day is for tests

	// LeaseOfOthers is the lease length of other nodes, if it exceeds LeaseFor. Set it while a
	// cluster changes its Timing.
	LeaseOfOthers time.Duration
}

// Fast suits one machine or one rack: a crash is removed after about 1.5 s.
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

// Lan suits one data centre and is the default: a crash is removed after about
// 4 s.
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

// Wan suits members in several regions: a crash is removed after about 19 s.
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

// probeAfter returns [Timing.Probe] or its default.
func (t Timing) probeAfter() time.Duration { return cmp.Or(t.Probe, t.Accuse/2) }

// drift returns ρ.
func (t Timing) drift() float64 { return cmp.Or(t.Drift, 0.05) }

// monitorInterval returns the heartbeat interval between a monitor node and a node that it does not
// monitor, in a cluster of n. It limits a monitor node to 2,000 heartbeats a second, but is at most
// T_acc/2. A lease lasts four intervals. A longer one would outlast the detection of a crash, and
// hold up joins and leaves. The result is a multiple of Heartbeat, so it stays the same while a few
// members come and go.
func (t Timing) monitorInterval(n int) time.Duration {
	beats := (time.Duration(n)*500*time.Microsecond + t.Heartbeat - 1) / t.Heartbeat
	return max(1, min(beats, t.Accuse/2/t.Heartbeat)) * t.Heartbeat
}

// hopTimeout returns how long a message and its answer take at most when nothing is wrong.
func (t Timing) hopTimeout() time.Duration { return t.Gossip / 4 }

// leaseFor returns T_f for a cluster of n: beyond a thousand
// members the monitor nodes are heard from less often.
func (t *Timing) leaseFor(n int) time.Duration {
	return max(t.LeaseFor, 4*t.monitorInterval(n))
}
