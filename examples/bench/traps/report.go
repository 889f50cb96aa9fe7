package main

import (
	"context"
	"fmt"
	"io"
	"math/rand/v2"
	"os"
	"slices"
	"sync"
	"text/tabwriter"
	"time"
)

// runAll runs each trap repeats times and adds the results to t. It continues after a failure and
// reports all failures.
func runAll(ctx context.Context, chosen []trap, repeats, parallel int, seed uint64, t *table) error {
	type job struct{ trap, repeat int }
	jobs := make(chan job)
	var (
		workers sync.WaitGroup
		mu      sync.Mutex // held for t and faults
		faults  []error
	)
	for range parallel {
		workers.Go(func() {
			for j := range jobs {
				// By its place among all traps, so that -only repeats the tries of a whole run.
				place := slices.IndexFunc(traps, func(t trap) bool { return t.name == chosen[j.trap].name })
				rng := rand.New(rand.NewPCG(seed, uint64(len(traps)*j.repeat+place)))
				r, err := chosen[j.trap].run(ctx, rng, j.repeat)
				mu.Lock()
				if err != nil {
					faults = append(faults, err)
					fmt.Fprintln(os.Stderr, err)
				} else {
					t.results = append(t.results, r)
				}
				mu.Unlock()
			}
		})
	}
	for i := range repeats {
		for k := range chosen {
			if ctx.Err() == nil {
				jobs <- job{k, i}
			}
		}
	}
	close(jobs)
	workers.Wait()
	if len(faults) > 0 {
		return fmt.Errorf("%d of %d runs failed", len(faults), repeats*len(chosen))
	}
	return ctx.Err()
}

// table holds the results of all trials.
type table struct{ results []result }

// print writes a line for each trap.
func (t *table) print(w io.Writer) {
	tw := tabwriter.NewWriter(w, 0, 0, 2, ' ', tabwriter.AlignRight)
	defer tw.Flush()
	fmt.Fprintln(tw, "\ttries\tone cluster\ttwo reported\t>1 formed\tmedian s\tworst s\t")
	for k := range traps {
		row := &traps[k]
		var took []time.Duration
		ends, healed, tries := map[outcome]int{}, 0, 0
		for _, r := range t.results {
			if r.trap.name != row.name {
				continue
			}
			tries++
			ends[r.outcome]++
			if r.clusters > 1 {
				healed++
			}
			if r.outcome == oneCluster {
				took = append(took, r.took)
			}
		}
		if tries == 0 {
			continue
		}
		slices.Sort(took)
		median, worst := "-", "-"
		if n := len(took); n > 0 {
			median, worst = seconds(took[n/2]), seconds(took[n-1])
		}
		fmt.Fprintf(tw, "%s\t%d\t%d\t%d\t%d\t%s\t%s\t\n", row.about, tries, ends[oneCluster], ends[twoReported], healed, median, worst)
	}
}

func seconds(d time.Duration) string { return fmt.Sprintf("%.2f", d.Seconds()) }
