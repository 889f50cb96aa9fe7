package replica

import (
	"fmt"
	"math/rand/v2"
	"testing"
	"time"

	"github.com/pando-go/pando/clusterd/internal/race"
	"github.com/pando-go/pando/clusterd/ring/internal/ringpb"
)

// TestTombstonesGoInSteps: requests wait while a store reads, so no step reads all that it has.
// All tombstones still go, also if that takes longer than GCGrace.
func TestTombstonesGoInSteps(t *testing.T) {
	const rows, ranges = 60_000, 64
	own := newDisk()
	d := &reader{disk: &own}
	m := New(Config{Self: "a", Copies: 1, Expect: 1, GCGrace: 5 * time.Second, Rand: rand.New(rand.NewPCG(1, 1)), Disk: d, ranges: ranges})
	for i := range rows {
		e := &ringpb.Entry{Table: "t", Key: fmt.Append(nil, i), Time: began.UnixNano(), Deleted: i%10 == 0}
		rec := Record{Position: positionOf(e), Entry: e}
		own.store(rec)
		if err := m.Load(rec); err != nil {
			t.Fatal(err)
		}
	}
	m.SetView(began, View{Number: 1, Members: []Member{{Store: "a", Address: "a:1", Reachable: true}}})
	most := 0
	for second := range 60 {
		d.n = 0
		m.Tick(began.Add(time.Duration(second) * time.Second))
		for _, rec := range m.Ready().Records {
			own.store(rec)
		}
		m.ReportStored()
		most = max(most, d.n)
	}
	if most > rows/3 {
		t.Errorf("one step read %d entries of a store that has %d, want at most %d", most, rows, rows/3)
	}
	if got, want := m.Status().Entries, rows-rows/10; got != want {
		t.Errorf("got %d entries, want %d", got, want)
	}
}

// TestTombstonesOfALongScan: tombstones are purged even if scanning one range, or all, takes longer
// than GCGrace, and the copies differ in speed.
func TestTombstonesOfALongScan(t *testing.T) {
	race.SkipPure(t)
	for _, ranges := range []int{1, simRanges} {
		s := play(t, 3, 2*time.Second)
		s.page = 1
		for _, p := range s.procs {
			p.crash()
			for i, n := 0, 0; n < 6000; i++ {
				e := &ringpb.Entry{Table: "t", Key: fmt.Append(nil, i), Time: began.UnixNano(), Deleted: n%100 == 0}
				if prefixOf(positionOf(e)) < ranges*prefixes/simRanges {
					p.disk.store(Record{Position: positionOf(e), Entry: e})
					n++
				}
			}
			p.start()
			p.skew = 0
		}
		s.c.m.cfg.page = 2
		s.within(30*time.Second, s.leftTombstones)
	}
}
