package connpool

import "slices"

// EpochSQL yields the server's epoch: the time at which its process has started. A server loses no
// acknowledged commit within an epoch. Failovers, restarts and physical restores all begin a new one.
// Epochs come from different clocks, so they have no order.
const EpochSQL = `(date_part('epoch', pg_postmaster_start_time()) * 1e6)::bigint`

// maxEpochs bounds the epochs that a pool remembers.
const maxEpochs = 16

// noteEpoch records the epoch of a transaction. A former primary may still accept commits, so the pool's
// connections are replaced when a new server appears.
func (p *Pool) noteEpoch(epoch int64) {
	p.mu.Lock()
	defer p.mu.Unlock()
	if slices.Contains(p.epochs, epoch) {
		return
	}
	if len(p.epochs) > 0 {
		p.app.Reset()
	}
	p.epochs = append(p.epochs[max(len(p.epochs)+1-maxEpochs, 0):], epoch)
}

// Supersedes reports whether the pool has reached a server with the given epoch, and the connection leads
// to another one. It is valid once the statements of [Conn.QueueBegin] have run.
func (c *Conn) Supersedes(epoch int64) bool {
	c.pool.mu.Lock()
	defer c.pool.mu.Unlock()
	return c.epoch != epoch && slices.Contains(c.pool.epochs, epoch)
}
