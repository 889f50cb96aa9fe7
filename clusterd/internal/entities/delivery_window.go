package entities

import (
	"sync"
	"time"

	"github.com/pando-go/pando/clusterd/internal/entities/durablepb"
	"github.com/pando-go/pando/clusterd/internal/entities/shardstate"
)

// This file is the flow control of sends. A shard may have a million receivers. If it sent to all
// at once, other messages would queue behind these sends, and then behind their repetitions.
//
// So the shards of a node share a window for the packets that are not answered yet. A shard may
// always use its equal share. Silent receivers must not close the window for good, so it opens anew
// in each period.
const (
	windowBytes  = 2 << 20
	windowPeriod = 2 * time.Second
)

// There are three windows, so that silent receivers do not delay those that answer.
const (
	firstTries = iota
	retries
	probes // of receivers that have no primary, or have not taken a message after many tries
	windows
)

// usage is what a node, a shard or a receiver uses of a window.
type usage struct {
	period int64
	bytes  int
}

// in returns the bytes that count in a period.
func (u *usage) in(period int64) int {
	if u.period < period {
		return 0
	}
	return u.bytes
}

// add ignores the bytes of a past period.
func (u *usage) add(period int64, bytes int) {
	if period >= u.period {
		*u = usage{period, u.in(period) + bytes}
	}
}

// nodeWindows is what all shard actors use. Any goroutine.
type nodeWindows struct {
	mu   sync.Mutex
	used [windows]usage
}

func (sa *shardActor) periodOf(t time.Time) int64 { return int64(t.Sub(sa.rt.base) / windowPeriod) }

func (sa *shardActor) nextPeriod(t time.Time) time.Time {
	return sa.rt.base.Add(time.Duration(sa.periodOf(t)+1) * windowPeriod)
}

// isOpen reports whether the shard actor may send another packet in a window.
func (sa *shardActor) isOpen(window int, now time.Time) bool {
	period, node := sa.periodOf(now), &sa.rt.windows
	node.mu.Lock()
	defer node.mu.Unlock()
	return sa.deliveries.used[window].in(period) < windowBytes/sa.rt.cfg.Shards || node.used[window].in(period) < windowBytes
}

// packetCost returns what a packet takes of a window.
func packetCost(sends []*durablepb.Send) int {
	cost := itemCost
	for _, s := range sends {
		cost += shardstate.SendSize(s)
	}
	return cost
}

// useWindow counts bytes for a receiver, its sender's shard and the node.
func (sa *shardActor) useWindow(p *destination, window int, period int64, bytes int) {
	p.used[window].add(period, bytes)
	sa.deliveries.used[window].add(period, bytes)
	node := &sa.rt.windows
	node.mu.Lock()
	defer node.mu.Unlock()
	node.used[window].add(period, bytes)
}

// releaseWindows frees what a receiver uses, once it has answered.
func (sa *shardActor) releaseWindows(p *destination) {
	for window, u := range p.used {
		if u.bytes > 0 {
			sa.useWindow(p, window, u.period, -u.bytes)
		}
	}
}
