package pqueue

import (
	"math/rand/v2"
	"slices"
	"testing"
)

type job struct {
	Place
	due int
}

func (j *job) Before(o *job) bool { return j.due < o.due }

// TestQueue compares with a sorted list.
func TestQueue(t *testing.T) {
	rnd := rand.New(rand.NewPCG(1, 1))
	var q Queue[*job]
	var all []*job
	for range 3000 {
		switch n := len(all); {
		case n == 0 || rnd.IntN(3) == 0:
			all = append(all, &job{due: rnd.IntN(100)})
			q.Set(all[n])
		case rnd.IntN(2) == 0:
			j := all[rnd.IntN(n)]
			j.due = rnd.IntN(100)
			q.Set(j)
		default:
			i := rnd.IntN(n)
			j := all[i]
			all = slices.Delete(all, i, i+1)
			q.Remove(j)
			if q.Remove(j); j.Queued() {
				t.Fatal("a job that was removed is in the queue")
			}
		}
		if q.Len() != len(all) {
			t.Fatalf("%d jobs, want %d", q.Len(), len(all))
		}
		if len(all) > 0 {
			if want := slices.MinFunc(all, func(a, b *job) int { return a.due - b.due }); q.First().due != want.due {
				t.Fatalf("the first is due at %d, want %d", q.First().due, want.due)
			}
		}
	}
}
