package main

import (
	"maps"
	"slices"
	"sync"
	"time"

	"github.com/pando-go/pando/examples/kv/internal/store"
)

// wait is WAIT replicas milliseconds: for all slots that this connection has
// written to since it last asked. Without new writes it asks for the same slots again.
func (c *client) wait(args [][]byte) {
	want, ok := store.ParseInt(args[1])
	millis, ok2 := store.ParseInt(args[2])
	switch {
	case !ok:
		c.w.Error(errInteger)
		return
	case !ok2:
		c.w.Error("ERR timeout is not an integer or out of range")
		return
	case millis < 0:
		c.w.Error("ERR timeout is negative")
		return
	}
	limit := askTimeout
	if millis > 0 && millis < askTimeout.Milliseconds() {
		limit = time.Duration(millis) * time.Millisecond
	}
	c.w.Int(int64(c.waitForWrites(int(want), time.Now().Add(limit))))
	c.waited = true
}

// waitForWrites returns how many replicas have the connection's writes to all slots by end.
func (c *client) waitForWrites(want int, end time.Time) int {
	if len(c.wrote) == 0 {
		return c.srv.reachableReplicas()
	}
	var wait sync.WaitGroup
	have := make([]int, len(c.wrote))
	room := make(chan struct{}, maxConcurrentSlots)
	for i, slot := range slices.Collect(maps.Keys(c.wrote)) {
		room <- struct{}{}
		wait.Go(func() {
			defer func() { <-room }()
			have[i] = c.srv.backend.wait(slot, want, max(time.Until(end), time.Millisecond))
		})
	}
	wait.Wait()
	return slices.Min(have)
}

// recordWrite remembers for WAIT which slot a command may change.
func (c *client) recordWrite(slot uint16, cmd *store.Command) {
	if cmd.Flags&store.Write != 0 {
		c.recordSlot(slot)
	}
}

func (c *client) recordSlot(slot uint16) {
	if c.wrote == nil || c.waited {
		c.wrote, c.waited = map[uint16]struct{}{}, false
	}
	c.wrote[slot] = struct{}{}
}

// reachableReplicas returns the lowest number of reachable replicas of any slot that this node serves.
func (s *server) reachableReplicas() int {
	var counts []int
	for _, r := range s.backend.table().ranges {
		if r.primary.self || s.proxy {
			counts = append(counts, r.reachableReplicas())
		}
	}
	if len(counts) == 0 {
		return 0
	}
	return slices.Min(counts)
}
