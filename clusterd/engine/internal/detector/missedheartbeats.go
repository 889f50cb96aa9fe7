package detector

import (
	"time"

	"github.com/pando-go/pando/clusterd/engine/member"
	"github.com/pando-go/pando/clusterd/engine/message"
)

// Report is what a look at all who are watched has shown.
type Report struct {
	Suspected []member.Node // sorted
	// Around are those that would be suspected if nobody else reached them: links are
	// broken, not nodes. Sorted. Some lost packets are no such case, and of no interest to
	// anybody else.
	Around  []member.Node
	Lost    []member.Node // of Suspected, those that were not before
	Changed bool          // somebody is suspected, or no longer
	Probes  []Probe       // to be sent
}

// Probe asks some others whether they reach somebody.
type Probe struct {
	To  []member.Node
	Ask *message.PingRequest
}

// Judge looks at all who are watched. Whom this node suspected it goes on looking at until
// an answer or the removal, also when it no longer monitors it.
func (d *Detector) Judge() Report {
	var r Report
	var helpers []member.Node
	for _, l := range d.judged {
		if len(r.Probes) < maxProbed && d.wantsProbe(l) {
			if helpers == nil {
				helpers = d.helpers()
			}
			r.Probes = append(r.Probes, d.probe(l, helpers))
		}
		silent := d.silent(l)
		if silent != l.Suspected {
			l.Suspected, r.Changed = silent, true
			if silent {
				r.Lost = append(r.Lost, l.Node)
			}
		}
		switch {
		case silent:
			r.Suspected = append(r.Suspected, l.Node)
		case d.Indirect(l) && l.judge.Suspect(d.Attention()):
			r.Around = append(r.Around, l.Node)
		}
	}
	return r
}

// silent reports whether nothing proves that a node lives: no echo and no sign of life
// by way of others, or a loop that stands still though heartbeats go on.
func (d *Detector) silent(l *Link) bool {
	return l.judge.Suspect(d.Attention()) && !d.Indirect(l) || d.Attention()-l.moved > 2*d.patience(l) || d.deaf(l)
}

// deaf reports whether a node answers heartbeats but has long not taken in the view
// that is decided. Without it no view becomes active, so it is as bad as one
// that is silent. This bounds every broadcast. Only what it said after that time
// shows it: in a large cluster it is heard of every few seconds.
func (d *Detector) deaf(l *Link) bool {
	v, patience := d.cfg.Views, 2*d.cfg.Accuse
	if l.Acked >= v.Decided.Number || l.spoke.Sub(v.Learned) <= patience || l.spoke.Sub(l.Since) <= patience {
		return false
	}
	m := d.entry(l)
	return m != nil && m.Status.Hosts()
}

// patience returns the shortest silence that is suspect, which is longer on a link
// on which heartbeats are rare.
func (d *Detector) patience(l *Link) time.Duration {
	return d.cfg.Accuse + 2*(max(l.every, d.cfg.Heartbeat)-d.cfg.Heartbeat)
}
