package memberstate

import (
	"errors"
	"fmt"
	"iter"
	"slices"
	"sort"

	"github.com/pando-go/pando/seedjoin/member"
)

// At returns the entry at an address, or nil. It is called for every message, so it avoids copying
// entries.
func (v *View) At(address string) *member.Entry {
	i := sort.Search(len(v.Members), func(i int) bool { return member.CompareAddress(v.Members[i].Address, address) >= 0 })
	if i == len(v.Members) || v.Members[i].Address != address {
		return nil
	}
	return &v.Members[i]
}

// After returns the members from n on, in the view's order.
func (v *View) After(n member.Node) []member.Entry {
	return v.Members[sort.Search(len(v.Members), func(i int) bool { return v.Members[i].Node.Compare(n) >= 0 }):]
}

// Find returns the entry of an incarnation, or nil.
func (v *View) Find(n member.Node) *member.Entry {
	if e := v.At(n.Address); e != nil && e.UID == n.UID {
		return e
	}
	return nil
}

// Beside yields the entries of two views in pairs, sorted by address. If only one view has an entry
// at an address, the other element is nil.
func Beside(a, b *View) iter.Seq2[*member.Entry, *member.Entry] {
	return pairByAddress(a.Members, b.Members, addressOfEntry)
}

func pairByAddress[T any](a, b []T, address func(*T) string) iter.Seq2[*T, *T] {
	return member.Pairs(a, member.Each(b), func(x, y *T) int { return member.CompareAddress(address(x), address(y)) })
}

// Votes reports whether n is one of the view's voters.
func (v *View) Votes(n member.Node) bool {
	e := v.Find(n)
	return e != nil && e.Votes()
}

// Hosts reports whether n is a member of the view that may host entities, whether or not it votes.
func (v *View) Hosts(n member.Node) bool {
	e := v.Find(n)
	return e != nil && e.Status.Hosts()
}

// Voters returns how many voters the view has.
func (v *View) Voters() int {
	count := 0
	for i := range v.Members {
		if v.Members[i].Votes() {
			count++
		}
	}
	return count
}

// Tombstone returns the view's tombstone at an address, or nil.
func (v *View) Tombstone(address string) *Tombstone {
	i, ok := slices.BinarySearchFunc(v.Removed, address, func(t Tombstone, a string) int {
		return member.CompareAddress(t.Address, a)
	})
	if !ok {
		return nil
	}
	return &v.Removed[i]
}

// WasRemoved reports whether the view shows that n was removed. It then has a tombstone of n, or a
// later incarnation as a tombstone or a member.
func (v *View) WasRemoved(n member.Node) bool { return v.WasRemovedGiven(v.At(n.Address), n) }

// WasRemovedGiven is like [View.WasRemoved] for a caller that has already looked up the entry e at
// the address of n. e is nil if there is no such entry.
func (v *View) WasRemovedGiven(e *member.Entry, n member.Node) bool {
	if e != nil {
		return e.UID > n.UID // no address has both a member and a tombstone
	}
	t := v.Tombstone(n.Address)
	return t != nil && t.UID >= n.UID
}

// maxNumber keeps the numbers of views and members far from overflow.
const maxNumber = 1 << 62

// Validate returns the first error that it finds in a received view, which must not be nil. It
// checks the invariants that the view's methods and package membership rely on.
func (v *View) Validate() error {
	switch {
	case v == nil:
		return errors.New("member: no view")
	case v.Number == 0 || v.Number > maxNumber || v.NextUp > maxNumber:
		return fmt.Errorf("member: view number %d, next upNumber %d, want 1 to %d", v.Number, v.NextUp, uint64(maxNumber))
	case v.Voters() == 0:
		return fmt.Errorf("member: view %d has no voter", v.Number)
	}
	for i, e := range v.Members {
		if err := e.Node.Validate(); err != nil {
			return err
		}
		if e.Status < member.Up || e.Status > member.Down {
			return fmt.Errorf("member: %s is %s in view %d", e.Node, e.Status, v.Number)
		}
		if i > 0 && member.CompareAddress(v.Members[i-1].Address, e.Address) >= 0 {
			return fmt.Errorf("member: view %d is out of order at %s", v.Number, e.Node)
		}
		if e.UpNumber == 0 || e.UpNumber >= v.NextUp {
			return fmt.Errorf("member: %s has upNumber %d in view %d, whose next is %d", e.Node, e.UpNumber, v.Number, v.NextUp)
		}
	}
	return v.validateRemoved()
}

func (v *View) validateRemoved() error {
	for i, t := range v.Removed {
		if err := t.Node.Validate(); err != nil {
			return err
		}
		if t.View == 0 || t.View > v.Number {
			return fmt.Errorf("member: view %d says %s was removed in view %d", v.Number, t.Node, t.View)
		}
		if i > 0 && member.CompareAddress(v.Removed[i-1].Address, t.Address) >= 0 {
			return fmt.Errorf("member: view %d is out of order at the removed %s", v.Number, t.Node)
		}
		if v.At(t.Address) != nil {
			return fmt.Errorf("member: view %d has both a member and a tombstone at %s", v.Number, t.Address)
		}
	}
	return nil
}
