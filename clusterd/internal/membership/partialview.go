package membership

import (
	"time"

	"github.com/pando-go/pando/clusterd/internal/membership/memberstate"
	"github.com/pando-go/pando/clusterd/internal/membership/message"
	"github.com/pando-go/pando/seedjoin/member"
)

// A view of ten thousand members is more than a message may hold. It is sent in pages then, to a
// joiner, to whoever lacks it, and after a recovery. Each page is self-contained: it names the view
// and the place of its first entry. A receiver keeps what it has from the beginning on, and asks
// for the rest from there: of whoever sent it a page last, which need not be the one that began,
// since a number and a term name one content everywhere. So whatever is lost, repeated or overtaken
// costs one burst, and nothing begins anew unless the sender has gone on to a newer view meanwhile.

// maxPageRetries is how often an unanswered request for pages is repeated.
const maxPageRetries = 3

// partialView is a view that is being assembled from pages.
type partialView struct {
	message.PartialView
	id      member.Identity
	source  member.Node // who sent the newest page
	retryAt time.Time   // when it is asked for again
	retries int
}

// onPage adds a page to the partial view. It ignores pages of a known view, and of a view older
// than the partial one.
func (e *Engine) onPage(from member.Node, id member.Identity, p *Page) error {
	if err := e.checkPageSender(from, id, p); err != nil {
		return err
	}
	a := e.partialView
	switch {
	case e.id == id && p.Head.Number <= e.views.Decided.Number:
		return nil
	case a == nil || a.id != id:
		a = &partialView{id: id}
	case p.Head.Number < a.View.Number:
		return nil
	}
	e.partialView = a
	added, err := a.Take(p)
	if err != nil {
		return wrapMalformed(err)
	}
	a.source = from
	if added {
		a.retries = 0
	}
	if view := a.Complete(); view != nil {
		e.partialView = nil
		return e.deliverAssembledView(a, view)
	}
	a.retryAt = e.now.Add(e.cfg.Timing.Retry)
	if p.Last {
		e.requestNextPages()
	}
	return nil
}

// checkPageSender refuses pages from a node that may not send the whole view.
func (e *Engine) checkPageSender(from member.Node, id member.Identity, p *Page) error {
	switch {
	case id.IsZero():
		return malformed("page without a cluster ID")
	case e.id.IsZero():
		if !e.expectsWelcomeFrom(from) {
			return ErrUnexpected
		}
	case e.id != id && !e.mayFollowRecovery(from, id):
		return ErrForeign
	case e.id != id && p.From != e.id && (e.partialView == nil || e.partialView.id != id):
		return ErrForeign
	}
	return nil
}

// deliverAssembledView handles a completed view as if it had arrived in one message.
func (e *Engine) deliverAssembledView(a *partialView, view *memberstate.View) error {
	var whole Body
	switch p := &a.Newest; {
	case e.id.IsZero() && p.Record != nil:
		whole = &Welcome{View: view, Active: p.Active, Record: p.Record, Ages: p.Ages}
	case e.id.IsZero():
		return ErrNotMember
	case e.id != a.id:
		whole = &Recovered{From: p.From, View: view}
	default:
		whole = &Commit{View: view, Active: p.Active}
	}
	joins := e.id.IsZero()
	err := e.receive(&Message{From: a.source, To: e.self, Identity: a.id, Body: whole})
	if err == nil && joins {
		e.gossiper.SendDigest(a.source) // the facts did not come with the pages
	}
	return err
}

func (e *Engine) requestNextPages() {
	a := e.partialView
	a.retryAt = e.now.Add(e.cfg.Timing.Retry)
	e.outbox = append(e.outbox, &Message{From: e.self, To: a.source, Identity: a.id, Body: &Lack{
		Number: a.View.Number, Term: a.View.Term, First: uint32(a.Have()),
	}})
}

// retryPages repeats the request for missing pages. After the last retry it drops the partial view,
// which starts again when this node next hears of the view.
func (e *Engine) retryPages() {
	a := e.partialView
	if a == nil || e.now.Before(a.retryAt) {
		return
	}
	a.retries++
	if a.retries > maxPageRetries {
		e.partialView = nil
		return
	}
	e.requestNextPages()
}

func (a *partialView) dueAt() time.Time {
	if a == nil {
		return time.Time{}
	}
	return a.retryAt
}
