package shardstate

import (
	"slices"
	"strings"

	"github.com/pando-go/pando/clusterd/internal/entities/durablepb"
)

// totals counts what a state in rows does not hold, and passes the changes on to its journal.
// durablepb.Totals describes the fields.
type totals struct {
	journal                               Journal
	bytes                                 int64
	timers, tasks, directories, histories int
	entities, names                       nameCounts
	feed                                  feedTotals
	residentTimers                        int // of entities that are not typed
}

// rowCost is the approximate size of a row without its ids and data.
const rowCost = 40

func newTotals(m *durablepb.Totals, j Journal) *totals {
	return &totals{
		journal: j, bytes: m.GetBytes(),
		timers: int(m.GetTimers()), tasks: int(m.GetTasks()), directories: int(m.GetDirectories()), histories: int(m.GetHistories()),
		entities: decodeNames[int](m.GetEntities()), names: decodeNames[int](m.GetNames()), feed: newFeedTotals(m),
	}
}

func (t *totals) message() *durablepb.Totals {
	return &durablepb.Totals{
		Bytes:  t.bytes,
		Timers: int64(t.timers), Tasks: int64(t.tasks), Directories: int64(t.directories), Histories: int64(t.histories),
		Entities: encodeNames(t.entities), Names: encodeNames(t.names), FeedNames: encodeNames(t.feed.newest), Feed: slices.Clone(t.feed.segments),
	}
}

func encodeNames[V int | uint64](names map[Name]V) (list []*durablepb.NameTotal) {
	for n, value := range names { // order: they are decoded into a map
		list = append(list, &durablepb.NameTotal{Kind: n.Kind, Method: n.Method, Event: n.Event, Map: n.Map, Version: int64(n.Version), Value: uint64(value)})
	}
	return list
}

func decodeNames[V int | uint64](list []*durablepb.NameTotal) map[Name]V {
	names := map[Name]V{}
	for _, n := range list {
		names[Name{Kind: n.Kind, Method: n.Method, Event: n.Event, Map: n.Map, Version: int(n.Version)}] = V(n.Value)
	}
	return names
}

func (t *totals) changeEntity(k Key, ch *durablepb.Change) {
	hasState, directory := ch.Prior.GetHasState(), ch.Prior.GetDirectory()
	existed := hasState || directory != nil
	if ch.Delete || ch.Replace {
		if hasState {
			t.countState(k, int(ch.Prior.Version), ch.Prior.StateBytes, -1)
		}
		hasState = !ch.Delete
		if hasState {
			version, _ := SplitState(ch.State)
			t.countState(k, version, int64(len(ch.State)), 1)
		}
	}
	if changesDirectory(ch) {
		directory = t.changeDirectory(k, ch)
	}
	if exists := hasState || directory != nil; exists && !existed {
		t.entities.add(Name{Kind: k.Kind}, 1)
	} else if existed && !exists {
		t.entities.add(Name{Kind: k.Kind}, -1)
	}
	t.journal.Entity(ch, directory)
}

func (t *totals) changeDirectory(k Key, ch *durablepb.Change) (after *durablepb.Directory) {
	before, removed, set := ch.Prior.GetDirectory(), ch.Prior.GetTimers(), SetTimers(ch)
	for _, old := range removed {
		t.countTimer(k, old.Name, old.Type, old.Bytes, -1)
	}
	for _, timer := range set {
		t.countTimer(k, timer.Name, timer.Type, int64(newTimer(k, timer).size()), 1)
	}
	if !ch.Delete {
		after = newDirectory(int(before.GetTimers())-len(removed)+len(set), ApplyMaps(before.GetMaps(), ch.Maps))
	}
	t.countDirectory(k, before, -1)
	t.countDirectory(k, after, 1)
	return after
}

func (t *totals) countState(k Key, version int, size int64, n int) {
	t.bytes += int64(n) * (rowCost + int64(len(k.ID)) + size)
	if version != 0 {
		t.names.add(Name{Kind: k.Kind, Version: version}, n)
	}
}

func (t *totals) countTimer(k Key, name, method string, size int64, n int) {
	t.bytes, t.timers = t.bytes+int64(n)*size, t.timers+n
	t.names.add(Name{Kind: k.Kind, Method: method}, n)
	if strings.HasPrefix(name, TaskPrefix) {
		t.tasks += n
	}
}

func (t *totals) countDirectory(k Key, d *durablepb.Directory, n int) {
	if d == nil {
		return
	}
	t.directories += n
	for _, m := range d.Maps {
		t.bytes += int64(n) * (m.Bytes + rowCost*m.Count)
		t.names.add(Name{Kind: k.Kind, Map: m.Name}, n)
	}
}

// changeFeed applies a change to a feed that was trimmed up to a number.
func (t *totals) changeFeed(ch *durablepb.FeedChange, trimmed uint64) {
	upTo := max(trimmed, ch.State.GetTrimmed())
	t.feed.trim(trimmed, upTo, t.journal)
	for _, e := range ch.Entries {
		if e.Projected && e.Number > upTo {
			t.feed.add(e, t.journal)
		}
	}
	events := eventsByEntity(ch.Entries)
	for _, h := range ch.Histories {
		t.changeHistory(h, events[Key{h.Kind, h.Id}])
	}
}

func (t *totals) changeHistory(ch *durablepb.HistoryChange, added []*durablepb.FeedEntry) {
	t.countHistory(ch.Kind, ch.After, 1)
	t.countHistory(ch.Kind, ch.Before, -1)
	t.journal.History(ch, added)
}

func (t *totals) countHistory(kind string, h *durablepb.History, n int) {
	if h == nil {
		return
	}
	t.bytes, t.histories = t.bytes+int64(n)*h.Bytes, t.histories+n
	for _, use := range h.Events {
		t.names.add(Name{Kind: kind, Event: use.Name}, n)
	}
}
