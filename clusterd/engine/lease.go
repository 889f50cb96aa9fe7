package engine

import "time"

// Lease permits work that must run at most once in the cluster. Examples are a hosted actor's
// message or timer, and the acknowledgement of a write. Check it against the real clock before each,
// because the process may have been paused. The zero Lease is never valid.
type Lease struct {
	View  uint64    // number of the newest decided view known to its holder; 0 = no lease
	Until time.Time // when it ends, on this node's clock
}

// Valid reports whether the lease still holds at now.
func (l Lease) Valid(now time.Time) bool { return l.View != 0 && now.Before(l.Until) }
