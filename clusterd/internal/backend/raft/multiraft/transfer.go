package multiraft

import (
	"slices"
	"time"

	"go.etcd.io/raft/v3/raftpb"
)

// leadTransfer is a planned change of primary. The primary stops accepting proposals, and waits
// until the open ones are acknowledged and the transferee has the whole log. Then it releases its
// lease for good and sends MsgTimeoutNow. Meanwhile proposals are refused, so none ends with an
// unknown outcome. The pause is about four round trips.
type leadTransfer struct {
	transferee       uint64 // 0 without a transfer; this node's id while it drains before renewTerm
	deadline         time.Time
	barrierRequested bool
	barrierPassed    bool
	timeoutNowSent   bool
	retryAt          time.Time // the earliest next attempt, after a failed one
}

// handleTransfer starts a transfer that no plan has asked for.
func (m *Machine) handleTransfer(in Transfer) error {
	g, err := m.group(in.Shard)
	if err != nil {
		return err
	}
	if !g.isPrimary() || g.leaseReleased {
		return ErrNotPrimary
	}
	if !g.conf.isVoter(in.To) {
		return ErrMember
	}
	if in.To != m.cfg.Self && g.transfer.transferee == 0 {
		g.startTransfer(in.To)
	}
	return nil
}

func (g *group) startTransfer(to uint64) {
	g.transfer = leadTransfer{transferee: to, deadline: g.m.now.Add(g.transferTimeout(to))}
	g.setDeadline(g.transfer.deadline)
	g.m.markDirty(g)
}

// transferTimeout bounds each of a transfer's two phases. It includes the round trip: otherwise
// this node would always start a new term before it hears from a distant transferee. Each phase
// also waits for writes, so it takes longer on slow disks.
func (g *group) transferTimeout(to uint64) time.Duration {
	rtt := time.Duration(0)
	if mem := g.member(to); mem != nil {
		rtt = min(mem.rtt, g.m.cfg.Timing.Lease)
	}
	if to == g.m.cfg.Self { // a renewal is not aborted, so its open proposals need time to commit
		for i := range g.members {
			rtt = max(rtt, min(2*g.members[i].rtt, expressLeases*g.m.cfg.Timing.Lease))
		}
	}
	writes := min(3*g.m.writeTime, g.m.cfg.Timing.Lease)
	return max(g.m.cfg.Timing.TransferTimeout, writes) + rtt
}

// drained tells whether no proposal is open and all is applied.
func (g *group) drained() bool {
	return g.openProposals() == 0 && g.applied == g.lastIndex
}

// advanceTransfer starts, continues or aborts a leadership transfer.
func (g *group) advanceTransfer() {
	tr := &g.transfer
	canStoreVotes, _ := g.healthyVoters(diskUnwritable, time.Time{})
	switch {
	case !tr.timeoutNowSent && !canStoreVotes:
		tr.transferee = 0
		return
	case tr.transferee == 0:
		if to := g.pickTransferee(); to != 0 {
			g.startTransfer(to)
		}
		return
	}
	g.abandonAll() // they would keep the group from draining
	now, blocked := g.m.now, g.blockedByDisk()
	// A renewal goes ahead at the deadline: open proposals may need the member that waits for it.
	if tr.transferee == g.m.cfg.Self && !blocked && (g.drained() || !now.Before(tr.deadline)) {
		g.term = max(g.term, g.renewAboveTerm)
		g.renewTerm()
		return
	}
	mem := g.member(tr.transferee)
	switch {
	case tr.timeoutNowSent && !now.Before(tr.deadline):
		if g.m.without.released {
			g.leaseReleased = false
			*tr = leadTransfer{retryAt: now.Add(g.electionTimeout())}
			return
		}
		if blocked {
			g.stepDown() // the others hold an ordinary election
			return
		}
		g.renewTerm()
	case tr.timeoutNowSent:
	case !now.Before(tr.deadline) || mem == nil || mem.learner:
		*tr = leadTransfer{retryAt: now.Add(g.electionTimeout())} // the lease was not released
	case mem.match == g.lastIndex && tr.transferee != g.m.cfg.Self &&
		(blocked && g.ackIndex() == g.lastIndex || g.drained() && !g.pendingConf.proposed):
		if g.awaitBarrier() {
			return
		}
		tr.timeoutNowSent, g.leaseReleased = true, true
		tr.deadline = now.Add(g.transferTimeout(tr.transferee))
		if !g.m.without.ownVoteFirst { // the transferee stores its vote before it requests this node's
			tr.deadline = maxTime(tr.deadline, now.Add(min(3*mem.writeTime, g.m.cfg.Timing.Lease)))
		}
		g.setDeadline(tr.deadline)
		g.send(&raftpb.Message{
			Type: raftpb.MsgTimeoutNow.Enum(), From: new(g.m.cfg.Self), To: new(tr.transferee), Term: new(g.term),
		})
	}
}

// awaitBarrier requests the shell's barrier once per transfer, and reports whether it is still pending.
func (g *group) awaitBarrier() bool {
	tr, timeout := &g.transfer, g.m.cfg.Timing.BarrierTimeout
	if timeout == 0 || !g.isPrimary() {
		return false
	}
	if !tr.barrierRequested {
		tr.barrierRequested, tr.deadline = true, tr.deadline.Add(timeout)
		g.setDeadline(tr.deadline)
		g.m.out.Barriers = append(g.m.out.Barriers, g.shard)
	}
	return !tr.barrierPassed
}

func (m *Machine) handleBarrierPassed(in BarrierPassed) error {
	g, err := m.group(in.Shard)
	if err == nil && g.isPrimary() && g.transfer.barrierRequested {
		g.transfer.barrierPassed = true
		m.markDirty(g)
	}
	return err
}

func (m *Machine) handleBarrierRefused(in BarrierRefused) error {
	g, err := m.group(in.Shard)
	switch {
	case err != nil || !g.isPrimary() || !g.transfer.barrierRequested || g.transfer.timeoutNowSent:
	case g.blockedByDisk():
		return m.handleBarrierPassed(BarrierPassed(in))
	default:
		g.transfer = leadTransfer{retryAt: m.now.Add(m.cfg.Timing.TransferTimeout)}
	}
	return err
}

// pickTransferee returns the member that should take over now, or 0. Normally that is the plan's
// primary. A leader that is leaving the group or the cluster waits a while for it, since its replica is
// often new and the shard would otherwise move twice. After that any planned member will do.
func (g *group) pickTransferee() uint64 {
	planned, self := g.placement(), g.m.cfg.Self
	switch {
	case g.blockedByDisk():
		return g.mostUpToDateTransferee()
	case !g.established || g.pendingConf.proposed || g.m.now.Before(g.transfer.retryAt):
		return 0
	case g.renewAboveTerm != 0:
		return self // in a new term
	case g.m.cfg.Standby, g.fullerThanQuorum(g.m.disk):
		return g.mostUpToDateTransferee()
	case g.m.reluctance.Yield:
		return g.yieldTransferee()
	case planned == nil:
		return 0
	}
	stays := slices.Contains(planned.Members, self) && !g.m.reluctance.Leave
	if planned.Primary == self || planned.Primary == 0 && stays {
		return 0
	}
	if planned.Primary != 0 {
		if g.canLead(planned.Primary) {
			return planned.Primary
		}
		recentPlan := g.m.now.Sub(g.m.plan.receivedAt) < 2*g.m.cfg.Timing.ElectionTimeout
		if recentPlan || stays {
			return 0
		}
	}
	for _, id := range planned.Members {
		if g.canLead(id) {
			return id
		}
	}
	return 0
}

// canLead reports whether another member is an active voter that has caught up, has room and is
// no standby. A reluctant member counts only as a last resort.
func (g *group) canLead(id uint64) bool {
	mem := g.member(id)
	if mem == nil || mem.peer == nil || mem.peer.standby || mem.learner || g.pausedForDisk(id, false) {
		return false
	}
	if mem.peer.reluctant && !g.needsLastResort() || g.mayHandBack(mem) {
		return false
	}
	if mem.match < g.storage.lastUnavailable() { // however few entries it lacks, this node may be unable to send its snapshot
		return false
	}
	return g.caughtUp(id, g.transferTimeout(id)) && g.m.now.Sub(mem.lastAckAt) < 3*g.m.cfg.Timing.Heartbeat
}
