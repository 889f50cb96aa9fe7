package detector

import (
	"slices"
	"time"

	"github.com/pando-go/pando/clusterd/internal/membership/reach"
	"github.com/pando-go/pando/seedjoin/member"
)

// Monitors are the nodes that hear from all in a large cluster.
type Monitors struct {
	Nodes    []member.Node
	Suspects []member.Node // of those nodes, to be watched here too
	// MemberInterval and JoinerInterval are the heartbeat intervals between a monitor node and a
	// node that it does not monitor. They differ when a few hundred members have accepted thousands
	// of joiners. Members keep the interval that their lease length assumes, or nobody could lead;
	// joiners have no lease.
	MemberInterval, JoinerInterval time.Duration
}

// ChooseTargets selects the nodes that get periodic heartbeats, and those that are suspected when
// silent. others is the number of present peers. A node watches its ring successors, or all peers
// if they are few. Heartbeats also go to the monitor nodes, and to suspected nodes so that an
// answer can clear the suspicion. Call it when the peers, the monitor nodes or the suspicions
// change, not for each heartbeat.
func (d *Detector) ChooseTargets(others int, m Monitors) {
	d.skipSuspected()
	large := others+1 > reach.All
	d.addTargets(d.monitored(large), d.cfg.Heartbeat)
	if large {
		d.addTargets(m.Suspects, d.cfg.Heartbeat)
		d.addTargets(m.Nodes, m.interval(d.cfg.Views.Decided.Find(d.cfg.Self)))
	}
	monitor := slices.Contains(m.Nodes, d.cfg.Self)
	d.targets, d.checked = d.targets[:0], d.checked[:0]
	for l := range d.cfg.Peers.Links {
		if l.target {
			d.targets = append(d.targets, l)
		} else {
			l.setInterval(m.interval(d.entry(l)))
		}
		d.setWatched(l, l.Present && (l.target || monitor))
	}
}

// interval returns how often heartbeats go to one with this entry in the decided view, or none.
func (m Monitors) interval(entry *member.Entry) time.Duration {
	if entry == nil {
		return m.JoinerInterval
	}
	return m.MemberInterval
}

// skipSuspected makes the ring skip the suspected nodes, so that others are watched in their place.
func (d *Detector) skipSuspected() {
	var suspected []member.Node // mostly nobody
	for l := range d.cfg.Peers.Links {
		l.target = false
		if l.Suspected {
			suspected = append(suspected, l.Node)
		}
	}
	if d.ringStale || !slices.Equal(suspected, d.skipped) {
		d.skipped = suspected
		d.RebuildRing()
	}
}

// RebuildRing finds the successors on the ring anew. It returns how many others there are, and how
// many of them know the cluster.
func (d *Detector) RebuildRing() (all, present int) {
	d.successors, d.ringStale = reach.NewNearest(d.cfg.Self), false
	for n, is := range d.cfg.Peers.Others {
		all++
		if !is {
			continue
		}
		present++
		if !member.Contains(d.skipped, n) {
			d.successors.Offer(n)
		}
	}
	return all, present
}

// AddPeer adds a node that knows the cluster to the ring.
func (d *Detector) AddPeer(n member.Node) { d.successors.Offer(n) }

// RemovePeer takes a node out of the ring.
func (d *Detector) RemovePeer(n member.Node) { d.ringStale = d.ringStale || d.successors.Has(n) }

// monitored returns whom this node monitors, the suspected among them: see [reach.Nearest].
func (d *Detector) monitored(large bool) []member.Node {
	all := slices.Clone(d.skipped)
	if large {
		return d.successors.AppendTo(all)
	}
	for n, present := range d.cfg.Peers.Others {
		if present {
			all = append(all, n)
		}
	}
	return all
}

// addTargets starts periodic heartbeats to those of the nodes that get none yet.
func (d *Detector) addTargets(nodes []member.Node, interval time.Duration) {
	for _, n := range nodes {
		if l := d.cfg.Peers.Link(n); l != nil && !l.target {
			l.target = true
			l.setInterval(interval)
		}
	}
}

// setWatched sets whether a node's silence leads to a suspicion. A node that is suspected already
// is checked in either case.
func (d *Detector) setWatched(l *Link, watched bool) {
	if watched && !l.watched {
		l.Since, l.counterMovedAt = d.now, d.AwakeTime()
	}
	l.watched = watched
	if !watched && !l.Suspected {
		l.detector = nil
		return
	}
	if l.detector == nil {
		l.detector = d.cfg.NewLinkDetector(max(l.interval, d.cfg.Heartbeat), d.suspicionTimeout(l), d.AwakeTime())
	}
	d.checked = append(d.checked, l)
}
