package sim

import (
	"fmt"
	"reflect"
	"testing"
	"time"

	"github.com/cespare/xxhash/v2"

	"github.com/pando-go/pando/clusterd/engine"
	"github.com/pando-go/pando/clusterd/internal/membership"
	"github.com/pando-go/pando/clusterd/internal/membership/core"
	"github.com/pando-go/pando/clusterd/internal/testsupport/longtest"
	"github.com/pando-go/pando/clusterd/internal/testsupport/race"
)

// largeCluster forms a cluster of n nodes, three of them seeds, and tells when it was calm.
func largeCluster(tb testing.TB, cfg Config, n int) *Sim {
	tb.Helper()
	cfg.Seeds = []int{1, 2, 3}
	s := New(cfg)
	for id := 1; id <= n; id++ {
		s.Start(id)
	}
	if !s.Settle(time.Minute) {
		tb.Fatalf("%d nodes did not form a cluster in a minute: %v %s", n, s.Err(), s.whyNotCalm())
	}
	return s
}

// TestFiftyNodes: 50 nodes join, one crashes, one leaves, all agree, and the
// same seed gives the same run to the byte.
func TestFiftyNodes(t *testing.T) {
	longtest.Only(t)
	race.SkipPure(t)
	one, again := xxhash.New(), xxhash.New()
	run := fiftyNodes(t, Config{Seed: 1, Transcript: one})
	fiftyNodes(t, Config{Seed: 1, Transcript: again})
	if one.Sum64() != again.Sum64() {
		t.Error("one seed gave two transcripts")
	}
	quick := fiftyNodes(t, Config{Seed: 1})
	other := fiftyNodes(t, Config{Seed: 2})
	if quick.Events() != run.Events() {
		t.Errorf("%d events with a transcript and %d without", run.Events(), quick.Events())
	}
	if quick.Hash() == other.Hash() {
		t.Error("two seeds gave one run")
	}
}

func fiftyNodes(t *testing.T, cfg Config) *Sim {
	t.Helper()
	s := largeCluster(t, cfg, 50)
	formed := s.Now()
	s.Crash(17)
	if !s.Settle(time.Minute) {
		t.Fatalf("n17 crashed and was not removed: %v %s", s.Err(), s.whyNotCalm())
	}
	removed := s.Now() - formed
	if err := s.Leave(23); err != nil {
		t.Fatal(err)
	}
	if !s.Settle(time.Minute) {
		t.Fatalf("n23 did not get away: %v %s", s.Err(), s.whyNotCalm())
	}
	if err := s.Calm(); err != nil {
		t.Fatal(err)
	}
	if got, want := len(s.live(nil)), 48; got != want {
		t.Errorf("%d nodes are left, want %d", got, want)
	}
	t.Logf("seed %d: formed after %v, crash removed %v later, all done at %v; %d events", cfg.Seed, formed, removed, s.Now(), s.Events())
	return s
}

// part is by what the times of a hundred nodes are divided where they stand for ten
// thousand: the pace of heartbeats, and with it leases, goes by the number of nodes
// and the interval between heartbeats.
const part = 100

// tenThousand is a settled cluster of that pace.
func tenThousand(t *testing.T, cfg Config) *Sim {
	t.Helper()
	race.SkipPure(t)
	cfg.Timing = engine.Lan()
	fields := reflect.ValueOf(&cfg.Timing).Elem()
	for _, field := range fields.Fields() {
		if d, ok := field.Addr().Interface().(*time.Duration); ok {
			*d /= part
		}
	}
	cfg.Seed, cfg.Timeout, cfg.Drain = 1, time.Second/part, 200*time.Millisecond/part
	cfg.Link.Min, cfg.Link.Max = time.Millisecond/part, 5*time.Millisecond/part
	s := largeCluster(t, cfg, 100)
	s.Run(time.Minute / part)
	return s
}

// TestTenThousandRest: at rest nobody tells anybody anything but that he lives, though
// 3 % are lost and heartbeats to monitor nodes are rare. A row of a silence goes to all, so
// each node would cost more the more there are.
func TestTenThousandRest(t *testing.T) {
	longtest.Only(t)
	s := tenThousand(t, Config{Link: Link{Loss: 0.03}})
	sent := map[string]int{}
	s.MeasurePackets(func(p *core.Packet) int {
		sent[fmt.Sprintf("%T", p.Engine.Body)]++
		return 0
	})
	s.Run(time.Minute / part)
	if len(sent) != 2 || sent["*message.Heartbeat"] == 0 || sent["*message.Digest"] == 0 {
		t.Errorf("at rest were sent %v, want heartbeats and digests alone", sent)
	}
}

// TestTenThousandGoOnAfterACrash: the lease of a crashed member is over by the time of
// its removal, so that nobody who joins or leaves waits for it. It lasted 20 s once;
// nodes that closed meanwhile were cut off, which held up the next.
func TestTenThousandGoOnAfterACrash(t *testing.T) {
	longtest.Only(t)
	s := tenThousand(t, Config{})
	s.Crash(99)
	s.Run(6 * time.Second / part)
	for id := 10; id < 15; id++ {
		if err := s.Leave(id); err != nil {
			t.Fatal(err)
		}
		for waited := 0; s.node(id).running(); waited++ {
			if waited > 10 {
				t.Fatalf("n%d has not left after 10 s", id)
			}
			s.Run(time.Second / part)
		}
		joiner := 100 + id
		s.Start(joiner)
		s.Run(3 * time.Second / part)
		if v := s.node(joiner).machine.InspectViews(); v.Active == nil || v.Active.Find(s.node(joiner).self) == nil {
			t.Fatalf("n%d is not Up 3 s after its start", joiner)
		}
	}
}

// TestMissedCommitIsMadeUpFor: a member that knows a large view but missed that it is
// active is told so. It got the pages of the view instead, for as long as that lasted,
// which it dropped since it had them.
func TestMissedCommitIsMadeUpFor(t *testing.T) {
	longtest.Only(t)
	s := tenThousand(t, Config{MaxMessage: 1024})
	lag := s.node(33)
	s.Crash(57)
	decided := func() bool {
		v := lag.machine.InspectViews()
		return v.Decided.Number > v.Active.Number
	}
	for i := 0; !decided(); i++ {
		if i > 1000 {
			t.Fatal("n33 heard of no view that is not active yet")
		}
		s.Run(50 * time.Millisecond / part)
	}
	var others []int
	for id := 1; id <= 100; id++ {
		if id != 33 {
			others = append(others, id)
		}
	}
	pages := 0
	s.MeasurePackets(func(p *core.Packet) int {
		if p.Engine != nil {
			if _, ok := p.Engine.Body.(*membership.Page); ok {
				pages++
			}
		}
		return 0
	})
	for s.node(1).machine.InspectViews().Active.Number < lag.machine.InspectViews().Decided.Number {
		s.Cut([]int{33}, others)
		s.Run(50 * time.Millisecond / part)
	}
	s.Run(200 * time.Millisecond / part)
	s.Heal()
	s.Run(5 * time.Second / part)
	if v := lag.machine.InspectViews(); v.Active.Number != v.Decided.Number || pages > 0 {
		t.Errorf("5 s later n33 has view %d active and %d decided, and %d pages were sent; want both equal and none", v.Active.Number, v.Decided.Number, pages)
	}
}

// BenchmarkRest runs a calm cluster. Simulated seconds a second is the figure.
func BenchmarkRest(b *testing.B) {
	for _, n := range []int{5, 50, 100} {
		b.Run(fmt.Sprintf("nodes=%d", n), func(b *testing.B) {
			s := largeCluster(b, Config{Seed: 1}, n)
			b.ReportAllocs()
			for b.Loop() {
				s.Run(100 * time.Millisecond)
			}
			if err := s.Err(); err != nil {
				b.Fatal(err)
			}
			b.ReportMetric(0.1*float64(b.N)/b.Elapsed().Seconds(), "sim-s/s")
		})
	}
}
