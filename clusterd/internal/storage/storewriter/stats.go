package storewriter

import (
	"slices"
	"time"

	"github.com/pando-go/pando/clusterd/store"
)

// Stats is one measurement of a store.
type Stats struct {
	// Space is the used and free space. It is valid only if SpaceKnown is set.
	Space store.Space
	// SpaceKnown is false if the store is not a [store.SpaceReporter] or has failed to report.
	SpaceKnown bool
	// Latency is the median duration of the last five successful writes, so a single slow write does
	// not affect it.
	Latency time.Duration
	// Full reports that a write is waiting for space.
	Full bool
}

const latencySamples = 5

// meter records the outcome of recent writes.
type meter struct {
	latencies [latencySamples]time.Duration // a ring buffer
	writes    int
	full      bool
}

func (m *meter) recordWrite(took time.Duration) {
	m.latencies[m.writes%latencySamples] = took
	m.writes++
	m.full = false
}

func (m *meter) medianLatency() time.Duration {
	sorted := m.latencies
	slices.Sort(sorted[:])
	return sorted[latencySamples/2]
}

// measure passes a new measurement to Config.OnStats.
func (w *Writer) measure() {
	if w.cfg.OnStats == nil {
		return
	}
	stats := Stats{Latency: w.meter.medianLatency(), Full: w.meter.full}
	if r, ok := w.cfg.Store.(store.SpaceReporter); ok {
		space, err := r.Space()
		stats.Space, stats.SpaceKnown = space, err == nil // the next write reports the fault
	}
	w.cfg.OnStats(stats)
}

// HangTimeout is how long a write may take before [Writer.Stuck] reports it. It is generous because a
// busy disk can be slow, and the disks of the other nodes are then usually slow too.
const HangTimeout = 10 * time.Second

// Elapsed returns how long the current write has taken, including its retries. ok is false if the
// writer is idle.
func (w *Writer) Elapsed() (d time.Duration, ok bool) {
	started := w.startedAt.Load()
	if started == nil {
		return 0, false
	}
	return time.Since(*started), true
}

// Fault returns the latest error of the current write, or nil if that write has not failed.
func (w *Writer) Fault() error {
	if err := w.fault.Load(); err != nil {
		return *err
	}
	return nil
}

// Stuck reports whether the current write has failed and taken at least failingFor, or has taken
// [HangTimeout].
func (w *Writer) Stuck(failingFor time.Duration) bool {
	d, ok := w.Elapsed()
	return ok && (d >= HangTimeout || d >= failingFor && w.Fault() != nil)
}
