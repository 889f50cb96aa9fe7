package gossip

import (
	"slices"
	"sort"

	"github.com/pando-go/pando/clusterd/internal/membership/memberstate"
	"github.com/pando-go/pando/clusterd/internal/membership/reach"
	"github.com/pando-go/pando/seedjoin/member"
)

// fact is what a fact set holds: one for each address.
type fact interface {
	comparable
	address() string
	Hash() uint64
}

type (
	record struct{ *memberstate.Record }
	row    struct{ *reach.Row }
)

func (r record) address() string { return r.Address }
func (r row) address() string    { return r.Observer.Address }

// factSet holds facts of one sort, sorted by address. A fact takes 8 bytes of it:
// ten thousand simulated engines of ten thousand members have 10^8 of them.
//
// It is an alias with functions, because every importer of a Table would compile the methods of a generic type,
// and those of its type arguments, again.
type factSet[F fact] = []F

// searchFact returns where the fact of an address is, or would be, and whether there is one.
// Thousands of facts come at once, and sorted: so it looks at the end first.
func searchFact[F fact](s factSet[F], address string) (int, bool) {
	if n := len(s); n > 0 && member.CompareAddress(s[n-1].address(), address) < 0 {
		return n, false
	}
	i := sort.Search(len(s), func(i int) bool { return member.CompareAddress(s[i].address(), address) >= 0 })
	return i, i < len(s) && s[i].address() == address
}

// getFact returns the zero fact when there is none.
func getFact[F fact](s factSet[F], address string) (f F) {
	if i, found := searchFact(s, address); found {
		return s[i]
	}
	return f
}

// putFact takes a fact in place of the one of its address.
func putFact[F fact](s *factSet[F], f F) {
	if i, found := searchFact(*s, f.address()); found {
		(*s)[i] = f
	} else {
		*s = slices.Insert(*s, i, f)
	}
}

// removeFact returns the hash of the fact that it removed, 0 when there was none.
func removeFact[F fact](s *factSet[F], address string) (former uint64) {
	i, found := searchFact(*s, address)
	if !found {
		return 0
	}
	former = (*s)[i].Hash()
	*s = slices.Delete(*s, i, i+1)
	return former
}
