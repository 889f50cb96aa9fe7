package ownership

import "time"

// Takeover decides when a node gives up its cluster, and when it forms a new one. It goes by the lease on
// the schema, which every node with a quorum renews.
type Takeover struct {
	// Expiry is how long the lease must stay unchanged to count as abandoned. It must be at least the wait
	// of [Lease.Abandoned].
	Expiry time.Duration
	// Hosts is set if the node has handlers. It then replaces a cluster without hosts that it has failed to
	// reach for a third of Expiry.
	Hosts bool

	last          Observation
	lastAt, since time.Time // when last was made, and when its lease was first seen; zero if there is none
	vacantSince   time.Time // since when the lease is vacant and the node has no quorum
	live          bool
}

// Observation is the state of a node and of the lease at one time.
type Observation struct {
	Cluster string // the identity of the node's cluster; empty if it is no member
	Quorum  bool   // the node holds its membership lease
	Holder  string // the identity of the cluster that holds the schema; empty if that was released
	Vacant  bool   // the holder has no hosts
	Counter int64
}

// Action is what a node does after an observation.
type Action int

// The actions.
const (
	Stay    Action = iota // remain a member, or keep trying to join the holder
	Abandon               // give up the membership, and start over
	Form                  // take the lease if its counter is unchanged, and form a cluster
)

// Observe returns the next action. now is the time of the database's reply.
func (t *Takeover) Observe(now time.Time, o Observation) Action {
	last := t.last
	continuous := !t.lastAt.IsZero() && now.Sub(t.lastAt) < t.Expiry/2 && o.Holder == last.Holder
	if !continuous || o.Counter != last.Counter {
		t.since = now
	}
	if !continuous || !last.Vacant || last.Quorum {
		t.vacantSince = now
	}
	t.live = t.live || !t.lastAt.IsZero() && o.Counter != last.Counter
	t.last, t.lastAt = o, now
	free := o.Holder == "" || t.Unchanged() >= t.Expiry || t.Hosts && o.Vacant && now.Sub(t.vacantSince) >= t.Expiry/3
	// Another holder must be seen to renew, because a failover can bring back the row of a dead cluster.
	replaced := continuous && !free && o.Counter > last.Counter && o.Cluster == last.Cluster && o.Cluster != o.Holder
	switch {
	case o.Cluster == "" && free:
		return Form
	case o.Cluster != "" && (replaced || free && !o.Quorum):
		return Abandon
	}
	return Stay
}

// Live reports whether the lease was ever seen to change. Until then the database may be a copy, whose
// contact points lead to the cluster of the original.
func (t *Takeover) Live() bool { return t.live }

// Interrupt records that the database was unavailable. The holder may not have been able to renew either,
// so the wait starts again.
func (t *Takeover) Interrupt() { t.lastAt, t.since = time.Time{}, time.Time{} }

// Unchanged returns for how long the lease was seen without a renewal.
func (t *Takeover) Unchanged() time.Duration { return t.lastAt.Sub(t.since) }
