package items

import (
	"bytes"

	"github.com/pando-go/pando/clusterd/internal/entities/durablepb"
)

// Journal tracks one entity's changes of items until they are applied, and keeps its open snapshots
// and its cache consistent. The zero value is ready for use. It is not safe for concurrent use.
type Journal struct {
	pending []proposal // oldest first
	latest  layer      // the combined effect of pending
	created []creation // the maps whose items are all in pending, oldest first
	open    map[*Snapshot]struct{}
	cache   *cache // nil until Cached is called
}

// proposal is the changes of one turn, with the number of their command.
type proposal struct {
	seq     uint64
	changes []*durablepb.MapChange
}

type creation struct {
	seq   uint64
	mapID []byte
}

// Open returns a snapshot that includes all changes so far. applied is the number of the newest command
// that the store is known to have.
func (j *Journal) Open(store Store, applied uint64) *Snapshot {
	j.trim(applied)
	s := &Snapshot{store: store, created: j.created}
	s.known = j.latest.Copy()
	if j.open == nil {
		j.open = map[*Snapshot]struct{}{}
	}
	j.open[s] = struct{}{}
	return s
}

// Cached returns a store that reads a snapshot through the entity's cache. The snapshot must have been opened
// since the last change, and maps must describe it. The caller must eventually call Release.
func (j *Journal) Cached(s *Snapshot, maps []*durablepb.MapInfo, budget *Budget) Store {
	if j.cache == nil {
		j.cache = &cache{budget: budget}
	}
	return &cachedReader{s, maps, j.cache, j.cache.currentVersion()}
}

// WorthKeeping reports whether it would take many reads to fill the cache again.
func (j *Journal) WorthKeeping() bool { return j.cache != nil && j.cache.hasWholeMap() }

// Release returns the memory of the cache to its budget.
func (j *Journal) Release() {
	if j.cache != nil {
		j.cache.release()
		j.cache = nil
	}
}

// Close frees a snapshot, whose reads then fail.
func (j *Journal) Close(s *Snapshot) {
	delete(j.open, s)
	s.invalidate()
}

// Add records that a draft's changes have joined the command seq. The store must not have that yet.
func (j *Journal) Add(d *Draft, changes []*durablepb.MapChange, seq, applied uint64) {
	j.trim(applied)
	j.pending = append(j.pending, proposal{seq, changes})
	for _, ch := range changes {
		for _, item := range ch.Items {
			j.latest.Set(address(ch.Map.Id, item.Key), item)
		}
		if !bytes.Equal(ch.Map.Id, d.before.Map(ch.Map.Name).GetId()) {
			j.created = append(j.created, creation{seq, ch.Map.Id})
		}
	}
	if j.cache != nil {
		j.cache.apply(d.before, changes)
	}
	for s := range j.open { // order: snapshots are independent
		if !s.preserve(&d.replaced, changes) {
			j.Close(s)
		}
	}
}

func (j *Journal) trim(applied uint64) {
	for ; len(j.pending) > 0 && j.pending[0].seq <= applied; j.pending = j.pending[1:] {
		for _, ch := range j.pending[0].changes {
			for _, item := range ch.Items {
				at := address(ch.Map.Id, item.Key)
				if latest, _ := j.latest.Get(at); latest == item {
					j.latest.Delete(at)
				}
			}
		}
		j.pending[0] = proposal{}
	}
	for len(j.created) > 0 && j.created[0].seq <= applied {
		j.created = j.created[1:] // snapshots share the array
	}
}
