package membership

import (
	"cmp"
	"time"

	"github.com/pando-go/pando/clusterd/engine"
)

// probeAfter returns [engine.Timing.Probe] or its default.
func probeAfter(t *engine.Timing) time.Duration { return cmp.Or(t.Probe, t.Accuse/2) }

// drift returns ρ.
func drift(t *engine.Timing) float64 { return cmp.Or(t.Drift, 0.05) }

// monitorInterval returns the heartbeat interval between a monitor node and a node that it does not
// monitor, in a cluster of n. It limits a monitor node to 2,000 heartbeats a second, but is at most
// T_acc/2. A lease lasts four intervals. A longer one would outlast the detection of a crash, and
// hold up joins and leaves. The result is a multiple of Heartbeat, so it stays the same while a few
// members come and go.
func monitorInterval(t *engine.Timing, n int) time.Duration {
	beats := (time.Duration(n)*500*time.Microsecond + t.Heartbeat - 1) / t.Heartbeat
	return max(1, min(beats, t.Accuse/2/t.Heartbeat)) * t.Heartbeat
}

// hopTimeout returns how long a message and its answer take at most when nothing is wrong.
func hopTimeout(t *engine.Timing) time.Duration { return t.Gossip / 4 }

// leaseFor returns T_f for a cluster of n: beyond a thousand
// members the monitor nodes are heard from less often.
func leaseFor(t *engine.Timing, n int) time.Duration {
	return max(t.LeaseFor, 4*monitorInterval(t, n))
}
