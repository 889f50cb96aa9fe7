package clusterd

import (
	"context"
	"maps"
	"slices"
	"time"

	"github.com/pando-go/pando/clusterd/internal/membership/core"
	"github.com/pando-go/pando/clusterd/internal/node/leavetime"
	"github.com/pando-go/pando/seedjoin/member"
)

// An in-memory entity is stranded if its node leaves and no other host takes over. It may save its state
// when it stops, so the nodes that store data must outlast it, even if they all leave too.

// strandedService is the control message with which a member reports that its stranded entities have
// stopped.
const strandedService = "$stopped"

// stranded tracks the members with stranded entities. The loop owns it.
type stranded struct {
	running  []member.Node        // members whose stranded entities may still run, including this one
	stopped  map[member.Node]bool // members whose entities have stopped
	audience []member.Node        // members that wait for this node's report
	told     map[member.Node]bool // members that have this node's report
	giveUpAt time.Time            // set when the hand-off begins
}

func newStranded() stranded {
	return stranded{stopped: map[member.Node]bool{}, told: map[member.Node]bool{}}
}

// setView finds the members with stranded entities in a view.
func (s *stranded) setView(v ViewActive, self member.Node) {
	stays := func(m Member) bool { return m.Status == member.Up && !v.Shutdown }
	var leavers []Member
	for _, m := range v.Members {
		if !stays(m) && m.Status != member.Exiting {
			leavers = append(leavers, m)
		}
	}
	hasNoHost := func(kind string) bool {
		return !slices.ContainsFunc(v.Members, func(m Member) bool { return stays(m) && slices.Contains(m.Info.Kinds, kind) })
	}
	s.running, s.audience = nil, nil
	for _, m := range leavers {
		if slices.ContainsFunc(m.Info.Kinds, hasNoHost) {
			s.running = append(s.running, m.Node)
		}
	}
	if slices.Contains(s.running, self) {
		for _, m := range leavers {
			if m.Node != self && !s.told[m.Node] {
				s.audience = append(s.audience, m.Node)
			}
		}
	}
	maps.DeleteFunc(s.stopped, func(n member.Node, _ bool) bool { // a report may arrive before its view
		return !slices.ContainsFunc(v.Members, func(m Member) bool { return m.Node == n })
	})
}

// strandedDeadline returns when a wait for stranded entities that begins now ends.
func (n *Node) strandedDeadline(now time.Time) time.Time {
	return now.Add(n.budget.Allow(now, n.cfg.LeaveTimeout/4*3, leavetime.ThreeQuarters))
}

// checkStranded reports this node's stopped entities, and continues the leave once no stranded entity runs
// on a reachable member. Called by the loop.
func (n *Node) checkStranded(now time.Time) {
	if !n.draining {
		return
	}
	s := &n.stranded
	if !slices.ContainsFunc(n.attached, (*attachment).runsEntities) {
		s.stopped[n.self()] = true
		for _, to := range s.audience {
			n.ServiceHandle().Post(to, strandedService, nil)
			s.told[to] = true
		}
		s.audience = nil
	}
	if len(s.running) == 0 {
		return
	}
	reachable := map[member.Node]bool{}
	for _, m := range n.core.Snapshot().Members {
		reachable[m.Node] = m.Reachable
	}
	if now.Before(s.giveUpAt) && slices.ContainsFunc(s.running, func(m member.Node) bool { return reachable[m] && !s.stopped[m] }) {
		return
	}
	s.running = nil
	n.notifyCallees()
	n.markDrained("")
}

func (a *attachment) runsEntities() bool {
	_, hosts := a.service.(core.EntityHost)
	return hosts && !a.drained
}

func (n *Node) notifyCallees() {
	for _, a := range n.attached {
		if s, ok := a.service.(core.Callee); ok {
			s.SetCallersStopping(len(n.stranded.running) > 0)
		}
	}
}

// stopEntitiesIfLast lets the in-memory entities finish and stops them before the node asks to leave, if no other
// member stays. The last member gets no hand-off: it is removed, and loses its lease, as soon as it asks.
func (n *Node) stopEntitiesIfLast(ctx context.Context) {
	self := n.self()
	stays := func(m Member) bool {
		return m.Node != self && (m.Status == member.Joining || m.Status == member.WeaklyUp || m.Status == member.Up)
	}
	if !n.MayAct() || slices.ContainsFunc(n.View().Members, stays) {
		return
	}
	n.awaitActors(ctx, leavetime.Half)
	ctx, cancel := context.WithDeadline(ctx, n.strandedDeadline(time.Now()))
	defer cancel()
	for _, a := range n.attached {
		if s, ok := a.service.(core.EntityHost); ok && !s.StopEntities(ctx) {
			n.entitiesStuck = true
		}
	}
}
