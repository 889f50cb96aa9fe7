package shardstate

import "github.com/pando-go/pando/clusterd/internal/entities/durablepb"

// NewInRows returns the empty state of a replica that is stored as rows. It is partial: of typed entities
// it holds only totals and the primary's cache. Their changes must have a [Record.Prior], and their events
// must have passed through [ChangeHistory].
func NewInRows(first uint16, span int, j Journal) *State {
	st := New(first, span)
	st.useRows(newTotals(nil, j))
	return st
}

// RestoreInRows is like [NewInRows], for a result of [State.Meta] to which the resident rows were added.
func RestoreInRows(first uint16, span int, meta *durablepb.Meta, j Journal) (*State, error) {
	st := New(first, span)
	for _, k := range meta.Resident.Kinds {
		if err := st.PutAll(k); err != nil {
			return nil, err
		}
	}
	st.RestoreMetadata(meta.Resident)
	st.ledger.useBuckets(meta.Totals.GetBuckets())
	st.useRows(newTotals(meta.Totals, j))
	st.rows.residentTimers = st.timers.Len()
	return st, nil
}

func (st *State) useRows(t *totals) {
	st.partial, st.inRows, st.ledger.bucketed = true, true, true
	st.rows, st.journal, st.ledger.journal, st.out.journal = t, t.journal, t.journal, t.journal
	for _, in := range st.in { // order: independent
		in.journal = t.journal
	}
}

// InRows reports whether the state belongs to a replica that is stored as rows.
func (st *State) InRows() bool { return st.inRows }

// Import adds the contents of a full state to a result of [NewInRows] that is not shared yet. It gives
// the listed kinds their [RenamedKind].
func (st *State) Import(full *State, renamed []string) {
	in := renameKinds(full.Freeze().Message(), renamed)
	for _, k := range in.Kinds {
		_ = st.PutAll(k) // a state has only entities of its own shard
	}
	for _, e := range in.Feed {
		st.rows.feed.add(e, st.journal)
	}
	for k, events := range eventsByEntity(in.History) { // order: each entity has its own rows
		st.rows.changeHistory(&durablepb.HistoryChange{Kind: k.Kind, Id: k.ID, After: extendHistory(nil, events)}, events)
	}
	in.Feed, in.History = nil, nil
	st.RestoreMetadata(in)
}

// Meta returns what the [Journal] of a state in rows does not receive.
func (st *State) Meta() *durablepb.Meta {
	st.mu.RLock()
	defer st.mu.RUnlock()
	ledger := &durablepb.Ledger{Time: st.ledger.Time, Floor: st.ledger.Floor}
	meta := &durablepb.Meta{Resident: &durablepb.Shard{Run: st.run, Seq: st.seq, Sent: st.out.sent, Ledger: ledger}, Totals: st.rows.message()}
	meta.Totals.Buckets = st.ledger.buckets.message()
	st.feed.snapshot(meta.Resident)
	return meta
}

// RowCounts has the numbers of rows that a [Journal] cannot derive from the changes that it receives.
type RowCounts struct {
	Sessions, Keys, Sends, Received int // resident rows
	MinFeed                         int // a lower bound of the feed's entries
}

// RowCounts describes a state in rows.
func (st *State) RowCounts() RowCounts {
	st.mu.RLock()
	defer st.mu.RUnlock()
	c := RowCounts{Sessions: len(st.ledger.sessions), Keys: len(st.ledger.keys), Sends: st.out.count}
	for _, in := range st.in { // order: a sum
		c.Received += len(in.last)
		if in.low > 0 {
			c.Received++
		}
	}
	for _, s := range st.rows.feed.segments {
		c.MinFeed += int(s.MinEntries)
	}
	return c
}

// Contents tells a reader which rows to look for.
type Contents struct {
	Directories, Timers, Histories bool    // some typed entity has one
	Buckets                        []int64 // of idempotency keys; must not be modified
	Trimmed, Last                  uint64  // the bounds of the feed
}

// Contents describes a state in rows.
func (st *State) Contents() Contents {
	st.mu.RLock()
	defer st.mu.RUnlock()
	t := st.rows
	return Contents{t.directories != 0, t.timers != 0, t.histories != 0, st.ledger.buckets.ends, st.feed.state.GetTrimmed(), st.feed.last}
}

// StoredBytes returns [State.Size] plus the approximate size of the rows that are not in memory.
func (st *State) StoredBytes() int64 {
	size := int64(st.Size())
	st.mu.RLock()
	defer st.mu.RUnlock()
	if st.inRows {
		size += st.rows.bytes + st.rows.feed.bytes + st.ledger.buckets.total
	}
	return size
}
