package main

import (
	"fmt"
	"io"
	"runtime"
	"strings"
	"sync"
	"time"

	"github.com/pando-go/pando/clusterd/internal/membership/sim"
)

// result is the outcome of one seed.
type result struct {
	seed    uint64
	outcome sim.Outcome
	err     error
}

// more reports whether to start another seed.
func (o options) more(runs int, elapsed time.Duration) bool {
	if o.length > 0 {
		return elapsed < o.length
	}
	return runs < o.runs
}

// runSeeds runs one seed after another, as many at a time as there are processors. Worlds share
// nothing, so each worker has its own.
func (o options) runSeeds(out io.Writer, cfg sim.Config) error {
	if o.length < 0 || !o.more(0, 0) {
		return fmt.Errorf("pandosim: -n %d -for %v, want at least one scenario and no negative time", o.runs, o.length)
	}
	began := time.Now()
	first := o.from
	if first == 0 {
		first = uint64(began.UnixNano())
	}
	seeds, results := make(chan uint64), make(chan result)
	var workers sync.WaitGroup
	for range runtime.GOMAXPROCS(0) {
		workers.Go(func() {
			for seed := range seeds {
				got, err := o.draw(seed).Run(cfg)
				results <- result{seed, got, err}
			}
		})
	}
	go func() {
		for i := 0; o.more(i, time.Since(began)); i++ {
			seeds <- first + uint64(i)
		}
		close(seeds)
		workers.Wait()
		close(results)
	}()
	t := tally{options: o, first: first, began: began, printedAt: began}
	for r := range results {
		t.count(out, cfg, r)
	}
	fmt.Fprintln(out, t.String())
	if t.failures > 0 {
		return errFailed
	}
	return nil
}

// tally adds up results.
type tally struct {
	options
	first            uint64    // the first seed
	began, printedAt time.Time // when the run began, and when progress was last printed
	runs, failures   int
	all              sim.Outcome
}

// progressInterval is how often a long run says how far it is.
const progressInterval = 15 * time.Second

// count takes one result, prints it if it is a failure, and says now and then
// how far the run is.
func (t *tally) count(out io.Writer, cfg sim.Config, r result) {
	t.runs++
	t.all.Events += r.outcome.Events
	t.all.Packets += r.outcome.Packets
	t.all.Time += r.outcome.Time
	if r.err != nil {
		t.failures++
		fmt.Fprintf(out, "seed %d: %s\n", r.seed, firstLine(r.err))
		if t.failures == 1 {
			t.printFailure(out, t.draw(r.seed), cfg, r.err)
		}
	}
	if time.Since(t.printedAt) >= progressInterval {
		t.printedAt = time.Now()
		fmt.Fprintf(out, "%s; %v to go\n", t, t.timeLeft().Round(time.Second))
	}
}

// timeLeft is how long the rest takes at the rate so far.
func (t *tally) timeLeft() time.Duration {
	took := time.Since(t.began)
	if t.length > 0 {
		return max(0, t.length-took)
	}
	return time.Duration(float64(took) / float64(t.runs) * float64(t.options.runs-t.runs))
}

// String summarizes the results so far.
func (t *tally) String() string {
	took := time.Since(t.began)
	return fmt.Sprintf("%d runs from seed %d, %d failed, %d events, %v simulated in %v: %.1f runs/s, %.0f events/s, %.0f times real time",
		t.runs, t.first, t.failures, t.all.Events, t.all.Time.Round(time.Second), took.Round(time.Millisecond),
		float64(t.runs)/took.Seconds(), float64(t.all.Events)/took.Seconds(), t.all.Time.Seconds()/took.Seconds())
}

func firstLine(err error) string {
	line, _, _ := strings.Cut(err.Error(), "\n")
	return line
}
