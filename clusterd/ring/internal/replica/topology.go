package replica

import (
	"slices"
	"time"

	"github.com/pando-go/pando/clusterd/ring/internal/ringpb"
)

// topology is what a store knows about where the replicas are and whether they are usable. The
// [Machine] maintains it, and the coordinator only reads it.
type topology struct {
	// self and zone are the name and zone of this store.
	self, zone string
	// members holds the stores of this ring in the active view, by name.
	members map[string]Member
	// layout holds the bounds and replica set of each range, in token order.
	layout []*rangeInfo
	// copiesKnownAt is the time until which the replica sets in layout may be stale.
	copiesKnownAt time.Time
	// peerProgress holds the latest report of each peer, as adjusted by stillFilled.
	peerProgress map[string]*ringpb.Progress
	// diskFull is set while this store has only its reserve left.
	diskFull bool
}

// locate returns the range that contains a position.
func (t *topology) locate(pos string) *rangeInfo {
	return t.layout[prefixOf(pos)/(prefixes/len(t.layout))]
}

func (t *topology) isReachable(store string) bool {
	return store == t.self || t.members[store].Reachable
}

// isFull reports whether a store is known to have only its reserve left.
func (t *topology) isFull(store string) bool {
	if store == t.self {
		return t.diskFull
	}
	return t.peerProgress[store].GetDiskFull()
}

// zoneOf returns the zone of a store, even if that is an absent replica of the range.
func (t *topology) zoneOf(r *rangeInfo, store string) string {
	n, member := t.members[store]
	if i := slices.Index(r.copies(), store); !member && i >= 0 && i < len(r.state.Copies.Zones) {
		return r.state.Copies.Zones[i]
	}
	return n.Zone
}

// rangeInfo describes a range without its data.
type rangeInfo struct {
	id         int
	rangeCount int
	state      *ringpb.State // immutable: see Machine.updateState
}

// leafStart returns the first position of a leaf. That of the last one and one more is the
// range's end.
func (r *rangeInfo) leafStart(leaf int) string {
	return prefixStart(r.id*(prefixes/r.rangeCount) + leaf*(prefixes/r.rangeCount/leaves))
}

func (r *rangeInfo) epoch() uint64 { return r.state.Copies.Phase }

func (r *rangeInfo) copies() []string { return r.state.Copies.Stores }

// valid reports whether an entry of another store is one of this range.
func (r *rangeInfo) valid(e *ringpb.Entry) bool {
	switch e.GetKind() {
	case ringpb.Kind_VALUE, ringpb.Kind_ROW:
		return r.inRange(e)
	case ringpb.Kind_HEADER:
		return r.inRange(e) && sumOf(e) == sumOf(newHeader(e, e.Tombstones))
	case ringpb.Kind_DROP:
		return r.inRange(e) && e.Table != "" && string(e.Key) == r.leafStart(0)
	}
	return false
}

// inRange reports whether an entry has a stamp and a position in this range.
func (r *rangeInfo) inRange(e *ringpb.Entry) bool {
	return e != nil && writeTime(e) > 0 && len(e.Key)+len(e.Partition) > 0 && prefixOf(PositionOf(e))/(prefixes/r.rangeCount) == r.id
}

func (r *rangeInfo) allValid(entries []*ringpb.Entry) bool {
	return !slices.ContainsFunc(entries, func(e *ringpb.Entry) bool { return !r.valid(e) })
}
