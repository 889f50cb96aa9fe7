package gossip

import (
	"math/rand/v2"
	"testing"
	"time"

	"github.com/pando-go/pando/clusterd/internal/testsupport/race"
)

// TestSlowAnswersMakeNoStorm: where messages take several times as long as a tree was
// told that they may, each node told anew would be told by several others, and these
// again: the load went round until nobody was slow any more, which that itself
// prevented.
func TestSlowAnswersMakeNoStorm(t *testing.T) {
	race.SkipPure(t)
	const n, slow = 140, 300 * time.Millisecond
	all := nodes(n)
	var trees []*Tree[int, string]
	for _, self := range all {
		trees = append(trees, NewTree[int, string](TreeConfig{Self: self, Hop: 50 * time.Millisecond}))
	}
	type flying struct {
		from int
		at   time.Time
		Parcel[int, string]
	}
	var flight []flying // by when they arrive: all take as long
	now, sent := time.Unix(0, 0), 0
	post := func(from int, parcels []Parcel[int, string]) {
		for _, p := range parcels {
			sent++
			flight = append(flight, flying{from, now.Add(slow), p})
		}
	}
	told := map[[2]int]bool{} // node and load
	r := rand.New(rand.NewPCG(1, 1))
	run := func(first, loads int) (perNode float64) {
		sent = 0
		for load := range loads {
			trees[0].Begin(now, first+load, "news", all[1:], r)
		}
		post(0, trees[0].Flush())
		for ; len(flight) > 0 && sent < 100*loads*n; now = now.Add(time.Millisecond) {
			for len(flight) > 0 && !now.Before(flight[0].at) {
				f := flight[0]
				flight = flight[1:]
				to := int(f.To.UID) - 1
				if f.Report != 0 {
					trees[to].Hear(now, all[f.from], f.Key, f.Ticket, f.Missing, f.Report)
				} else {
					told[[2]int{to, f.Key}] = true
					trees[to].Take(now, all[f.from], f.Key, f.Ticket, f.Load, f.Share)
				}
				post(to, trees[to].Flush())
			}
			for i, tree := range trees {
				if due := tree.Due(); !due.IsZero() && !now.Before(due) {
					post(i, tree.Next(now))
				}
			}
		}
		return float64(sent) / float64(loads*n)
	}
	run(0, 20) // until everybody has learnt it
	if got := run(20, 20); got > 3 {
		t.Errorf("got %.1f messages a node and load, want at most 3; 2 is the least", got)
	}
	if len(told) != 40*(n-1) {
		t.Errorf("got %d deliveries, want %d", len(told), 40*(n-1))
	}
}

// TestRTTRecoversAfterSlowAnswers: after a slow time a tree becomes as quick as before.
func TestRTTRecoversAfterSlowAnswers(t *testing.T) {
	p := rttEstimator{minimum: 50 * time.Millisecond}
	at := time.Unix(0, 0)
	hear := func(took time.Duration) { p.observe(at.Add(took), sentShare{sentAt: at, leaf: true}, Final, false) }
	if hear(5 * time.Millisecond); p.timeout() != p.minimum {
		t.Errorf("got %v after a quick answer, want %v", p.timeout(), p.minimum)
	}
	for range 10 {
		hear(time.Second)
	}
	if h := p.timeout(); h < time.Second || h > 64*p.minimum {
		t.Errorf("got %v after answers that took a second", h)
	}
	for range 100 {
		hear(5 * time.Millisecond)
	}
	if p.timeout() > p.minimum+time.Millisecond {
		t.Errorf("got %v after a hundred quick answers, want %v", p.timeout(), p.minimum)
	}
}

// TestRTTAfterRetransmission: one answer to two messages may mean that the first was
// lost; many in a row mean that answers are slow.
func TestRTTAfterRetransmission(t *testing.T) {
	p := rttEstimator{minimum: 50 * time.Millisecond}
	at := time.Unix(0, 0)
	hear := func(twice bool) { p.observe(at.Add(time.Second), sentShare{sentAt: at, leaf: true}, Final, twice) }
	for range retransmitThreshold - 1 {
		hear(true)
	}
	if p.timeout() != p.minimum {
		t.Errorf("got %v after %d answers to what was sent twice, want %v", p.timeout(), retransmitThreshold-1, p.minimum)
	}
	if hear(true); p.timeout() < time.Second {
		t.Errorf("got %v after one more, want more than a second", p.timeout())
	}
}

// TestRTTOfTimelyAnswers: where answers take all the time that they may, each estimate
// is the configuration's, and not some multiple of the first answer.
func TestRTTOfTimelyAnswers(t *testing.T) {
	p := rttEstimator{minimum: 50 * time.Millisecond}
	at := time.Unix(0, 0)
	for _, took := range []time.Duration{50, 1, 50, 30} {
		p.observe(at.Add(took*time.Millisecond), sentShare{sentAt: at, leaf: true}, Final, false)
		if p.timeout() != p.minimum {
			t.Errorf("got %v after an answer that took %v ms, want %v", p.timeout(), int(took), p.minimum)
		}
	}
}
