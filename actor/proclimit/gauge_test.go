package proclimit

import (
	"runtime"
	"runtime/debug"
	"testing"
	"testing/synctest"
	"time"
)

func TestGaugeFollowsTheHeap(t *testing.T) {
	var g Gauge
	for _, step := range []struct {
		live, limit uint64
		backlog     int
	}{
		{1 << 40, 0, 0}, {74, 100, 0}, {75, 100, 128}, {70, 100, 128}, {69, 100, 0}, {74, 100, 0},
		{95, 100, 25}, {100, 100, 1}, {300, 100, 1}, {0, 100, 0},
	} {
		g.Set(step.live, step.limit)
		if got := g.backlogLimit(); got != step.backlog || g.Full() != (got > 0) {
			t.Errorf("at %d of %d: got a backlog of %d and full %t, want %d", step.live, step.limit, got, g.Full(), step.backlog)
		}
		if g.Refuses(0) || g.Refuses(128) != g.Full() {
			t.Errorf("at %d of %d: only a receiver with a backlog may refuse, and only if the gauge is full", step.live, step.limit)
		}
	}
}

func TestProcessGaugeFillsAndClearsByItself(t *testing.T) {
	defer debug.SetMemoryLimit(debug.SetMemoryLimit(64 << 20))
	g := Memory()
	await := func(full bool, meanwhile func()) {
		t.Helper()
		for end := time.Now().Add(time.Minute); g.Full() != full; time.Sleep(10 * time.Millisecond) {
			if meanwhile(); time.Now().After(end) {
				t.Fatalf("got full %t, want %t", !full, full)
			}
		}
	}
	held := make([]byte, 52<<20)
	await(true, runtime.GC)
	synctest.Test(t, func(t *testing.T) {
		if first, second := Memory(), Memory(); first.Full() || first == second {
			t.Error("a system in virtual time shares a gauge")
		}
	})
	runtime.KeepAlive(held)
	await(false, func() {})
}

func TestDefaultLimitBecomesTheSoftLimitOnlyForALargeHeap(t *testing.T) {
	const none = 1<<63 - 1
	defer debug.SetMemoryLimit(debug.SetMemoryLimit(none))
	defer debug.SetGCPercent(debug.SetGCPercent(100))
	w := &watcher{defaultLimit: 256 << 20}
	runtime.GC()
	w.measure()
	if _, limit := w.gauge.Reading(); limit != w.defaultLimit || debug.SetMemoryLimit(-1) != none {
		t.Errorf("small heap: got the limit %d and the soft limit %d, want %d and none", limit, debug.SetMemoryLimit(-1), w.defaultLimit)
	}
	held := make([]byte, 80<<20)
	runtime.GC()
	w.measure()
	if got := debug.SetMemoryLimit(-1); got != 256<<20 || w.gauge.Full() {
		t.Errorf("large heap: got the soft limit %d and full %t, want %d and false", got, w.gauge.Full(), 256<<20)
	}
	runtime.KeepAlive(held)
}
