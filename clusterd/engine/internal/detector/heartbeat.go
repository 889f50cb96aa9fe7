package detector

import (
	"math/rand/v2"
	"time"

	"github.com/pando-go/pando/clusterd/engine/internal/viewchain"
	"github.com/pando-go/pando/clusterd/engine/member"
	"github.com/pando-go/pando/clusterd/engine/message"
	"github.com/pando-go/pando/clusterd/engine/reach"
)

// Config describes a detector. All fields are required, but for OfOthers and Probe.
type Config struct {
	Self      member.Node
	Heartbeat time.Duration // between two heartbeats to one node
	OfOthers  time.Duration // the same of a node with another timing, at most; 0 = there is none
	Accuse    time.Duration // the shortest silence that is suspect
	Probe     time.Duration // the silence after which others are asked to look; 0 = they never are
	Rand      *rand.Rand
	Views     *viewchain.Chain // of the owner
	Peers     Peers

	// New returns a judge of answers that come at an interval from now on. A silence
	// shorter than patience is never suspect.
	New func(interval, patience, now time.Duration) Judge
}

// Peers are the others that a detector has to do with. Their owner keeps them.
type Peers interface {
	// Others yields all of them, sorted by address, and whether each was welcomed and
	// knows the cluster.
	Others(yield func(member.Node, bool) bool)
	// Links yields what is remembered of some, sorted by address.
	Links(yield func(*Link) bool)
	// Link returns what is remembered of one, which begins when it is first asked for; nil
	// for who is none of the others.
	Link(member.Node) *Link
}

// Detector is the failure detector of one node. Create it with [New].
type Detector struct {
	Clock
	cfg     Config
	targets []*Link // to whom heartbeats go by themselves
	judged  []*Link // those watched or suspected: whose silence this node looks at

	nearest reach.Nearest // of the others that are not suspected, on the ring
	passed  []member.Node // whom this node suspects, and the ring passes over
	astray  bool          // nearest is out of date
}

// New returns a detector that watches nobody until [Detector.Choose].
func New(cfg Config) *Detector { return &Detector{cfg: cfg, nearest: reach.NewNearest(cfg.Self)} }

// Link returns a link to a node that becomes known now.
func (d *Detector) Link(n member.Node, present bool) Link {
	return Link{Node: n, Present: present, Since: d.now, moved: d.Attention()}
}

// Hear takes a heartbeat. It reports whether the node says something new, and whether it
// must get one at once: the next heartbeat answers this one, unless there is none, or
// only in a while.
func (d *Detector) Hear(l *Link, h *message.Heartbeat) (news, answer bool) {
	first := l.Answered.IsZero()
	l.stamp = max(l.stamp, h.Stamp)
	if h.Echo > l.echo && h.Echo <= d.Stamp() {
		d.answered(l, h.Echo)
	}
	begun := first && !l.Answered.IsZero()
	news = d.progress(l, h.Counter, h.View, h.Decided) || begun
	if h.Reply {
		return news, begun // so that it is answered as well, once
	}
	return news, first || !l.target || l.every > d.cfg.Heartbeat
}

// answered notes an echo that is new: only that shows that the way there and the way back
// both work. One of a stamp so old that its sender would be suspected by now tells
// nothing of the present.
func (d *Detector) answered(l *Link, echo int64) {
	l.echo = echo
	if d.tooOld(l, echo) {
		return
	}
	if !d.Hears(l) {
		l.Answered = d.now
	}
	l.heard, l.indirect = d.Attention(), nil
	if l.judge != nil {
		l.judge.Heard(l.heard)
	}
}

func (d *Detector) tooOld(l *Link, stamp int64) bool {
	return time.Duration(d.Stamp()-stamp) > d.patience(l)
}

// progress notes what a node says of its loop and of the views that it knows, and reports
// whether it knows newer ones.
func (d *Detector) progress(l *Link, counter, acked, decided uint64) bool {
	l.spoke = d.now
	if counter > l.counter {
		l.counter, l.moved = counter, d.Attention()
	}
	if decided <= l.Decided && acked <= l.Acked {
		return false
	}
	l.Decided, l.Acked = max(l.Decided, decided), max(l.Acked, acked)
	return true
}

// Due yields who gets a heartbeat in this beat.
func (d *Detector) Due(yield func(*Link) bool) {
	for _, l := range d.targets {
		if d.turn(l) && !yield(l) {
			return
		}
	}
}

// turn reports whether a node gets a heartbeat in this beat. In a large cluster a
// monitor node gets one now and then only; they begin at random, so that it does not
// get all at once. One without an answer is sent again, at doubling intervals:
// where heartbeats are seconds apart, two lost packets would else be a silence of
// which everybody hears.
func (d *Detector) turn(l *Link) bool {
	switch {
	case l.every <= d.cfg.Heartbeat:
		return true
	case l.due.IsZero() || l.due.Sub(d.now) > l.every:
		l.due = d.now.Add(time.Duration(d.cfg.Rand.Int64N(int64(l.every))))
	}
	if !d.now.Before(l.due) {
		l.due, l.asked, l.again = d.now.Add(l.every), d.Stamp(), d.cfg.Heartbeat
		return true
	}
	if l.echo < l.asked && time.Duration(d.Stamp()-l.asked) >= l.again {
		l.again *= 2
		return true
	}
	return false
}
