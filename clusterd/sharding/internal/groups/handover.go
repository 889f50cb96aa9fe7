package groups

import (
	"slices"
	"time"

	"go.etcd.io/raft/v3/raftpb"
)

// handover is a planned change of primary. The primary stops taking proposals,
// waits until the open ones are acknowledged and the next primary has the whole
// log, gives its lease up for good, and tells the other to stand for election
// at once. Whoever asks meanwhile is told to try again in a moment; nothing
// ends with an unknown outcome. The pause is about four round trips.
type handover struct {
	to    uint64 // 0: none
	until time.Time
	sent  bool
	retry time.Time // not before, after one that failed
}

// transferTo is the order of the shell, as before a node leaves.
func (m *Machine) transferTo(in Transfer) error {
	g, err := m.group(in.Shard)
	if err != nil {
		return err
	}
	if !g.serves() || g.released {
		return ErrNotPrimary
	}
	if !g.conf.votes(in.To) {
		return ErrMember
	}
	if in.To != m.cfg.Self && g.handover.to == 0 {
		g.handOverTo(in.To)
	}
	return nil
}

func (g *group) handOverTo(to uint64) {
	g.handover = handover{to: to, until: g.m.now.Add(g.release(to))}
	g.postpone(g.handover.until)
	g.m.touch(g)
}

// release bounds each half of a handover. Who is far away is given the time of its packets
// beside: else this node would begin a new term each time before it hears of the next primary.
func (g *group) release(to uint64) time.Duration {
	trip := time.Duration(0)
	if mem := g.member(to); mem != nil {
		trip = min(mem.trip, g.m.cfg.Timing.Lease)
	}
	return g.m.cfg.Timing.Release + trip
}

// drained tells whether no proposal is open and all is applied.
func (g *group) drained() bool {
	return g.open() == 0 && g.applied == g.last
}

// proceed begins, continues or gives up a handover.
func (g *group) proceed() {
	h := &g.handover
	switch {
	case !h.sent && !g.most(refuses, time.Time{}): // its voters could not store who is next
		h.to = 0
		return
	case h.to == 0:
		if to := g.heir(); to != 0 {
			g.handOverTo(to)
		}
		return
	}
	now, yields := g.m.now, g.yields()
	if h.to == g.m.cfg.Self && !yields && (g.drained() || !now.Before(h.until)) { // what is open may need the member that waits for the term
		g.term = max(g.term, g.renewal)
		g.renew()
		return
	}
	mem := g.member(h.to)
	switch {
	case h.sent && !now.Before(h.until):
		if g.m.without.released {
			g.released = false
			*h = handover{retry: now.Add(g.patience())}
			return
		}
		if yields {
			g.stepDown() // the others elect without a word from here
			return
		}
		g.renew()
	case h.sent:
	case !now.Before(h.until) || mem == nil || mem.learner:
		*h = handover{retry: now.Add(g.patience())} // the lease was never given up: nothing has happened
	case mem.match == g.last && h.to != g.m.cfg.Self && (yields && g.settled() == g.last || g.drained() && !g.change.proposed):
		h.sent, g.released = true, true
		h.until = now.Add(g.release(h.to))
		g.postpone(h.until)
		g.send(&raftpb.Message{
			Type: raftpb.MsgTimeoutNow.Enum(), From: new(g.m.cfg.Self), To: new(h.to), Term: new(g.term),
		})
	}
}

// heir is the member that the plan wants as primary in this node's place, if it
// can take over now. A node that leaves the group waits for it a while, since its copy
// is often a new one, and the shard would else move twice; then it takes any other.
func (g *group) heir() uint64 {
	w, self := g.wish(), g.m.cfg.Self
	switch {
	case g.yields():
		return g.writer()
	case !g.established || g.change.proposed || g.m.now.Before(g.handover.retry):
		return 0
	case g.renewal != 0:
		return self // in a new term
	case g.m.cfg.Standby:
		return g.writer()
	case w == nil:
		return 0
	}
	if w.Primary == self || w.Primary == 0 && slices.Contains(w.Members, self) {
		return 0
	}
	if w.Primary != 0 {
		to, filling := g.fit(w.Primary), g.m.now.Sub(g.m.plan.since) < 2*g.m.cfg.Timing.Patience
		if to != 0 || filling || slices.Contains(w.Members, self) {
			return to
		}
	}
	for _, id := range w.Members {
		if g.fit(id) != 0 {
			return id
		}
	}
	return 0
}

// fit returns id if that member votes, answers, can write, is no standby and has about the whole log.
func (g *group) fit(id uint64) uint64 {
	mem := g.member(id)
	if mem == nil || mem.peer == nil || mem.peer.standby || mem.learner || mem.disk(g.m) == refuses || !g.caughtUp(id, g.release(id)) || g.m.now.Sub(mem.heardAt) >= 3*g.m.cfg.Timing.Beat {
		return 0
	}
	return id
}
