package gossiper

import (
	"fmt"
	"math/rand/v2"
	"testing"
	"time"

	"github.com/pando-go/pando/clusterd/internal/membership/gossip"
	"github.com/pando-go/pando/clusterd/internal/membership/internal/detector"
	"github.com/pando-go/pando/clusterd/internal/membership/internal/viewchain"
	"github.com/pando-go/pando/clusterd/internal/membership/memberstate"
	"github.com/pando-go/pando/clusterd/internal/membership/message"
	"github.com/pando-go/pando/seedjoin/member"
)

// rig is a gossiper at rest, the first of 30 nodes, with the digests that it sent.
type rig struct {
	*Gossiper
	all     []member.Node
	rand    *rand.Rand
	clock   detector.Clock
	digests map[member.Node]int
}

func (r *rig) NumPresent() int                { return len(r.all) - 1 }
func (r *rig) RandomPeer() member.Node        { return r.all[1+r.rand.IntN(r.NumPresent())] }
func (r *rig) PresentNodes() []member.Node    { return r.all }
func (r *rig) Progress(member.Node) *Progress { return nil }

func newRig() *rig {
	r := &rig{rand: rand.New(rand.NewPCG(84, 1)), digests: map[member.Node]int{}}
	for i := range 30 {
		r.all = append(r.all, member.Node{Address: fmt.Sprintf("n%02d:1", i), UID: 1})
	}
	r.clock.Advance(time.Unix(1, 0))
	r.Gossiper = New(Config{
		Interval: time.Second, Rand: r.rand, Clock: &r.clock, Peers: r,
		Strategy: gossip.Config{Self: r.all[0], MaxBytes: gossip.MaxFacts},
		Table:    &gossip.Table{}, Views: &viewchain.Chain{Decided: &memberstate.View{Number: 1}},
		Send: func(to member.Node, b message.Body) {
			if d, ok := b.(*message.Digest); ok && len(d.Buckets) == 0 {
				r.digests[to]++
			}
		},
	})
	r.Start()
	return r
}

// rounds plays n rounds and returns how many digests they had.
func (r *rig) rounds(n int) (digests int) {
	for range n {
		r.clock.Advance(r.clock.Now().Add(time.Second))
		r.Tick()
	}
	for _, count := range r.digests {
		digests += count
	}
	clear(r.digests)
	return digests
}

// TestDifferenceStartsRandomDigests: who has seen a difference compares with anybody in each round, until
// it has met nobody who differs for some rounds; at rest it hardly ever does.
func TestDifferenceStartsRandomDigests(t *testing.T) {
	r := newRig()
	r.OnDigest(r.all[3], &message.Digest{Facts: r.table.Digest() + 1}, false)
	if got := r.rounds(5); got != 5 {
		t.Errorf("got %d digests in the 5 rounds after a difference, want one in each", got)
	}
	met := map[member.Node]bool{}
	for range 400 {
		r.OnDigest(r.all[3], &message.Digest{Facts: r.table.Digest() + 1}, false)
		r.clock.Advance(r.clock.Now().Add(time.Second))
		r.Tick()
		for n := range r.digests {
			met[n] = true
		}
	}
	if r.rounds(10); len(met) != 29 {
		t.Errorf("a node that sees differences compares with %d others, want all 29", len(met))
	}
	if got := r.rounds(6400); got < 50 || got > 150 {
		t.Errorf("got %d digests in 6400 rounds at rest, want some 100", got)
	}
}

// TestRestsUntilSomethingDiffers: a node at rest does not wake for rounds.
func TestRestsUntilSomethingDiffers(t *testing.T) {
	r := newRig()
	r.rounds(1)
	if round, _ := r.Due(); !round.IsZero() {
		t.Errorf("a round is due at %v with nothing to tell", round)
	}
	r.CompareWith(r.all[5])
	round, _ := r.Due()
	if round.IsZero() {
		t.Fatal("no round is due though a peer differs")
	}
	r.clock.Advance(round)
	if r.Tick(); r.digests[r.all[5]] == 0 {
		t.Errorf("got digests to %v, want one to %v", r.digests, r.all[5])
	}
}
