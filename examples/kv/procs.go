package main

import (
	"context"
	"log/slog"
	"os"
	"runtime"
	"time"

	"github.com/pando-go/pando/examples/internal/cputime"
)

// A write passes a dozen goroutines. While Go has an idle processor, each hand-over may wake a
// thread, which costs more than the work handed over. So a node runs on one processor while that
// suffices, and on all otherwise. bench/README.md has the gain and the price.

const (
	loadEvery = 100 * time.Millisecond // between samples of the process's CPU time
	highLoad  = 0.8                    // of one processor: a sample above it scales up
	lowLoad   = 0.6                    // calmSamples below it in a row scale down
	// calmSamples keeps changes rare, since each stops all goroutines for a moment.
	calmSamples = 10
)

// procScaler decides between one processor and all. The zero value is at one.
type procScaler struct {
	hold int // low samples that are missing to scale down
}

// observe takes a sample of the load, in processors, and reports whether all are needed.
func (s *procScaler) observe(load float64) (all bool) {
	if load > highLoad || load > lowLoad && s.hold > 0 {
		s.hold = calmSamples
	} else {
		s.hold = max(s.hold-1, 0)
	}
	return s.hold > 0
}

// scalesProcs reports whether the node may set GOMAXPROCS. One with a directory does not: a
// goroutine that waits for a page of the mapped file keeps its processor, and shows no load.
func (cfg nodeConfig) scalesProcs() bool {
	return cfg.dir == "" && os.Getenv("GOMAXPROCS") == "" && cputime.Used() > 0
}

// scaleProcs makes GOMAXPROCS follow the load until ctx ends. used returns the CPU time so far.
// Call it after the node has started, whose pools take their sizes from GOMAXPROCS.
func scaleProcs(ctx context.Context, used func() time.Duration, log *slog.Logger) {
	runtime.GOMAXPROCS(1)
	defer runtime.SetDefaultGOMAXPROCS()
	tick := time.NewTicker(loadEvery)
	defer tick.Stop()
	var scaler procScaler
	for all := false; ; {
		since, before := time.Now(), used()
		select {
		case <-ctx.Done():
			return
		case <-tick.C:
		}
		load := float64(used()-before) / float64(max(time.Since(since), loadEvery))
		if scaler.observe(load) == all {
			continue
		}
		if all = !all; all {
			runtime.SetDefaultGOMAXPROCS()
		} else {
			runtime.GOMAXPROCS(1)
		}
		log.Debug("GOMAXPROCS follows the load", "processors", runtime.GOMAXPROCS(0), "load", load)
	}
}
