package sim

import (
	"cmp"
	"fmt"
	"math/rand/v2"
	"time"

	"github.com/pando-go/pando/clusterd/engine"
)

// Day simulates normal operation. Links delay all packets and lose some. Now and then a node
// stalls, as in a garbage collection or on a busy host. No node fails, so none should be detected
// as failed. Zero fields have the defaults given below.
type Day struct {
	Seed   uint64        // everything random is drawn from it
	Nodes  int           // in the cluster; 0 = 100
	Length time.Duration // duration after all nodes have joined; 0 = 24 h
	Loss   float64       // fraction of the packets that are lost; 0 = none
	Delay  time.Duration // maximum delay of a packet; the minimum is 200 µs; 0 = 50 ms
	Every  time.Duration // interval between stalls; 0 = 1 min
	Stall  time.Duration // duration of a stall; 0 = 2 s
	Timing engine.Timing // of all nodes; zero = engine.Lan
}

// DayReport holds the counters of a [Day] so far.
type DayReport struct {
	Passed      time.Duration // simulated time so far
	Stalls      int
	Unreachable uint64 // how often a node marked a member unreachable, summed over all nodes
	Removed     int    // members that were removed
	Leaders     uint64 // leader changes, summed over all nodes
	Packets     uint64
	Events      uint64
}

// String returns the report as one line.
func (r DayReport) String() string {
	return fmt.Sprintf("%v passed: %d stalls, %d times unreachable, %d removed, %d changes of the leader, %d packets, %d events",
		r.Passed, r.Stalls, r.Unreachable, r.Removed, r.Leaders, r.Packets, r.Events)
}

// formTimeout is how long the nodes may take to form the cluster.
const formTimeout = 5 * time.Minute

// Run simulates the day and calls progress, which may be nil, after each stall. The error is the
// invariant that broke, or that the cluster did not form.
func (d Day) Run(progress func(DayReport)) (DayReport, error) {
	d = d.withDefaults()
	if d.Nodes < 1 || d.Stall < 0 || d.Every <= d.Stall {
		return DayReport{}, fmt.Errorf("sim: a day of %d nodes, of which one stands still for %v every %v", d.Nodes, d.Stall, d.Every)
	}
	s := New(Config{
		Seed: d.Seed, Seeds: []int{1, 2, 3}, Timing: d.Timing,
		Link:  Link{Min: defaultLink.Min, Max: d.Delay, Loss: d.Loss},
		Watch: 1 + d.Nodes/64,
	})
	for id := 1; id <= d.Nodes; id++ {
		s.Start(id)
	}
	if !s.Settle(formTimeout) {
		return DayReport{}, cmp.Or(s.Err(), fmt.Errorf("sim: %d nodes have not formed a cluster after %v: %s", d.Nodes, formTimeout, s.WhyNotCalm()))
	}
	begun, removed := s.now, len(s.oracle.removed)
	s.counts = eventCounts{}
	rng := rand.New(rand.NewPCG(d.Seed, 3))
	var r DayReport
	for s.now-begun < d.Length {
		end := min(s.now+d.Every, begun+d.Length)
		s.Run(time.Duration(rng.Int64N(int64(d.Every - d.Stall))))
		id := 1 + rng.IntN(d.Nodes)
		s.Freeze(id)
		s.Run(d.Stall)
		s.Thaw(id)
		s.Run(end - s.now)
		r = DayReport{
			Passed: s.now - begun, Stalls: r.Stalls + 1, Unreachable: s.counts.unreachable, Leaders: s.counts.leaders,
			Removed: len(s.oracle.removed) - removed, Packets: s.packets, Events: s.eventCount,
		}
		if progress != nil {
			progress(r)
		}
		if s.Err() != nil {
			return r, s.Err()
		}
	}
	return r, nil
}

func (d Day) withDefaults() Day {
	d.Nodes = cmp.Or(d.Nodes, 100)
	d.Length = cmp.Or(d.Length, 24*time.Hour)
	d.Delay = cmp.Or(d.Delay, 50*time.Millisecond)
	d.Every = cmp.Or(d.Every, time.Minute)
	d.Stall = cmp.Or(d.Stall, 2*time.Second)
	return d
}

// eventCounts counts membership events over all nodes.
type eventCounts struct {
	unreachable uint64
	leaders     uint64
}

func (t *eventCounts) add(e engine.Event) {
	switch e := e.(type) {
	case engine.ReachabilityChanged:
		if !e.Member.Reachable {
			t.unreachable++
		}
	case engine.LeaderChanged:
		t.leaders++
	}
}
