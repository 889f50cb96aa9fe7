package engine

import (
	"time"

	"github.com/pando-go/pando/clusterd/engine/member"
	"github.com/pando-go/pando/clusterd/engine/message"
)

// A view of ten thousand members is more than a message may hold. It is sent in
// pages then, to a joiner, to whoever lacks it, and after a recovery. Each page
// stands for itself: it names the view and the place of its first entry. A
// receiver keeps what it has from the beginning on, and asks for the rest from
// there: of whoever sent it a page last, which need not be the one that began,
// since a number and a term name one content everywhere. So whatever is lost,
// repeated or overtaken costs one burst, and nothing begins anew unless the
// sender has gone on to a newer view meanwhile.

// pageTries is how often a question is put without a page in answer.
const pageTries = 3

// partialView is a view that is being gathered.
type partialView struct {
	message.PartialView
	id     member.Identity
	source member.Node // who sent the newest page
	due    time.Time   // when it is asked for again
	tries  int
}

// onPage gathers. A page of what is known here, or of a view older than the one
// that is being gathered, is of no use.
func (e *Engine) onPage(from member.Node, id member.Identity, p *Page) error {
	if err := e.expectsPage(from, id, p); err != nil {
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
		return faulty(err)
	}
	if a.source = from; added {
		a.tries = 0
	}
	if view := a.Complete(); view != nil {
		e.partialView = nil
		return e.complete(a, view)
	}
	a.due = e.now.Add(e.cfg.Timing.Retry)
	if p.Last {
		e.askOn()
	}
	return nil
}

// expectsPage refuses pages of whoever could not have sent the whole view.
func (e *Engine) expectsPage(from member.Node, id member.Identity, p *Page) error {
	switch {
	case id.IsZero():
		return malformed("page of no cluster")
	case e.id.IsZero():
		if !e.expects(from) {
			return ErrUnexpected
		}
	case e.id != id && !e.follows(from, id):
		return ErrForeign
	case e.id != id && p.From != e.id && (e.partialView == nil || e.partialView.id != id):
		return ErrForeign
	}
	return nil
}

// complete does with a view that is all there what its message would have
// brought about.
func (e *Engine) complete(a *partialView, view *member.View) error {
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

// askOn asks for the pages that follow on what is there.
func (e *Engine) askOn() {
	a := e.partialView
	a.due = e.now.Add(e.cfg.Timing.Retry)
	e.out = append(e.out, &Message{From: e.self, To: a.source, Identity: a.id, Body: &Lack{
		Number: a.View.Number, Term: a.View.Term, First: uint32(a.Have()),
	}})
}

// retryPages asks again for the pages of a partial view that do not come. One that
// is given up is begun anew when its view is heard of again.
func (e *Engine) retryPages() {
	a := e.partialView
	if a == nil || e.now.Before(a.due) {
		return
	}
	if a.tries++; a.tries > pageTries {
		e.partialView = nil
		return
	}
	e.askOn()
}

func (a *partialView) dueAt() time.Time {
	if a == nil {
		return time.Time{}
	}
	return a.due
}
