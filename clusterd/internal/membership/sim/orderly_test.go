package sim

import (
	"fmt"
	"math/rand/v2"
	"strings"
	"testing"
	"time"

	"github.com/pando-go/pando/clusterd/engine"
	"github.com/pando-go/pando/clusterd/internal/membership/core"
	"github.com/pando-go/pando/clusterd/internal/testsupport/longtest"
	"github.com/pando-go/pando/seedjoin/member"
)

// observed is a core of which alarm hears what clusterd would log as a warning.
type observed struct {
	*core.Core
	self    member.Node
	alarm   func(format string, args ...any)
	now     time.Time
	lease   engine.Lease
	leaving bool // by the active view: it hands over, and needs no lease
}

func (o *observed) Step(now time.Time, in core.Input) error {
	o.pass(now)
	return o.Core.Step(now, in)
}

func (o *observed) Tick(now time.Time) {
	o.pass(now)
	o.Core.Tick(now)
}

// pass looks whether the lease has run out since the last input.
func (o *observed) pass(now time.Time) {
	if o.lease.Valid(o.now) && !o.lease.Valid(now) && !o.leaving {
		o.alarm("no contact with a quorum")
	}
	o.now = now
}

func (o *observed) Ready() core.Ready {
	rd := o.Core.Ready()
	for _, n := range rd.Notes {
		if !n.Routine {
			o.alarm("%s", noteText(n))
		}
	}
	for _, e := range rd.Events {
		switch e := e.(type) {
		case engine.MemberChanged:
			if e.Member.Status == member.Removed && e.Previous != member.Exiting && e.Cause != member.CauseLeft.String() {
				o.alarm("%s removed: %s", e.Member.Address, e.Cause)
			}
		case engine.ReachabilityChanged:
			if !e.Member.Reachable {
				o.alarm("%s is unreachable", e.Member.Address)
			}
		case engine.ViewActive:
			for _, m := range e.Members {
				o.leaving = o.leaving || m.Node == o.self && m.Status == member.Leaving
			}
		case engine.SelfRemoved:
			o.leaving = true
		}
	}
	lease := o.Lease()
	if o.lease.Valid(o.now) && !lease.Valid(o.now) && !o.leaving {
		o.alarm("lease given up")
	}
	o.lease = lease
	return rd
}

// TestOrderlyEventsAreQuiet: while nodes are restarted one after the other and others join,
// nobody is suspected, nobody pauses, and no operator reads a warning.
func TestOrderlyEventsAreQuiet(t *testing.T) {
	for seed := range longtest.Pick[uint64](5, 20) {
		var s *Sim
		var alarms strings.Builder
		rng := rand.New(rand.NewPCG(seed, 1))
		some := func(limit time.Duration) time.Duration { return time.Duration(rng.Int64N(int64(limit))) }
		s = New(Config{
			Seed: seed, Seeds: []int{1, 2}, Timing: engine.Fast(), Drain: time.Second,
			Link: Link{Min: 10 * time.Microsecond, Max: time.Millisecond + some(30*time.Millisecond)},
			New: func(cfg core.Config) (Machine, error) {
				c, err := core.New(cfg)
				return &observed{Core: c, self: cfg.Self, alarm: func(format string, args ...any) {
					fmt.Fprintf(&alarms, "%v %s: %s\n", s.Now(), cfg.Self.Address, fmt.Sprintf(format, args...))
				}}, err
			},
		})
		const nodes = 4
		for i := range nodes {
			s.Start(i + 1)
		}
		settled := s.Settle(time.Minute)
		for i := 1; i <= nodes && settled; i++ {
			if err := s.Leave(i); err != nil {
				t.Fatalf("seed %d: %v", seed, err)
			}
			s.Run(some(1500 * time.Millisecond))
			s.Start(nodes + i)
			for s.err == nil && s.node(i).running() {
				s.Run(time.Millisecond)
			}
			s.Start(i)
			settled = s.Settle(time.Minute)
		}
		if !settled || alarms.Len() > 0 {
			t.Errorf("seed %d: settled: %t, %v, an operator reads\n%s", seed, settled, s.err, &alarms)
		}
	}
}
