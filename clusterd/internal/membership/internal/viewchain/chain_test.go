package viewchain

import (
	"fmt"
	"math/rand/v2"
	"testing"
	"time"

	"github.com/pando-go/pando/clusterd/internal/membership/memberstate"
	"github.com/pando-go/pando/seedjoin/member"
)

var (
	a = member.Node{Address: "a:1", UID: 1}
	b = member.Node{Address: "b:1", UID: 2}
)

// view returns view n, with b in every second one.
func view(n uint64) *memberstate.View {
	v := &memberstate.View{Number: n, Term: memberstate.Term{Counter: n, Leader: a}, NextUp: 3}
	v.Members = []member.Entry{{Node: a, Status: member.Up, UpNumber: 1}}
	if n%2 == 0 {
		v.Members = append(v.Members, member.Entry{Node: b, Status: member.Up, UpNumber: 2})
	} else {
		v.Removed = []memberstate.Tombstone{{Node: b, View: n}}
	}
	return v
}

// Whatever comes in whatever order, the three views stay in theirs.
func TestViewsStayInOrder(t *testing.T) {
	for seed := range uint64(50) {
		rng, now := rand.New(rand.NewPCG(seed, 1)), time.Unix(1e9, 0)
		var c Chain
		c.Learn(view(1), now, time.Hour)
		for range 100 {
			now = now.Add(time.Duration(rng.IntN(1e9)))
			number := c.Decided.Number + uint64(rng.IntN(3))
			switch rng.IntN(3) {
			case 0:
				c.Acknowledge(view(c.Decided.Number+1), memberstate.Term{Counter: number})
			case 1:
				if newer := number > c.Decided.Number; c.Learn(view(number), now, time.Hour) != newer {
					t.Fatalf("seed %d: view %d after %d: want newer %v", seed, number, c.Decided.Number, newer)
				}
			case 2:
				c.Activate(number)
			}
			if active, decided, acked := c.ActiveNumber(), c.Decided.Number, c.Acked.Number; active > decided || decided > acked || acked > decided+1 {
				t.Fatalf("seed %d: active %d, decided %d, acknowledged %d", seed, active, decided, acked)
			}
		}
	}
}

// Whom an undecided view removes gets no support any more.
func TestRemoves(t *testing.T) {
	var c Chain
	c.Learn(view(2), time.Time{}, time.Hour)
	if c.Removes(b) {
		t.Error("removed by the decided view, which lists it")
	}
	if c.Acknowledge(view(3), memberstate.Term{Counter: 3}); !c.Removes(b) || c.Removes(a) {
		t.Error("want b alone removed by the acknowledged view")
	}
}

// A difference leads to the view that it was made of, or to none where its base is unknown.
func TestResolve(t *testing.T) {
	var there, here Chain
	there.Learn(view(2), time.Time{}, time.Hour)
	here.Learn(view(2), time.Time{}, time.Hour)
	p := there.PatchTo(view(3))
	got, base, err := here.Resolve(p)
	if err != nil || base != here.Decided || fmt.Sprint(*got) != fmt.Sprint(*view(3)) {
		t.Errorf("got %v on %v, %v; want view 3 on view 2", got, base, err)
	}
	here.Learn(view(5), time.Time{}, time.Hour)
	if got, _, err := here.Resolve(p); got != nil || err != nil {
		t.Errorf("got %v, %v for an unknown base, want nothing", got, err)
	}
}

// Tombstones are pruned when they are old enough, and not before.
func TestPrunable(t *testing.T) {
	var c Chain
	now := time.Unix(1e9, 0)
	for n := uint64(1); n <= 3; n++ {
		c.Learn(view(n), now, time.Hour)
		now = now.Add(time.Minute)
	}
	if c.Prunable(now, time.Hour) {
		t.Error("prunable after a minute")
	}
	if now = now.Add(time.Hour); !c.Prunable(now, time.Hour) || c.LowWatermark(now, time.Hour) != 3 {
		t.Errorf("got low watermark %d after an hour, want 3", c.LowWatermark(now, time.Hour))
	}
}
