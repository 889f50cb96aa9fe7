package raft

import (
	"time"

	"github.com/pando-go/pando/clusterd/engine/member"
	"github.com/pando-go/pando/clusterd/internal/backend/raft/multiraft"
	"github.com/pando-go/pando/clusterd/internal/entities"
)

// runs is what the driver knows of the shard actors at work.
type runs struct {
	lead         map[int]struct{} // the shards that this node is the primary of
	unhealthy    map[int]struct{} // of these, whose run ended since a proposal was refused
	recheck      time.Time        // when to look at them again
	leaseChanged []int            // shards whose lease or room may have changed
}

// changeRole lets a shard actor run its shard, or ends that, and directs messages.
func (dr *Driver) changeRole(r multiraft.RoleChange) {
	shard := int(r.Shard)
	l := &dr.locals[shard]
	was := l.role
	l.role = r
	if r.Role == multiraft.None {
		dr.dropReplica(r.Shard)
	}
	if was.Role == multiraft.Primary && (r.Role != multiraft.Primary || r.Term != was.Term) {
		delete(dr.lead, shard)
		l.conversionProposed = false
		dr.ends[shard].Store(0)
		dr.endRun(shard)
		delete(dr.unhealthy, shard)
		dr.setLost(shard, time.Now())
	}
	if r.Role == multiraft.Primary {
		dr.setLost(shard, time.Time{})
		dr.lead[shard] = struct{}{}
		dr.beginRun(shard)
		return
	}
	dr.updateRoute(shard)
}

// setLost notes since when this node has lost a shard that it was the primary of, unless the
// table knows another primary; the zero time: it has not.
func (dr *Driver) setLost(shard int, since time.Time) {
	dr.mu.Lock()
	defer dr.mu.Unlock()
	if since.IsZero() || dr.rows[shard].Primary == dr.self {
		dr.lost[shard] = since
	}
}

// beginRun lets the shard actor start, once nothing of an earlier run is under way in this
// term: it reads the shard's state as it is applied.
func (dr *Driver) beginRun(shard int) {
	l := &dr.locals[shard]
	state := l.replica.Load()
	if l.role.Role != multiraft.Primary || l.run != 0 || l.unacked > 0 || state == nil || l.conversionProposed || l.frozen.Load() {
		return
	}
	if dr.mayConvert(uint32(shard)) {
		dr.proposeConversion(time.Now(), shard)
		return
	}
	if l.runner == nil {
		h, err := dr.rt.Spawn(shard)
		if err != nil {
			dr.log.Error("cannot start shard actor", "shard", shard, "error", err)
			return
		}
		l.runner = h
	}
	delete(dr.unhealthy, shard)
	run := max(l.role.Term<<restartBits, l.lastRun+1, state.LastRun()+1) // the replicas skip the commands of a lower one
	l.run, l.lastRun, l.progress = run, run, entities.Progress{}
	l.runner.BeginRun(run, state, dr.storeOf(shard))
	dr.leaseChanged = append(dr.leaseChanged, shard)
	dr.noRoute[shard].Store(false)
	dr.groups.SetPrimary(shard, dr.memberOf(dr.self), l.role.Term, l.runner) // buffered messages resume with the lease
}

// closeRun begins to end a run whose command was refused, since all that follows is
// built on that one. What was accepted before is waited for; a new run begins after
// that: mostly elsewhere, since a shard that is being handed over is the usual reason.
func (dr *Driver) closeRun(now time.Time, shard int) {
	l := &dr.locals[shard]
	l.closing = true
	dr.ends[shard].Store(0)
	dr.groups.SetPrimary(shard, member.Node{}, l.role.Term, nil)
	dr.unhealthy[shard] = struct{}{}
	dr.recheck = now.Add(recheckAfter)
	if l.drained() {
		dr.endRun(shard)
	}
}

// drained reports whether all of a run's commands are acknowledged and applied. At Async the
// acknowledgement comes first, and the next run begins from what is applied.
func (l *localShard) drained() bool {
	return l.unacked == 0 && l.progress.Applied >= l.progress.Accepted
}

// recheckAfter is how long a shard rests whose primary refused a command.
const recheckAfter = 20 * time.Millisecond

// retryRuns lets runs begin again that ended because a command was refused. The shard serves
// nobody until then, so it does not wait at All for a member that is away.
func (dr *Driver) retryRuns(now time.Time) {
	if len(dr.unhealthy) == 0 || now.Before(dr.recheck) {
		return
	}
	dr.recheck = now.Add(recheckAfter)
	for shard := range dr.unhealthy { // order: each is for itself
		dr.input(now, multiraft.Abandon{Shard: uint32(shard)})
		dr.beginRun(shard)
	}
}

// handleDrained is called when nothing of a shard's runs is under way any more: a run that
// was closed ends, and one that waited for that begins. The latter is a primary that
// was elected again before it knew the end of its last term's proposals.
func (dr *Driver) handleDrained(shard int) {
	l := &dr.locals[shard]
	switch _, unhealthy := dr.unhealthy[shard]; {
	case l.closing:
		if l.drained() {
			dr.endRun(shard)
		}
	case !unhealthy:
		dr.beginRun(shard)
	}
}

// endRun ends what the shard actor runs.
func (dr *Driver) endRun(shard int) {
	l := &dr.locals[shard]
	if l.run == 0 {
		return
	}
	l.run, l.closing, l.own = 0, false, nil
	dr.groups.SetPrimary(shard, member.Node{}, l.role.Term, nil)
	l.runner.EndRun(l.progress)
}
