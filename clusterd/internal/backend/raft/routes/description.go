package routes

import (
	"slices"
	"time"
)

// NoPrimaryGrace is how long a shard may lack a primary before that is reported. An election or a move
// takes less.
const NoPrimaryGrace = 10 * time.Second

// Description has the fields of durable.Row, which documents them.
type Description struct {
	Shard           int
	First, Last     uint16
	Epoch           uint64
	Primary         string
	Replicas        []string
	Voters, Filling int
	To              string
}

// Describe returns what operators see of a shard, except for its slots.
func (t *Table) Describe(now time.Time, shard int) Description {
	t.mu.Lock()
	defer t.mu.Unlock()
	e := &t.entries[shard]
	r := e.route
	if r.Epoch == 0 { // a reply may overtake the first route
		r.Primary = e.target
	}
	d := Description{Shard: shard, Epoch: r.Epoch, Voters: len(r.Replicas), Filling: len(r.Learners)}
	if !e.vacant(now) {
		d.Primary = t.addresses[r.Primary]
	}
	for _, id := range r.Replicas {
		if a := t.addresses[id]; a != "" && (id != r.Primary || d.Primary == "") {
			d.Replicas = append(d.Replicas, a)
		}
	}
	slices.Sort(d.Replicas)
	failover := e.failedPrimary == e.plannedPrimary && now.Sub(e.failedAt) < NoPrimaryGrace
	if e.plannedPrimary != r.Primary && !failover {
		d.To = t.addresses[e.plannedPrimary]
	}
	return d
}

// CountWithoutPrimary counts the shards that have no known primary among the given stores.
func (t *Table) CountWithoutPrimary(now time.Time, stores []uint64) (n int) {
	for shard := range t.entries {
		if e := t.get(shard); !slices.Contains(stores, e.route.Primary) || e.vacant(now) {
			n++
		}
	}
	return n
}

// vacant reports whether this node was the primary, and no successor has appeared in time.
func (e *entry) vacant(now time.Time) bool {
	return !e.deposedAt.IsZero() && now.Sub(e.deposedAt) >= NoPrimaryGrace
}

// SetLeading records that this node, whose store is self, has become a shard's primary or ceased to be.
func (t *Table) SetLeading(now time.Time, shard int, self uint64, leads bool) {
	t.update(shard, func(e *entry) {
		if leads {
			e.deposedAt = time.Time{}
		} else if e.route.Primary == self {
			e.deposedAt = now
		}
	})
}

// SetTarget records the store that counts as a shard's primary until its first route arrives, or 0.
func (t *Table) SetTarget(shard int, store uint64) {
	t.update(shard, func(e *entry) { e.target = store })
}

// SetPlannedPrimary records the store that should be a shard's primary, or 0.
func (t *Table) SetPlannedPrimary(shard int, store uint64) {
	t.update(shard, func(e *entry) { e.plannedPrimary = store })
}

// SetAddresses records the addresses of the stores in a new view. The table keeps the map.
func (t *Table) SetAddresses(addresses map[uint64]string) {
	t.mu.Lock()
	defer t.mu.Unlock()
	t.addresses = addresses
	for i := range t.entries {
		t.entries[i].failedPrimary = 0 // a crashed primary is now removed or has restarted
	}
}
