package durable

import (
	"slices"

	"github.com/pando-go/pando/actor"
	"github.com/pando-go/pando/clusterd/sharding/durable/internal/durablepb"
)

// This file is admission control: when a home takes up more work, and what waits meanwhile.

// How much of a shard may be under way at its primary. What comes beyond it waits
// in the backlog, and what comes when that is full is refused with ErrFull.
const (
	maxInflight      = 2048    // commands that are not applied
	maxInflightBytes = 4 << 20 // the same in bytes; the last one may exceed it
	maxCommand       = 3 << 20 // bytes of one command, which is one message to other nodes
	maxHeld          = 16384   // messages whose outputs wait for their level
	maxHeldAll       = 2048    // those of them that wait for All
	maxBacklog       = 16384   // messages of each lane
)

// The shards of a node also share one budget for the changes that are not applied yet. One goroutine
// applies them all, and it answers the heartbeats too. With every shard at its own limit, one round
// of that goroutine would outlast the leases.
//
// The budget counts bytes. A shard may always use its equal share, so a busy shard starves no other.
const (
	nodeBudget = 8 << 20
	itemCost   = 1 << 10 // added for each change, timer and send, since a small one takes time too
)

// costOf returns what a change of size bytes takes of the node's budget.
func costOf(ch *durablepb.Change, size int) int {
	return size + itemCost*(1+len(ch.GetTimers())+len(ch.GetSends()))
}

// charge takes from the node's budget; a negative cost gives back.
func (h *home) charge(cost int) {
	h.cost += cost
	h.svc.cost.Add(int64(cost))
}

// The backlog has two lanes. Kinds at All may wait for an absent member, which must not block other
// kinds. They may use half of maxHeldAll, since other kinds can ask for All in single messages.
const (
	defaultLane = iota
	allLane     // of kinds at All
	lanes
)

func (k *kind) lane() int {
	if k.level == All {
		return allLane
	}
	return defaultLane
}

// admitWaiting admits queued calls for one time slice.
func (h *home) admitWaiting() {
	defer func() { // also if a behavior calls runtime.Goexit
		if h.calls.reschedule() {
			h.self.Tell(callsWaiting{})
		}
	}()
	for slice := (timeSlice{}); slice.next(); {
		m := h.calls.pop()
		if m == nil {
			return
		}
		h.admit(m)
		h.flush()
		h.awaitAccepted()
	}
}

// admit handles a message now, queues it, or refuses it.
func (h *home) admit(m *call) {
	switch lane := m.kind.lane(); {
	case len(h.backlog[lane]) == 0 && !h.busy(lane):
		h.serve(m)
	case len(h.backlog[lane]) < maxBacklog:
		h.backlog[lane] = append(h.backlog[lane], m)
	case !h.atLimit(lane): // the node's budget only delays messages
		h.backlog[lane] = append(h.backlog[lane], m)
		h.handleOldest(lane)
	default:
		m.kind.shed.refused.Add(1)
		h.reject(m, ErrFull)
	}
}

// busy reports whether new work of a lane must wait. A busy home has commands in flight, so the
// shell will wake it.
func (h *home) busy(lane int) bool {
	return h.atLimit(lane) || h.cost >= nodeBudget/h.svc.cfg.Shards && h.svc.cost.Load() >= nodeBudget
}

// atLimit reports whether a lane is at one of the shard's own limits.
func (h *home) atLimit(lane int) bool {
	all := len(h.held[All])
	return len(h.inflight) >= maxInflight || h.bytes >= maxInflightBytes || h.waiting >= maxHeld ||
		all >= maxHeldAll || lane == allLane && all >= maxHeldAll/2
}

// dueWorkGoesFirst reports whether timers and starts get the free room before the backlog does. The
// two take turns, so that neither starves the other.
func (h *home) dueWorkGoesFirst() bool {
	if len(h.backlog[defaultLane])+len(h.backlog[allLane]) == 0 || h.busy(defaultLane) {
		return false
	}
	h.dueWorkWentFirst = !h.dueWorkWentFirst
	return h.dueWorkWentFirst
}

// drainBacklog handles waiting messages while there is room, for one time slice per lane.
func (h *home) drainBacklog() {
	for lane := range h.backlog {
		for slice := (timeSlice{}); len(h.backlog[lane]) > 0 && !h.busy(lane); {
			if !slice.next() {
				h.resumeLater()
				break
			}
			h.handleOldest(lane)
		}
		if len(h.backlog[lane]) == 0 {
			h.backlog[lane] = nil
		}
	}
}

func (h *home) handleOldest(lane int) {
	next := h.backlog[lane][0]
	h.backlog[lane][0] = nil
	h.backlog[lane] = h.backlog[lane][1:]
	h.serve(next)
}

// serve handles a call whose turn has come, or drops it if it has expired. An unfinished call returns
// to the front of the backlog.
func (h *home) serve(m *call) {
	h.calls.release(m)
	if m.kind.dropExpired {
		if left, ok := actor.TimeLeft(m.from); ok && left <= 0 {
			m.kind.shed.droppedAsks.Add(1)
			return
		}
	}
	if !h.handle(m) {
		lane := m.kind.lane()
		h.backlog[lane] = slices.Insert(h.backlog[lane], 0, m)
		h.resumeLater()
	}
}
