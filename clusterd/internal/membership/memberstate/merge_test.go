package memberstate

import (
	"bytes"
	"fmt"
	"math/rand/v2"
	"testing"
	"testing/quick"

	"github.com/pando-go/pando/seedjoin/member"
)

// randomRecord draws from few values, so that ties are frequent.
func randomRecord(r *rand.Rand) *Record {
	rec := &Record{
		Address: "a:1", UID: 1 + r.Uint64N(3),
		Accepted: r.Uint64N(3),
		Own: Own{
			Version: r.Uint64N(3),
			Present: r.IntN(2) == 0,
			Leaving: r.IntN(2) == 0,
			Drained: r.IntN(2) == 0,
			Halt:    r.IntN(2) == 0,
			Info:    randomInfo(r),
		},
		Wanted: member.Cause(r.IntN(6)),
		Weakly: r.IntN(2) == 0,
	}
	if r.IntN(4) == 0 {
		rec.Removed = 1 + r.Uint64N(2)
	}
	rec.Normalize()
	return rec
}

func randomInfo(r *rand.Rand) member.Info {
	var i member.Info
	if r.IntN(2) == 0 {
		i.Roles = []string{"r" + fmt.Sprint(r.IntN(2))}
	}
	if r.IntN(2) == 0 {
		i.Meta = []member.Pair{{Key: "http", Value: fmt.Sprint(r.IntN(2))}}
	}
	if r.IntN(2) == 0 {
		i.Kinds = []string{"room"}
	}
	i.Zone = []string{"", "z1"}[r.IntN(2)]
	return i
}

func same(a, b *Record) bool {
	return bytes.Equal(a.AppendBinary(nil), b.AppendBinary(nil))
}

func TestMergeIsALattice(t *testing.T) {
	laws := func(seed uint64) bool {
		r := rand.New(rand.NewPCG(seed, 1))
		a, b, c := randomRecord(r), randomRecord(r), randomRecord(r)
		commutes := same(Merge(a, b), Merge(b, a))
		associates := same(Merge(Merge(a, b), c), Merge(a, Merge(b, c)))
		idempotent := same(Merge(a, a), a) && same(Merge(Merge(a, b), b), Merge(a, b))
		if !commutes || !associates || !idempotent {
			t.Logf("a=%+v\nb=%+v\nc=%+v", a, b, c)
		}
		return commutes && associates && idempotent
	}
	if err := quick.Check(laws, &quick.Config{MaxCount: 20000, Rand: nil}); err != nil {
		t.Error(err)
	}
}

// TestMergeNeverGoesBack holds that what a merge has reached no later record
// takes back.
func TestMergeNeverGoesBack(t *testing.T) {
	r := rand.New(rand.NewPCG(7, 7))
	for range 500 {
		m := randomRecord(r)
		for range 20 {
			next := Merge(m, randomRecord(r))
			switch {
			case next.UID < m.UID:
				t.Fatalf("got UID %d after %d", next.UID, m.UID)
			case next.UID == m.UID && !m.Live() && next.Live():
				t.Fatalf("got %v alive again after %v", next, m)
			case next.UID == m.UID && next.Wanted < m.Wanted:
				t.Fatalf("got wanted %v after %v", next.Wanted, m.Wanted)
			case next.UID == m.UID && next.Live() && next.Own.Version < m.Own.Version:
				t.Fatalf("got version %d after %d", next.Own.Version, m.Own.Version)
			}
			m = next
		}
	}
}

func TestMergeReturnsItsArgument(t *testing.T) {
	old := &Record{Address: "a:1", UID: 1, Own: Own{Version: 1}}
	young := &Record{Address: "a:1", UID: 1, Own: Own{Version: 2}}
	if got := Merge(old, young); got != young {
		t.Errorf("got %p, want the newer record %p itself", got, young)
	}
	if got := Merge(young, old); got != young {
		t.Errorf("got %p, want the newer record %p itself", got, young)
	}
}
