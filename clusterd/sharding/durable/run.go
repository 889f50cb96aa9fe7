package durable

import (
	"time"

	"github.com/pando-go/pando/clusterd/engine/member"
	"github.com/pando-go/pando/clusterd/sharding/internal/multiraft"
)

// runs is what the shell knows of the homes at work.
type runs struct {
	lead         map[int]struct{} // the shards that this node is the primary of
	unhealthy    map[int]struct{} // of these, whose run ended since a proposal was refused
	recheck      time.Time        // when to look at them again
	leaseChanged []int            // shards whose lease or room may have changed
}

// changeRole lets a home run its shard, or ends that, and directs messages.
func (sh *shell) changeRole(r multiraft.RoleChange) {
	shard := int(r.Shard)
	l := &sh.locals[shard]
	was := l.role
	l.role = r
	if r.Role == multiraft.None {
		l.replica.Store(nil)
	}
	if was.Role == multiraft.Primary && (r.Role != multiraft.Primary || r.Term != was.Term) {
		delete(sh.lead, shard)
		sh.ends[shard].Store(0)
		sh.endRun(shard)
		delete(sh.unhealthy, shard)
		sh.setLost(shard, time.Now())
	}
	if r.Role == multiraft.Primary {
		sh.setLost(shard, time.Time{})
		sh.lead[shard] = struct{}{}
		sh.beginRun(shard)
		return
	}
	sh.updateRoute(shard)
}

// setLost notes since when this node has lost a shard that it was the primary of, unless the
// table knows another primary; the zero time: it has not.
func (sh *shell) setLost(shard int, since time.Time) {
	sh.mu.Lock()
	defer sh.mu.Unlock()
	if since.IsZero() || sh.rows[shard].Primary == sh.self {
		sh.lost[shard] = since
	}
}

// beginRun lets the home start, once nothing of an earlier run is under way in this
// term: it reads the shard's state as it is applied.
func (sh *shell) beginRun(shard int) {
	l := &sh.locals[shard]
	rep := l.replica.Load()
	if l.role.Role != multiraft.Primary || l.run != 0 || l.unacked > 0 || rep == nil {
		return
	}
	if l.home == nil {
		h, err := newHome(sh.svc, shard)
		if err != nil {
			sh.svc.log.Error("home of a shard cannot start", "shard", shard, "error", err)
			return
		}
		l.home = h
	}
	delete(sh.unhealthy, shard)
	run := max(l.role.Term<<restartBits, l.lastRun+1, rep.run+1) // the replicas skip the commands of a lower one
	l.run, l.lastRun, l.progress = run, run, progress{}
	l.home.notify(func(n *updates) {
		n.runChanges, n.progress = append(n.runChanges, runChange{run: run, rep: rep}), progress{}
	})
	sh.leaseChanged = append(sh.leaseChanged, shard)
	sh.noRoute[shard].Store(false)
	sh.svc.groups.SetPrimary(shard, sh.node(sh.self), l.role.Term, l.home) // what waits goes on with the lease
}

// closeRun begins to end a run whose command was refused, since all that follows is
// built on that one. What was accepted before is waited for; a new run begins after
// that: mostly elsewhere, since a shard that is being handed over is the usual reason.
func (sh *shell) closeRun(now time.Time, shard int) {
	l := &sh.locals[shard]
	l.closing = true
	sh.ends[shard].Store(0)
	sh.svc.groups.SetPrimary(shard, member.Node{}, l.role.Term, nil)
	sh.unhealthy[shard] = struct{}{}
	sh.recheck = now.Add(recheckAfter)
	if l.drained() {
		sh.endRun(shard)
	}
}

// drained reports whether all of a run's commands are acknowledged and applied. At Async the
// acknowledgement comes first, and the next run begins from what is applied.
func (l *localShard) drained() bool {
	return l.unacked == 0 && l.progress.applied >= l.progress.accepted
}

// recheckAfter is how long a shard rests whose primary refused a command.
const recheckAfter = 20 * time.Millisecond

// retryRuns lets runs begin again that ended because a command was refused. The shard serves
// nobody until then, so it does not wait at All for a member that is away.
func (sh *shell) retryRuns(now time.Time) {
	if len(sh.unhealthy) == 0 || now.Before(sh.recheck) {
		return
	}
	sh.recheck = now.Add(recheckAfter)
	for shard := range sh.unhealthy { // order: each is for itself
		sh.input(now, multiraft.Abandon{Shard: uint32(shard)})
		sh.beginRun(shard)
	}
}

// handleDrained is called when nothing of a shard's runs is under way any more: a run that
// was closed ends, and one that waited for that begins. The latter is a primary that
// was elected again before it knew the end of its last term's proposals.
func (sh *shell) handleDrained(shard int) {
	l := &sh.locals[shard]
	switch _, unhealthy := sh.unhealthy[shard]; {
	case l.closing:
		if l.drained() {
			sh.endRun(shard)
		}
	case !unhealthy:
		sh.beginRun(shard)
	}
}

// endRun ends what the home runs.
func (sh *shell) endRun(shard int) {
	l := &sh.locals[shard]
	if l.run == 0 {
		return
	}
	l.run, l.closing, l.own = 0, false, nil
	last := l.progress
	sh.svc.groups.SetPrimary(shard, member.Node{}, l.role.Term, nil)
	l.home.notify(func(n *updates) { n.runChanges, n.progress = append(n.runChanges, runChange{last: last}), progress{} })
}
