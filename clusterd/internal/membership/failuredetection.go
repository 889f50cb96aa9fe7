package membership

import (
	"slices"
	"time"

	"github.com/pando-go/pando/clusterd/internal/membership/gossip"
	"github.com/pando-go/pando/clusterd/internal/membership/internal/detector"
	"github.com/pando-go/pando/clusterd/internal/membership/internal/peers"
	"github.com/pando-go/pando/clusterd/internal/membership/phi"
	"github.com/pando-go/pando/clusterd/internal/membership/reach"
	"github.com/pando-go/pando/clusterd/internal/membership/rules"
	"github.com/pando-go/pando/seedjoin/member"
)

// Detector judges one observed node by the times of its answers: see [Config.Detector].
type Detector = detector.LinkDetector

// newDetector returns this node's failure detector.
func (e *Engine) newDetector() *detector.Detector {
	t := &e.cfg.Timing
	cfg := detector.Config{
		Self: e.self, Heartbeat: t.Heartbeat, SuspectAfter: t.Accuse, ProbeAfter: probeAfter(t),
		HeartbeatOfOthers: t.LeaseOfOthers / 4, // a lease is at least four heartbeats
		Rand:              e.cfg.Rand, Views: &e.views, Peers: &e.peers, NewLinkDetector: e.newLinkDetector,
	}
	if e.without(rules.Probes) {
		cfg.ProbeAfter = 0
	}
	return detector.New(cfg)
}

func (e *Engine) newLinkDetector(interval, minSilence, now time.Duration) detector.LinkDetector {
	if e.cfg.Detector != nil {
		return e.cfg.Detector(now)
	}
	t := &e.cfg.Timing
	return phi.New(phi.Config{Threshold: t.Phi, Interval: interval, Deviation: t.Deviation, Pause: t.Pause, After: minSilence}, now)
}

// heartbeatTick runs once in each heartbeat interval. It updates suspicions, checks the timeouts
// that lead to removals, and sends heartbeats.
func (e *Engine) heartbeatTick() {
	e.nextHeartbeatAt = e.now.Add(e.cfg.Timing.Heartbeat)
	e.updateSuspicions()
	e.updateReachability()
	e.maintainExternalLease()
	e.removeBrokenLinks()
	e.removeFailedJoiners()
	e.downSelfWithoutQuorum()
	e.removeOverdueLeavers()
	e.markWeaklyUp()
	e.updateSuccession()
	for l := range e.detector.Due {
		e.sendHeartbeat(l.Node, l, false)
	}
}

// updateSuspicions runs the failure detector and brings this node's row up to date.
func (e *Engine) updateSuspicions() {
	r := e.detector.Check()
	for _, p := range r.Probes {
		for _, n := range p.To {
			e.send(n, p.Request)
		}
	}
	for _, n := range r.NewlySuspected {
		e.gossiper.ReportUnreachable(n)
		e.consensus.ReportUnreachable(n)
	}
	if r.Changed {
		e.chooseTargets()
	}
	next := reach.Row{Observer: e.self, Version: 1, Accused: r.Suspected, Around: r.IndirectOnly}
	if old := e.table.Row(e.self.Address); old != nil && old.Observer == e.self {
		if slices.Equal(old.Accused, next.Accused) && slices.Equal(old.Around, next.Around) {
			return
		}
		next.Version = old.Version + 1
	} else if next.Empty() {
		return
	}
	row := &reach.Row{}
	*row = next // allocate only when the row has changed
	if e.mergeRow(row) {
		e.announce(gossip.Facts{Rows: []*reach.Row{row}})
	}
}

// sendHeartbeat sends a heartbeat; link is nil for an unknown node. A node that an acknowledged
// view removes gets no echo, which would extend its lease.
func (e *Engine) sendHeartbeat(to member.Node, link *detector.Link, reply bool) {
	h := &Heartbeat{
		Stamp:   e.detector.Stamp(),
		Lease:   int64(e.lease.Remaining()),
		Reply:   reply,
		View:    e.views.Acked.Number,
		Decided: e.views.Decided.Number,
		Active:  e.views.ActiveNumber(),
		Counter: e.loopCounter,
		Facts:   e.table.Digest(),
		Ballot:  e.views.Ballot,
	}
	if link != nil && (!e.views.Removes(link.Node) || e.without(rules.L2Removed)) {
		h.Echo = e.detector.Echo(link)
	}
	e.send(to, h)
}

// sendHeartbeatReply sends an unscheduled heartbeat that asks for no reply.
func (e *Engine) sendHeartbeatReply(to member.Node) { e.sendHeartbeat(to, e.peers.Link(to), true) }

// onHeartbeat handles a heartbeat. p is nil if the sender is unknown.
func (e *Engine) onHeartbeat(from member.Node, p *peers.Peer, h *Heartbeat) {
	if p == nil {
		// Whoever of the two is behind learns the newer view.
		e.gossiper.SendBuckets(from)
		return
	}
	progressed, answer := e.detector.OnHeartbeat(&p.Link, h)
	e.scheduleDrive(progressed)
	ahead := h.Decided > e.views.Decided.Number || h.Decided == e.views.Decided.Number && h.Active > e.views.ActiveNumber()
	if !e.gossiper.Agrees(p.Node, h.Facts) || ahead {
		e.gossiper.CompareWith(p.Node)
	}
	p.Support = e.lease.OnHeartbeat(p.Node, p.Support, h)
	if e.now.Sub(p.PendingSentAt) >= 2*e.cfg.Timing.Retry && e.consensus.MaybeSendPending(p.Node, h) {
		p.PendingSentAt = e.now
	}
	if answer {
		e.sendHeartbeat(p.Node, &p.Link, !h.Reply)
	}
}

// largeCluster is the cluster size from which the leader batches its peers' progress, because each
// call of Drive iterates over all members.
const largeCluster = 200

// scheduleDrive makes the leader act on a peer's progress. In a large cluster it waits a moment, in
// which thousands of peers may report the same.
func (e *Engine) scheduleDrive(progressed bool) {
	switch {
	case !progressed:
	case len(e.views.Decided.Members) < largeCluster:
		e.stale.mark(staleLeaderActions)
	default:
		e.consensus.DriveAt(e.now.Add(e.cfg.Timing.Heartbeat / 10))
	}
}

// onPingRequest answers a probe of this node, or forwards it to its subject. It sends at most one
// message for each that it receives, and only between members, so it cannot amplify traffic.
func (e *Engine) onPingRequest(from member.Node, s *PingRequest) error {
	switch {
	case !e.peers.Contains(from):
		return ErrStranger
	case s.Subject == e.self:
		e.send(from, &PingAck{
			Subject: e.self, Asker: s.Asker, Stamp: s.Stamp,
			Counter: e.loopCounter, View: e.views.Acked.Number, Decided: e.views.Decided.Number,
		})
	case s.Asker == from && !e.views.Removes(s.Subject):
		if who, present := e.roster().At(s.Subject.Address); present && who == s.Subject {
			e.send(who, s)
		}
	}
	return nil
}

// onPingAck handles the ack of an indirect probe, or forwards it to the node that asked.
func (e *Engine) onPingAck(from member.Node, s *PingAck) error {
	switch {
	case !e.peers.Contains(from):
		return ErrStranger
	case s.Asker == e.self:
		if p := e.peers.Find(s.Subject); p != nil {
			e.scheduleDrive(e.detector.OnPingAck(&p.Link, s))
		}
	case s.Subject == from && e.peers.Contains(s.Asker):
		e.send(s.Asker, s)
	}
	return nil
}
