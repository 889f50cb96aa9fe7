package replica

import (
	"fmt"
	"testing"
	"time"

	"google.golang.org/protobuf/proto"

	"github.com/pando-go/pando/clusterd/ring/internal/ringpb"
)

// partition is a stage whose three copies have a partition of some rows, all in one leaf.
func partition(rows int) *stage {
	s := set(4, time.Hour, rules{})
	for _, p := range []*proc{s.a, s.b, s.c} {
		p.step(func(time.Time) {
			for i := range rows {
				e := s.row(i)
				p.m.merge(p.m.rangeOf(placeOf(e)), e)
			}
		})
	}
	return s
}

// row is in the partition that has the token of the stage's key.
func (s *stage) row(i int) *ringpb.Entry {
	return &ringpb.Entry{Table: "t", Partition: []byte(s.key), Key: fmt.Appendf(nil, "%06d", i), Value: make([]byte, 100), Time: began.UnixNano(), Node: 1}
}

func (s *stage) rangeAt(p *proc) *keyRange { return p.m.rangeOf(keyPlace(s.key)) }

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
	if largest > maxAnswer || named > 3*rows {
		t.Errorf("the largest question has %d bytes, and all name %d rows; want at most %d and %d", largest, named, maxAnswer, 3*rows)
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
				p.m.set(s.rangeAt(p), placeOf(e), e, nil)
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
			p.m.change(s.rangeAt(p), func(st *ringpb.State) { st.Closed, st.Floor = began.UnixNano(), began.UnixNano() })
		})
	}
	s.await("c has forgotten what was deleted", equal)
	if got := s.rangeAt(s.c).n; s.err != nil || got != rows-9 {
		t.Errorf("got %d rows (%v), want %d", got, s.err, rows-9)
	}
}
