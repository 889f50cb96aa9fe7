package durable

import (
	"slices"
	"time"

	"github.com/pando-go/pando/clusterd/sharding/durable/internal/durablepb"
	"github.com/pando-go/pando/clusterd/sharding/internal/multiraft"
)

// Each host reports to the coordinator when its disk is full or slow. Its primaries then move to
// healthier replicas, and come back once the disk has been healthy for a while.

// health is what a node knows of disks: of its own, and as the coordinator of all.
type health struct {
	local      diskStats
	reported   diskProblem // to the coordinator
	reportedTo uint64
	reportedAt time.Time
	disks      map[uint64]*diskHistory // by store
}

// diskProblem is what is wrong with a disk; zero: nothing.
type diskProblem struct {
	full bool
	slow time.Duration // what a write takes; 0 below minReportedLatency
}

// diskHistory is what is remembered of a disk that was full or slow.
type diskHistory struct {
	diskProblem
	reportedAt time.Time
	avoided    bool
	slowSince  time.Time     // since when it is slower than the others; zero = it is not
	since      time.Time     // when it was last worse than the others
	cooldown   time.Duration // how long it must be well before it gets primaries again
}

const (
	healthReportInterval = 10 * time.Second // a host whose disk is not well says so again
	healthStale          = 3 * healthReportInterval
	minCooldown          = time.Minute // it doubles with each relapse
	maxCooldown          = time.Hour
	slowFactor           = 4 // times the others: then primaries leave
	healthRetention      = 2 * maxCooldown

	// A disk that is not slow itself still tells whether another is slowFactor times as slow.
	minReportedLatency = slowWrite / slowFactor
	// slowFor is how long it must be so. Load slows all disks, but their reports come one by one.
	slowFor = 5 * time.Second
)

// publishDiskStats is called by the disk's goroutine.
func (sh *shell) publishDiskStats(g diskStats) {
	if was := sh.diskStats.Swap(&g); was == nil || !was.sameCondition(g) {
		sh.put(g)
	}
}

// handleDiskStats logs a change of the disk's condition and passes it to the groups.
func (sh *shell) handleDiskStats(now time.Time, g diskStats) {
	was, log := sh.health.local, sh.svc.log
	sh.health.local, sh.layout.diskFull = g, g.fullness == full
	switch attrs := []any{"used", g.space.Used, "free", g.space.Free}; {
	case g.fullness == was.fullness:
	case g.fullness == full:
		log.Error("the store's disk is full: what needs room is refused, reading and deleting go on", attrs...)
	case g.fullness == nearlyFull && was.fullness == hasSpace:
		log.Warn("the store's disk is nearly full", attrs...)
	default:
		log.Info("the store's disk has room again", attrs...)
	}
	switch {
	case g.slow > 0 && was.slow == 0:
		log.Warn("the store's disk is slow", "write", g.slow)
	case g.slow == 0 && was.slow > 0:
		log.Info("the store's disk is as fast as it should be again")
	}
	if room := g.forGroups(); room != was.forGroups() {
		sh.input(now, room)
	}
}

// forGroups is what the groups need to know.
func (g diskStats) forGroups() multiraft.Room {
	return multiraft.Room{Full: g.fullness == full, Critical: g.critical(), Unwritable: g.refuses, Pressure: g.pressure}
}

// freeSpace returns the values for multiraft.Receive. Snapshots under way count as written, since they
// reach the disk before what is admitted now.
func (sh *shell) freeSpace() (free, keep int64) {
	if stats := sh.diskStats.Load(); stats != nil && stats.reserve > 0 {
		return max(stats.space.Free-int64(sh.snapshots.bytes), 1), min(stats.reserve/4, nodeBudget)
	}
	return 0, 0
}

// manageSpace tells the disk how much room a snapshot needs. On a full disk it has the followers
// ask for smaller snapshots.
func (sh *shell) manageSpace(now time.Time) {
	stats, largest := sh.diskStats.Load(), 0
	if stats == nil {
		return
	}
	for i := range sh.locals {
		largest = max(largest, sh.locals[i].size)
	}
	sh.disk.largestShard.Store(int64(largest))
	sh.disk.borrowed.Add(-int64(sh.snapshots.ended[1]))
	sh.snapshots.ended = [2]int{0, sh.snapshots.ended[0]}
	if stats.fullness == full {
		free, _ := sh.freeSpace()
		sh.input(now, multiraft.Shrink{Budget: uint64(free / 2)})
	}
}

// reportHealth reports each change to the coordinator. It repeats a problem, since the message may be
// lost or the coordinator may change.
func (sh *shell) reportHealth(now time.Time) {
	h := &sh.health
	coordinator, ok := sh.membership.coordinator()
	a := diskProblem{full: h.local.fullness == full}
	if g := sh.diskStats.Load(); g != nil && g.writeLatency >= minReportedLatency {
		a.slow = g.writeLatency
	}
	if !ok || !sh.host || a == (diskProblem{}) && h.reported == a {
		return
	}
	same := a.full == h.reported.full && (a.slow-h.reported.slow).Abs() <= a.slow/4 && coordinator.id == h.reportedTo
	if same && now.Sub(h.reportedAt) < healthReportInterval {
		return
	}
	h.reported, h.reportedTo, h.reportedAt = a, coordinator.id, now
	if coordinator.id == sh.self {
		h.record(now, sh.self, a)
		return
	}
	sh.sendControl(coordinator.node, &durablepb.Packet{Body: &durablepb.Packet_Health{Health: &durablepb.Health{
		Full: a.full, WriteMicros: uint64(a.slow.Microseconds()),
	}}})
}

func (h *health) record(now time.Time, id uint64, a diskProblem) {
	if h.disks == nil {
		h.disks = map[uint64]*diskHistory{}
	}
	w := h.disks[id]
	if w == nil {
		w = &diskHistory{cooldown: minCooldown}
		h.disks[id] = w
	}
	w.diskProblem, w.reportedAt = a, now
}

// avoided returns the stores, of these, that should have no primaries: full ones, if few
// are, and those that are much slower than most.
func (h *health) avoided(now time.Time, ids []uint64) map[uint64]bool {
	var latencies []time.Duration
	fullOnes := 0
	for _, id := range ids {
		a := h.problemOf(now, id)
		latencies = append(latencies, a.slow)
		if a.full {
			fullOnes++
		}
	}
	slices.Sort(latencies)
	out := map[uint64]bool{}
	for _, id := range ids {
		w := h.disks[id]
		if w == nil {
			continue
		}
		a := h.problemOf(now, id)
		usual := latencies[(len(latencies)-1)/2]
		worse := w.staysSlow(now, a.slow, usual) || a.full && 2*fullOnes < len(ids)
		if out[id] = w.shouldAvoid(now, worse); !out[id] && a == (diskProblem{}) && now.Sub(w.since) > healthRetention {
			delete(h.disks, id)
		}
	}
	return out
}

// problemOf is what is wrong with a store, as far as it was heard recently.
func (h *health) problemOf(now time.Time, id uint64) diskProblem {
	if w := h.disks[id]; w != nil && now.Sub(w.reportedAt) < healthStale {
		return w.diskProblem
	}
	return diskProblem{}
}

// staysSlow reports whether a disk has been slow, and much slower than most, for slowFor.
func (w *diskHistory) staysSlow(now time.Time, latency, usual time.Duration) bool {
	if !isSlow(latency, w.avoided) || latency < slowFactor*usual {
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
