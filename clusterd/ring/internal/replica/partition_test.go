package replica

import (
	"fmt"
	"math/rand/v2"
	"testing"
	"time"

	"google.golang.org/protobuf/proto"

	"github.com/pando-go/pando/clusterd/internal/testsupport/longtest"
	"github.com/pando-go/pando/clusterd/internal/testsupport/race"
	"github.com/pando-go/pando/clusterd/ring/internal/ringpb"
)

// partition is a stage whose three copies have a partition of some rows, all in one leaf.
func partition(rows int) *stage {
	s := newStage(4, time.Hour, rules{})
	for _, p := range []*proc{s.a, s.b, s.c} {
		p.step(func(time.Time) {
			for i := range rows {
				e := s.row(i)
				p.m.mergeNow(&p.disk, p.m.rangeOf(PositionOf(e)), e)
			}
		})
	}
	return s
}

// row is in the partition that has the token of the stage's key.
func (s *stage) row(i int) *ringpb.Entry {
	return &ringpb.Entry{Table: "t", Partition: []byte(s.key), Key: fmt.Appendf(nil, "%06d", i), Value: make([]byte, 100), Time: began.UnixNano(), Node: 1}
}

func (s *stage) rangeAt(p *proc) *keyRange { return p.m.rangeOf(keyPosition(s.key)) }

// fill has d take the place of c.
func (s *stage) fill() {
	s.c.crash()
	s.c.away = true
	s.await("d is filled", func() bool { return s.replaced() && s.d.m.serves(s.rangeAt(s.d)) })
	if got, want := s.rangeAt(s.d), s.rangeAt(s.a); got.sum != want.sum {
		s.fail("d has %d rows, want the %d of a", got.n, want.n)
	}
}

// TestLargePartitionIsFilledInPieces: no question of a new copy grows with the partition, or
// it would outgrow a message. All questions together name each row a few times.
func TestLargePartitionIsFilledInPieces(t *testing.T) {
	longtest.Only(t)
	race.SkipPure(t)
	const rows = 30_000
	s := partition(rows)
	named, largest := 0, 0
	s.mute = func(body any) bool {
		if f, ok := body.(*ringpb.Packet_Fetch); ok {
			largest = max(largest, proto.Size(f.Fetch))
			for _, l := range f.Fetch.Leaves {
				named += len(l.Keys)
			}
		}
		return false
	}
	if s.fill(); s.err != nil {
		t.Fatal(s.err)
	}
	if largest > maxReplyBytes || named > 3*rows {
		t.Errorf("the largest question has %d bytes, and all name %d rows; want at most %d and %d", largest, named, maxReplyBytes, 3*rows)
	}
}

// TestLargePartitionIsRepaired: a copy finds the rows that it lacks in every piece. It forgets
// those that were deleted everywhere, and no others.
func TestLargePartitionIsRepaired(t *testing.T) {
	const rows = 10_000
	s := partition(rows)
	drop := func(p *proc, first int) {
		p.step(func(time.Time) {
			for i := first; i < rows; i += 1111 {
				e := s.row(i)
				p.m.set(s.rangeAt(p), PositionOf(e), e, nil)
			}
		})
	}
	equal := func() bool {
		return s.rangeAt(s.a).sum == s.rangeAt(s.c).sum && s.rangeAt(s.b).sum == s.rangeAt(s.c).sum
	}
	drop(s.c, 0)
	s.await("c has what it lacked", equal)
	for _, p := range []*proc{s.a, s.b} {
		drop(p, 1)
		p.step(func(time.Time) {
			p.m.updateState(s.rangeAt(p), func(st *ringpb.State) { st.ClosedUpTo, st.LowWatermark = began.UnixNano(), began.UnixNano() })
		})
	}
	s.await("c has forgotten what was deleted", equal)
	if got := s.rangeAt(s.c).n; s.err != nil || got != rows-9 {
		t.Errorf("got %d rows (%v), want %d", got, s.err, rows-9)
	}
}

// singleStore is the only store of a ring, with a partition on its disk. step lets it do something, and
// returns how many entries it has read for that.
func singleStore(t *testing.T, rows int) (m *Machine, d *reader, step func(do func()) int) {
	t.Helper()
	own := newDisk()
	d = &reader{disk: &own}
	m = New(Config{Self: "a", Copies: 1, Expect: 1, Rand: rand.New(rand.NewPCG(1, 1)), OnDisk: true, ranges: 1})
	for i := range rows {
		e := singleStoreRow(i)
		rec := Record{Position: PositionOf(e), Entry: e}
		own.store(rec)
		if err := m.Load(rec); err != nil {
			t.Fatal(err)
		}
	}
	m.SetView(began, View{Number: 1, Members: []Member{{Store: "a", Reachable: true}}})
	return m, d, func(do func()) int {
		d.n = 0
		do()
		d.drain(m)
		return d.n
	}
}

func singleStoreRow(i int) *ringpb.Entry {
	return &ringpb.Entry{Table: "t", Partition: []byte("p"), Key: fmt.Appendf(nil, "%06d", i), Time: began.UnixNano(), Deleted: i == 1}
}

// TestLargePartitionIsScrubbedInSteps: other reads wait for the disk, so no step reads a whole partition.
// Rows that are written between the steps are not taken for damage, and one that the disk has lost is missed.
func TestLargePartitionIsScrubbedInSteps(t *testing.T) {
	race.SkipPure(t)
	const rows = 50_000
	m, d, step := singleStore(t, rows)
	r, now, most := m.ranges[0], began, 0
	scrub := func() (damaged int) {
		d.damaged = 0
		for i := range 30 {
			now = now.Add(time.Second)
			most = max(most, step(func() { m.Tick(now) }))
			for _, row := range []int{i + 2, rows - 1 - i} {
				e := singleStoreRow(row)
				e.Time = now.UnixNano()
				step(func() { m.mergeNow(d, r, e) })
			}
		}
		return d.damaged
	}
	if damaged := scrub(); damaged > 0 || most > rows/2 {
		t.Errorf("found damage %d times, and one step read %d entries; want none, and at most %d", damaged, most, rows/2)
	}
	d.entries.set(PositionOf(singleStoreRow(rows-100)), nil)
	if damaged := scrub(); damaged != 1 {
		t.Errorf("found damage %d times after the disk has lost a row, want once", damaged)
	}
}

// TestLargePartitionIsVerifiedInSteps: no question of another copy has a store read a whole partition. Still
// the first piece is done only once all rows were seen: what the disk has lost must not pass for deleted.
func TestLargePartitionIsVerifiedInSteps(t *testing.T) {
	const rows = 50_000
	for _, lost := range []bool{false, true} {
		m, d, step := singleStore(t, rows)
		step(func() { m.Tick(began) })
		first := PositionOf(singleStoreRow(0))
		if lost {
			d.entries.set(PositionOf(singleStoreRow(rows-100)), nil)
		}
		q := &ringpb.Fetch{Leaves: []*ringpb.Leaf{{Leaf: uint32(prefixOf(first) / (prefixes / leaves)), To: []byte(PositionOf(singleStoreRow(10)))}}}
		var found *ringpb.FetchReply
		for try := 0; try < 10 && found.GetLeaves() == 0 && !found.GetDamaged(); try++ {
			n := step(func() { found = d.ask(m, &ringpb.Packet_Fetch{Fetch: q}).GetFetchReply() })
			if n > rows/2 && !lost {
				t.Errorf("one question read %d entries, want at most %d", n, rows/2)
			}
		}
		if found.Damaged != lost || !lost && found.Leaves != 1 {
			t.Errorf("lost %t: got damaged %t and %d leaves done", lost, found.Damaged, found.Leaves)
		}
	}
}

// TestTombstoneOfALargePartition: to drop it a copy reads the range once for its answer, and once more.
func TestTombstoneOfALargePartition(t *testing.T) {
	const rows = 50_000
	m, _, step := singleStore(t, rows)
	step(func() { m.Tick(began) })
	r := m.ranges[0]
	r.purgeRound = &purgeRound{time: began.UnixNano(), sums: map[string]uint64{}}
	n := step(func() {
		m.send("a", r, &ringpb.Packet_PreparePurge{PreparePurge: &ringpb.PreparePurge{Time: began.UnixNano()}})
		m.deliverLocal()
	})
	for len(m.scans) > 0 {
		n += step(func() { m.Tick(began) }) - 1 // a page looks at the first row of the next one
	}
	if n > 2*rows || r.n != rows-1 {
		t.Errorf("read %d entries and has %d left, want at most %d and %d", n, r.n, 2*rows, rows-1)
	}
}

// TestScrubPassesAPartitionThatIsCompared: another copy asks for a large partition each second, and so it is
// that one's question which ends each verification. The scrub goes on to the rest of the disk all the same.
func TestScrubPassesAPartitionThatIsCompared(t *testing.T) {
	race.SkipPure(t)
	m, d, step := singleStore(t, checkRows+100)
	step(func() { m.Tick(began) })
	r, leaf := m.ranges[0], prefixOf(PositionOf(singleStoreRow(0)))/(prefixes/leaves)
	other := &ringpb.Entry{Table: "t", Time: began.UnixNano()}
	for i := 0; other.Key == nil || prefixOf(PositionOf(other))/(prefixes/leaves) == leaf; i++ {
		other.Key = fmt.Append(nil, i)
	}
	step(func() { m.mergeNow(d, r, other) })
	q := &ringpb.Fetch{Leaves: []*ringpb.Leaf{{Leaf: uint32(leaf), To: []byte(PositionOf(singleStoreRow(10)))}}}
	for i := 1; i <= 30; i++ {
		if i == 10 {
			d.entries.set(PositionOf(other), nil)
		}
		step(func() { m.Tick(began.Add(time.Duration(i) * time.Second)) })
		for done := false; !done; {
			done = d.ask(m, &ringpb.Packet_Fetch{Fetch: q}).GetFetchReply().Leaves == 1
		}
	}
	if damaged := d.damaged; damaged != 1 {
		t.Errorf("found damage %d times after the disk has lost a key, want once", damaged)
	}
}

// TestFillAdvancesPastPurgedRows: one copy has dropped more tombstones of a partition than fit into an answer, and
// the others have not when the range moves. That one refuses them, and is filled all the same.
func TestFillAdvancesPastPurgedRows(t *testing.T) {
	const rows = 20_000
	s := partition(0)
	for _, p := range []*proc{s.a, s.b, s.c} {
		p.step(func(time.Time) {
			r := s.rangeAt(p)
			for i := range rows {
				e := s.row(i)
				if e.Deleted, e.Value = i < rows-1, nil; p != s.a || !e.Deleted {
					p.m.mergeNow(&p.disk, r, e)
				}
			}
			p.m.updateState(r, func(st *ringpb.State) { st.ClosedUpTo, st.LowWatermark = began.UnixNano(), began.UnixNano() })
		})
	}
	asked := 0
	s.drop = func(from *proc, p *ringpb.Packet) bool {
		if p.GetFetch() != nil {
			if asked++; asked > 500 {
				s.fail("the copies have asked each other %d times", asked)
			}
		}
		if !s.replaced() {
			return comparing(p.Body)
		}
		// a copies from b, the others from b and c.
		return summing(p.Body) && !s.a.m.serves(s.rangeAt(s.a)) && (from == s.a || from == s.c && p.To == s.a.name)
	}
	s.c.leaving = true
	s.await("a is filled", func() bool { return s.replaced() && s.a.m.serves(s.rangeAt(s.a)) })
	if got := s.rangeAt(s.a).n; s.err != nil || got != 1 {
		t.Errorf("a has %d rows (%v), want 1", got, s.err)
	}
}
