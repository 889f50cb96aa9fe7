package router

import (
	"math/bits"
	"sync/atomic"
	"time"
)

// durationBuckets is how many buckets [Durations] have: of up to 1 µs, 4 µs, 16 µs and so
// on to 17 s, and one for the rest.
const durationBuckets = 14

// Durations is a histogram of durations.
type Durations struct {
	buckets [durationBuckets]uint64
	sum     time.Duration
}

// Histogram returns the count, the sum and the cumulative buckets in Prometheus's form. The sum and
// the bounds are in seconds.
func (d Durations) Histogram() (count uint64, sum float64, upTo map[float64]uint64) {
	upTo = make(map[float64]uint64, durationBuckets-1)
	bound := time.Microsecond
	for i, n := range d.buckets {
		count += n
		if i < durationBuckets-1 {
			upTo[bound.Seconds()] = count
		}
		bound *= 4
	}
	return count, d.sum.Seconds(), upTo
}

// DurationRecorder collects Durations. It is safe for concurrent use.
type DurationRecorder struct {
	buckets [durationBuckets]atomic.Uint64
	sum     atomic.Int64
}

// Add records a duration.
func (w *DurationRecorder) Add(d time.Duration) {
	d = max(d, 0)
	i := 0
	if d > time.Microsecond { // 4^(i-1) µs < d <= 4^i µs
		i = (bits.Len64(uint64((d-1)/time.Microsecond)) + 1) / 2
	}
	w.buckets[min(i, durationBuckets-1)].Add(1)
	w.sum.Add(int64(d))
}

// Durations returns the histogram so far.
func (w *DurationRecorder) Durations() (d Durations) {
	for i := range w.buckets {
		d.buckets[i] = w.buckets[i].Load()
	}
	d.sum = time.Duration(w.sum.Load())
	return d
}

// Timing holds the durations of the sampled messages of one kind on this node.
type Timing struct {
	Kind     string
	Waiting  Durations // from arrival on this node until handling begins
	Handling Durations
}

// sampleMask is a variable so that a benchmark can disable sampling, by setting it to 0.
var sampleMask uint32 = 63

// Sampled reports whether the nth message is timed. The first one is, and then one in 64, because reading
// the clock for every message would be too slow.
func Sampled(nth uint32) bool { return nth&sampleMask == 1 }

// arrivalStamp precedes a sampled message in the mailbox. It is the arrival time, counted from
// processStart.
type arrivalStamp time.Duration

var processStart = time.Now()

func stampOf(came time.Time) arrivalStamp { return arrivalStamp(came.Sub(processStart)) }

// recordWait records how long the next message has waited, and has its handling timed.
func (e *entity) recordWait(m arrivalStamp) {
	e.queue.slot.host.waiting.Add(time.Since(processStart) - time.Duration(m))
	e.measureNext = true
}

// invokeTimed handles a message and notes how long that took.
func (e *entity) invokeTimed(msg any) {
	e.measureNext = false
	began := time.Now()
	e.cell.InvokeUserMessage(msg)
	e.queue.slot.host.handling.Add(time.Since(began))
}

// Timings returns the timings of the kinds that run here, sorted by name.
func (t *Tokens) Timings() (all []Timing) {
	for _, name := range t.Kinds() {
		k := t.kinds[name]
		all = append(all, Timing{name, k.waiting.Durations(), k.handling.Durations()})
	}
	return all
}
