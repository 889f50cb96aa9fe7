package entities

import (
	"slices"

	"github.com/pando-go/pando/actor"
	"github.com/pando-go/pando/clusterd/internal/entities/durablepb"
)

// This file is admission control: when a shard actor takes up more work, and what waits meanwhile.

// How much of a shard may be under way at its primary. What comes beyond it waits
// in the backlog, and what comes when that is full is refused with ErrFull.
const (
	maxHeld    = 16384 // messages whose outputs wait for their level
	maxHeldAll = 2048  // those of them that wait for All
	maxBacklog = 16384 // messages of each lane
)

// The shards of a node also share one budget for the changes that are not applied yet. One goroutine
// applies them all, and it answers the heartbeats too. With every shard at its own limit, one round
// of that goroutine would outlast the leases.
//
// The budget counts bytes. A shard may always use its equal share, so a busy shard starves no other.
const (
	NodeBudget = 8 << 20
	itemCost   = 1 << 10 // added for each change, timer and send, since a small one takes time too
)

// costOf returns what a change of size bytes takes of the node's budget.
func costOf(ch *durablepb.Change, size int) int {
	return size + itemCost*(1+len(ch.GetTimers())+len(ch.GetSends()))
}

// charge takes from the node's budget; a negative cost gives back.
func (sa *shardActor) charge(cost int) {
	sa.cost += cost
	sa.rt.cost.Add(int64(cost))
}

// The backlog has two lanes. Kinds at All may wait for an absent member, which must not block other
// kinds. They may use half of maxHeldAll, since other kinds can ask for All in single messages.
const (
	defaultLane = iota
	allLane     // of kinds at All
	lanes
)

func (k *Kind) lane() int {
	if k.Level == All {
		return allLane
	}
	return defaultLane
}

// admitWaiting admits queued calls for one time slice.
func (sa *shardActor) admitWaiting() {
	defer func() { // also if a behavior calls runtime.Goexit
		if sa.calls.reschedule() {
			sa.self.Tell(callsWaiting{})
		}
	}()
	for slice := (timeSlice{}); slice.next(); {
		m := sa.calls.pop()
		if m == nil {
			return
		}
		sa.admit(m)
		sa.flush()
		sa.awaitAccepted()
	}
}

// admit handles a message now, queues it, or refuses it.
func (sa *shardActor) admit(m *call) {
	switch lane := m.kind.lane(); {
	case len(sa.backlog[lane]) == 0 && !sa.busy(lane):
		sa.serve(m)
	case len(sa.backlog[lane]) < maxBacklog:
		sa.backlog[lane] = append(sa.backlog[lane], m)
	case !sa.atLimit(lane): // the node's budget only delays messages
		sa.backlog[lane] = append(sa.backlog[lane], m)
		sa.handleOldest(lane)
	default:
		m.kind.shed.refused.Add(1)
		sa.reject(m, ErrFull)
	}
}

// busy reports whether new work of a lane must wait. A busy shard actor has commands in flight, so the
// backend will wake it.
func (sa *shardActor) busy(lane int) bool {
	return sa.atLimit(lane) || sa.cost >= NodeBudget/sa.rt.cfg.Shards && sa.rt.cost.Load() >= NodeBudget
}

// atLimit reports whether a lane is at one of the shard's own limits.
func (sa *shardActor) atLimit(lane int) bool {
	all := len(sa.pending[All])
	return len(sa.inflight) >= MaxInflight || sa.bytes >= MaxInflightBytes || sa.waiting >= maxHeld ||
		all >= maxHeldAll || lane == allLane && all >= maxHeldAll/2
}

// dueWorkGoesFirst reports whether timers and starts get the free room before the backlog does. The
// two take turns, so that neither starves the other.
func (sa *shardActor) dueWorkGoesFirst() bool {
	if len(sa.backlog[defaultLane])+len(sa.backlog[allLane]) == 0 || sa.busy(defaultLane) {
		return false
	}
	sa.dueWorkWentFirst = !sa.dueWorkWentFirst
	return sa.dueWorkWentFirst
}

// drainBacklog handles waiting messages while there is room, for one time slice per lane.
func (sa *shardActor) drainBacklog() {
	for lane := range sa.backlog {
		for slice := (timeSlice{}); len(sa.backlog[lane]) > 0 && !sa.busy(lane); {
			if !slice.next() {
				sa.resumeLater()
				break
			}
			sa.handleOldest(lane)
		}
		if len(sa.backlog[lane]) == 0 {
			sa.backlog[lane] = nil
		}
	}
}

func (sa *shardActor) handleOldest(lane int) {
	next := sa.backlog[lane][0]
	sa.backlog[lane][0] = nil
	sa.backlog[lane] = sa.backlog[lane][1:]
	sa.serve(next)
}

// serve handles a call whose turn has come, or drops it if it has expired. An unfinished call returns
// to the front of the backlog.
func (sa *shardActor) serve(m *call) {
	sa.calls.release(m)
	if m.kind.DropExpiredAsks {
		if left, ok := actor.TimeLeft(m.from); ok && left <= 0 {
			m.kind.shed.droppedAsks.Add(1)
			return
		}
	}
	if !sa.handle(m) {
		lane := m.kind.lane()
		sa.backlog[lane] = slices.Insert(sa.backlog[lane], 0, m)
		sa.resumeLater()
	}
}

func (sa *shardActor) capacity() Capacity { return sa.rt.backend.Capacity(sa.shard) }
