package suspects

import (
	"maps"
	"math/rand/v2"
	"slices"
	"testing"

	"google.golang.org/protobuf/proto"

	"github.com/pando-go/pando/clusterd/internal/entities/durablepb"
)

// simulation is a shard whose work runs in random order, on processes that crash, move it or stop.
type simulation struct {
	rnd     *rand.Rand
	limit   int
	stored  *durablepb.Recovery
	pending []uint64
	fatal   map[uint64]bool
	blamed  map[uint64]bool
}

// run plays one run, and reports whether its process is gone afterwards, and whether it has crashed.
func (s *simulation) run(previousGone bool) (gone, crashed bool) {
	t := TakeOver(s.stored, previousGone && s.stored.GetProcess() != nil, 0, &durablepb.Process{Id: 1}, s.limit)
	store := func(changed bool) {
		if changed {
			s.stored = proto.CloneOf(t.Record())
		}
	}
	t.Announce()
	store(true)
	seats, free := map[uint64]int64{}, int64(Seats)
	for len(s.pending) > 0 {
		i := s.rnd.IntN(len(s.pending))
		id := s.pending[i]
		taken, running := seats[id]
		switch plan := t.Plan(id, 0); {
		case s.rnd.IntN(500) == 0: // a move
			return false, false
		case s.rnd.IntN(500) == 0:
			store(t.HandOver())
			return true, false
		case running && s.fatal[id]:
			return true, true
		case running:
			store(t.End(id, true, 0))
			free, s.pending = free+taken, slices.Delete(s.pending, i, i+1)
		case plan.Guilty:
			s.blamed[id], s.pending = true, slices.Delete(s.pending, i, i+1)
		case plan.Isolation.Seats(0) <= free:
			seats[id], free = plan.Isolation.Seats(0), free-plan.Isolation.Seats(0)
			store(t.Begin(id, 0))
		}
	}
	store(t.Tidy(int64(suspectRetention), func(uint64) bool { return false }, func(string) bool { return false }))
	return false, false
}

func TestExactlyTheFatalWorkIsBlamed(t *testing.T) {
	for seed := range uint64(100) {
		rnd := rand.New(rand.NewPCG(seed, 0))
		s := &simulation{rnd: rnd, limit: MinCrashes + rnd.IntN(4), fatal: map[uint64]bool{}, blamed: map[uint64]bool{}}
		for id := range uint64(30) {
			s.pending = append(s.pending, id)
		}
		for range 1 + rnd.IntN(3) {
			s.fatal[rnd.Uint64N(30)] = true
		}
		crashes := 1 // before anything was recorded
		for gone, crashed := true, false; len(s.pending) > 0 && crashes < 100; {
			if gone, crashed = s.run(gone); crashed {
				crashes++
			}
		}
		if !maps.Equal(s.blamed, s.fatal) || crashes < s.limit || crashes > s.limit*len(s.fatal) || s.stored != nil {
			t.Errorf("seed %d: blamed %v for %v after %d crashes with a limit of %d, and left %v", seed, s.blamed, s.fatal, crashes, s.limit, s.stored)
		}
	}
}
