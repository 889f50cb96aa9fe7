package member

import (
	"fmt"
	"slices"
	"strings"
	"time"
)

// Info is the metadata that a member publishes. It is immutable once published; the slices are
// sorted and free of duplicates. The zero Info is valid.
type Info struct {
	Roles   []string // roles by which placement may select the member
	Zone    string   // failure domain across which replicas are spread; "" counts as one zone
	Version string   // application version; "" if not set
	Kinds   []string // names of the entity kinds that the member hosts
	Meta    []Pair   // sorted by key; at most 1 KiB in total

	// NonVoting requests that the member be excluded from quorums. It still hosts entities. The
	// request takes effect in a view; see [Entry.Votes].
	NonVoting bool

	// Leaving is how long the member's hand-off may take, if that exceeds the leave timeout of the
	// other members, and 0 otherwise. See [RoundLeaving].
	Leaving time.Duration

	// Protocol is the newest protocol version that the member supports.
	Protocol uint32
	// Finalized is the protocol version that the member wants finalized, because an operator or its
	// stored data requires it. In a view it is the finalized version, which is the same for all
	// members. Zero means that nothing requires a version yet.
	Finalized uint32

	// Voteless is set only in views, and means that the member has no vote. It is separate from the
	// request NonVoting, which a view does not grant if no voter would stay.
	Voteless bool
}

// Has reports whether the member has a role; every member has the role "".
func (i *Info) Has(role string) bool {
	if role == "" {
		return true
	}
	_, ok := slices.BinarySearch(i.Roles, role)
	return ok
}

// Equal reports whether i and o say the same.
func (i *Info) Equal(o *Info) bool {
	return i.Zone == o.Zone && i.Version == o.Version && i.Speaks() == o.Speaks() && i.finalized() == o.finalized() &&
		i.NonVoting == o.NonVoting && i.Leaving == o.Leaving && i.Voteless == o.Voteless && slices.Equal(i.Roles, o.Roles) &&
		slices.Equal(i.Kinds, o.Kinds) && slices.Equal(i.Meta, o.Meta)
}

// Canonical returns a copy with slices of its own, sorted and without duplicates.
func (i Info) Canonical() Info {
	i.Roles, i.Kinds = sorted(i.Roles), sorted(i.Kinds)
	i.Meta = slices.Clone(i.Meta)
	slices.SortStableFunc(i.Meta, func(a, b Pair) int { return strings.Compare(a.Key, b.Key) })
	i.Meta = slices.CompactFunc(i.Meta, func(a, b Pair) bool { return a.Key == b.Key })
	return i
}

func sorted(list []string) []string {
	list = slices.Clone(list)
	slices.Sort(list)
	return slices.Compact(list)
}

// Size returns the approximate encoded size of the info, in bytes.
func (i *Info) Size() int {
	const head = 4 // of a field
	size := len(i.Zone) + len(i.Version) + 4*head
	for _, list := range [...][]string{i.Roles, i.Kinds} {
		for _, s := range list {
			size += len(s) + head
		}
	}
	for _, p := range i.Meta {
		size += len(p.Key) + len(p.Value) + 3*head
	}
	if i.Protocol > 1 {
		size += 3 + 3*head
	}
	return size
}

// Pair is one entry of [Info.Meta].
type Pair struct {
	Key   string // unique within its Info
	Value string // may be empty
}

// The size limits of an [Info].
const (
	MaxMeta = 1 << 10 // bytes of all keys and values in Info.Meta
	maxInfo = 8 << 10 // bytes of everything in an Info
)

// Validate returns an error if the info exceeds its limits.
func (i *Info) Validate() error {
	meta := 0
	for _, p := range i.Meta {
		meta += len(p.Key) + len(p.Value)
	}
	if meta > MaxMeta {
		return fmt.Errorf("member: meta of %d bytes, want at most %d", meta, MaxMeta)
	}
	if (i.NonVoting || i.Leaving > 0) && meta > MaxMeta-3 {
		return fmt.Errorf("member: meta of %d bytes, want at most %d for a member that is non-voting or has a long leave timeout", meta, MaxMeta-3)
	}
	if i.Size() <= maxInfo { // which is more than it has in its canonical form
		return nil
	}
	if n := len(i.AppendBinary(nil)); n > maxInfo {
		return fmt.Errorf("member: info of %d bytes, want at most %d", n, maxInfo)
	}
	return nil
}
