package quorumlease

import (
	"fmt"
	"math/rand/v2"
	"testing"
	"time"

	"github.com/pando-go/pando/clusterd/engine/downing"
	"github.com/pando-go/pando/clusterd/internal/membership/memberstate"
	"github.com/pando-go/pando/seedjoin/member"
)

// TestSince compares with the plainest reading: of all times, the newest one since which
// those who answered are a quorum.
func TestSince(t *testing.T) {
	rng := rand.New(rand.NewPCG(1, 1))
	for round := range 2000 {
		v := &memberstate.View{Number: 1}
		for i := range 1 + rng.IntN(9) {
			v.Members = append(v.Members, member.Entry{
				Address: fmt.Sprintf("n:%d", i+1), UID: 1, Status: member.Up, UpNumber: uint64(1 + (i*5)%9),
				Info: member.Info{Voteless: rng.IntN(4) == 0},
			})
		}
		self, now := v.Members[rng.IntN(len(v.Members))].Node, time.Unix(100, 0)
		answers := map[member.Node]time.Time{}
		answered := func(yield func(member.Node, time.Time) bool) {
			for i := range v.Members {
				n := v.Members[i].Node
				if at, ok := answers[n]; ok && !yield(n, at) {
					return
				}
			}
		}
		for i := range v.Members {
			if n := v.Members[i].Node; n != self && rng.IntN(4) > 0 {
				answers[n] = time.Unix(int64(1+rng.IntN(99)), 0)
			}
		}
		for _, s := range []downing.Strategy{downing.KeepMajority{}, downing.KeepOldest{}, downing.StaticQuorum{Size: 3}} {
			want := time.Time{}
			for second := int64(1); second <= now.Unix(); second++ {
				since := time.Unix(second, 0)
				if v.Voters() > 0 && s.Quorum(v.Members, func(n member.Node) bool { return n == self || !answers[n].Before(since) }) {
					want = since
				}
			}
			var support Support
			if got := support.Since(now, self, v, s, answered, func(n member.Node) time.Time { return answers[n] }); v.Voters() > 0 && !got.Equal(want) {
				t.Fatalf("round %d, %s: got %v, want %v", round, s, got.Unix(), want.Unix())
			}
		}
	}
}
