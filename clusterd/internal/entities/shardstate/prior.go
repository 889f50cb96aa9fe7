package shardstate

import (
	"slices"
	"strings"

	"github.com/pando-go/pando/clusterd/internal/entities/durablepb"
)

// ChangesRecord reports whether a change does more than send and take messages.
func ChangesRecord(ch *durablepb.Change) bool {
	return ch.GetDelete() || ch.GetReplace() || len(ch.GetEvents())+len(ch.GetPart())+len(ch.GetTimers())+len(ch.GetMaps()) > 0
}

// Prior returns the value for ch.Prior. r is the typed entity just before the change, and may be nil. A
// state that supersedes another in a command must take over that one's Prior.
func (r *Record) Prior(ch *durablepb.Change) *durablepb.Prior {
	p := new(durablepb.Prior)
	if r == nil || !ChangesRecord(ch) {
		return p
	}
	version, _ := SplitState(r.State)
	p.HasState, p.StateBytes, p.Version = r.State != nil, int64(len(r.State)), int64(version)
	if !p.HasState || changesDirectory(ch) {
		p.Directory = newDirectory(len(r.Timers), r.Maps)
	}
	for _, t := range r.ReplacedTimers(ch) {
		p.Timers = append(p.Timers, &durablepb.PriorTimer{Name: t.Name, Due: t.Due, Type: t.Msg.Type, Bytes: int64(t.size())})
	}
	return p
}

func changesDirectory(ch *durablepb.Change) bool { return ch.Delete || len(ch.Timers)+len(ch.Maps) > 0 }

func newDirectory(timers int, list []*durablepb.MapInfo) *durablepb.Directory {
	if timers+len(list) == 0 {
		return nil
	}
	return &durablepb.Directory{Timers: int64(timers), Maps: list}
}

// ReplacedTimers returns the record's timers that a change replaces or removes. The caller must not modify the list.
func (r *Record) ReplacedTimers(ch *durablepb.Change) (replaced []*Timer) {
	if ch.Delete {
		return r.Timers
	}
	for _, changed := range lastOfEachName(ch.Timers) {
		if t, ok := r.Timer(changed.Name); ok {
			replaced = append(replaced, t)
		}
	}
	return replaced
}

// SetTimers returns the timers of a change that its entity has afterwards.
func SetTimers(ch *durablepb.Change) []*durablepb.Timer {
	return slices.DeleteFunc(lastOfEachName(ch.Timers), func(t *durablepb.Timer) bool { return t.Seq == 0 || ch.Delete })
}

// lastOfEachName returns a new slice, sorted by name.
func lastOfEachName(timers []*durablepb.Timer) []*durablepb.Timer {
	timers = slices.Clone(timers)
	slices.Reverse(timers)
	slices.SortStableFunc(timers, func(a, b *durablepb.Timer) int { return strings.Compare(a.Name, b.Name) })
	return slices.CompactFunc(timers, func(a, b *durablepb.Timer) bool { return a.Name == b.Name })
}
