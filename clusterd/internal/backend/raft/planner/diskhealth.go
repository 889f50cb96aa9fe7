package planner

import (
	"slices"
	"time"
)

// diskTable holds the reports of the hosts whose disks were recently full or slow, by store.
type diskTable map[uint64]*diskHistory

// DiskProblem describes what is wrong with a disk. The zero value means that it is healthy.
type DiskProblem struct {
	Full bool
	Slow time.Duration // the write latency, or 0 if it is below MinReportedLatency
}

// diskHistory is the planner's record of a disk that was reported as full or slow.
type diskHistory struct {
	DiskProblem
	reportedAt time.Time
	avoided    bool
	slowSince  time.Time     // when it became slower than the others, or zero if it is not
	since      time.Time     // when it was last worse than the others
	cooldown   time.Duration // how long it must be healthy before it gets primaries again
}

const (
	HealthReportInterval = 10 * time.Second // how often a host repeats the report of a disk problem
	healthStale          = 3 * HealthReportInterval
	minCooldown          = time.Minute // the cooldown doubles each time the problem returns
	maxCooldown          = time.Hour
	slowFactor           = 4 // a slow disk loses its primaries at this multiple of the median latency
	healthRetention      = 2 * maxCooldown

	// slowWrite is the latency at which a disk counts as slow. A good disk takes a few
	// milliseconds, a spinning or remote one some tens.
	slowWrite = 200 * time.Millisecond
	// MinReportedLatency is the lowest latency that hosts report. It is below slowWrite, because the
	// planner needs the latencies of the other disks to tell whether one is slowFactor times as slow.
	MinReportedLatency = slowWrite / slowFactor
	// slowFor is how long a disk must be slower than the others before it is avoided. Heavy load slows all
	// disks, but their reports arrive one at a time.
	slowFor = 5 * time.Second
)

// RecordDisk notes a host's report about its disk.
func (p *Planner) RecordDisk(now time.Time, id uint64, a DiskProblem) {
	h := p.disks
	w := h[id]
	if w == nil {
		w = &diskHistory{cooldown: minCooldown}
		h[id] = w
	}
	w.DiskProblem, w.reportedAt = a, now
}

// avoided reports which of the given stores should have no primaries: those that are much slower than the
// median, and full ones if fewer than half are full.
func (h diskTable) avoided(now time.Time, ids []uint64) map[uint64]bool {
	var latencies []time.Duration
	fullOnes := 0
	for _, id := range ids {
		a := h.problemOf(now, id)
		latencies = append(latencies, a.Slow)
		if a.Full {
			fullOnes++
		}
	}
	slices.Sort(latencies)
	out := map[uint64]bool{}
	for _, id := range ids {
		w := h[id]
		if w == nil {
			continue
		}
		a := h.problemOf(now, id)
		usual := latencies[(len(latencies)-1)/2]
		worse := w.staysSlow(now, a.Slow, usual) || a.Full && 2*fullOnes < len(ids)
		out[id] = w.shouldAvoid(now, worse)
		if !out[id] && a == (DiskProblem{}) && now.Sub(w.since) > healthRetention {
			delete(h, id)
		}
	}
	return out
}

// problemOf returns a store's latest reported problem, or the zero value if that report is stale.
func (h diskTable) problemOf(now time.Time, id uint64) DiskProblem {
	if w := h[id]; w != nil && now.Sub(w.reportedAt) < healthStale {
		return w.DiskProblem
	}
	return DiskProblem{}
}

// staysSlow reports whether a disk has been slow, and much slower than most, for slowFor.
func (w *diskHistory) staysSlow(now time.Time, latency, usual time.Duration) bool {
	if !IsSlow(latency, w.avoided) || latency < slowFactor*usual {
		w.slowSince = time.Time{}
		return false
	}
	if w.slowSince.IsZero() {
		w.slowSince = now
	}
	return now.Sub(w.slowSince) >= slowFor
}

// shouldAvoid reports whether a disk is to have no primaries. Each relapse doubles its cooldown, so that
// primaries do not flap.
func (w *diskHistory) shouldAvoid(now time.Time, worse bool) bool {
	switch {
	case worse:
		if !w.avoided && !w.since.IsZero() {
			w.cooldown = min(2*w.cooldown, maxCooldown)
		}
		w.avoided, w.since = true, now
	case w.avoided && now.Sub(w.since) >= w.cooldown:
		w.avoided = false
	}
	return w.avoided
}

// IsSlow reports whether a disk counts as slow. A disk that was slow recovers only below half of the
// threshold.
func IsSlow(latency time.Duration, wasSlow bool) bool {
	return latency >= slowWrite || wasSlow && latency >= slowWrite/2
}
