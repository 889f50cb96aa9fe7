package raft

import "time"

// maxHold bounds how long output is held back, so that a slow or hanging disk does not delay
// heartbeats and replication for long.
const maxHold = 5 * time.Millisecond

// outputHold delays the machine's next Ready while a batch is being written. Its writes would have
// to wait for the disk anyway, and the inputs that arrive meanwhile then share one batch and one
// packet per peer. When the disk is idle, nothing is delayed.
type outputHold struct {
	// writing counts the batches that were queued for the disk and are not durable yet.
	writing int
	// drainedAt is when the driver last handled the machine's output.
	drainedAt time.Time
}

// remaining returns how much longer the output is to be held, or 0.
func (h outputHold) remaining(now time.Time) time.Duration {
	if h.writing == 0 {
		return 0
	}
	return max(maxHold-now.Sub(h.drainedAt), 0)
}
