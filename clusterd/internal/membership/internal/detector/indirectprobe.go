package detector

import (
	"time"

	"github.com/pando-go/pando/clusterd/internal/membership/message"
	"github.com/pando-go/pando/seedjoin/member"
)

// Before a node suspects another of silence it asks others to look: the silence may be that of one
// link. This is the indirect probe of SWIM (Das, Gupta and Motivala, DSN 2002, §3.1), with two
// differences. It is not part of every period: heartbeats are exchanged anyhow, so it costs nothing
// while all is well. And its answer says more than "alive": it carries the loop counter and the
// newest view, so that a member that is stuck, or does not learn the view, is not kept in the
// cluster by helpers that merely reach it.
//
//	observer ── PingRequest ──▶ helper ── PingRequest ──▶ subject
//	observer ◀── PingAck ── helper ◀── PingAck ── subject
//
// An ack prevents a suspicion for as long as a direct answer would. It does not support a lease,
// which needs direct answers. A node that only acks keep from being suspected is listed in
// [Report.IndirectOnly]; package brokenlink handles such links. A shorter silence is not reported:
// at 5% packet loss, some link among a thousand nodes has one each second.

// indirectProbe is the state of the indirect probes of a node that does not answer directly.
type indirectProbe struct {
	tries   int           // since the last ack
	sentAt  time.Duration // awake time of the last try
	stamp   int64         // this node's stamp in the newest ack; 0 = none came
	ackedAt time.Duration // awake time of that ack
}

const (
	probeHelpers = 3  // helpers asked in one try
	probeTries   = 2  // before the suspicion
	maxProbed    = 32 // nodes probed in one tick: if more are silent, the cause is not a single link
)

// probeDue reports whether a silent node is to be probed now. It is probed twice before the
// suspicion, then once in each suspicion timeout, in case helpers can reach it again.
func (d *Detector) probeDue(l *Link) bool {
	after := d.cfg.ProbeAfter + d.suspicionTimeout(l) - d.cfg.SuspectAfter
	if d.cfg.ProbeAfter == 0 || !l.Present || d.AwakeTime()-l.lastAnswerAt < after || d.now.Sub(l.Since) < after {
		return false
	}
	p := l.indirect
	if p == nil {
		return true
	}
	between := (d.suspicionTimeout(l) - after) / probeTries
	if p.tries >= probeTries {
		between = d.suspicionTimeout(l)
	}
	return (p.stamp == 0 || d.AwakeTime()-p.ackedAt >= after) && (p.tries == 0 || d.AwakeTime()-p.sentAt >= between)
}

// helpers returns the nodes that can relay a probe, never nil.
func (d *Detector) helpers() []member.Node {
	list := []member.Node{}
	for l := range d.cfg.Peers.Links {
		if l.Present && !l.Suspected && d.Responsive(l) {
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
	l.indirect.sentAt = d.AwakeTime()
	p := Probe{Request: &message.PingRequest{Subject: l.Node, Asker: d.cfg.Self, Stamp: d.Stamp()}}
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

// OnPingAck handles the ack of an indirect probe, and reports whether it shows newer views. It
// ignores an ack that is unsolicited or too old.
func (d *Detector) OnPingAck(l *Link, s *message.PingAck) (progressed bool) {
	if l == nil || l.indirect == nil || s.Stamp <= l.indirect.stamp || s.Stamp > d.Stamp() || d.tooOld(l, s.Stamp) {
		return false
	}
	l.indirect.tries, l.indirect.stamp, l.indirect.ackedAt = 0, s.Stamp, d.AwakeTime()
	return d.recordProgress(l, s.Counter, s.View, s.Decided)
}

// IndirectOnly reports whether a node answers indirect probes, but no heartbeats.
func (d *Detector) IndirectOnly(l *Link) bool {
	p := l.indirect
	return p != nil && p.stamp != 0 && d.AwakeTime()-p.ackedAt <= d.suspicionTimeout(l)
}
