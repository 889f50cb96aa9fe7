package message

import (
	"cmp"
	"fmt"

	"github.com/pando-go/pando/clusterd/internal/membership/memberstate"
)

// PartialView assembles a view from its pages.
type PartialView struct {
	View   memberstate.View // what is there of it, from the beginning
	Newest Page             // for what it says beside its entries

	counts [2]uint32 // of the view: members and tombstones
	whole  *memberstate.View
}

// Have returns how many entries are there.
func (a *PartialView) Have() int { return len(a.View.Members) + len(a.View.Removed) }

// Take adds the entries of a page that continue the view, and reports whether there were any.
func (a *PartialView) Take(p *Page) (added bool, err error) {
	counts := [2]uint32{p.Members, p.Buried}
	switch {
	case a.View.Number != p.Head.Number || a.View.Term != p.Head.Term:
		a.View, a.counts, a.whole = p.Head, counts, p.whole
	case a.counts != counts:
		return false, fmt.Errorf("page of a view of %v entries, others say %v", counts, a.counts)
	}
	record, ages, former := cmp.Or(p.Record, a.Newest.Record), cmp.Or(p.Ages, a.Newest.Ages), cmp.Or(p.From, a.Newest.From)
	a.Newest = *p
	a.Newest.Record, a.Newest.Ages, a.Newest.From = record, ages, former
	if a.whole != p.whole {
		a.whole = nil
	}
	skip := a.Have() - int(p.First)
	if skip < 0 || skip >= len(p.Entries)+len(p.Removed) {
		return false, nil // a page before it is lacking, or it came before
	}
	members := p.Entries[min(skip, len(p.Entries)):]
	tombstones := p.Removed[max(skip-len(p.Entries), 0):]
	if w := a.whole; w != nil { // all pages so far are of it: its own entries will do
		m, b := len(a.View.Members)+len(members), len(a.View.Removed)+len(tombstones)
		a.View.Members, a.View.Removed = w.Members[:m:m], w.Removed[:b:b]
		return true, nil
	}
	a.View.Members = append(a.View.Members, members...)
	a.View.Removed = append(a.View.Removed, tombstones...)
	return true, nil
}

// Complete returns the view once all of it is there, else nil.
func (a *PartialView) Complete() *memberstate.View {
	switch {
	case a.Have() < a.Newest.size():
		return nil
	case a.whole != nil:
		return a.whole
	}
	return &a.View
}
