package main

import (
	"context"
	"log/slog"
	"runtime"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"
)

func TestProcsFollowTheLoad(t *testing.T) {
	defer runtime.GOMAXPROCS(runtime.GOMAXPROCS(0))
	runtime.SetDefaultGOMAXPROCS()
	all := runtime.GOMAXPROCS(0)
	synctest.Test(t, func(t *testing.T) {
		var used atomic.Int64
		ctx, stop := context.WithCancel(t.Context())
		go scaleProcs(ctx, func() time.Duration { return time.Duration(used.Load()) }, slog.New(slog.DiscardHandler))
		synctest.Wait()
		for i, step := range []struct {
			load          float64
			samples, want int
		}{
			{0.7, 3 * calmSamples, 1},
			{0.9, 1, all},
			{0.7, 3 * calmSamples, all},
			{0.1, calmSamples - 1, all},
			{3, 1, all},
			{0.1, calmSamples - 1, all},
			{0.1, 1, 1},
		} {
			for range step.samples {
				used.Add(int64(step.load * float64(loadEvery)))
				time.Sleep(loadEvery)
				if synctest.Wait(); runtime.GOMAXPROCS(0) != step.want {
					t.Errorf("step %d: %d processors, want %d", i, runtime.GOMAXPROCS(0), step.want)
				}
			}
		}
		stop()
		if synctest.Wait(); runtime.GOMAXPROCS(0) != all {
			t.Errorf("%d processors at the end, want %d", runtime.GOMAXPROCS(0), all)
		}
	})
}

func TestProcsAreLeftAlone(t *testing.T) {
	if t.Setenv("GOMAXPROCS", ""); (nodeConfig{dir: "data"}).scalesProcs() {
		t.Error("a node with a directory sets GOMAXPROCS")
	}
	if t.Setenv("GOMAXPROCS", "4"); (nodeConfig{}).scalesProcs() {
		t.Error("a node overrides $GOMAXPROCS")
	}
}
