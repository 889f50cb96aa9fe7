package replica

import (
	"fmt"
	"math/rand/v2"
	"testing"
	"time"

	"github.com/pando-go/pando/clusterd/internal/testsupport/longtest"
	"github.com/pando-go/pando/clusterd/internal/testsupport/race"
	"github.com/pando-go/pando/clusterd/ring/internal/ringpb"
)

// TestTombstonesArePurgedIncrementally: other reads wait for the disk, so no step reads all that it has.
// All tombstones still go, also if that takes longer than GCGrace.
func TestTombstonesArePurgedIncrementally(t *testing.T) {
	const rows, ranges = 60_000, 64
	own := newDisk()
	d := &reader{disk: &own}
	m := New(Config{Self: "a", Copies: 1, Expect: 1, GCGrace: 5 * time.Second, Rand: rand.New(rand.NewPCG(1, 1)), OnDisk: true, ranges: ranges})
	for i := range rows {
		e := &ringpb.Entry{Table: "t", Key: fmt.Append(nil, i), Time: began.UnixNano(), Deleted: i%10 == 0}
		rec := Record{Position: PositionOf(e), Entry: e}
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
		d.drain(m)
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
	longtest.Only(t)
	race.SkipPure(t)
	for _, ranges := range []int{1, simRanges} {
		s := play(t, 3, 2*time.Second)
		s.page = 1
		for _, p := range s.procs {
			p.crash()
			for i, n := 0, 0; n < 6000; i++ {
				e := &ringpb.Entry{Table: "t", Key: fmt.Append(nil, i), Time: began.UnixNano(), Deleted: n%100 == 0}
				if prefixOf(PositionOf(e)) < ranges*prefixes/simRanges {
					p.disk.store(Record{Position: PositionOf(e), Entry: e})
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

// TestNoPurgeBeforeAnExpiry: a purge round reads all of its range twice, on each copy. Values with long
// lives must not cause one each GCGrace, before or after something else has been purged.
func TestNoPurgeBeforeAnExpiry(t *testing.T) {
	s := play(t, 3, 5*time.Second)
	first, second := s.key, s.neighbour()
	staysQuiet := func(when string) {
		t.Helper()
		before := s.at(s.a).state.ClosedUpTo
		if s.wait(30 * time.Second); s.at(s.a).state.ClosedUpTo != before {
			t.Errorf("%s: a purge round began, with nothing to purge", when)
		}
	}
	holds := func(n int) func() bool {
		return func() bool { return s.at(s.a).n == n && s.at(s.b).n == n && s.at(s.c).n == n }
	}
	for _, p := range s.procs {
		p.m.SetWallClock(p.time(), began.Add(s.now))
	}
	s.call(s.a, &call{key: first, value: "1", level: All, expires: 2 * time.Minute})
	staysQuiet("after the write")

	s.key = second
	s.put(s.a, All, "")
	s.await("the tombstone is gone", holds(1))
	staysQuiet("after a purge")

	s.wait(time.Minute)
	s.await("the expired value is gone", holds(0))
}

// TestPurgeReschedulesSkippedEntries: an entry that is too new for a purge, or is written behind its scan,
// still gets a later one.
func TestPurgeReschedulesSkippedEntries(t *testing.T) {
	for _, during := range []bool{false, true} {
		m, d, step := singleStore(t, 3*pageRows)
		step(func() { m.Tick(began) })
		r, e := m.ranges[0], singleStoreRow(0)
		e.Time, e.Expires = e.Time+1, began.Add(time.Hour).UnixNano()
		write := func() { m.mergeNow(d, r, e) }
		if !during {
			step(write)
		}
		step(func() { m.beginScan(r, &scan{purpose: scanPurge, upTo: began.UnixNano()}); m.scanNextPage() })
		if during {
			step(write)
		}
		for r.scan != nil {
			step(m.scanNextPage)
		}
		if r.tombstones != 1 || r.purgeDue != e.Expires {
			t.Errorf("written during the scan %t: got %d to purge from %d on, want 1 from %d", during, r.tombstones, r.purgeDue, e.Expires)
		}
	}
}

// TestPurgeWaitsForAbsentReplica: a range keeps an absent replica that no store can replace, and
// with it its tombstones. They are purged once a new store has joined.
func TestPurgeWaitsForAbsentReplica(t *testing.T) {
	s := play(t, 3, 2*time.Second)
	s.put(s.a, All, "1")
	s.c.crash()
	s.c.away = true
	s.put(s.a, Quorum, "")
	s.wait(time.Minute)
	if got := s.at(s.a).tombstones; got != 1 || s.replaced() {
		t.Fatalf("got %d tombstones and replicas %v, want 1 tombstone and %s among the replicas", got, s.at(s.a).copies(), s.c.name)
	}
	s.add()
	s.within(30*time.Second, s.leftTombstones)
	s.get(s.a, All, "")
}
