package batcher

import (
	"context"
	"slices"
	"sync"
	"testing"
	"testing/synctest"
	"time"
)

// doubler takes a second for each batch of up to four numbers, and reports the size of each.
func doubler(workers int, sizes chan<- int) *Batcher[int, int] {
	return &Batcher[int, int]{Workers: workers, Fit: func([]Request[int, int]) int { return 4 }, Serve: func(ctx context.Context, batch []Request[int, int]) {
		sizes <- len(batch)
		select {
		case <-time.After(time.Second):
		case <-ctx.Done():
		}
		for _, r := range batch {
			r.Reply(2*r.In, ctx.Err())
		}
	}}
}

func TestBatches(t *testing.T) {
	const patient, impatient, brief = time.Hour, 1500 * time.Millisecond, 500 * time.Millisecond
	for name, c := range map[string]struct {
		workers  int
		timeouts []time.Duration
		sizes    []int
		took     time.Duration
	}{
		"requests gather while a batch is served": {1, slices.Repeat([]time.Duration{patient}, 7), []int{1, 4, 2}, 3 * time.Second},
		"workers get equal shares":                {2, slices.Repeat([]time.Duration{patient}, 5), []int{1, 1, 2, 1}, 2 * time.Second},
		"a cancelled request is not served":       {1, []time.Duration{patient, brief, patient}, []int{1, 1}, 2 * time.Second},
		"a batch outlives one of its callers":     {1, []time.Duration{patient, impatient, patient}, []int{1, 2}, 2 * time.Second},
		"a batch ends with its last caller":       {1, []time.Duration{brief, patient}, []int{1, 1}, brief + time.Second},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				sizes, began := make(chan int, len(c.timeouts)), time.Now()
				b := doubler(c.workers, sizes)
				var callers sync.WaitGroup
				for i, timeout := range c.timeouts {
					callers.Go(func() {
						ctx, cancel := context.WithTimeout(t.Context(), timeout)
						defer cancel()
						if got, err := b.Do(ctx, i); (err == nil) != (timeout == patient) || err == nil && got != 2*i {
							t.Errorf("request %d: got %d, %v", i, got, err)
						}
					})
					time.Sleep(time.Microsecond)
				}
				callers.Wait()
				var got []int
				for len(sizes) > 0 {
					got = append(got, <-sizes)
				}
				if took := time.Since(began).Round(time.Millisecond); !slices.Equal(got, c.sizes) || took != c.took {
					t.Errorf("got batches of %v in %v, want %v in %v", got, took, c.sizes, c.took)
				}
			})
		})
	}
}
