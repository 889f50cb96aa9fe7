package raft

import (
	"cmp"
	"slices"
	"time"

	"github.com/pando-go/pando/clusterd/engine/member"
	"github.com/pando-go/pando/clusterd/internal/backend/raft/layout"
	"github.com/pando-go/pando/clusterd/internal/backend/raft/multiraft"
	"github.com/pando-go/pando/clusterd/internal/entities/durablepb"
)

// The table tells where shards are. Each primary makes its own row known to all,
// when it changes and from time to time; of two rows the one with the higher epoch
// holds, and in one epoch the one of the later configuration. It is only a hint:
// a message that went by an old row is sent on, and a primary is one by its lease alone.

// routeBroadcastInterval is after how long a primary tells its rows again.
const routeBroadcastInterval = 2 * time.Second

// newer reports whether a row replaces another one.
func newer(a, b multiraft.Route) bool {
	return a.Epoch > b.Epoch || a.Epoch == b.Epoch && (a.Index > b.Index || a.Index == b.Index && b.Primary == 0 && a.Primary != 0)
}

// mergeRoutes merges rows into the table, and broadcasts the changed ones if they are this node's own.
func (dr *Driver) mergeRoutes(rows []multiraft.Route, own bool) {
	var changed []multiraft.Route
	dr.mu.Lock()
	for _, r := range rows {
		if own {
			dr.locals[r.Shard].row = r
		}
		if int(r.Shard) < len(dr.rows) && newer(r, dr.rows[r.Shard]) {
			if old := dr.rows[r.Shard].Primary; old != r.Primary && old == dr.plannedPrimaries[r.Shard] {
				dr.failovers[r.Shard] = failover{from: old, at: time.Now()}
			}
			dr.rows[r.Shard], dr.lost[r.Shard] = r, time.Time{}
			changed = append(changed, r)
		}
	}
	dr.mu.Unlock()
	for _, r := range changed {
		dr.updateRoute(int(r.Shard))
	}
	if own && len(changed) > 0 {
		dr.broadcastRoutes(changed)
	}
}

func (dr *Driver) handleRoutes(now time.Time, from member.Node, in *durablepb.Rows) {
	if in.GetReplaceLeavers() && !dr.planner.ReplacesLeavers() {
		dr.planner.ReplaceLeavers()
		dr.nextPeriodic = now
	}
	for _, r := range in.GetNewer() {
		dr.input(now, multiraft.KnownTerm{Shard: r.GetShard(), Term: r.GetEpoch()})
	}
	rows := make([]multiraft.Route, 0, len(in.GetRows()))
	for _, r := range in.GetRows() {
		if len(r.GetReplicas())+len(r.GetLearners()) > 64 {
			continue
		}
		row := multiraft.Route{Shard: r.GetShard(), Epoch: r.GetEpoch(), Index: r.GetIndex(), Replicas: r.GetReplicas(), Learners: r.GetLearners()}
		if !r.GetVacant() {
			row.Primary = r.GetPrimary()
		}
		rows = append(rows, row)
	}
	dr.mergeRoutes(rows, false)
	dr.answerStaleRoutes(from, rows)
}

// answerStaleRoutes tells a primary of newer epochs in the table. If its shard was restored from old
// copies, it must get past these, or its rows would never count here.
func (dr *Driver) answerStaleRoutes(to member.Node, rows []multiraft.Route) {
	var list []*durablepb.Row
	dr.mu.Lock()
	for _, r := range rows {
		if int(r.Shard) < len(dr.rows) && newer(dr.rows[r.Shard], r) {
			list = append(list, &durablepb.Row{Shard: r.Shard, Epoch: dr.rows[r.Shard].Epoch})
		}
	}
	dr.mu.Unlock()
	if len(list) > 0 {
		dr.sendControl(to, &durablepb.Packet{Body: &durablepb.Packet_Rows{Rows: &durablepb.Rows{Newer: list}}})
	}
}

// forgetRoutes drops the rows whose primary is a store that is foreign; 0 is all. Their epochs
// are those of other groups, and may be higher than what this cluster's have for long.
func (dr *Driver) forgetRoutes(id uint64) {
	for shard := range dr.locals {
		l, row := &dr.locals[shard], multiraft.Route{}
		if _, leads := dr.lead[shard]; leads {
			row = l.row
		}
		dr.mu.Lock()
		wrong := id == 0 || dr.rows[shard].Primary == id
		if wrong {
			dr.rows[shard] = row
		}
		dr.mu.Unlock()
		switch {
		case !wrong:
		case l.run != 0 && !l.closing:
			dr.groups.SetPrimary(shard, dr.memberOf(dr.self), l.role.Term, l.runner)
		default:
			dr.updateRoute(shard)
		}
	}
}

// broadcastRoutes makes rows known to all members.
func (dr *Driver) broadcastRoutes(rows []multiraft.Route) {
	out := &durablepb.Rows{ReplaceLeavers: dr.replacesLeavers}
	for _, r := range rows {
		out.Rows = append(out.Rows, &durablepb.Row{
			Shard: r.Shard, Epoch: r.Epoch, Index: r.Index, Replicas: r.Replicas, Learners: r.Learners,
			Primary: cmp.Or(r.Primary, dr.self), Vacant: r.Primary == 0, // a planner of the first release takes 0 for a store
		})
	}
	for _, m := range dr.membership.members {
		dr.sendControl(m, &durablepb.Packet{Body: &durablepb.Packet_Rows{Rows: out}})
	}
}

// rebroadcastIfDue tells this node's own rows again from time to time, since those who missed
// them have nobody else to ask.
func (dr *Driver) rebroadcastIfDue(now time.Time) {
	if now.Before(dr.nextRouteBroadcast) {
		return
	}
	dr.nextRouteBroadcast = now.Add(routeBroadcastInterval)
	dr.broadcastOwnRoutes()
	if dr.status.Fault == layout.ErrForeignStore {
		dr.broadcastForeign()
	}
}

func (dr *Driver) broadcastOwnRoutes() {
	var own []multiraft.Route
	dr.mu.Lock()
	for shard, r := range dr.rows {
		if _, leads := dr.lead[shard]; leads || dr.cfg.Standby && r.Index > 0 && r.Epoch == dr.locals[shard].row.Epoch {
			own = append(own, r)
		}
	}
	dr.mu.Unlock()
	if len(own) > 0 {
		dr.broadcastRoutes(own)
	}
}

// updateRoute sends a shard's messages to its primary: by what its group says, if there
// is a replica here, and by the table, whichever is newer.
func (dr *Driver) updateRoute(shard int) {
	l := &dr.locals[shard]
	dr.mu.Lock()
	epoch, id := dr.rows[shard].Epoch, dr.rows[shard].Primary
	dr.mu.Unlock()
	if l.run != 0 && epoch <= l.role.Term {
		return // it is here; with a disk that is stuck this node hears last that it is not
	}
	if l.run != 0 && dr.diskStalled() { // its group tells it nothing, and what its entities have begun must end
		delete(dr.unhealthy, shard)
		dr.endRun(shard)
	}
	if l.role.Role != multiraft.None && (l.role.Term > epoch || l.role.Term == epoch && l.role.Primary != 0) {
		epoch, id = l.role.Term, l.role.Primary
	}
	dr.publishRoute(shard, id)
	to := member.Node{}
	if !dr.isSelf(id) {
		to = dr.memberOf(id)
	}
	dr.noRoute[shard].Store(!dr.membership.present[to.Address])
	dr.groups.SetPrimary(shard, to, epoch, nil)
}

// publishRoute records where a shard's messages go, if that store can be its primary.
func (dr *Driver) publishRoute(shard int, id uint64) {
	if dr.isSelf(id) || dr.membership.ByID[id].Standby {
		id = 0
	}
	dr.mu.Lock()
	defer dr.mu.Unlock()
	dr.routes[shard] = id
}

func (dr *Driver) updateRoutes() {
	for shard := range dr.locals {
		dr.updateRoute(shard)
	}
}

// Row has the fields of durable.Row, which describes them.
type Row struct {
	Shard           int
	First, Last     uint16
	Epoch           uint64
	Primary         string
	Replicas        []string
	Voters, Filling int
	To              string
}

// Row returns what this node knows of a shard. It may be called from any goroutine.
func (dr *Driver) Row(shard int) Row {
	dr.mu.Lock()
	defer dr.mu.Unlock()
	r := dr.rows[shard]
	if r.Epoch == 0 { // a reply may overtake the first row
		r.Primary = dr.routes[shard]
	}
	out := Row{Shard: shard, First: dr.firstSlot(shard), Last: dr.firstSlot(shard) + uint16(dr.span()-1), Epoch: r.Epoch, Voters: len(r.Replicas), Filling: len(r.Learners)}
	if !dr.lostPrimary(shard) {
		out.Primary = dr.addresses[r.Primary]
	}
	for _, id := range r.Replicas {
		if a := dr.addresses[id]; a != "" && (id != r.Primary || out.Primary == "") {
			out.Replicas = append(out.Replicas, a)
		}
	}
	slices.Sort(out.Replicas)
	if w := dr.plannedPrimaries[shard]; w != 0 && w != r.Primary && !dr.failovers[shard].recentlyFrom(w) {
		out.To = dr.addresses[w]
	}
	return out
}

// failover records that a shard lost its planned primary. A group elects another one before the
// membership notices a crash, so the plan names the dead node for a while. That is not a move.
type failover struct {
	from uint64
	at   time.Time
}

func (f failover) recentlyFrom(id uint64) bool {
	return f.from == id && time.Since(f.at) < noPrimaryGrace
}

// lostPrimary tells that this node was the primary, and that for long nobody took its place.
// Callers hold the lock.
func (dr *Driver) lostPrimary(shard int) bool {
	since := dr.lost[shard]
	return !since.IsZero() && time.Since(since) >= noPrimaryGrace
}
