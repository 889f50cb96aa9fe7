package detector

import (
	"slices"
	"time"

	"github.com/pando-go/pando/clusterd/engine/member"
	"github.com/pando-go/pando/clusterd/engine/reach"
)

// Monitors are the nodes that hear from all in a large cluster.
type Monitors struct {
	Nodes []member.Node
	// Members and Joiners tell how often heartbeats go between a monitor node and one that
	// it does not monitor: one that is in the decided view, or is not. They differ where a
	// few hundred have let in thousands. Members keep the pace that their lease is reckoned
	// with, for with that of all nobody could lead; joiners have no lease.
	Members, Joiners time.Duration
}

// Choose chooses to whom heartbeats go by themselves, and whom this node suspects when it
// is silent. Of so many others that know the cluster a node watches its successors on the
// ring, or all if they are few. Heartbeats go to the monitor nodes too, and to whomever it
// suspects, so that an answer takes the suspicion back. To be called when the others, the
// monitor nodes or the suspected have changed, never for a heartbeat.
func (d *Detector) Choose(others int, m Monitors) {
	d.passOver()
	large := others+1 > reach.All
	d.target(d.monitored(large), d.cfg.Heartbeat)
	if large {
		d.target(m.Nodes, m.pace(d.cfg.Views.Decided.Find(d.cfg.Self)))
	}
	monitor := slices.Contains(m.Nodes, d.cfg.Self)
	d.targets, d.judged = d.targets[:0], d.judged[:0]
	for l := range d.cfg.Peers.Links {
		if l.target {
			d.targets = append(d.targets, l)
		} else {
			l.pace(m.pace(d.entry(l)))
		}
		d.watch(l, l.Present && (l.target || monitor))
	}
}

// pace returns how often heartbeats go to one with this entry in the decided view, or none.
func (m Monitors) pace(entry *member.Entry) time.Duration {
	if entry == nil {
		return m.Joiners
	}
	return m.Members
}

// passOver has the ring pass over those who are suspected, so that somebody else is
// watched in their place.
func (d *Detector) passOver() {
	var suspected []member.Node // mostly nobody
	for l := range d.cfg.Peers.Links {
		l.target = false
		if l.Suspected {
			suspected = append(suspected, l.Node)
		}
	}
	if d.astray || !slices.Equal(suspected, d.passed) {
		d.passed = suspected
		d.Survey()
	}
}

// Survey finds the successors on the ring anew. It returns how many others there are, and
// how many of them know the cluster.
func (d *Detector) Survey() (all, present int) {
	d.nearest, d.astray = reach.NewNearest(d.cfg.Self), false
	for n, is := range d.cfg.Peers.Others {
		all++
		if !is {
			continue
		}
		present++
		if !member.Among(d.passed, n) {
			d.nearest.Offer(n)
		}
	}
	return all, present
}

// Came takes in one more node that knows the cluster.
func (d *Detector) Came(n member.Node) { d.nearest.Offer(n) }

// Left takes in that a node is none of the others any more.
func (d *Detector) Left(n member.Node) { d.astray = d.astray || d.nearest.Has(n) }

// monitored returns whom this node monitors, the suspected among them: see [reach.Nearest].
func (d *Detector) monitored(large bool) []member.Node {
	all := slices.Clone(d.passed)
	if large {
		return d.nearest.AppendTo(all)
	}
	for n, present := range d.cfg.Peers.Others {
		if present {
			all = append(all, n)
		}
	}
	return all
}

// target has heartbeats sent to some nodes that have none yet.
func (d *Detector) target(nodes []member.Node, every time.Duration) {
	for _, n := range nodes {
		if l := d.cfg.Peers.Link(n); l != nil && !l.target {
			l.target = true
			l.pace(every)
		}
	}
}

// watch has a node suspected from now on when it is silent, or no longer. Whom this node
// suspects is judged all the same.
func (d *Detector) watch(l *Link, watched bool) {
	if watched && !l.watched {
		l.Since, l.moved = d.now, d.Attention()
	}
	if l.watched = watched; !watched && !l.Suspected {
		l.judge = nil
		return
	}
	if l.judge == nil {
		l.judge = d.cfg.New(max(l.every, d.cfg.Heartbeat), d.patience(l), d.Attention())
	}
	d.judged = append(d.judged, l)
}
