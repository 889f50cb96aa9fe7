package memberstate

import (
	"errors"
	"fmt"

	"github.com/pando-go/pando/seedjoin/member"
)

// Patch is the difference between a view and the one before it. Broadcasts carry patches, so their
// cost grows with the change and not with the cluster. It is immutable.
type Patch struct {
	Base     uint64 // number of the view that it changes
	BaseTerm Term   // term of that view; number and term together identify its content
	// Head is the new view without its members and tombstones.
	Head View
	// Gone lists, sorted, the addresses that have no member any more.
	Gone []string
	// Members lists, sorted by address, the entries that are new or changed.
	Members []member.Entry
	// Forgotten lists, sorted, the addresses that have no tombstone any more.
	Forgotten []string
	// Removed lists, sorted by address, the tombstones that are new or changed.
	Removed []Tombstone

	// The views that Diff was given. Apply(from) equals to, so a receiver in the same process
	// (there are thousands in the simulator) need not build a copy. Never on the wire.
	from, to *View
}

// Diff returns the patch that turns base into next.
func Diff(base, next *View) *Patch {
	p := &Patch{Base: base.Number, BaseTerm: base.Term, Head: *next, from: base, to: next}
	p.Head.Members, p.Head.Removed = nil, nil
	p.Gone, p.Members = diff(base.Members, next.Members, addressOfEntry, equalEntry)
	p.Forgotten, p.Removed = diff(base.Removed, next.Removed, addressOfTombstone,
		func(a, b *Tombstone) bool { return *a == *b })
	return p
}

// Apply returns the view that results from patching base. It fails if the patch is for another
// base, or if the result is invalid.
func (p *Patch) Apply(base *View) (*View, error) {
	switch {
	case p == nil || base == nil:
		return nil, errors.New("member: no patch, or nothing to apply it to")
	case p.to != nil && p.from == base:
		return p.to, nil
	case p.Base != base.Number || p.BaseTerm != base.Term:
		return nil, fmt.Errorf("member: patch of view %d, not of view %d", p.Base, base.Number)
	}
	next := p.Head
	next.Members = apply(base.Members, p.Gone, p.Members, addressOfEntry)
	next.Removed = apply(base.Removed, p.Forgotten, p.Removed, addressOfTombstone)
	if err := next.Validate(); err != nil {
		return nil, err
	}
	return &next, nil
}

// Validate returns the first error in a received patch that can be detected without its base view.
func (p *Patch) Validate() error {
	switch {
	case p == nil:
		return errors.New("member: no patch")
	case p.Base == 0 || p.Head.Number != p.Base+1 || p.Head.Number > maxNumber:
		return fmt.Errorf("member: patch of view %d to view %d", p.Base, p.Head.Number)
	case len(p.Head.Members)+len(p.Head.Removed) != 0:
		return fmt.Errorf("member: patch to view %d lists members in its head", p.Head.Number)
	}
	return nil
}

// Names reports whether v is the view that results from the patch.
func (p *Patch) Names(v *View) bool {
	return v != nil && v.Number == p.Head.Number && v.Term == p.Head.Term
}

func addressOfEntry(e *member.Entry) string  { return e.Address }
func addressOfTombstone(t *Tombstone) string { return t.Address }

func equalEntry(a, b *member.Entry) bool {
	return a.Node == b.Node && a.Status == b.Status && a.UpNumber == b.UpNumber && a.Cause == b.Cause &&
		a.Info.Equal(&b.Info)
}

// diff compares two lists sorted by address.
func diff[T any](base, next []T, address func(*T) string, equal func(a, b *T) bool) (gone []string, set []T) {
	for was, is := range pairByAddress(base, next, address) {
		switch {
		case is == nil:
			gone = append(gone, address(was))
		case was == nil || !equal(was, is):
			set = append(set, *is)
		}
	}
	return gone, set
}

// apply is the inverse of diff. Lists from outside that are not sorted make a list that Validate
// refuses.
func apply[T any](base []T, gone []string, set []T, address func(*T) string) []T {
	next := make([]T, 0, max(0, len(base)+len(set)-len(gone)))
	for was, is := range pairByAddress(base, set, address) {
		left := was != nil && len(gone) > 0 && gone[0] == address(was)
		if left {
			gone = gone[1:]
		}
		switch {
		case is != nil:
			next = append(next, *is)
		case !left:
			next = append(next, *was)
		}
	}
	if len(next) == 0 {
		return nil
	}
	return next
}
