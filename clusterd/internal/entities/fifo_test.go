package entities

import "testing"

func TestFIFOKeepsOnlySmallArrays(t *testing.T) {
	for burst := range 70 {
		var q fifo[int]
		for i := range burst {
			q.push(i)
		}
		end := q[cap(q)-min(cap(q), 1) : cap(q)]
		for want := range burst {
			if got := q.pop(); got != want {
				t.Fatalf("burst of %d: got %d, want %d", burst, got, want)
			}
		}
		if burst > smallQueue && cap(q) > 0 && &q[:cap(q)][cap(q)-1] == &end[0] {
			t.Errorf("the queue keeps the array of a burst of %d", burst)
		}
		if got := testing.AllocsPerRun(10, func() { q.push(1); q.pop() }); got != 0 {
			t.Errorf("after a burst of %d, one item takes %v allocations, want 0", burst, got)
		}
	}
}
