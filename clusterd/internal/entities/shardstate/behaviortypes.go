package shardstate

// BehaviorTypes returns the message types that the shard stores for kinds that are not typed. A type
// without a name stands for the state of a Stateful. It visits all their entities, but holds the lock for
// only one slot at a time.
func (st *State) BehaviorTypes() map[StoredType]bool {
	found := map[StoredType]bool{}
	for slot := range st.span {
		st.addSlotTypes(slot, found)
	}
	st.mu.RLock()
	defer st.mu.RUnlock()
	for to, sends := range st.out.queues { // order: into a set
		if !IsTyped(to.Kind) && !to.IsParked() {
			for _, s := range sends {
				found[StoredType{to.Kind, s.GetType()}] = true
			}
		}
	}
	return found
}

func (st *State) addSlotTypes(slot int, found map[StoredType]bool) {
	st.mu.RLock()
	defer st.mu.RUnlock()
	for kind, t := range st.kinds { // order: into a set
		if IsTyped(kind) {
			continue
		}
		for _, r := range t.slots[slot] { // order: into a set
			r.addTypes(kind, found)
		}
	}
}

func (r *Record) addTypes(kind string, found map[StoredType]bool) {
	if r.State != nil {
		found[StoredType{kind, snapshotType(r.State)}] = true
	}
	for i, event := range r.Events {
		if i == 0 || event.Type != r.Events[i-1].Type {
			found[StoredType{kind, event.Type}] = true
		}
	}
	for _, t := range r.Timers {
		found[StoredType{kind, t.Msg.Type}] = true
	}
}
