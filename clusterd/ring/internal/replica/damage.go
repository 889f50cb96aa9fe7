package replica

import (
	"math"
	"slices"
	"time"

	"github.com/pando-go/pando/clusterd/ring/internal/ringpb"
)

// A copy whose disk has changed an entry lacks something that it had acknowledged. It drops
// the entry, and answers nobody in that range until it has copied from so many others that
// they have every write that most copies had taken.

// newlyDamaged reports whether the disk has just been found to have changed something of a range.
func (m *Machine) newlyDamaged(r *keyRange) bool {
	return m.disk != nil && slices.ContainsFunc(m.disk.damaged, func(place string) bool { return m.rangeOf(place) == r })
}

// noteDamage marks the ranges whose entries were found to be damaged. That they are is stored
// together with whatever has just been put in the places of these entries.
func (m *Machine) noteDamage() {
	if m.disk == nil {
		return
	}
	for _, place := range m.disk.damaged {
		m.setDamaged(m.rangeOf(place))
	}
}

func (m *Machine) setDamaged(r *keyRange) {
	if !r.state.Damaged && !m.cfg.off.damage {
		m.change(r, func(s *ringpb.State) { s.Damaged = true })
	}
}

// repairDamage begins to repair what was found to be damaged.
func (m *Machine) repairDamage() {
	if m.noteDamage(); m.disk == nil || m.diskOut() {
		return
	}
	slices.Sort(m.disk.damaged)
	for _, place := range slices.Compact(m.disk.damaged) {
		r := m.rangeOf(place)
		if !r.reads(toRecount) || place < r.pass.next {
			m.refill(r)
		}
		m.set(r, place, nil, nil)
		m.out.Damaged++
	}
	m.disk.damaged = nil
}

// refill has a range copied from others, whatever this store still has of it. That is counted first:
// a loss which the count passes over must come before the copying.
func (m *Machine) refill(r *keyRange) {
	m.beginPass(r, &pass{goal: toRecount, upTo: math.MaxInt64})
	m.endPull(r)
	r.sources, r.taken, r.closing, r.askAgain = nil, nil, nil, m.now
	m.setDamaged(r)
}

const (
	// scrubLeaves is how many leaves are read in a round: a store of a million keys is through in
	// little more than an hour.
	scrubLeaves = 16
	// checkRows is the weight of what is read of a leaf at a time to verify it: requests wait meanwhile.
	checkRows = 1 << 14
)

// scrub reads a little of what is on the disk, so that damage is found while other copies
// can repair it.
func (m *Machine) scrub() {
	if m.disk == nil {
		return
	}
	for range scrubLeaves {
		if r, leaf := m.toScrub(); r.leaves == nil {
			m.scrubs++
		} else if !m.checkLeaf(r, leaf) {
			return
		}
	}
}

// toScrub returns the leaf whose turn it is.
func (m *Machine) toScrub() (r *keyRange, leaf int) {
	return m.ranges[m.scrubs/leaves%len(m.ranges)], m.scrubs % leaves
}

// check is how far a large leaf was read to verify it.
type check struct {
	next    []byte    // the place where to go on
	sum     uint64    // of what is before it, changes since included
	expires time.Time // unless it goes on before: what was read long ago says nothing
}

// checkLeaf reads on in a leaf, and reports whether all of it is verified now.
func (m *Machine) checkLeaf(r *keyRange, leaf int) bool {
	c, rows := check{}, 0
	if old := r.checks[leaf]; old != nil && m.now.Before(old.expires) {
		c = *old
	}
	for place, e := range r.piece(leaf, c.next, nil) {
		if rows >= checkRows {
			if r.checks == nil {
				r.checks = map[int]*check{}
			}
			r.checks[leaf] = &check{[]byte(place), c.sum, m.now.Add(time.Minute)}
			return false
		}
		rows += weight(e)
		c.sum += mix(hashOf(place), sumOf(e))
	}
	delete(r.checks, leaf)
	m.verify(r, leaf, c.sum)
	if at, due := m.toScrub(); at == r && due == leaf {
		m.scrubs++ // also if a question of another copy has read the rest, as it may each time
	}
	return true
}

// verify takes the sum of what was read of a leaf. If it is wrong, something is not where it was put.
func (m *Machine) verify(r *keyRange, leaf int, sum uint64) {
	if sum != r.leafSum(leaf) && !m.newlyDamaged(r) && !r.reads(toRecount) {
		m.out.Damaged++
		m.refill(r)
	}
}

// onlySource reports whether one copy is all that is left of the phase before. New copies take what it
// has even if it is damaged: nobody has more.
func (m *Machine) onlySource(r *keyRange) bool {
	stores, _ := m.quorum(r.state.Copies.Before)
	return len(stores) == 1
}

// sourcesOf returns from which copies this one has to be filled, and from how many of them: so many that
// each majority has one of these. With more, such as both of two, it could wait for a damaged copy
// that waits for this one.
func (m *Machine) sourcesOf(r *keyRange) (stores []string, need int) {
	all := r.state.Copies.Before
	if r.state.Filled == r.phase() {
		all = r.copies()
	}
	stores, _ = m.quorum(all)
	need = min(len(all)-majority(len(all))+1, len(stores))
	if m.cfg.off.majority {
		need = min(need, 1)
	}
	i := slices.Index(stores, m.cfg.Self)
	if i < 0 {
		return stores, need
	}
	if stores = slices.Delete(stores, i, i+1); r.state.Damaged {
		return stores, min(need, len(stores))
	}
	return stores, need - 1 // it takes no more writes of that phase
}
