//go:build linux

package main

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"log"
	"os/exec"
	"slices"
	"strings"

	"github.com/pando-go/pando/examples/bench/durablebench/internal/workload"
)

// compare runs each load on all systems in interleaved rounds, and prints a Markdown table.
func compare(ctx context.Context, o *options, out io.Writer) error {
	var systems []*system
	for _, sp := range o.systems {
		s, err := start(ctx, o, sp)
		if o.skipMissing && errors.Is(err, exec.ErrNotFound) {
			log.Printf("skipped: %v", err)
			continue
		} else if err != nil {
			return err
		}
		defer s.stop()
		systems = append(systems, s)
		if !sp.isApplication() {
			if _, err := s.fill(ctx); err != nil {
				return err
			}
		}
	}
	if o.systems[0].isApplication() {
		fmt.Fprintf(out, "%d counters", o.entities)
	} else {
		fmt.Fprintf(out, "%d entities of %d bytes", o.entities, o.size)
	}
	fmt.Fprintf(out, ", medians of %d × %v.\n\n", o.rounds, o.duration)
	fmt.Fprintln(out, "| load | system | ops/s [lowest–highest] | ratio | p50 ms | p99 ms | max ms | server CPU µs | caller CPU µs | allocations | disk bytes | flushes | failed |")
	fmt.Fprintln(out, "|---|---|"+strings.Repeat("---:|", 11))
	for _, l := range o.loads {
		able := slices.DeleteFunc(slices.Clone(systems), func(s *system) bool { return !workload.Supports(s.spec.name, l.op) })
		if err := compareLoad(ctx, o, l, able, out); err != nil {
			return err
		}
	}
	for _, s := range systems {
		if p, ok := s.client.(*pando); ok && o.restart && s.spec.store != "memory" {
			fmt.Fprintf(out, "\n%s\n  %s\n", s.spec, s.footprint())
			if err := p.measureRestart(ctx, out); err != nil {
				return err
			}
			s.kill()
		}
	}
	return nil
}

func compareLoad(ctx context.Context, o *options, l load, systems []*system, out io.Writer) error {
	results := make([][]result, len(systems))
	for round := range o.warmup + o.rounds {
		for turn := range systems {
			i := (turn + round) % len(systems)
			if s := systems[i]; o.restart && s.spec.isPando() && l == o.loads[0] && round == o.warmup {
				log.Printf("%s after the fill and the warm-up: %s", s.spec, s.footprint())
				if err := s.resetPeak(); err != nil {
					log.Printf("the peak memory will include the fill: %v", err)
				}
			}
			r, err := takeTurn(ctx, systems[i], l)
			if err := cmp.Or(ctx.Err(), systems[i].checkServers(), err); err != nil {
				return fmt.Errorf("%s, %v: %w", systems[i].spec, l, err)
			}
			results[i] = append(results[i], r)
		}
	}
	for i, s := range systems {
		printRow(out, l, s.spec, results[i][o.warmup:], results[0][o.warmup:])
	}
	return nil
}

func takeTurn(ctx context.Context, s *system, l load) (result, error) {
	if s.spec.isApplication() {
		return measureApplication(ctx, s, l)
	}
	return s.measure(ctx, l), nil
}

// printRow prints medians over the rounds, except for the maximum latency and the total of failures.
func printRow(out io.Writer, l load, name spec, rs, first []result) {
	sorted := func(of func(round int) float64) []float64 {
		values := make([]float64, len(rs))
		for i := range rs {
			values[i] = of(i)
		}
		slices.Sort(values)
		return values
	}
	median := func(of func(round int) float64) float64 { return sorted(of)[len(rs)/2] }
	rates := sorted(func(i int) float64 { return rs[i].rate })
	worst, failed := 0.0, 0
	for _, r := range rs {
		worst, failed = max(worst, r.worst), failed+r.failed
	}
	fmt.Fprintf(out, "| %v | %s | %.0f [%.0f–%.0f] | %.2f | %.2f | %.1f | %.0f | %.0f | %.0f | %.0f | %.0f | %.2f | %d |\n",
		l, name, rates[len(rs)/2], rates[0], rates[len(rs)-1],
		median(func(i int) float64 { return rs[i].rate / first[i].rate }),
		median(func(i int) float64 { return rs[i].p50 }),
		median(func(i int) float64 { return rs[i].p99 }), worst,
		median(func(i int) float64 { return rs[i].serverCPU }),
		median(func(i int) float64 { return rs[i].callerCPU }),
		median(func(i int) float64 { return rs[i].allocations }),
		median(func(i int) float64 { return rs[i].diskBytes }),
		median(func(i int) float64 { return rs[i].flushes }), failed)
}
