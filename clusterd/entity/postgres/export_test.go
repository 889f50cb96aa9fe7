package postgres

import "time"

// WithLease replaces the ten seconds for which a renewal of the lease lasts.
func (c Config) WithLease(d time.Duration) Config {
	c.lease = d
	return c
}
