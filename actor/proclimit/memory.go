package proclimit

import (
	"math"
	"os"
	"runtime"
	"runtime/debug"
	"runtime/metrics"
	"sync"
	"sync/atomic"
	"time"
)

// Memory returns the gauge of this process, which is updated after each garbage collection. In a
// testing/synctest bubble it returns a new Gauge instead, so that no test depends on the heap of others.
func Memory() *Gauge {
	if now := time.Now(); now == now.Round(0) { // only a bubble's clock has no monotonic reading
		return new(Gauge)
	}
	return processGauge()
}

var processGauge = sync.OnceValue(func() *Gauge {
	_, size := Machine(os.DirFS("/"))
	w := &watcher{defaultLimit: size / 10 * 9}
	w.collected()
	return &w.gauge
})

// watcher updates a gauge for the rest of the process's life. It has a goroutine only while that is full.
type watcher struct {
	gauge        Gauge
	defaultLimit uint64 // applies without GOMEMLIMIT; 0 if it is unknown

	mu         sync.Mutex // keeps an older measurement from replacing a newer one
	collecting atomic.Bool
}

// collected runs after a garbage collection, and arranges to run after the next one.
func (w *watcher) collected() {
	runtime.AddCleanup(new(*byte), (*watcher).collected, w) // an object with a pointer is never batched with others
	w.measure()
	if w.gauge.Full() && !w.collecting.Swap(true) {
		go w.collectWhileFull()
	}
}

// measure updates the gauge, and returns the number of collections so far.
func (w *watcher) measure() (collections uint64) {
	w.mu.Lock()
	defer w.mu.Unlock()
	s := []metrics.Sample{
		{Name: "/gc/heap/live:bytes"}, {Name: "/gc/heap/goal:bytes"}, {Name: "/gc/gomemlimit:bytes"}, {Name: "/gc/cycles/total:gc-cycles"},
	}
	metrics.Read(s)
	live, goal, limit := s[0].Value.Uint64(), s[1].Value.Uint64(), s[2].Value.Uint64()
	if limit == math.MaxInt64 {
		limit = w.defaultLimit
		if limit > 0 && goal > limit/2 { // the heap may double before this runs again
			debug.SetMemoryLimit(int64(limit))
		}
	}
	w.gauge.Set(live, limit)
	return s[3].Value.Uint64()
}

// collectWhileFull forces collections, because a process that refuses its work may allocate too little to
// notice that memory is free again. They take at most a tenth of the time.
func (w *watcher) collectWhileFull() {
	defer w.collecting.Store(false)
	for pause := time.Second; w.gauge.Full(); {
		before := w.measure()
		time.Sleep(pause)
		if w.measure() == before {
			start := time.Now()
			runtime.GC()
			pause = max(time.Second, 10*time.Since(start))
			w.measure()
		}
	}
}
