// Package routes holds a node's knowledge of where the shards are. Each primary broadcasts its shard's
// route, and every node merges the routes into its [Table]. The package has no I/O or clock.
//
// # Invariants
//
//   - A shard's route changes only to a newer one, except through [Table.Forget]. Nodes that receive the
//     same routes in any order therefore agree.
//   - A route is only a hint. A message that follows a stale one is forwarded, and only a lease lets a
//     node serve.
package routes

import (
	"sync"
	"sync/atomic"
	"time"

	"github.com/pando-go/pando/clusterd/internal/backend/raft/multiraft"
)

// Table has an entry for each shard. It is safe for concurrent use. It shares the slices of its routes with
// its callers, who must not modify them.
type Table struct {
	unreachable []atomic.Bool // by shard; calls read it without the lock

	mu        sync.Mutex
	entries   []entry
	addresses map[uint64]string // by store
}

// entry describes one shard. It identifies nodes by their stores, and 0 means none.
type entry struct {
	route          multiraft.Route // the newest one
	own            multiraft.Route // the latest one that this node has issued
	target         uint64          // the other node to which messages are sent
	plannedPrimary uint64
	// deposedAt is when this node stopped being the primary that route names, or zero.
	deposedAt time.Time
	// failedPrimary is the planned primary that another node replaced at failedAt. A group elects a new
	// primary before the membership notices a crash, so the plan names the dead node for a while.
	failedPrimary uint64
	failedAt      time.Time
}

// New returns a table without routes.
func New(shards int) *Table {
	return &Table{unreachable: make([]atomic.Bool, shards), entries: make([]entry, shards)}
}

// Merge records routes, which this node has issued if own is set. It returns those that have changed the
// table, and the table's routes that are newer than the given ones. It ignores unknown shards.
func (t *Table) Merge(now time.Time, routes []multiraft.Route, own bool) (changed, newer []multiraft.Route) {
	t.mu.Lock()
	defer t.mu.Unlock()
	for _, r := range routes {
		if r.Shard >= uint32(len(t.entries)) {
			continue
		}
		e := &t.entries[r.Shard]
		if own {
			e.own = r
		}
		switch {
		case replaces(r, e.route):
			if old := e.route.Primary; old != r.Primary && old == e.plannedPrimary {
				e.failedPrimary, e.failedAt = old, now
			}
			e.route, e.deposedAt = r, time.Time{}
			changed = append(changed, r)
		case replaces(e.route, r):
			newer = append(newer, e.route)
		}
	}
	return changed, newer
}

// replaces orders routes by their epoch, then by their configuration, and then prefers one with a primary.
func replaces(a, b multiraft.Route) bool {
	return a.Epoch > b.Epoch || a.Epoch == b.Epoch && (a.Index > b.Index || a.Index == b.Index && b.Primary == 0 && a.Primary != 0)
}

// Forget drops a shard's route. If this node leads the shard's group, even as a standby, its own route
// applies again.
func (t *Table) Forget(shard int, leads bool) {
	t.update(shard, func(e *entry) {
		e.route = multiraft.Route{}
		if leads {
			e.route = e.own
		}
	})
}

// Route returns a shard's newest route, which is zero if none is known.
func (t *Table) Route(shard int) multiraft.Route { return t.get(shard).route }

// All returns the routes by shard.
func (t *Table) All() []multiraft.Route {
	all := make([]multiraft.Route, len(t.entries))
	for shard := range all {
		all[shard] = t.Route(shard)
	}
	return all
}

// IssuedHere reports whether a shard's route is from an epoch in which this node has led its group.
func (t *Table) IssuedHere(shard int) bool {
	e := t.get(shard)
	return e.route.Index > 0 && e.route.Epoch == e.own.Epoch
}

// Resolve returns a shard's primary according to its route or to the local replica, whichever is newer.
// A term without a known primary does not count: a replica that cannot store its vote stays alone in its
// term, while the others serve the shard in an earlier one.
func (t *Table) Resolve(shard int, local multiraft.RoleChange) (epoch, primary uint64) {
	r := t.Route(shard)
	if local.Role != multiraft.None && local.Primary != 0 && local.Term >= r.Epoch {
		return local.Term, local.Primary
	}
	return r.Epoch, r.Primary
}

// SetReachable records whether a shard's messages go to a current member.
func (t *Table) SetReachable(shard int, reachable bool) { t.unreachable[shard].Store(!reachable) }

// Reachable returns what [Table.SetReachable] has recorded. It is true initially.
func (t *Table) Reachable(shard int) bool { return !t.unreachable[shard].Load() }

func (t *Table) get(shard int) entry {
	t.mu.Lock()
	defer t.mu.Unlock()
	return t.entries[shard]
}

func (t *Table) update(shard int, change func(*entry)) {
	t.mu.Lock()
	defer t.mu.Unlock()
	change(&t.entries[shard])
}
