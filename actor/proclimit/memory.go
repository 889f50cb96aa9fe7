package proclimit

import (
	"io/fs"
	"math"
	"os"
	"runtime"
	"runtime/debug"
	"runtime/metrics"
	"sync"
	"time"
)

// Memory returns the gauge of this process, which is updated after each garbage collection and once a second. In a
// testing/synctest bubble it returns a new Gauge instead, so that no test depends on the heap of others.
func Memory() *Gauge {
	if now := time.Now(); now == now.Round(0) { // only a bubble's clock has no monotonic reading
		return new(Gauge)
	}
	return processGauge()
}

var processGauge = sync.OnceValue(func() *Gauge {
	w := &watcher{root: os.DirFS("/")}
	w.gauge.watcher = w
	w.poll(0)
	w.collected()
	return &w.gauge
})

const (
	// pollInterval is how often a watcher reads the size of the container, which may change at any time.
	pollInterval = time.Second
	// A process may use defaultPercent of its container, and with GOMEMLIMIT up to maxPercent.
	defaultPercent, maxPercent = 90, 95
)

// watcher updates a gauge for the rest of the process's life. It has no goroutine between its runs.
type watcher struct {
	gauge Gauge
	root  fs.FS

	refreshMu   sync.Mutex
	nextRefresh time.Time // when refresh may collect again

	mu         sync.Mutex // keeps an older measurement from replacing a newer one
	size       uint64     // of the container or machine; 0 if it is unknown
	foreign    uint64     // anonymous memory that the Go runtime does not own, such as that of C code
	configured uint64     // the soft limit that GOMEMLIMIT or the program has set; math.MaxInt64 if there is none
	soft       uint64     // the soft limit after the last measurement; any other value is the program's
}

// collected runs after a garbage collection, and arranges to run after the next one.
func (w *watcher) collected() {
	runtime.AddCleanup(new(*byte), (*watcher).collected, w) // an object with a pointer is never batched with others
	w.measure()
}

// poll reads the container's figures, and arranges to run again. before is the number of collections at its last run.
//
// It forces a collection while the gauge is full, because a process that refuses its work may allocate too little to
// notice that memory is free again. Those take at most a tenth of the time.
func (w *watcher) poll(before uint64) {
	w.readMachine()
	pause, collections := pollInterval, w.measure()
	if w.gauge.Full() && collections == before {
		start := time.Now()
		runtime.GC()
		pause, collections = max(pause, 10*time.Since(start)), w.measure()
	}
	time.AfterFunc(pause, func() { w.poll(collections) })
}

// refresh implements [Gauge.Refresh].
func (w *watcher) refresh() {
	w.refreshMu.Lock()
	defer w.refreshMu.Unlock()
	_, limit := w.gauge.Reading()
	if u, start := readUsage(), time.Now(); limit > 0 && u.allocated > u.live+limit/20 && start.After(w.nextRefresh) {
		runtime.GC()
		w.nextRefresh = start.Add(10 * time.Since(start))
	}
	w.measure()
}

func (w *watcher) readMachine() {
	// The runtime may map or release memory meanwhile, which must not count as foreign.
	before := readUsage().total
	used, size := Machine(w.root)
	owned := max(before, readUsage().total)
	w.mu.Lock()
	defer w.mu.Unlock()
	w.size, w.foreign = size, used-min(owned, used)
}

// measure updates the gauge and the runtime's soft limit, and returns the number of collections so far.
func (w *watcher) measure() (collections uint64) {
	w.mu.Lock()
	defer w.mu.Unlock()
	u := readUsage()
	if u.softLimit != w.soft {
		w.configured, w.soft = u.softLimit, u.softLimit
	}
	limit := w.runtimeLimit()
	// A small process keeps its setting. The heap may double before this runs again.
	if limit != w.soft && (w.soft != w.configured || u.goal+u.overhead > limit/2) {
		debug.SetMemoryLimit(int64(limit))
		w.soft = limit
	}
	if limit == math.MaxInt64 {
		w.gauge.Set(u.live, 0)
	} else {
		w.gauge.Set(u.live, remainder(limit, u.overhead))
	}
	return u.collections
}

// runtimeLimit returns how much memory the Go runtime may use. Callers hold the lock.
func (w *watcher) runtimeLimit() uint64 {
	switch {
	case w.size == 0:
		return w.configured
	case w.configured == math.MaxInt64:
		return remainder(w.size/100*defaultPercent, w.foreign)
	}
	return min(w.configured, remainder(w.size/100*maxPercent, w.foreign))
}

// remainder returns what others leave of a limit, but at least a tenth. Below that, the collector would run all the
// time, and refusing work would free next to nothing.
func remainder(limit, others uint64) uint64 { return max(limit-min(others, limit), limit/10) }

// usage holds the Go runtime's figures. All but collections are in bytes.
type usage struct {
	live, goal  uint64 // of the heap
	allocated   uint64 // the heap's objects, including garbage
	overhead    uint64 // stacks and the runtime's own structures
	total       uint64 // what counts against the soft limit
	softLimit   uint64
	collections uint64
}

func readUsage() usage {
	var u usage
	var mapped, released, unused, free uint64
	targets := map[string]*uint64{
		"/gc/heap/live:bytes":                 &u.live,
		"/gc/heap/goal:bytes":                 &u.goal,
		"/gc/gomemlimit:bytes":                &u.softLimit,
		"/gc/cycles/total:gc-cycles":          &u.collections,
		"/memory/classes/total:bytes":         &mapped,
		"/memory/classes/heap/released:bytes": &released,
		"/memory/classes/heap/objects:bytes":  &u.allocated,
		"/memory/classes/heap/unused:bytes":   &unused,
		"/memory/classes/heap/free:bytes":     &free,
	}
	samples := make([]metrics.Sample, 0, len(targets))
	for name := range targets { // order: each sample has its name
		samples = append(samples, metrics.Sample{Name: name})
	}
	metrics.Read(samples)
	for _, s := range samples {
		*targets[s.Name] = s.Value.Uint64()
	}
	u.total = mapped - released
	u.overhead = u.total - u.allocated - unused - free
	return u
}
