package actor

import (
	"reflect"
	"sync/atomic"

	pa "github.com/asynkron/protoactor-go/actor"
	"google.golang.org/protobuf/proto"

	"github.com/pando-go/pando/actor/plainjson"
)

// replyTarget is where the answer to a message goes: nowhere, to a pending ask, or to an actor.
type replyTarget struct {
	asker   *pa.PID  // an actor, or the cached result of pid
	corr    uint64   // an ask of this system, 0 if it is none
	cell    *core    // a cell of this system, nil if it is none
	replier *replier // set once Replier was called; it then ensures a single answer
}

// isEmpty reports whether nobody waits for an answer.
func (q *replyTarget) isEmpty() bool { return q.asker == nil && q.corr == 0 && q.cell == nil }

// pid returns the target as a PID, nil if it is empty.
func (q *replyTarget) pid() *pa.PID {
	switch {
	case q.asker != nil:
	case q.corr != 0:
		q.asker = askerPID(q.corr)
	case q.cell != nil:
		q.asker = q.cell.self()
	}
	return q.asker
}

// reply answers, once.
func (q *replyTarget) reply(c *core, answer any) {
	if q.replier != nil {
		q.replier.reply(answer)
		return
	}
	to := *q
	*q = replyTarget{}
	c.sys.answer(c, to, answer)
}

// fail tells the asker, if it still waits, that the behavior failed.
func (q *replyTarget) fail(c *core, err error) {
	switch {
	case q.replier != nil:
		q.replier.fail(err)
	case !q.isEmpty():
		to := *q
		*q = replyTarget{}
		c.sys.answerFailure(c, to, err)
	}
}

// claim returns the target for a message that leaves the actor unanswered. The result is empty if
// a Replier has answered.
func (q *replyTarget) claim() replyTarget {
	switch {
	case q.replier == nil:
		return *q
	case q.replier.claim():
		return q.replier.asker
	}
	return replyTarget{}
}

// errorIn returns an answer that is an error, which would keep its type only for a local caller.
func errorIn(answer any) error {
	err, _ := answer.(error)
	if _, travels := err.(proto.Message); travels {
		return nil
	}
	return err
}

// answer sends an answer on its way; to nobody it is a dead letter.
func (s *System) answer(self *core, to replyTarget, answer any) {
	switch {
	case to.corr != 0:
		if !s.asks.complete(to.corr, "", answer) && !IsRefusal(answer) {
			s.ServiceHandle().DeadLetter(to.pid(), nil, answer, ErrNoAsker)
		}
	case to.cell != nil:
		(*process)(to.cell).sendAdmitted(nil, answer)
	case to.asker != nil:
		plainjson.Declare(reflect.TypeOf(answer)) // the ask, which names the type, may be in another process
		s.forgetDeferred(to.asker)
		s.sendReply(to.asker, answer)
	default:
		s.ServiceHandle().DeadLetter(nil, nil, answer, withText(ErrNoAsker, "actor: "+self.String()+" replied to a message that is not an ask or already has a reply"))
	}
}

// answerFailure tells an asker of a failure. A protoactor actor in this system gets
// the *Failure itself.
func (s *System) answerFailure(self *core, to replyTarget, err error) {
	f := behaviorFailure(to.asker, err)
	if to.corr == 0 && !isAsker(to.pid()) && s.isLocal(to.pid()) {
		s.sendReply(to.pid(), &Failure{Code: f.Code, Text: f.Text})
		return
	}
	s.answer(self, to, f)
}

// replier answers one ask, once, from anywhere.
type replier struct {
	sys            *System
	self           *core
	asker          replyTarget
	pendingReplies *atomic.Int32 // the actor's counter; nil if nobody asked
	done           atomic.Bool
}

// claim returns true for the one caller that may answer.
func (r *replier) claim() bool {
	if r.asker.isEmpty() || !r.done.CompareAndSwap(false, true) {
		return false
	}
	r.pendingReplies.Add(-1)
	return true
}

func (r *replier) reply(answer any) {
	if r.claim() {
		r.sys.answer(r.self, r.asker, answer)
	} else {
		r.sys.answer(r.self, replyTarget{}, answer)
	}
}

func (r *replier) fail(err error) {
	if r.claim() {
		r.sys.answerFailure(r.self, r.asker, err)
	}
}

// refuse fails the ask with an *AskError.
func (r *replier) refuse(reason error) {
	if r.claim() {
		r.sys.notifyAsker(r.self.self(), r.asker.pid(), reason)
	}
}

// Replier replies to an ask later, from any goroutine. Only the first reply is delivered, whether
// it comes from the Replier or from the behavior; further replies become dead letters. The zero
// Replier does nothing.
type Replier struct{ r *replier }

// Reply sends the reply to the caller. Like [Context.Reply], it passes an error to Fail.
func (r Replier) Reply(answer any) {
	if err := errorIn(answer); err != nil {
		r.Fail(err)
	} else if r.r != nil {
		r.r.reply(answer)
	}
}

// Fail replies with a *[Failure], unless a reply has already been sent.
func (r Replier) Fail(err error) {
	if r.r != nil {
		r.r.fail(err)
	}
}
