package shardstate

import "github.com/pando-go/pando/clusterd/internal/entities/durablepb"

// cache holds the typed entities that the primary has loaded into a partial state. Their timers are in the
// state's heap, but they count toward none of its sizes.
type cache struct {
	records map[Key]*Record // nil for an entity that is known to have no record
	counts  map[string]int  // of the records, by kind
}

// Load adds a typed entity to a partial state, where commands keep it current. e is nil if nothing is stored.
// Any other state has the entity already.
func (st *State) Load(k Key, e *durablepb.Entity) {
	if !st.partial {
		return
	}
	st.mu.Lock()
	defer st.mu.Unlock()
	st.changeCached(k, &durablepb.Change{Kind: k.Kind, Id: k.ID, Replace: e.GetState() != nil, State: e.GetState(), Timers: e.GetTimers(), Maps: addMaps(e.GetMaps())})
}

// Evict undoes [State.Load].
func (st *State) Evict(k Key) {
	st.mu.Lock()
	defer st.mu.Unlock()
	st.changeCached(k, &durablepb.Change{Delete: true})
	delete(st.cache.records, k)
}

// EndCache evicts all entities from a state that outlives its run. The state of a database does not, and its
// last commit may still need them.
func (st *State) EndCache() {
	if !st.inRows {
		return
	}
	st.mu.Lock()
	defer st.mu.Unlock()
	for _, rec := range st.cache.records { // order: the heap has its own
		st.updateTimers(rec, nil, nil)
	}
	st.cache = cache{}
}

// Cached returns how many records of a kind are loaded.
func (st *State) Cached(kind string) int {
	st.mu.RLock()
	defer st.mu.RUnlock()
	return st.cache.counts[kind]
}

// TimersInMemory returns the number of timers without those of entities that are not loaded.
func (st *State) TimersInMemory() int {
	st.mu.RLock()
	defer st.mu.RUnlock()
	return st.timers.Len() + len(st.firing)
}

// putCached applies a committed change of a typed entity to a partial state. Callers hold the lock.
func (st *State) putCached(k Key, ch *durablepb.Change) {
	if before, loaded := st.cache.records[k]; loaded || !st.inRows {
		if after := st.changeCached(k, ch); !st.inRows && (ch.Delete || len(ch.Timers) > 0) { // rows have their own counters
			st.tasks += after.taskCount() - before.taskCount()
		}
		if !loaded && st.cache.records[k] == nil { // nothing would evict it
			delete(st.cache.records, k)
		}
	}
}

func (st *State) changeCached(k Key, ch *durablepb.Change) (after *Record) {
	c := &st.cache
	if c.records == nil {
		*c = cache{map[Key]*Record{}, map[string]int{}}
	}
	before := c.records[k]
	after = before.with(ch)
	c.records[k] = after
	st.updateTimers(before, after, ch.Timers)
	if before == nil && after != nil {
		c.counts[k.Kind]++
	} else if before != nil && after == nil {
		c.counts[k.Kind]--
	}
	return after
}

func (r *Record) taskCount() (n int) {
	for i := range r.TimerCount() {
		if r.Timers[i].IsTask() {
			n++
		}
	}
	return n
}
