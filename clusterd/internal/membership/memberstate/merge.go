package memberstate

import (
	"bytes"
	"cmp"
)

// Merge combines two records of the same address. It is commutative, associative and idempotent. It
// returns a or b itself if the other record adds nothing.
//
// The higher UID wins. For the same UID, a tombstone replaces the member's own state, a higher
// version of that state replaces a lower one, and a removal request is never withdrawn.
func Merge(a, b *Record) *Record {
	switch {
	case a == b || a.UID > b.UID:
		return a
	case a.UID < b.UID:
		return b
	case a.Live() && b.Live(): // mostly one of them is just newer
		newer := compareOwn(&a.Own, &b.Own)
		switch {
		case newer >= 0 && a.covers(b):
			return a
		case newer <= 0 && b.covers(a):
			return b
		}
	}
	m := Record{
		Node:     a.Node,
		Accepted: max(a.Accepted, b.Accepted),
		Own:      newerOwn(a.Own, b.Own),
		Weakly:   a.Weakly || b.Weakly,
		Wanted:   max(a.Wanted, b.Wanted),
		Removed:  max(a.Removed, b.Removed),
	}
	m.Normalize()
	switch {
	case m.equal(a):
		return a
	case m.equal(b):
		return b
	}
	return &m
}

// covers reports whether r includes everything in o except Own. Both must be live.
func (r *Record) covers(o *Record) bool {
	return r.Accepted >= o.Accepted && (r.Weakly || !o.Weakly) && r.Wanted >= o.Wanted
}

// Normalize clears the fields that a tombstone does not use. Received records are normalized before
// they are merged.
func (r *Record) Normalize() {
	if r.Removed != 0 {
		r.Accepted, r.Own, r.Weakly = 0, Own{}, false
	}
}

// Live reports whether the record's member has not been removed.
func (r *Record) Live() bool { return r.Removed == 0 }

func (r *Record) equal(o *Record) bool {
	return r.Node == o.Node && r.Accepted == o.Accepted && r.Wanted == o.Wanted && r.Weakly == o.Weakly && r.Removed == o.Removed &&
		compareOwn(&r.Own, &o.Own) == 0
}

// newerOwn returns the state with the higher version, and breaks ties by content. A member never writes two
// states under one version. Version 0, however, is written by the member that accepts its join, and two members
// may accept different requests of the same joiner.
func newerOwn(a, b Own) Own {
	if compareOwn(&a, &b) < 0 {
		return b
	}
	return a
}

func compareOwn(a, b *Own) int {
	if c := cmp.Compare(a.Version, b.Version); c != 0 {
		return c
	}
	var one, other [128]byte
	return bytes.Compare(a.appendBinary(one[:0]), b.appendBinary(other[:0]))
}
