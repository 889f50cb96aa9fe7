package shedding

import "time"

const (
	// calmStreak is how many asks in a row must fit before an overload counts as over.
	calmStreak = 100
	// maxMargin bounds the time that an ask must have to spare for the way of its reply.
	maxMargin = 250 * time.Millisecond
)

// Verdict is what becomes of an ask at the head of a mailbox.
type Verdict uint8

// The verdicts of a [Gate].
const (
	Handle  Verdict = iota
	Expired         // its caller has given up
	TooLate         // it would expire before its reply arrives
)

// Gate sheds load at the head of a mailbox, whose other messages cannot be seen. It measures and refuses
// nothing until an ask has expired. The zero value is ready to use.
type Gate struct{ overload *overload }

type overload struct {
	Control
	began time.Time // the origin of the Control's clock
	calm  int       // asks that have fitted since the last one that did not
}

// IsOpen reports whether an ask with this much time left is to be handled without a call of [Gate.Decide].
func (g *Gate) IsOpen(left time.Duration) bool { return g.overload == nil && left > 0 }

// Decide judges an ask, behind which other messages wait. After Handle, call [Gate.Finished].
//
// The margin grows with the backlog. An overload thus settles where asks have spent about half of their
// time in the mailbox, and an ask that delays no other message is never refused.
func (g *Gate) Decide(method string, now time.Time, left time.Duration, behind int) Verdict {
	if g.overload == nil {
		g.overload = &overload{began: now}
	}
	o := g.overload
	at := now.Sub(o.began)
	switch {
	case left <= 0:
		o.calm = 0
		return Expired
	case behind > 0 && !o.Keep(method, at, min(time.Duration(behind)*o.ownCost(method, at), maxMargin), left):
		o.calm = 0
		return TooLate
	}
	o.calm++
	o.Started(method, at, 0, true)
	return Handle
}

// Finished records that the handler of an ask has returned.
func (g *Gate) Finished(now time.Time) {
	o := g.overload
	o.Finished(now.Sub(o.began))
	if o.calm >= calmStreak {
		g.overload = nil
	}
}
