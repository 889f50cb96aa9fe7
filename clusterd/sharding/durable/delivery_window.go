package durable

import (
	"sync"
	"time"

	"github.com/pando-go/pando/clusterd/sharding/durable/internal/durablepb"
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

// nodeWindows is what all homes use. Any goroutine.
type nodeWindows struct {
	mu   sync.Mutex
	used [windows]usage
}

func (h *home) periodOf(t time.Time) int64 { return int64(t.Sub(h.svc.shell.base) / windowPeriod) }

func (h *home) nextPeriod(t time.Time) time.Time {
	return h.svc.shell.base.Add(time.Duration(h.periodOf(t)+1) * windowPeriod)
}

// isOpen reports whether the home may send another packet in a window.
func (h *home) isOpen(window int, now time.Time) bool {
	period, node := h.periodOf(now), &h.svc.windows
	node.mu.Lock()
	defer node.mu.Unlock()
	return h.deliveries.used[window].in(period) < windowBytes/h.svc.cfg.Shards || node.used[window].in(period) < windowBytes
}

// packetCost returns what a packet takes of a window.
func packetCost(sends []*durablepb.Send) int {
	cost := itemCost
	for _, s := range sends {
		cost += sendSize(s)
	}
	return cost
}

// useWindow counts bytes for a receiver, its sender's shard and the node.
func (h *home) useWindow(p *destination, window int, period int64, bytes int) {
	p.used[window].add(period, bytes)
	h.deliveries.used[window].add(period, bytes)
	node := &h.svc.windows
	node.mu.Lock()
	defer node.mu.Unlock()
	node.used[window].add(period, bytes)
}

// releaseWindows frees what a receiver uses, once it has answered.
func (h *home) releaseWindows(p *destination) {
	for window, u := range p.used {
		if u.bytes > 0 {
			h.useWindow(p, window, u.period, -u.bytes)
		}
	}
}
