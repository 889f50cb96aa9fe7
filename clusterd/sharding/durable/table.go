package durable

import (
	"cmp"
	"context"
	"slices"
	"time"

	"github.com/pando-go/pando/clusterd/engine/member"
	"github.com/pando-go/pando/clusterd/sharding/durable/internal/durablepb"
	"github.com/pando-go/pando/clusterd/sharding/internal/multiraft"
)

// The table tells where shards are. Each primary makes its own row known to all,
// when it changes and from time to time; of two rows the one with the higher epoch
// holds, and in one epoch the one of the later configuration. It is only a hint:
// a message that went by an old row is sent on, and a primary is one by its lease alone.

// rowBroadcastInterval is after how long a primary tells its rows again.
const rowBroadcastInterval = 2 * time.Second

// newer reports whether a row replaces another one.
func newer(a, b multiraft.Row) bool {
	return a.Epoch > b.Epoch || a.Epoch == b.Epoch && (a.Index > b.Index || a.Index == b.Index && b.Primary == 0 && a.Primary != 0)
}

// mergeRows merges rows into the table, and broadcasts the changed ones if they are this node's own.
func (sh *shell) mergeRows(rows []multiraft.Row, own bool) {
	var changed []multiraft.Row
	sh.mu.Lock()
	for _, r := range rows {
		if own {
			sh.locals[r.Shard].row = r
		}
		if int(r.Shard) < len(sh.rows) && newer(r, sh.rows[r.Shard]) {
			sh.rows[r.Shard], sh.lost[r.Shard] = r, time.Time{}
			changed = append(changed, r)
		}
	}
	sh.mu.Unlock()
	for _, r := range changed {
		sh.updateRoute(int(r.Shard))
	}
	if own && len(changed) > 0 {
		sh.broadcastRows(changed)
	}
}

func (sh *shell) handleRows(now time.Time, from member.Node, in *durablepb.Rows) {
	for _, r := range in.GetNewer() {
		sh.input(now, multiraft.KnownTerm{Shard: r.GetShard(), Term: r.GetEpoch()})
	}
	rows := make([]multiraft.Row, 0, len(in.GetRows()))
	for _, r := range in.GetRows() {
		if len(r.GetReplicas())+len(r.GetLearners()) > 64 {
			continue
		}
		row := multiraft.Row{Shard: r.GetShard(), Epoch: r.GetEpoch(), Index: r.GetIndex(), Replicas: r.GetReplicas(), Learners: r.GetLearners()}
		if !r.GetVacant() {
			row.Primary = r.GetPrimary()
		}
		rows = append(rows, row)
	}
	sh.mergeRows(rows, false)
	sh.answerStaleRows(from, rows)
}

// answerStaleRows tells a primary of newer epochs in the table. If its shard was restored from old
// copies, it must get past these, or its rows would never count here.
func (sh *shell) answerStaleRows(to member.Node, rows []multiraft.Row) {
	var list []*durablepb.Row
	sh.mu.Lock()
	for _, r := range rows {
		if int(r.Shard) < len(sh.rows) && newer(sh.rows[r.Shard], r) {
			list = append(list, &durablepb.Row{Shard: r.Shard, Epoch: sh.rows[r.Shard].Epoch})
		}
	}
	sh.mu.Unlock()
	if len(list) > 0 {
		sh.sendControl(to, &durablepb.Packet{Body: &durablepb.Packet_Rows{Rows: &durablepb.Rows{Newer: list}}})
	}
}

// forgetRows drops the rows whose primary is a store that is foreign; 0 is all. Their epochs
// are those of other groups, and may be higher than what this cluster's have for long.
func (sh *shell) forgetRows(id uint64) {
	for shard := range sh.locals {
		l, row := &sh.locals[shard], multiraft.Row{}
		if _, leads := sh.lead[shard]; leads {
			row = l.row
		}
		sh.mu.Lock()
		wrong := id == 0 || sh.rows[shard].Primary == id
		if wrong {
			sh.rows[shard] = row
		}
		sh.mu.Unlock()
		switch {
		case !wrong:
		case l.run != 0 && !l.closing:
			sh.svc.groups.SetPrimary(shard, sh.node(sh.self), l.role.Term, l.home)
		default:
			sh.updateRoute(shard)
		}
	}
}

// broadcastRows makes rows known to all members.
func (sh *shell) broadcastRows(rows []multiraft.Row) {
	out := &durablepb.Rows{}
	for _, r := range rows {
		out.Rows = append(out.Rows, &durablepb.Row{
			Shard: r.Shard, Epoch: r.Epoch, Index: r.Index, Replicas: r.Replicas, Learners: r.Learners,
			Primary: cmp.Or(r.Primary, sh.self), Vacant: r.Primary == 0, // a planner of the first release takes 0 for a store
		})
	}
	for _, m := range sh.membership.members {
		sh.sendControl(m, &durablepb.Packet{Body: &durablepb.Packet_Rows{Rows: out}})
	}
}

// rebroadcastIfDue tells this node's own rows again from time to time, since those who missed
// them have nobody else to ask.
func (sh *shell) rebroadcastIfDue(now time.Time) {
	if now.Before(sh.planner.nextRowBroadcast) {
		return
	}
	sh.planner.nextRowBroadcast = now.Add(rowBroadcastInterval)
	sh.broadcastOwnRows()
	if sh.status.Fault == ErrForeignStore {
		sh.broadcastForeign()
	}
}

func (sh *shell) broadcastOwnRows() {
	var own []multiraft.Row
	sh.mu.Lock()
	for shard, r := range sh.rows {
		if _, leads := sh.lead[shard]; leads || sh.svc.cfg.Standby && r.Index > 0 && r.Epoch == sh.locals[shard].row.Epoch {
			own = append(own, r)
		}
	}
	sh.mu.Unlock()
	if len(own) > 0 {
		sh.broadcastRows(own)
	}
}

// updateRoute sends a shard's messages to its primary: by what its group says, if there
// is a replica here, and by the table, whichever is newer.
func (sh *shell) updateRoute(shard int) {
	l := &sh.locals[shard]
	sh.mu.Lock()
	epoch, id := sh.rows[shard].Epoch, sh.rows[shard].Primary
	sh.mu.Unlock()
	if l.run != 0 && epoch <= l.role.Term {
		return // it is here; with a disk that is stuck this node hears last that it is not
	}
	if l.run != 0 && sh.diskStalled() { // its group tells it nothing, and what its entities have begun must end
		delete(sh.unhealthy, shard)
		sh.endRun(shard)
	}
	if l.role.Role != multiraft.None && (l.role.Term > epoch || l.role.Term == epoch && l.role.Primary != 0) {
		epoch, id = l.role.Term, l.role.Primary
	}
	sh.publishRoute(shard, id)
	to := member.Node{}
	if !sh.isSelf(id) {
		to = sh.node(id)
	}
	sh.noRoute[shard].Store(!sh.membership.present[to.Address])
	sh.svc.groups.SetPrimary(shard, to, epoch, nil)
}

// publishRoute records where a shard's messages go, if that store can be its primary.
func (sh *shell) publishRoute(shard int, id uint64) {
	if sh.isSelf(id) || sh.membership.byID[id].standby {
		id = 0
	}
	sh.mu.Lock()
	defer sh.mu.Unlock()
	sh.routes[shard] = id
}

func (sh *shell) updateRoutes() {
	for shard := range sh.locals {
		sh.updateRoute(shard)
	}
}

// row is what users are told. Any goroutine.
func (sh *shell) row(shard int) Row {
	sh.mu.Lock()
	defer sh.mu.Unlock()
	r := sh.rows[shard]
	if r.Epoch == 0 { // a reply may overtake the first row
		r.Primary = sh.routes[shard]
	}
	out := Row{Shard: shard, First: sh.firstSlot(shard), Last: sh.firstSlot(shard) + uint16(sh.span()-1), Epoch: r.Epoch, Voters: len(r.Replicas), Filling: len(r.Learners)}
	if !sh.lostPrimary(shard) {
		out.Primary = sh.addresses[r.Primary]
	}
	for _, id := range r.Replicas {
		if a := sh.addresses[id]; a != "" && (id != r.Primary || out.Primary == "") {
			out.Replicas = append(out.Replicas, a)
		}
	}
	slices.Sort(out.Replicas)
	if w := sh.plannedPrimaries[shard]; w != 0 && w != r.Primary {
		out.To = sh.addresses[w]
	}
	return out
}

// lostPrimary tells that this node was the primary, and that for long nobody took its place.
// Callers hold the lock.
func (sh *shell) lostPrimary(shard int) bool {
	since := sh.lost[shard]
	return !since.IsZero() && time.Since(since) >= noPrimaryGrace
}

func (sh *shell) table() []Row {
	rows := make([]Row, sh.svc.cfg.Shards)
	for i := range rows {
		rows[i] = sh.row(i)
	}
	return rows
}

// transfer is Transfer. Any goroutine.
func (sh *shell) transfer(ctx context.Context, shard int, to string) error {
	for {
		if sh.row(shard).Primary == to {
			return nil
		}
		done := make(chan error, 1)
		sh.put(transferRequest{shard, to, done})
		select {
		case err := <-done:
			if err != nil {
				return err
			}
		case <-ctx.Done():
			return ctx.Err()
		case <-sh.quit:
			return ErrStopped
		}
		if err := sh.awaitPrimary(ctx, shard, to); err != nil {
			return err
		}
	}
}

// transferPoll is how often transfer looks at the table.
const transferPoll = 5 * time.Millisecond

// awaitPrimary waits for a new primary for a while.
func (sh *shell) awaitPrimary(ctx context.Context, shard int, to string) error {
	timer := time.NewTicker(transferPoll)
	defer timer.Stop()
	for end := time.Now().Add(sh.svc.timing.Retry); time.Now().Before(end); {
		select {
		case <-timer.C:
			if sh.row(shard).Primary == to {
				return nil
			}
		case <-ctx.Done():
			return ctx.Err()
		case <-sh.quit:
			return ErrStopped
		}
	}
	return nil
}

// handleTransfer checks a request and passes it to the coordinator.
func (sh *shell) handleTransfer(now time.Time, in transferRequest) error {
	coordinator, ok := sh.membership.coordinator()
	sh.mu.Lock()
	row := sh.rows[in.shard]
	sh.mu.Unlock()
	for _, h := range sh.membership.hosts {
		switch {
		case h.node.Address != in.to || h.leaving || !ok:
		case h.standby:
			return ErrStandby
		case row.Index > 0 && !slices.Contains(row.Replicas, h.id) && !slices.Contains(row.Learners, h.id):
			return ErrNoReplica // the planner would ignore it
		case coordinator.id == sh.self:
			sh.planner.pin(in.shard, h.id)
			sh.replan(now)
			return nil
		default:
			sh.sendControl(coordinator.node, &durablepb.Packet{Body: &durablepb.Packet_Move{Move: &durablepb.Move{Shard: uint32(in.shard), To: h.id}}})
			return nil
		}
	}
	return ErrNoReplica
}
