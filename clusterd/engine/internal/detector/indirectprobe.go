package detector

import (
	"time"

	"github.com/pando-go/pando/clusterd/engine/member"
	"github.com/pando-go/pando/clusterd/engine/message"
)

// Before a node suspects another of silence it asks others to look: the silence
// may be that of one link. This is the indirect probe of SWIM (Das, Gupta and
// Motivala, DSN 2002, §3.1), with two differences. It is not part of every
// period: heartbeats are exchanged anyhow, so it costs nothing while all is
// well. And its answer says more than "alive": it carries the loop counter and
// the newest view, so that a member that is wedged, or deaf for the view, is not
// kept in the cluster by helpers that merely reach it.
//
//	observer ── PingRequest ──▶ helper ── PingRequest ──▶ subject
//	observer ◀── PingAck ── helper ◀── PingAck ── subject
//
// A sign of life keeps the subject from being suspected for as long as an answer of
// its own would. It is no support for a lease: that is made of direct answers.
// Who would be suspected but for such signs is told in [Report.Around], and what becomes
// of such a link is said in package brokenlink. Before, it is nobody else's concern:
// where one packet in twenty is lost, some link of a thousand nodes is silent for that
// long each second.

// indirectProbe is what this node knows of another by way of others, while it hears
// nothing of it by itself.
type indirectProbe struct {
	tries int           // since the last sign of life
	asked time.Duration // attention at the last try
	stamp int64         // of this node, which the newest sign returned; 0 = none came
	sign  time.Duration // attention when that came
}

const (
	probeHelpers = 3  // helpers asked in one try
	probeTries   = 2  // before the suspicion
	maxProbed    = 32 // silent nodes looked for in one beat: of more at once it is not a link that failed
)

// wantsProbe reports whether others are to be asked about a node that has been silent for
// a while: twice before the suspicion, and after that as often as a suspicion takes, so
// that who comes to be reached again only by helpers is found as well.
func (d *Detector) wantsProbe(l *Link) bool {
	after := d.cfg.Probe + d.patience(l) - d.cfg.Accuse
	if d.cfg.Probe == 0 || !l.Present || d.Attention()-l.heard < after || d.now.Sub(l.Since) < after {
		return false
	}
	p := l.indirect
	if p == nil {
		return true
	}
	between := (d.patience(l) - after) / probeTries
	if p.tries >= probeTries {
		between = d.patience(l)
	}
	return (p.stamp == 0 || d.Attention()-p.sign >= after) && (p.tries == 0 || d.Attention()-p.asked >= between)
}

// helpers returns whom this node hears, never nil.
func (d *Detector) helpers() []member.Node {
	list := []member.Node{}
	for l := range d.cfg.Peers.Links {
		if l.Present && !l.Suspected && d.Hears(l) {
			list = append(list, l.Node)
		}
	}
	return list
}

// probe asks a few of the list, drawn at random; it shuffles the list.
func (d *Detector) probe(l *Link, list []member.Node) Probe {
	if l.indirect == nil {
		l.indirect = &indirectProbe{}
	}
	l.indirect.tries++
	l.indirect.asked = d.Attention()
	p := Probe{Ask: &message.PingRequest{Subject: l.Node, Asker: d.cfg.Self, Stamp: d.Stamp()}}
	for len(p.To) < probeHelpers && len(list) > 0 {
		i, last := d.cfg.Rand.IntN(len(list)), len(list)-1
		list[i], list[last] = list[last], list[i]
		if list[last] != l.Node {
			p.To = append(p.To, list[last])
		}
		list = list[:last]
	}
	return p
}

// Vouched takes a sign of life that came by way of others, and reports whether it tells
// of newer views. One that nobody asked for, or that is too old, tells nothing.
func (d *Detector) Vouched(l *Link, s *message.PingAck) (news bool) {
	if l == nil || l.indirect == nil || s.Stamp <= l.indirect.stamp || s.Stamp > d.Stamp() || d.tooOld(l, s.Stamp) {
		return false
	}
	l.indirect.tries, l.indirect.stamp, l.indirect.sign = 0, s.Stamp, d.Attention()
	return d.progress(l, s.Counter, s.View, s.Decided)
}

// Indirect reports whether a node shows signs of life, but only by way of others.
func (d *Detector) Indirect(l *Link) bool {
	p := l.indirect
	return p != nil && p.stamp != 0 && d.Attention()-p.sign <= d.patience(l)
}
