package legacy

import "time"

const (
	// snapshotBurst is how many bytes of snapshots may start without delay after a quiet period.
	snapshotBurst = 16 << 20
	// idleSnapshotRate is how fast a backlog of snapshots is written while the logs do not grow, in
	// bytes per second.
	idleSnapshotRate = 1 << 20
)

// snapshotRate is a leaky bucket that limits snapshots to the rate at which the logs grow, plus
// idleSnapshotRate. After a bulk load, most shards are due for a snapshot. If those were written back
// to back, each append to a log would wait for one, and the store's compactions would fall behind.
type snapshotRate struct {
	debt     int64 // the bytes of snapshots that neither time nor the logs have repaid
	repaidAt time.Time
}

// exceeded reports whether the next snapshot should wait.
func (r *snapshotRate) exceeded(now time.Time) bool {
	r.repay(int64(now.Sub(r.repaidAt).Seconds() * idleSnapshotRate))
	r.repaidAt = now
	return r.debt > snapshotBurst
}

// charge records the start of a snapshot. Snapshots that are exempt from the limit do not accumulate debt.
func (r *snapshotRate) charge(bytes int64) { r.debt = min(r.debt, snapshotBurst) + bytes }

func (r *snapshotRate) repay(bytes int64) { r.debt = max(r.debt-bytes, 0) }
