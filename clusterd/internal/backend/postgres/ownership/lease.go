package ownership

import "time"

// Lease is one node's right to use the schema for its cluster.
type Lease struct {
	// Duration is how long a renewal lasts. All clusters must use the same.
	Duration time.Duration

	tenure int64
	until  time.Time

	// Another cluster's counter has had this value since the given time.
	counter int64
	since   time.Time
}

// Valid reports whether the node may serve.
func (l *Lease) Valid(now time.Time) bool { return now.Before(l.until) }

// Until returns when the lease expires.
func (l *Lease) Until() time.Time { return l.until }

// Tenure identifies the unbroken period for which the cluster had held the schema at the last renewal.
func (l *Lease) Tenure() int64 { return l.tenure }

// Renewed records a renewal that began at the given time. It returns true if the tenure has changed,
// in which case the node must drop its shards.
func (l *Lease) Renewed(began time.Time, tenure int64) (changed bool) {
	changed = tenure != l.tenure
	*l = Lease{Duration: l.Duration, tenure: tenure, until: began.Add(l.Duration)}
	return changed
}

// Refused records that another cluster holds the schema. now is the time of the database's reply.
func (l *Lease) Refused(now time.Time, counter int64) {
	l.until = time.Time{}
	if l.since.IsZero() || counter != l.counter {
		l.counter, l.since = counter, now
	}
}

// Abandoned returns the value of the counter at which the next renewal may take the schema from
// another cluster, or -1. The extra half of Duration allows for clocks that run at different rates.
func (l *Lease) Abandoned(now time.Time) int64 {
	if l.since.IsZero() || now.Sub(l.since) < l.Duration*3/2 {
		return -1
	}
	return l.counter
}
