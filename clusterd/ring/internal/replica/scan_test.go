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

// TestLargeRangeIsReadInPages: other reads wait for the disk. So no step reads or drops much of a
// range, whether tombstones go or damage is found, and whether its rows are many or large.
func TestLargeRangeIsReadInPages(t *testing.T) {
	longtest.Only(t)
	race.SkipPure(t)
	for _, c := range []struct{ rows, size, most int }{{100_000, 0, 25_000}, {200, 1 << 20, 50}} {
		own, value := newDisk(), make([]byte, c.size)
		d := &reader{disk: &own}
		m := New(Config{Self: "a", Copies: 1, Expect: 1, GCGrace: 5 * time.Second, Rand: rand.New(rand.NewPCG(1, 1)), OnDisk: true, ranges: 1})
		for i := range c.rows {
			e := singleStoreRow(i)
			if e.Deleted = i%2 == 1; !e.Deleted {
				e.Value = value
			}
			own.store(Record{Position: PositionOf(e), Entry: e})
			if err := m.Load(Record{Position: PositionOf(e), Entry: e}); err != nil {
				t.Fatal(err)
			}
		}
		now := began
		m.SetView(now, View{Number: 1, Members: []Member{{Store: "a", Reachable: true}}})
		run := func(what string, left, damage int) {
			most, damaged := 0, 0
			for end := now.Add(40 * time.Second); now.Before(end); {
				d.n = 0
				m.Tick(now)
				rd := d.drain(m)
				now, most, damaged = rd.Wake, max(most, d.n, len(rd.Records)), damaged+rd.Damaged
			}
			if most > c.most {
				t.Errorf("%s, %d rows: one step read or dropped %d, want at most %d", what, c.rows, most, c.most)
			}
			if s := m.Status(); s.Entries != left || s.Filling != 0 || damaged != damage {
				t.Errorf("%s, %d rows: got %+v and damage %d times, want %d entries and %d times", what, c.rows, s, damaged, left, damage)
			}
		}
		run("tombstones", c.rows/2, 0)
		own.flipped[PositionOf(singleStoreRow(0))] = true
		run("damage", c.rows/2-1, 1)
	}
}

// TestScanToleratesChangesBetweenPages: writes, repairs, damage, restarts and a move come while three copies read a range
// row by row. What is counted is what they have, no value is lost and none comes back.
func TestScanToleratesChangesBetweenPages(t *testing.T) {
	race.SkipPure(t)
	for seed := *firstFlag; seed < *firstFlag+*seedsFlag; seed++ {
		if err := betweenPages(seed); err != nil {
			t.Errorf("seed %d: %.500v", seed, err)
		}
	}
}

func betweenPages(seed uint64) error {
	const rows = 100
	s := &stage{world: newWorld(seed, 3, 3, rules{})}
	s.page, s.badDisk, s.diskLatency = 1, true, time.Duration(seed%2)*5*time.Millisecond
	for _, p := range s.procs {
		p.start()
	}
	s.wait(5 * time.Second)
	var keys []string // of range 0
	for i := 0; len(keys) < rows; i++ {
		if key := fmt.Sprint("k", i); s.procs[0].m.rangeOf(keyPosition(key)).id == 0 {
			keys = append(keys, key)
		}
	}
	write := func(key string) {
		if p := s.procs[s.rng.IntN(3)]; p.m != nil {
			s.ask(p, &call{key: key, value: []string{"", fmt.Sprint(s.order)}[s.rng.IntN(2)], level: Quorum})
		}
	}
	for _, key := range append(keys, keys...) {
		write(key)
		s.run(s.now + 5*time.Millisecond)
	}
	bad, between := s.procs[0], 0
	for end := s.now + 45*time.Second; s.now < end && s.err == nil; s.run(s.now + 5*time.Millisecond) {
		for _, p := range s.running() {
			if len(p.m.scans) == 0 {
				continue
			}
			between++
			if err := p.miscounted(); err != nil {
				return err
			}
			switch x := s.rng.IntN(200); {
			case x < 60:
				write(keys[s.rng.IntN(rows)])
			case x < 64 && p == bad:
				p.flip()
			case x == 64:
				p.crash()
				s.after(s.between(0, time.Second), p.restart)
			case x == 65 && len(s.procs) < 5:
				s.add()
			case x == 66:
				p.unread(1, s.between(0, time.Second))
			case x == 67:
				p.stalls = s.between(0, time.Second)
			}
		}
	}
	if between == 0 {
		s.fail("nothing came between two pages")
	}
	s.settle()
	return s.err
}

// miscounted reports a scan whose sum is not that of the entries which it has left behind, and a range that
// is served while it is counted again.
func (p *proc) miscounted() error {
	for _, r := range p.m.scans {
		at := r.scan
		if at == nil || !at.counts() || !p.m.isDurable(r.changeBatch) || len(p.disk.flipped) > 0 {
			continue
		}
		if at.purpose == scanRecount && (r.pull != nil || p.m.serves(r)) && !p.w.off.damage && !p.w.off.fill {
			return fmt.Errorf("%s fills or serves range %d before it has counted it", p.name, r.id)
		}
		want := &keyRange{rangeInfo: r.rangeInfo}
		for pos, e := range p.disk.entries.between(r.leafStart(0), at.next, false) {
			if writeTime(e) <= at.upTo {
				want.count(pos, e, 1)
			}
		}
		if at.scanned.sum != want.sum || at.scanned.n != want.n {
			return fmt.Errorf("%s has counted %d entries of range %d, want %d with the same sum", p.name, at.scanned.n, r.id, want.n)
		}
	}
	return nil
}

// TestPartialPurgeRejectsDeletedValues: a copy that has dropped some tombstones refuses their values, also after a start.
func TestPartialPurgeRejectsDeletedValues(t *testing.T) {
	s := &stage{world: newWorld(1, 1, 1, rules{})}
	p := s.procs[0]
	s.page = 1
	p.start()
	s.wait(5 * time.Second)
	var old []*ringpb.Entry
	for i := 0; len(old) < 20; i++ {
		if s.key = fmt.Sprint("k", i); s.rangeAt(p).id == 0 {
			s.put(p, All, "1")
			old = append(old, p.entry(s.key))
			s.put(p, All, "")
		}
	}
	for n := p.m.ranges[0].n; p.m.ranges[0].n == n && s.now < time.Minute; {
		s.run(s.now + time.Millisecond)
	}
	p.crash()
	p.start()
	r := p.m.ranges[0]
	if r.n == 0 || r.n == len(old) {
		t.Fatalf("%d of %d tombstones are left, want some", r.n, len(old))
	}
	for _, e := range old {
		if held := p.m.mergeNow(&p.disk, r, e); held != nil && !held.Deleted {
			t.Errorf("%s is back", e.Key)
		}
	}
}

// TestPurgeIsSkippedIfRangeChangedAfterVote: a copy that has taken in something old since it answered keeps its tombstones.
func TestPurgeIsSkippedIfRangeChangedAfterVote(t *testing.T) {
	m, d, step := singleStore(t, 10)
	step(func() { m.Tick(began) })
	r, at := m.ranges[0], began.UnixNano()
	sum := d.ask(m, &ringpb.Packet_PreparePurge{PreparePurge: &ringpb.PreparePurge{Time: at}}).GetPurgeVote().Sum
	step(func() { m.mergeNow(d, r, singleStoreRow(10)) })
	step(func() { m.handlePurge(r, &ringpb.Purge{Time: at, Sum: sum}); m.Tick(began) })
	if r.state.LowWatermark != 0 || r.tombstones != 1 {
		t.Errorf("got low watermark %d and %d tombstones, want 0 and 1", r.state.LowWatermark, r.tombstones)
	}
}

// TestDamageDuringARecount: what the disk changes is left out, whether the count has passed it or not.
func TestDamageDuringARecount(t *testing.T) {
	const rows = 3 * pageRows
	m, d, step := singleStore(t, rows)
	step(func() { m.Tick(began) })
	r := m.ranges[0]
	for _, i := range []int{0, 5, rows - 1} {
		pos := PositionOf(singleStoreRow(i))
		d.flipped[pos] = true
		step(func() { m.startFunc(func() { r.rows.get(pos) }) })
		step(func() { m.Tick(began) })
	}
	for len(m.scans) > 0 {
		step(func() { m.Tick(began) })
	}
	step(func() { m.Tick(began) }) // the last page arrived after the previous tick
	if r.n != rows-3 || !m.serves(r) {
		t.Errorf("got %d entries, served: %t; want %d, served", r.n, m.serves(r), rows-3)
	}
}
