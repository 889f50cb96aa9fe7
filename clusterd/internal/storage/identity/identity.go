// Package identity decides how the stores of a data service agree on one identity for their data.
//
// A second identity must never be created over data that the first has acknowledged, so the
// agreement has two phases:
//
//  1. The coordinator of a view asks all hosts which identity they hold. If none holds one, it draws
//     one. Each host writes the identity to its disk and replies.
//  2. Once all hosts of the view hold the same identity, the coordinator commits it, and the
//     service starts.
//
// Every host of that view therefore has the identity on disk before any write is acknowledged. A
// later coordinator that finds an identity on any host continues with it instead of drawing another.
//
// The package only makes decisions. Each service keeps its own record and wire format, and does the
// I/O. Nothing here is safe for concurrent use.
package identity

import "cmp"

// Identity is the part of a service's identity record that the agreement depends on. The zero value
// means that a host holds no identity.
type Identity struct {
	ID        uint64 // random, and not zero
	View      uint64 // the view in which it was drawn
	Committed bool   // all hosts of some view have stored it
}

// Supersedes reports whether id takes precedence over held. A committed identity is never
// superseded. Of two uncommitted ones, the one from the later view wins, and then the higher ID.
func (id Identity) Supersedes(held Identity) bool {
	if held.Committed || id.Committed {
		return !held.Committed
	}
	return cmp.Or(cmp.Compare(id.View, held.View), cmp.Compare(id.ID, held.ID)) > 0
}

// ConflictsWith reports whether two identities belong to different data, which must never be mixed.
func (id Identity) ConflictsWith(other Identity) bool {
	return id.Committed && other.Committed && id.ID != other.ID
}

// Accepts reports whether a host that holds id must store the identity that the coordinator offers.
func (id Identity) Accepts(offered Identity) bool {
	return offered.ID != 0 && !id.Committed && (offered.Committed || offered.ID != id.ID)
}
