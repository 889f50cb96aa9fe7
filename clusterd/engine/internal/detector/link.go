package detector

import (
	"time"

	"github.com/pando-go/pando/clusterd/engine/member"
)

// Link is what a node knows of another by the heartbeats that the two exchange. Create
// it with [Detector.Link]. Its exported fields are to be read by the owner, who may set
// Acked and Decided when he hears of them otherwise.
type Link struct {
	Node      member.Node
	Present   bool      // it was welcomed and knows the cluster
	Suspected bool      // by this node
	Since     time.Time // when it became known here, was welcomed or began to be watched
	Answered  time.Time // when the present run of answers began; zero = it never answered
	Echoed    time.Time // when this node last gave it an answer; zero = never
	Acked     uint64    // number of the newest view that it said it acknowledged
	Decided   uint64    // number of the newest view that it said it knows decided

	judge    Judge          // nil while it is neither watched nor suspected
	indirect *indirectProbe // nil while it answers
	target   bool           // heartbeats go to it by themselves
	watched  bool           // it is suspected when it is silent

	echo    int64         // the newest stamp of this node that it echoed; 0 = none
	heard   time.Duration // attention at its newest answer
	stamp   int64         // the newest stamp had from it, to be echoed
	given   int64         // the newest stamp of it that this node echoed; 0 = none
	counter uint64        // of its loop
	moved   time.Duration // attention when its counter last moved
	spoke   time.Time     // when it last told of its loop and its views

	every time.Duration // between two heartbeats to it
	due   time.Time     // when the next one is due, where that is not at every beat
	asked int64         // the stamp of the last one, then,
	again time.Duration // and how long after it the next is sent if it has no answer
}

// Judge says from the times of a node's answers whether its silence is suspect. A new one
// is made for each node that is watched from now on. Times are of [Clock.Attention]. It is
// owned by the detector.
type Judge interface {
	// Heard tells that the node answered: an echo of a stamp that it had not
	// echoed before.
	Heard(now time.Duration)
	// Suspect reports whether the node should have answered by now. It must
	// become true in a silence that does not end, also if no answer ever came.
	Suspect(now time.Duration) bool
}

// Welcomed notes that the node is there and knows the cluster now.
func (d *Detector) Welcomed(l *Link) {
	if !l.Present {
		l.Present, l.Since, l.moved, l.judge = true, d.now, d.Attention(), nil
	}
}

// InUse reports whether the detector needs to remember the link.
func (d *Detector) InUse(l *Link) bool { return l.target || l.watched || l.Suspected || d.Hears(l) }

// Hears reports whether the node answered recently; nil never did.
func (d *Detector) Hears(l *Link) bool {
	return l != nil && !l.Answered.IsZero() && d.Attention()-l.heard <= d.patience(l)
}

// Speaks reports whether the node was just heard, answer or not.
func (d *Detector) Speaks(l *Link) bool {
	return l != nil && d.now.Sub(l.spoke) < 2*max(d.cfg.Heartbeat, d.cfg.OfOthers, l.every)
}

// entry returns the node's entry in the decided view, nil for none.
func (d *Detector) entry(l *Link) *member.Entry { return d.cfg.Views.Decided.Find(l.Node) }

// Echo returns the newest stamp had from the node, which answers it; 0 = none.
func (d *Detector) Echo(l *Link) int64 {
	if l.stamp != l.given { // once more gives it nothing: its lease counts from the stamp
		l.given, l.Echoed = l.stamp, d.now
	}
	return l.stamp
}

// pace sets how often heartbeats are exchanged. The judge learns anew what to expect.
// When the next one is due stays as it is: while members come and go, the pace changes
// with each, and the other would not hear of this node for as long.
func (l *Link) pace(every time.Duration) {
	if l.every != every {
		l.every, l.judge = every, nil
	}
}
