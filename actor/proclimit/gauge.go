package proclimit

import (
	"sync"
	"sync/atomic"
)

const (
	// A gauge is full from fullPercent of the limit until the heap falls below clearPercent. The rest is for
	// the garbage collector, and for what is accepted before the next collection.
	fullPercent, clearPercent = 75, 70
	// roomPercent is how far states that move from other nodes may fill the heap. Refusing those may lose them.
	roomPercent = 90
	// longestBacklog is the result of [Gauge.backlogLimit] at fullPercent.
	longestBacklog = 128
)

// Gauge compares a live heap with its limit. The zero Gauge has no limit. It is safe for concurrent use.
type Gauge struct {
	maxBacklog atomic.Int32
	watcher    *watcher // nil unless it is the gauge of the process

	mu          sync.Mutex
	live, limit uint64
}

// Full reports whether the heap is near the limit. It costs one atomic load.
func (g *Gauge) Full() bool { return g.maxBacklog.Load() != 0 }

// backlogLimit returns how many messages may wait for a receiver while the gauge is full, and otherwise 0.
// It falls to 1 as the heap approaches the limit, because a few large messages can fill the rest.
func (g *Gauge) backlogLimit() int { return int(g.maxBacklog.Load()) }

// Refuses reports whether a receiver for which so many messages wait must refuse another.
func (g *Gauge) Refuses(waiting int) bool {
	n := g.backlogLimit()
	return n != 0 && waiting >= n
}

// Reading returns the last values given to [Gauge.Set], in bytes.
func (g *Gauge) Reading() (live, limit uint64) {
	g.mu.Lock()
	defer g.mu.Unlock()
	return g.live, g.limit
}

// Refresh collects garbage if the heap has grown noticeably since the last collection, so that the reading is
// current. Those collections take at most a tenth of the time.
func (g *Gauge) Refresh() {
	if g.watcher != nil {
		g.watcher.refresh()
	}
}

// Room returns how many bytes the heap can take over from other nodes. It is 0 if there is no limit.
func (g *Gauge) Room() uint64 {
	live, limit := g.Reading()
	most := uint64(float64(limit) * roomPercent / 100)
	return most - min(live, most)
}

// Set records a measurement, in bytes. A limit of 0 means none. Tests call it on the gauge of a system that
// runs in virtual time.
func (g *Gauge) Set(live, limit uint64) {
	g.mu.Lock()
	defer g.mu.Unlock()
	g.live, g.limit = live, limit
	percent := 100 * float64(live) / float64(max(limit, 1))
	if limit == 0 || percent < clearPercent || percent < fullPercent && !g.Full() {
		g.maxBacklog.Store(0)
		return
	}
	free := (100 - percent) / (100 - fullPercent)
	g.maxBacklog.Store(int32(max(1, min(free, 1)*longestBacklog)))
}
