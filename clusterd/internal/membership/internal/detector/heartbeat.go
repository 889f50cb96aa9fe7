package detector

import (
	"math/rand/v2"
	"time"

	"github.com/pando-go/pando/clusterd/internal/membership/internal/viewchain"
	"github.com/pando-go/pando/clusterd/internal/membership/message"
	"github.com/pando-go/pando/clusterd/internal/membership/reach"
	"github.com/pando-go/pando/seedjoin/member"
)

// Config describes a detector. All fields are required, except HeartbeatOfOthers and ProbeAfter.
type Config struct {
	Self              member.Node
	Heartbeat         time.Duration // between two heartbeats to one node
	HeartbeatOfOthers time.Duration // the same of a node with another timing, at most; 0 = there is none
	SuspectAfter      time.Duration // the shortest silence that is suspect
	ProbeAfter        time.Duration // the silence after which indirect probes start; 0 = never
	Rand              *rand.Rand
	Views             *viewchain.Chain // of the owner
	Peers             Peers

	// NewLinkDetector returns a detector for answers that come at an interval from now on. A
	// silence shorter than minSilence is never suspect.
	NewLinkDetector func(interval, minSilence, now time.Duration) LinkDetector
}

// Peers are the other nodes. The detector's owner keeps them.
type Peers interface {
	// Others yields all of them, sorted by address, and whether each was welcomed and
	// knows the cluster.
	Others(yield func(member.Node, bool) bool)
	// Links yields the links that exist, sorted by address.
	Links(yield func(*Link) bool)
	// Link returns the link to a node, creating it on first use; nil for an unknown node.
	Link(member.Node) *Link
}

// Detector is the failure detector of one node. Create it with [New].
type Detector struct {
	Clock
	cfg     Config
	targets []*Link // the nodes that get periodic heartbeats
	checked []*Link // the watched or suspected nodes, which Check examines

	successors reach.Nearest // of the others that are not suspected, on the ring
	skipped    []member.Node // the suspected nodes, which the ring skips
	ringStale  bool          // successors is out of date
}

// New returns a detector that watches nobody until [Detector.ChooseTargets].
func New(cfg Config) *Detector { return &Detector{cfg: cfg, successors: reach.NewNearest(cfg.Self)} }

// NewLink returns a link to a node that becomes known now.
func (d *Detector) NewLink(n member.Node, present bool) Link {
	return Link{Node: n, Present: present, Since: d.now, counterMovedAt: d.AwakeTime()}
}

// OnHeartbeat handles a heartbeat. It reports whether the sender has made progress, and whether it
// needs an immediate reply. Normally the next periodic heartbeat is the reply, unless none is due
// soon.
func (d *Detector) OnHeartbeat(l *Link, h *message.Heartbeat) (progressed, answer bool) {
	first := l.AnsweringSince.IsZero()
	l.peerStamp = max(l.peerStamp, h.Stamp)
	if h.Echo > l.lastEcho && h.Echo <= d.Stamp() {
		d.recordEcho(l, h.Echo)
	}
	firstEcho := first && !l.AnsweringSince.IsZero()
	progressed = d.recordProgress(l, h.Counter, h.View, h.Decided) || firstEcho
	if h.Reply {
		return progressed, firstEcho // so that it is answered as well, once
	}
	return progressed, first || !l.target || l.interval > d.cfg.Heartbeat
}

// recordEcho records a new echo, the only proof that both directions work. An echo of a stamp older
// than the suspicion timeout does not show that the node is alive now.
func (d *Detector) recordEcho(l *Link, echo int64) {
	l.lastEcho = echo
	if d.tooOld(l, echo) {
		return
	}
	if !d.Responsive(l) {
		l.AnsweringSince = d.now
	}
	l.lastAnswerAt, l.indirect = d.AwakeTime(), nil
	if l.detector != nil {
		l.detector.Heard(l.lastAnswerAt)
	}
}

func (d *Detector) tooOld(l *Link, stamp int64) bool {
	return time.Duration(d.Stamp()-stamp) > d.suspicionTimeout(l)
}

// recordProgress records a node's loop counter and view numbers, and reports whether the latter
// have grown.
func (d *Detector) recordProgress(l *Link, counter, acked, decided uint64) bool {
	l.lastHeardAt = d.now
	if counter > l.counter {
		l.counter, l.counterMovedAt = counter, d.AwakeTime()
	}
	if decided <= l.Decided && acked <= l.Acked {
		return false
	}
	l.Decided, l.Acked = max(l.Decided, decided), max(l.Acked, acked)
	return true
}

// Due yields the links that get a heartbeat in this tick.
func (d *Detector) Due(yield func(*Link) bool) {
	for _, l := range d.targets {
		if d.heartbeatDue(l) && !yield(l) {
			return
		}
	}
}

// heartbeatDue reports whether a node gets a heartbeat in this tick. In a large cluster a monitor
// node gets them less often, at a random phase so that they do not all arrive at once. An
// unanswered one is repeated with exponential backoff. Otherwise, with heartbeats seconds apart,
// two lost packets would cause a suspicion.
func (d *Detector) heartbeatDue(l *Link) bool {
	switch {
	case l.interval <= d.cfg.Heartbeat:
		return true
	case l.nextSendAt.IsZero() || l.nextSendAt.Sub(d.now) > l.interval:
		l.nextSendAt = d.now.Add(time.Duration(d.cfg.Rand.Int64N(int64(l.interval))))
	}
	if !d.now.Before(l.nextSendAt) {
		l.nextSendAt, l.sentStamp, l.retryAfter = d.now.Add(l.interval), d.Stamp(), d.cfg.Heartbeat
		return true
	}
	if l.lastEcho < l.sentStamp && time.Duration(d.Stamp()-l.sentStamp) >= l.retryAfter {
		l.retryAfter *= 2
		return true
	}
	return false
}
