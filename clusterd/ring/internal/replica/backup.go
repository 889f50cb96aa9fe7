package replica

import (
	"errors"
	"slices"

	"github.com/pando-go/pando/clusterd/ring/internal/ringpb"
)

// Backup is what some stores of one ring had, each at a moment of its own. It decides what a new
// ring that is made of them begins with.
type Backup struct{ stores []*Machine }

// NewBackup takes machines of one ring that were loaded and never run.
func NewBackup(stores []*Machine) (*Backup, error) {
	if !slices.ContainsFunc(stores, func(m *Machine) bool { return m.ID() != 0 }) {
		return nil, errors.New("no copy is of a node that was in a ring yet")
	}
	for _, m := range stores {
		m.noteDamage()
	}
	return &Backup{stores}, nil
}

// Merge returns what stays of the entries that the stores have in a place, by store; nil is none.
//
// A store that was away may have a value whose tombstone the others have dropped. So up to the
// highest low watermark only the stores that have reached it count. That of a damaged store
// proves nothing: what it lacks may not have been deleted. It ends deletions only for
// that store's own entries.
func (b *Backup) Merge(place string, entries []*ringpb.Entry) (merged *ringpb.Entry) {
	var floor, proven int64
	for _, m := range b.stores {
		s := m.rangeOf(place).state
		if floor = max(floor, s.Floor); !s.Damaged {
			proven = max(proven, s.Floor)
		}
	}
	var ahead *ringpb.Entry
	for i, e := range entries {
		switch s := b.stores[i].rangeOf(place).state; {
		case e == nil || writeTime(e) <= proven && (s.Floor < proven || s.Damaged):
		case s.Floor > proven:
			ahead = join(ahead, e, floor)
		default:
			merged = join(merged, e, proven)
		}
	}
	return join(merged, ahead, floor)
}

// Gaps counts the ranges that none of the stores keeps, and the others that may lack a write which
// was acknowledged at Quorum before the first store was copied.
func (b *Backup) Gaps() (lost, uncertain int) {
	for id := range b.stores[0].ranges {
		switch {
		case !slices.ContainsFunc(b.stores, func(m *Machine) bool { return m.wasFilled(m.ranges[id]) }):
			lost++
		case !b.hasQuorumWrites(id):
			uncertain++
		}
	}
	return lost, uncertain
}

// wasFilled reports whether this store is a copy that was filled, in this phase or in the one before.
func (m *Machine) wasFilled(r *keyRange) bool {
	return m.isCopy(r) && r.state.Filled > 0 && r.state.Filled+1 >= r.phase()
}

// hasQuorumWrites reports whether the stores have every write that a majority acknowledged. A filled
// copy has the writes of earlier phases. Half the copies of a phase have the writes of that phase.
func (b *Backup) hasQuorumWrites(id int) bool {
	newest, filled, sound := &ringpb.Copies{}, uint64(0), map[string]bool{}
	for _, m := range b.stores {
		r := m.ranges[id]
		if r.phase() > newest.Phase {
			newest = r.state.Copies
		}
		if !r.state.Damaged && m.wasFilled(r) {
			sound[m.cfg.Self], filled = true, max(filled, r.state.Filled)
		}
	}
	covers := func(stores []string) bool {
		return len(slices.DeleteFunc(slices.Clone(stores), func(s string) bool { return sound[s] })) < majority(len(stores))
	}
	for _, m := range b.stores {
		if next := m.ranges[id].state.Proposal; next.GetPhase() > newest.Phase && !covers(next.Stores) {
			return false // it may have been decided
		}
	}
	return covers(newest.Stores) && (filled == newest.Phase || filled+1 == newest.Phase && covers(newest.Before))
}

// Form makes empty machines the first stores of a new ring, with as many copies as the old one had.
// Their next Ready has the records of that.
func (b *Backup) Form(stores []*Machine) {
	id := &ringpb.Identity{Id: stores[0].cfg.Rand.Uint64() | 1, Open: true, Zones: make([]string, len(stores))}
	for _, m := range b.stores {
		id.Copies = max(id.Copies, m.identity.GetCopies())
	}
	for _, m := range stores {
		id.Stores = append(id.Stores, m.cfg.Self)
	}
	for _, m := range stores {
		m.setIdentity(id)
	}
}

// Keeps reports whether this store is a copy of the range that a place is in.
func (m *Machine) Keeps(place string) bool { return m.isCopy(m.rangeOf(place)) }
