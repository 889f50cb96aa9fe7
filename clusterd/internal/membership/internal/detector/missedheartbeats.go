package detector

import (
	"time"

	"github.com/pando-go/pando/clusterd/internal/membership/message"
	"github.com/pando-go/pando/seedjoin/member"
)

// Report is the result of [Detector.Check].
type Report struct {
	Suspected []member.Node // sorted
	// IndirectOnly lists, sorted, the nodes that would be suspected without indirect probes: the
	// link is broken, not the node. A few lost packets do not put a node here.
	IndirectOnly   []member.Node
	NewlySuspected []member.Node // a subset of Suspected
	Changed        bool          // somebody is suspected, or no longer
	Probes         []Probe       // to be sent
}

// Probe asks some others whether they reach somebody.
type Probe struct {
	To      []member.Node
	Request *message.PingRequest
}

// Check examines all watched nodes. A suspected node is examined until it answers or is removed,
// even if this node no longer monitors it.
func (d *Detector) Check() Report {
	var r Report
	var helpers []member.Node
	for _, l := range d.checked {
		if len(r.Probes) < maxProbed && d.probeDue(l) {
			if helpers == nil {
				helpers = d.helpers()
			}
			r.Probes = append(r.Probes, d.probe(l, helpers))
		}
		suspected := d.shouldSuspect(l)
		if suspected != l.Suspected {
			l.Suspected, r.Changed = suspected, true
			if suspected {
				r.NewlySuspected = append(r.NewlySuspected, l.Node)
			}
		}
		switch {
		case suspected:
			r.Suspected = append(r.Suspected, l.Node)
		case d.IndirectOnly(l) && l.detector.Suspect(d.AwakeTime()):
			r.IndirectOnly = append(r.IndirectOnly, l.Node)
		}
	}
	return r
}

// shouldSuspect reports whether a node answers neither heartbeats nor indirect probes, has a loop
// counter that stands still, or lags behind the decided view.
func (d *Detector) shouldSuspect(l *Link) bool {
	return l.detector.Suspect(d.AwakeTime()) && !d.IndirectOnly(l) ||
		d.AwakeTime()-l.counterMovedAt > 2*d.suspicionTimeout(l) || d.lagsBehindView(l)
}

// lagsBehindView reports whether a node answers heartbeats but has long failed to learn the decided
// view. No view becomes active without it, so it is treated as silent. This bounds every broadcast.
// Only a message received after the timeout is evidence, since in a large cluster heartbeats are
// seconds apart.
func (d *Detector) lagsBehindView(l *Link) bool {
	v, timeout := d.cfg.Views, 2*d.cfg.SuspectAfter
	if l.Acked >= v.Decided.Number || l.lastHeardAt.Sub(v.DecidedAt) <= timeout || l.lastHeardAt.Sub(l.Since) <= timeout {
		return false
	}
	m := d.entry(l)
	return m != nil && m.Status.Hosts()
}

// suspicionTimeout returns the shortest silence that is suspect, which is longer on a link on which
// heartbeats are rare.
func (d *Detector) suspicionTimeout(l *Link) time.Duration {
	return d.cfg.SuspectAfter + 2*(max(l.interval, d.cfg.Heartbeat)-d.cfg.Heartbeat)
}
