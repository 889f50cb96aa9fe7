package detector

import (
	"time"

	"github.com/pando-go/pando/seedjoin/member"
)

// Link is what a node knows of another by the heartbeats that the two exchange. Create it with
// [Detector.NewLink]. Its exported fields are to be read by the owner, which may set Acked and
// Decided when it learns them from other messages.
type Link struct {
	Node           member.Node
	Present        bool      // it was welcomed and knows the cluster
	Suspected      bool      // by this node
	Since          time.Time // when it became known here, was welcomed or began to be watched
	AnsweringSince time.Time // when the present run of answers began; zero = it never answered
	LastEchoedAt   time.Time // when this node last gave it an answer; zero = never
	Acked          uint64    // number of the newest view that it said it acknowledged
	Decided        uint64    // number of the newest view that it said it knows decided

	detector LinkDetector   // nil while it is neither watched nor suspected
	indirect *indirectProbe // nil while it answers
	target   bool           // it gets periodic heartbeats
	watched  bool           // it is suspected when it is silent

	lastEcho       int64         // the newest stamp of this node that it echoed; 0 = none
	lastAnswerAt   time.Duration // awake time of its newest answer
	peerStamp      int64         // its newest stamp, to be echoed
	echoedStamp    int64         // the newest stamp of it that this node echoed; 0 = none
	counter        uint64        // of its loop
	counterMovedAt time.Duration // awake time when its counter last grew
	lastHeardAt    time.Time     // when it last told of its loop and its views

	interval   time.Duration // between two heartbeats to it
	nextSendAt time.Time     // used only if the interval is longer than one tick
	sentStamp  int64         // the stamp of the last such heartbeat
	retryAfter time.Duration // how long after sentStamp it is repeated if unanswered
}

// LinkDetector says from the times of a node's answers whether its silence is suspect. A new one is
// made for each node that is watched from now on. Times are of [Clock.AwakeTime]. It is owned by
// the detector.
type LinkDetector interface {
	// Heard tells that the node answered: an echo of a stamp that it had not
	// echoed before.
	Heard(now time.Duration)
	// Suspect reports whether the node should have answered by now. It must
	// become true in a silence that does not end, also if no answer ever came.
	Suspect(now time.Duration) bool
}

// MarkPresent notes that the node is there and knows the cluster now.
func (d *Detector) MarkPresent(l *Link) {
	if !l.Present {
		l.Present, l.Since, l.counterMovedAt, l.detector = true, d.now, d.AwakeTime(), nil
	}
}

// InUse reports whether the detector needs to remember the link.
func (d *Detector) InUse(l *Link) bool {
	return l.target || l.watched || l.Suspected || d.Responsive(l)
}

// Responsive reports whether the node answered recently; nil never did.
func (d *Detector) Responsive(l *Link) bool {
	return l != nil && !l.AnsweringSince.IsZero() && d.AwakeTime()-l.lastAnswerAt <= d.suspicionTimeout(l)
}

// JustHeard reports whether the node was just heard, answer or not.
func (d *Detector) JustHeard(l *Link) bool {
	return l != nil && d.now.Sub(l.lastHeardAt) < 2*max(d.cfg.Heartbeat, d.cfg.HeartbeatOfOthers, l.interval)
}

// entry returns the node's entry in the decided view, nil for none.
func (d *Detector) entry(l *Link) *member.Entry { return d.cfg.Views.Decided.Find(l.Node) }

// Echo returns the newest stamp received from the node, and records that it was echoed; 0 = none.
func (d *Detector) Echo(l *Link) int64 {
	if l.peerStamp != l.echoedStamp { // a repeated echo does not extend its lease, which counts from the stamp
		l.echoedStamp, l.LastEchoedAt = l.peerStamp, d.now
	}
	return l.peerStamp
}

// setInterval sets the heartbeat interval and resets the link's detector. It keeps nextSendAt: the
// interval may change with each join or leave, which would postpone the heartbeat again and again.
func (l *Link) setInterval(interval time.Duration) {
	if l.interval != interval {
		l.interval, l.detector = interval, nil
	}
}
