package entities

import "cmp"

// The caps of one shard.
const (
	maxTasks  = 100_000 // that are unfinished
	maxSends  = 1 << 20 // that are unconfirmed or parked
	maxTimers = 1 << 20 // in memory
)

// capOf returns one of the caps, or the value with which a test has replaced them.
func (rt *Runtime) capOf(limit int) int { return cmp.Or(rt.host.ShardCap, limit) }
