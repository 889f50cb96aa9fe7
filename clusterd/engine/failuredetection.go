package engine

import (
	"slices"
	"time"

	"github.com/pando-go/pando/clusterd/engine/gossip"
	"github.com/pando-go/pando/clusterd/engine/internal/detector"
	"github.com/pando-go/pando/clusterd/engine/internal/peers"
	"github.com/pando-go/pando/clusterd/engine/member"
	"github.com/pando-go/pando/clusterd/engine/phi"
	"github.com/pando-go/pando/clusterd/engine/reach"
	"github.com/pando-go/pando/clusterd/engine/rules"
)

// Detector judges one observed node by the times of its answers: see [Config.Detector].
type Detector = detector.Judge

// newDetector returns this node's failure detector.
func (e *Engine) newDetector() *detector.Detector {
	t := &e.cfg.Timing
	cfg := detector.Config{
		Self: e.self, Heartbeat: t.Heartbeat, Accuse: t.Accuse, Probe: t.probeAfter(),
		OfOthers: t.LeaseOfOthers / 4, // a lease is at least four heartbeats
		Rand:     e.cfg.Rand, Views: &e.views, Peers: &e.peers, New: e.newJudge,
	}
	if e.without(rules.Probes) {
		cfg.Probe = 0
	}
	return detector.New(cfg)
}

func (e *Engine) newJudge(interval, patience, now time.Duration) detector.Judge {
	if e.cfg.Detector != nil {
		return e.cfg.Detector(now)
	}
	t := &e.cfg.Timing
	return phi.New(phi.Config{Threshold: t.Phi, Interval: interval, Deviation: t.Deviation, Pause: t.Pause, After: patience}, now)
}

// beat sends heartbeats, suspects the silent and removes the lost.
func (e *Engine) beat() {
	e.nextBeat = e.now.Add(e.cfg.Timing.Heartbeat)
	e.suspect()
	e.updateReachability()
	e.hold()
	e.removeBrokenLinks()
	e.cull()
	e.giveWay()
	e.overdue()
	e.weaken()
	e.seekSuccession()
	for l := range e.detector.Due {
		e.sendBeat(l.Node, l, false)
	}
}

// suspect brings this node's row up to date.
func (e *Engine) suspect() {
	r := e.detector.Judge()
	for _, p := range r.Probes {
		for _, n := range p.To {
			e.send(n, p.Ask)
		}
	}
	for _, n := range r.Lost {
		e.gossiper.Lost(n)
		e.consensus.Lost(n)
	}
	if r.Changed {
		e.chooseTargets()
	}
	said := reach.Row{Observer: e.self, Version: 1, Accused: r.Suspected, Around: r.Around}
	if old := e.table.Row(e.self.Address); old != nil && old.Observer == e.self {
		if slices.Equal(old.Accused, said.Accused) && slices.Equal(old.Around, said.Around) {
			return
		}
		said.Version = old.Version + 1
	} else if said.Empty() {
		return
	}
	row := &reach.Row{}
	*row = said // only what is new takes memory
	if e.mergeRow(row) {
		e.announce(gossip.Facts{Rows: []*reach.Row{row}})
	}
}

// sendBeat sends a heartbeat to a node; link is nil for a stranger. Whom a view acknowledged
// here removes gets no echo: its lease must not live on it.
func (e *Engine) sendBeat(to member.Node, link *detector.Link, reply bool) {
	h := &Heartbeat{
		Stamp:   e.detector.Stamp(),
		Lease:   int64(e.lease.Remaining()),
		Reply:   reply,
		View:    e.views.Acked.Number,
		Decided: e.views.Decided.Number,
		Active:  e.views.ActiveNumber(),
		Counter: e.loops,
		Facts:   e.table.Digest(),
		Ballot:  e.views.Ballot,
	}
	if link != nil && (!e.views.Removes(link.Node) || e.without(rules.L2Removed)) {
		h.Echo = e.detector.Echo(link)
	}
	e.send(to, h)
}

// answer sends a heartbeat out of turn, which wants no answer.
func (e *Engine) answer(to member.Node) { e.sendBeat(to, e.peers.Link(to), true) }

// onHeartbeat takes a heartbeat of p, which is nil for a stranger.
func (e *Engine) onHeartbeat(from member.Node, p *peers.Peer, h *Heartbeat) {
	if p == nil {
		// Whoever of the two is behind learns the newer view.
		e.gossiper.SendBuckets(from)
		return
	}
	news, answer := e.detector.Hear(&p.Link, h)
	e.nudge(news)
	ahead := h.Decided > e.views.Decided.Number || h.Decided == e.views.Decided.Number && h.Active > e.views.ActiveNumber()
	if !e.gossiper.Agrees(p.Node, h.Facts) || ahead {
		e.gossiper.CompareWith(p.Node)
	}
	p.Support = e.lease.Hear(p.Node, p.Support, h)
	if e.now.Sub(p.Hinted) >= 2*e.cfg.Timing.Retry && e.consensus.Hint(p.Node, h) {
		p.Hinted = e.now
	}
	if answer {
		e.sendBeat(p.Node, &p.Link, !h.Reply)
	}
}

// largeCluster is how many members make it too much to drive for each that says something
// new: a leader goes through all of them for that.
const largeCluster = 200

// nudge has a leader look at what somebody has said, if it is new: at once, or in a large
// cluster after a moment, in which thousands may say the same.
func (e *Engine) nudge(news bool) {
	switch {
	case !news:
	case len(e.views.Decided.Members) < largeCluster:
		e.stale.mark(staleLead)
	default:
		e.consensus.DriveAt(e.now.Add(e.cfg.Timing.Heartbeat / 10))
	}
}

// onPingRequest answers for this node, or hands the question on to whom it is about. It
// makes one message of one, and only between members, so nobody can have this
// node send more than he sends.
func (e *Engine) onPingRequest(from member.Node, s *PingRequest) error {
	switch {
	case !e.peers.Lists(from):
		return ErrStranger
	case s.Subject == e.self:
		e.send(from, &PingAck{
			Subject: e.self, Asker: s.Asker, Stamp: s.Stamp,
			Counter: e.loops, View: e.views.Acked.Number, Decided: e.views.Decided.Number,
		})
	case s.Asker == from && !e.views.Removes(s.Subject):
		if who, present := e.roster().At(s.Subject.Address); present && who == s.Subject {
			e.send(who, s)
		}
	}
	return nil
}

// onPingAck takes a sign of life, or hands it on to whoever asked for it.
func (e *Engine) onPingAck(from member.Node, s *PingAck) error {
	switch {
	case !e.peers.Lists(from):
		return ErrStranger
	case s.Asker == e.self:
		if p := e.peers.Find(s.Subject); p != nil {
			e.nudge(e.detector.Vouched(&p.Link, s))
		}
	case s.Subject == from && e.peers.Lists(s.Asker):
		e.send(s.Asker, s)
	}
	return nil
}
