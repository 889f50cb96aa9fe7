package actor

import (
	"slices"
	"sync/atomic"

	pa "github.com/asynkron/protoactor-go/actor"
)

// errCallbackDropped matches no other sentinel, since those may promise that a retry is safe.
var errCallbackDropped = withText(ErrAnswerLost, "actor: no reply: the actor stopped, restarted or moved before its Go or AskThen finished")

// askWork tracks the calls of Go and AskThen that were made for one ask, by its handler or by their
// own callbacks. If the behavior ends while a callback is outstanding, the ask fails. A nil askWork
// stands for work that belongs to no ask.
type askWork struct {
	// Owned by the actor until its behavior ends.
	id        askID
	replier   *replier // nil unless the handler has taken one
	callbacks int      // those that have not finished

	// holders counts the parties that may still reply: the behavior and the goroutines of Go.
	holders atomic.Int32
}

// askID identifies an ask at its receiver. It is zero for other messages.
type askID struct {
	corr  uint64
	asker *pa.PID
}

func (q *replyTarget) askID() askID {
	if q.corr == 0 && isAsker(q.asker) {
		return askID{asker: q.asker}
	}
	return askID{corr: q.corr}
}

// expectCallback records a call of Go or AskThen, and returns the work that it belongs to.
func (c *core) expectCallback() *askWork {
	p := &c.extra().pending
	p.callbacks++
	w := p.inCallback
	if c.replyTo.askID() != (askID{}) {
		w = p.workFor(&c.replyTo)
	}
	if w != nil {
		w.callbacks++
	}
	return w
}

// workFor finds or creates the work for an ask.
func (p *pendingWork) workFor(ask *replyTarget) *askWork {
	id := ask.askID()
	if w := p.byAsk[id]; w != nil {
		return w
	}
	if p.byAsk == nil {
		p.byAsk = map[askID]*askWork{}
	}
	w := &askWork{id: id, replier: ask.replier}
	w.hold()
	p.byAsk[id] = w
	return w
}

// addReplier records a new Replier, which a handler may take after it has started its work.
func (p *pendingWork) addReplier(r *replier) {
	r.pendingReplies = &p.replies
	p.replies.Add(1)
	if w := p.byAsk[r.asker.askID()]; w != nil {
		w.replier = r
	}
}

// owedReplies returns how many asks wait for a callback.
func (p *pendingWork) owedReplies() (n int) {
	for _, w := range p.byAsk { // order: a sum
		if w.owesReply() {
			n++
		}
	}
	return n
}

// finishCallback is called when a callback and the handler of its result have succeeded, or the actor
// resumes after their failure.
func (p *pendingWork) finishCallback() {
	w := p.inCallback
	if w == nil {
		return
	}
	p.inCallback = nil
	w.callbacks--
	if w.callbacks == 0 {
		delete(p.byAsk, w.id)
	}
}

// dropCallbacks gives up the work of a behavior that has ended. It skips stashed asks, which are
// delivered again or become dead letters.
func (c *core) dropCallbacks() {
	p := &c.x.pending
	dropped := p.byAsk
	p.callbacks, p.byAsk, p.inCallback = 0, nil, nil
	if c.stash != nil {
		for _, d := range slices.Concat(c.stash.stashed, c.stash.replay) {
			delete(dropped, d.replyTo.askID())
		}
	}
	for _, w := range dropped { // order: asks are independent
		w.release()
	}
}

func (w *askWork) owesReply() bool { return w.replier != nil && !w.replier.done.Load() }

func (w *askWork) hold() {
	if w != nil {
		w.holders.Add(1)
	}
}

// release undoes hold. The last holder fails the ask, unless it has a reply. Any goroutine may call it.
func (w *askWork) release() {
	if w != nil && w.holders.Add(-1) == 0 && w.replier != nil {
		w.replier.refuse(errCallbackDropped)
	}
}
