package reach

import (
	"cmp"
	"encoding/binary"
	"errors"
	"fmt"
	"slices"

	"github.com/pando-go/pando/clusterd/internal/membership/memberstate"
	"github.com/pando-go/pando/seedjoin/member"
)

// Row lists one observer's suspicions and broken links. Only the observer writes its row; the
// higher version replaces the lower. Rows are immutable.
type Row struct {
	Observer member.Node   // who says so
	Version  uint64        // grows with each change
	Accused  []member.Node // suspected nodes, sorted; may be empty
	// Around lists, sorted, the nodes that answer only indirect probes: they are alive behind a
	// broken link. None is in Accused.
	Around []member.Node

	hashed *Row // the row that hash and size were computed for, so that a copy recomputes them; nil = none
	hash   uint64
	size   int
}

// Hash returns a hash of the row, never 0, as [memberstate.Record.Hash] does.
func (r *Row) Hash() uint64 {
	if r.hashed != r {
		r.hashed = r
		r.hash, r.size = memberstate.Sum('r', r)
	}
	return r.hash
}

// Size returns how many bytes the row has, as [memberstate.Record.Size] does.
func (r *Row) Size() int {
	r.Hash()
	return r.size
}

// MaxSuspected is the greatest number of members in each list of one row.
const MaxSuspected = 1 << 16

// Merge returns the newer of two rows of one observer's address. It commutes,
// associates and is idempotent; rows are never mixed.
func Merge(a, b *Row) *Row {
	if compare(a, b) < 0 {
		return b
	}
	return a
}

// compare breaks ties by content; an observer never writes two contents under
// one version.
func compare(a, b *Row) int {
	switch {
	case a == b:
		return 0
	case a.Observer.UID != b.Observer.UID:
		return cmp.Compare(a.Observer.UID, b.Observer.UID)
	case a.Version != b.Version:
		return cmp.Compare(a.Version, b.Version)
	}
	return cmp.Or(slices.CompareFunc(a.Accused, b.Accused, member.Node.Compare),
		slices.CompareFunc(a.Around, b.Around, member.Node.Compare))
}

// AppendBinary appends a canonical form of the row to b, for digests.
func (r *Row) AppendBinary(b []byte) []byte {
	b = r.Observer.AppendBinary(b)
	b = binary.AppendUvarint(b, r.Version)
	for _, n := range r.Accused {
		b = n.AppendBinary(b)
	}
	if len(r.Around) > 0 {
		b = member.Node{}.AppendBinary(b) // no address is empty, so this ends the list before it
	}
	for _, n := range r.Around {
		b = n.AppendBinary(b)
	}
	return b
}

// Validate reports the first fault of a row from outside.
func (r *Row) Validate() error {
	if r == nil {
		return errors.New("reach: no row")
	}
	for _, list := range [][]member.Node{r.Accused, r.Around} {
		if len(list) > MaxSuspected {
			return fmt.Errorf("reach: row of %s lists %d, want at most %d", r.Observer, len(list), MaxSuspected)
		}
		for i, n := range list {
			if err := n.Validate(); err != nil {
				return err
			}
			if i > 0 && list[i-1].Compare(n) >= 0 {
				return fmt.Errorf("reach: row of %s is out of order at %s", r.Observer, n)
			}
		}
	}
	return r.Observer.Validate()
}

// Empty reports whether the row lists no suspicion and no broken link.
func (r *Row) Empty() bool { return len(r.Accused) == 0 && len(r.Around) == 0 }

// Suspects reports whether the row suspects n.
func (r *Row) Suspects(n member.Node) bool { return member.Contains(r.Accused, n) }
