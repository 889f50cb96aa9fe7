package shardstate

import (
	"slices"

	"google.golang.org/protobuf/proto"

	"github.com/pando-go/pando/clusterd/internal/entities/durablepb"
)

// ChangeHistory records in a command how a turn changes its entity's history, and returns the new bounds. h
// is the previous result or the stored bounds, and nil for an empty history. The turn may erase the history,
// and then adds entries that are numbered already.
func ChangeHistory(command *durablepb.FeedChange, k Key, h *durablepb.History, erases bool, entries []*durablepb.FeedEntry) *durablepb.History {
	after := h
	if erases {
		after = nil
	}
	after = extendHistory(after, entries)
	if after == h {
		return h
	}
	for _, ch := range command.Histories {
		if ch.Id == k.ID && ch.Kind == k.Kind {
			ch.After = after
			return after
		}
	}
	command.Histories = append(command.Histories, &durablepb.HistoryChange{Kind: k.Kind, Id: k.ID, Before: h, After: after})
	return after
}

// HistoryChangeSize bounds what [ChangeHistory] adds to a command, beyond the [EntrySize] of the entries.
func HistoryChangeSize(k Key, h *durablepb.History, erases bool, entries []*durablepb.FeedEntry) int {
	if !erases && !slices.ContainsFunc(entries, inHistory) {
		return 0
	}
	const overhead = 96
	size := overhead + len(k.Kind) + len(k.ID) + 2*proto.Size(h)
	for i, e := range entries {
		if i == 0 || e.Name != entries[i-1].Name {
			size += len(e.Name)
		}
	}
	return size
}

func inHistory(e *durablepb.FeedEntry) bool { return e.Keep != 0 }

// extendHistory does not modify its argument. Ordinals grow no faster than numbers, so a history that starts
// at its first event's number never reuses the ordinal of an erased event.
func extendHistory(old *durablepb.History, entries []*durablepb.FeedEntry) *durablepb.History {
	first := slices.IndexFunc(entries, inHistory)
	if first < 0 {
		return old
	}
	h := &durablepb.History{First: entries[first].Number, Next: entries[first].Number}
	if old != nil {
		h.First, h.Next, h.Bytes, h.Events = old.First, old.Next, old.Bytes, slices.Clone(old.Events)
	}
	for _, e := range entries[first:] {
		if !inHistory(e) {
			continue
		}
		if count := int64(h.Next - h.First); e.Keep > 0 && count >= e.Keep {
			h.First, h.Bytes = h.Next-uint64(e.Keep-1), h.Bytes/count*(e.Keep-1)
		}
		h.Events = slices.DeleteFunc(h.Events, func(u *durablepb.EventUse) bool { return u.Name == e.Name || u.Ordinal < h.First })
		h.Events = append(h.Events, &durablepb.EventUse{Name: e.Name, Ordinal: h.Next})
		h.Next, h.Last, h.Bytes = h.Next+1, e.Number, h.Bytes+int64(EntrySize(e))
	}
	return h
}

// eventsByEntity groups the entries that belong in a history.
func eventsByEntity(entries []*durablepb.FeedEntry) map[Key][]*durablepb.FeedEntry {
	events := map[Key][]*durablepb.FeedEntry{}
	for _, e := range entries {
		if k := (Key{e.Kind, e.Id}); inHistory(e) {
			events[k] = append(events[k], e)
		}
	}
	return events
}
