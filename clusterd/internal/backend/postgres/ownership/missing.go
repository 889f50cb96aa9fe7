package ownership

import (
	"slices"
	"time"
)

// Missing tracks the hosts that were removed without leaving, since any host last renewed the lease. If they
// are still running and reach the database, they form a new cluster when that lease expires.
//
// A node cannot tell that from a crash during an outage, so it must pause in both cases. An outage or a
// removal alone leaves no host missing for longer than a renewal takes.
type Missing struct {
	addresses []string
	view      uint64    // of the latest removal
	since     time.Time // of the first
}

// SetView takes the hosts of a new view and of the previous one. A host that returns can form no other cluster.
func (m *Missing) SetView(now time.Time, number uint64, previous, hosts []Host) {
	if len(m.addresses) == 0 {
		m.since = now
	}
	isBack := func(address string) bool {
		return slices.ContainsFunc(hosts, func(h Host) bool { return h.Address == address })
	}
	m.addresses = slices.DeleteFunc(m.addresses, isBack)
	for _, h := range previous {
		if !h.Leaving && !isBack(h.Address) {
			m.addresses, m.view = append(m.addresses, h.Address), number
		}
	}
}

// Renewed records that some host has renewed the lease while it had the view with this number.
func (m *Missing) Renewed(view uint64) {
	if view >= m.view {
		m.addresses = nil
	}
}

// Overdue reports whether a host has been missing for longer than grace.
func (m *Missing) Overdue(now time.Time, grace time.Duration) bool {
	return len(m.addresses) > 0 && now.Sub(m.since) > grace
}
