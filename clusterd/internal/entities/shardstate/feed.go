package shardstate

import (
	"cmp"
	"sort"

	"github.com/pando-go/pando/clusterd/internal/entities/durablepb"
)

// KeepAll is the length of a history that has no limit.
const KeepAll = -1

// EntrySize returns about how much memory an entry of a feed or a history takes.
func EntrySize(e *durablepb.FeedEntry) int {
	const overhead = 192
	return overhead + len(e.Kind) + len(e.Id) + len(e.Name) + len(e.Data)
}

// feed holds the events of a shard's typed entities. State.bytes includes their size.
type feed struct {
	state     *durablepb.FeedState // it is replaced, never modified; nil if nothing was stored
	last      uint64
	entries   []*durablepb.FeedEntry // that some projection has not confirmed, by number
	bytes     int                    // of entries
	histories map[Key][]*durablepb.FeedEntry
	names     nameCounts // of the events in entries and histories
	external  FeedReader // if set, entries and histories stay empty
	damage    error      // why the stored state is unreadable, or nil
}

// UseExternalFeed tells a new state that the backend stores its feed and histories. stored.Last must be
// the shard's highest number. damage is nil unless the rest of stored could not be read.
func (st *State) UseExternalFeed(stored *durablepb.FeedState, reader FeedReader, damage error) {
	st.mu.Lock()
	defer st.mu.Unlock()
	st.feed = feed{state: stored, last: stored.GetLast(), external: reader, damage: damage}
}

// FeedDamage returns an error if the feed's cursors are unknown. The feed must then not be changed.
func (st *State) FeedDamage() error {
	st.mu.RLock()
	defer st.mu.RUnlock()
	return st.feed.damage
}

// Feed returns the committed state of the feed. Its cursors and epochs must not be modified.
func (st *State) Feed() *durablepb.FeedState {
	st.mu.RLock()
	defer st.mu.RUnlock()
	return st.feed.current()
}

func (f *feed) current() *durablepb.FeedState {
	return &durablepb.FeedState{Last: f.last, Trimmed: f.state.GetTrimmed(), Epochs: f.state.GetEpochs(), Cursors: f.state.GetCursors(), Declared: f.state.GetDeclared()}
}

// FeedBytes returns the size of the entries that wait for a projection, unless they are in a database.
func (st *State) FeedBytes() int {
	st.mu.RLock()
	defer st.mu.RUnlock()
	if st.inRows {
		return int(st.rows.feed.bytes)
	}
	return st.feed.bytes
}

// apply applies a change, which may be nil, and returns by how many bytes the shard has grown.
func (f *feed) apply(ch *durablepb.FeedChange) (growth int) {
	if ch == nil {
		return 0
	}
	if n := len(ch.Entries); n > 0 {
		f.last = ch.Entries[n-1].Number
	}
	f.state = cmp.Or(ch.State, f.state)
	if f.external != nil {
		return 0
	}
	for _, e := range ch.Entries {
		if e.Projected {
			growth += f.push(e)
		}
		if e.Keep != 0 {
			growth += f.remember(e)
		}
	}
	for _, e := range ch.Erasures {
		key := Key{e.Kind, e.Id}
		growth -= f.forget(key, countUpTo(f.histories[key], e.Number))
	}
	var freed int
	f.entries, freed = f.dropOldest(f.entries, countUpTo(f.entries, f.state.GetTrimmed()))
	f.bytes -= freed
	return growth - freed
}

func (f *feed) push(e *durablepb.FeedEntry) (growth int) {
	f.entries = append(f.entries, e)
	f.bytes += EntrySize(e)
	f.countName(e, 1)
	return EntrySize(e)
}

// remember adds an event to its entity's history, and removes those beyond the limit.
func (f *feed) remember(e *durablepb.FeedEntry) (growth int) {
	if f.histories == nil {
		f.histories = map[Key][]*durablepb.FeedEntry{}
	}
	key := Key{e.Kind, e.Id}
	f.countName(e, 1)
	history := append(f.histories[key], e)
	f.histories[key] = history
	if e.Keep > 0 && int64(len(history)) > e.Keep {
		return EntrySize(e) - f.forget(key, len(history)-int(e.Keep))
	}
	return EntrySize(e)
}

// forget removes the n oldest events of a history.
func (f *feed) forget(key Key, n int) (freed int) {
	rest, freed := f.dropOldest(f.histories[key], n)
	if rest == nil {
		delete(f.histories, key)
	} else {
		f.histories[key] = rest
	}
	return freed
}

func (f *feed) dropOldest(entries []*durablepb.FeedEntry, n int) (rest []*durablepb.FeedEntry, freed int) {
	for _, e := range entries[:n] {
		freed += EntrySize(e)
		f.countName(e, -1)
	}
	clear(entries[:n])
	if n == len(entries) {
		return nil, freed
	}
	return entries[n:], freed
}

func (f *feed) countName(e *durablepb.FeedEntry, n int) {
	if f.names == nil {
		f.names = nameCounts{}
	}
	if e.Name != "" {
		f.names.add(Name{Kind: e.Kind, Event: e.Name}, n)
	}
}

// countUpTo returns how many of the sorted entries have this number or a lower one.
func countUpTo(entries []*durablepb.FeedEntry, number uint64) int {
	return sort.Search(len(entries), func(i int) bool { return entries[i].Number > number })
}

// snapshot adds the feed to a snapshot. Entries never change, so it copies pointers.
func (f *feed) snapshot(out *durablepb.Shard) {
	if f.state == nil && f.last == 0 { // earlier protocol versions lack these fields
		return
	}
	out.FeedState, out.Feed = f.current(), append(out.Feed, f.entries...)
	for _, history := range f.histories { // order: each entity has its own
		out.History = append(out.History, history...)
	}
}

// restore fills an empty feed from a snapshot, and returns its size.
func (f *feed) restore(in *durablepb.Shard) (size int) {
	f.state, f.last = in.GetFeedState(), in.GetFeedState().GetLast()
	for _, e := range in.GetFeed() {
		size += f.push(e)
	}
	for _, e := range in.GetHistory() {
		size += f.remember(e)
	}
	return size
}
