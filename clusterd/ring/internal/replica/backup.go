package replica

import (
	"errors"
	"slices"

	"github.com/pando-go/pando/clusterd/ring/internal/ringpb"
)

// Backup holds snapshots of some stores of one ring, each taken at its own time. It computes the
// initial contents of a ring that is restored from them.
type Backup struct{ stores []*Machine }

// NewBackup takes machines of one ring that were loaded and never run.
func NewBackup(stores []*Machine) (*Backup, error) {
	if !slices.ContainsFunc(stores, func(m *Machine) bool { return m.ID() != 0 }) {
		return nil, errors.New("none of the copies is from a node that had joined a ring")
	}
	for _, m := range stores {
		m.noteDamage()
	}
	return &Backup{stores}, nil
}

// Merge merges the entries at a position, given in the order of the stores. Nil means no entry.
//
// A store that was away may have a value whose tombstone the others have purged. So up to the highest
// low watermark, only the stores that have reached it count. A damaged store may lack entries that were
// never deleted, so its watermark applies only to its own entries.
func (b *Backup) Merge(pos string, entries []*ringpb.Entry) (merged *ringpb.Entry) {
	var watermark, proven int64
	for _, m := range b.stores {
		s := m.rangeOf(pos).state
		watermark = max(watermark, s.LowWatermark)
		if !s.Damaged {
			proven = max(proven, s.LowWatermark)
		}
	}
	var ahead *ringpb.Entry
	for i, e := range entries {
		switch s := b.stores[i].rangeOf(pos).state; {
		case e == nil || writeTime(e) <= proven && (s.LowWatermark < proven || s.Damaged):
		case s.LowWatermark > proven:
			ahead = join(ahead, e, watermark)
		default:
			merged = join(merged, e, proven)
		}
	}
	return join(merged, ahead, watermark)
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

// wasFilled reports whether this store is a copy that was filled, in this epoch or in the one before.
func (m *Machine) wasFilled(r *keyRange) bool {
	return m.isCopy(r) && r.state.FilledPhase > 0 && r.state.FilledPhase+1 >= r.epoch()
}

// hasQuorumWrites reports whether the stores have every write that a majority acknowledged. A filled
// copy has the writes of earlier epochs. Half the copies of an epoch have the writes of that epoch.
func (b *Backup) hasQuorumWrites(id int) bool {
	newest, filled, sound := &ringpb.Copies{}, uint64(0), map[string]bool{}
	for _, m := range b.stores {
		r := m.ranges[id]
		if r.epoch() > newest.Phase {
			newest = r.state.Copies
		}
		if !r.state.Damaged && m.wasFilled(r) {
			sound[m.cfg.Self], filled = true, max(filled, r.state.FilledPhase)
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
	return covers(newest.Stores) && (filled == newest.Phase || filled+1 == newest.Phase && covers(newest.Previous))
}

// Bootstrap makes empty machines the first stores of a new ring, with as many copies as the old one had.
// Their next Ready has the records to store.
func (b *Backup) Bootstrap(stores []*Machine) {
	id := &ringpb.Identity{Id: stores[0].cfg.Rand.Uint64() | 1, Committed: true, Zones: make([]string, len(stores))}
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

// IsCopyOf reports whether this store is a copy of the range that a position is in.
func (m *Machine) IsCopyOf(pos string) bool { return m.isCopy(m.rangeOf(pos)) }
