package replica

import (
	"bytes"
	"cmp"
	"slices"
	"time"

	"github.com/pando-go/pando/clusterd/ring/internal/ringpb"
)

// The writer of a merged key may not have seen a deletion. Its version then mixes deleted values
// with later ones, and a merge cannot be undone. So a version also carries its most recent writes
// separately, and readers use those that follow the deletion.

// Limits on the recent writes of a version.
const (
	maxRecentWrites = 16
	maxRecentBytes  = 4 << 10
	maxRecentAge    = 10 * time.Minute
)

// RecordWrite notes in v that it merges a write with older versions. The write has its stamp in
// Since, and also in KeepBefore if it must survive an earlier deletion at any cost.
func RecordWrite(v, write *ringpb.Version, older []*ringpb.Version, deletedAt int64) {
	v.Since = write.Since
	recent := []*ringpb.Version{write}
	for _, o := range older {
		v.Since, v.KeepBefore = min(v.Since, max(o.Since, deletedAt+1)), max(v.KeepBefore, o.KeepBefore)
		recent = append(recent, o.Recent...)
	}
	newestFirst := func(a, b *ringpb.Version) int {
		return cmp.Or(cmp.Compare(b.Since, a.Since), bytes.Compare(a.Value, b.Value))
	}
	slices.SortFunc(recent, newestFirst)
	size := 0
	for _, w := range slices.CompactFunc(recent, func(a, b *ringpb.Version) bool { return newestFirst(a, b) == 0 }) {
		size += len(w.Value)
		if len(v.Recent) < maxRecentWrites && size <= maxRecentBytes && write.Since-w.Since < int64(maxRecentAge) {
			v.Recent = append(v.Recent, w)
		} else {
			v.KeepBefore = max(v.KeepBefore, w.KeepBefore)
		}
	}
}

// newestWrite returns the stamp from which on a deletion leaves nothing of a version.
func newestWrite(v *ringpb.Version) int64 {
	newest := max(v.Since, v.KeepBefore)
	for _, w := range v.Recent {
		newest = max(newest, w.Since)
	}
	return newest
}

// survivors returns what a deletion that the writer has not seen leaves of a version.
func survivors(v *ringpb.Version, deletedAt int64) (rest []*ringpb.Version) {
	if max(v.Since, v.KeepBefore) > deletedAt {
		return []*ringpb.Version{v}
	}
	for _, w := range v.Recent {
		if w.Since > deletedAt {
			rest = append(rest, &ringpb.Version{Value: w.Value, Expires: w.Expires, Since: w.Since, Recent: []*ringpb.Version{w}})
		}
	}
	return rest
}

// CurrentVersions returns the values that a reader merges, oldest first. Some may have expired.
func CurrentVersions(s *ringpb.Siblings) (all []*ringpb.Version) {
	for _, v := range s.GetVersions() {
		if v.Since == 0 { // without times, it is here only if its writer has seen the deletion
			all = append(all, v)
		} else {
			all = append(all, survivors(v, s.DeletedAt)...)
		}
	}
	slices.SortStableFunc(all, func(a, b *ringpb.Version) int { return cmp.Compare(a.Since, b.Since) })
	return all
}

// keepLaterWrites returns the winner of a join, together with the loser's versions that were written
// after the winner's deletion.
func keepLaterWrites(winner, loser *ringpb.Entry) *ringpb.Entry {
	if loser.Siblings == nil || winner.Siblings == nil && !winner.Deleted {
		return winner
	}
	held := winner.Siblings
	if winner.Deleted {
		held = &ringpb.Siblings{DeletedAt: winner.Time}
	}
	later := slices.DeleteFunc(slices.Clone(loser.Siblings.Versions), func(v *ringpb.Version) bool { return newestWrite(v) <= held.DeletedAt })
	if len(later) == 0 {
		return winner
	}
	return joinVersions(winner, loser, slices.Concat(held.Versions, later), held.DeletedAt)
}
