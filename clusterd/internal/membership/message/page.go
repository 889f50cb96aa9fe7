package message

import (
	"fmt"

	"github.com/pando-go/pando/clusterd/internal/membership/memberstate"
	"github.com/pando-go/pando/seedjoin/member"
)

// Page is a part of a view. Entries are numbered consecutively, members before tombstones.
type Page struct {
	Head    memberstate.View        // the view without members and tombstones
	Members uint32                  // how many the view has
	Buried  uint32                  // tombstones: how many the view has
	First   uint32                  // place of the first entry here, members before tombstones
	Entries []member.Entry          // from First on, as far as there are members
	Removed []memberstate.Tombstone // after these
	Last    bool                    // of a burst: the receiver is to ask for more
	Active  uint64                  // number of the newest active view

	Record *memberstate.Record // of the receiver, which becomes a member by the view; nil = it is one
	Ages   *Ages               // with Record, as in a Welcome
	From   member.Identity     // of the receiver before a recovery; zero = there was none

	// The view that the page is a part of. A receiver in the same process (there are thousands in
	// the simulator) need not build a copy. Never on the wire.
	whole *memberstate.View
}

// size is how many entries the view has.
func (p *Page) size() int { return int(p.Members) + int(p.Buried) }

// Pages splits a view, from entry first on, into at most maxPages pages of about limit bytes. A
// view that fits into one message gives one page.
func Pages(v *memberstate.View, first, limit, maxPages int) (list []*Page) {
	size := len(v.Members) + len(v.Removed)
	for at := first; at < size && len(list) < maxPages; {
		p := &Page{Head: *v, Members: uint32(len(v.Members)), Buried: uint32(len(v.Removed)), First: uint32(at), whole: v}
		p.Head.Members, p.Head.Removed = nil, nil
		next := at
		for bytes := 0; next < size && (bytes == 0 || bytes+entrySize(v, next) <= limit); next++ {
			bytes += entrySize(v, next)
		}
		members := len(v.Members)
		p.Entries = v.Members[min(at, members):min(next, members)]
		p.Removed = v.Removed[max(at-members, 0):max(next-members, 0)]
		list, at = append(list, p), next
	}
	if len(list) > 0 {
		list[len(list)-1].Last = true
	}
	return list
}

// entrySize is about how many bytes an entry of a view has in a message.
func entrySize(v *memberstate.View, at int) int {
	const fixed = 32 // numbers, and the heads of fields
	if at >= len(v.Members) {
		return fixed + len(v.Removed[at-len(v.Members)].Address)
	}
	m := &v.Members[at]
	return fixed + len(m.Address) + m.Info.Size()
}

func (p *Page) check() error {
	here := len(p.Entries) + len(p.Removed)
	switch first := int(p.First); {
	case p.Head.Number == 0 || len(p.Head.Members)+len(p.Head.Removed) != 0:
		return fmt.Errorf("page of view %d with %d entries in its head", p.Head.Number, len(p.Head.Members)+len(p.Head.Removed))
	case p.Members > MaxRecords || p.Buried > MaxRecords:
		return fmt.Errorf("page of a view of %d members and %d tombstones", p.Members, p.Buried)
	case here == 0 || first+here > p.size():
		return fmt.Errorf("page of %d entries from %d of %d", here, first, p.size())
	case first < int(p.Members) && len(p.Removed) > 0 && first+len(p.Entries) != int(p.Members),
		first+len(p.Entries) > int(p.Members) && len(p.Entries) > 0:
		return fmt.Errorf("page of %d members from %d of %d, and %d tombstones", len(p.Entries), first, p.Members, len(p.Removed))
	}
	if p.Record != nil {
		return p.Record.Validate()
	}
	return nil
}
