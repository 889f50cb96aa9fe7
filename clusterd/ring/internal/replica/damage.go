package replica

import (
	"math"
	"slices"
	"time"

	"github.com/pando-go/pando/clusterd/ring/internal/ringpb"
)

// A replica with a corrupt entry has lost data that it acknowledged. It drops the entry and stops
// serving the range until it has pulled from enough replicas to intersect every majority.

// noteDamage marks the ranges that have corrupt entries.
func (m *Machine) noteDamage() {
	if m.disk == nil {
		return
	}
	for _, pos := range m.disk.damaged {
		m.setDamaged(m.rangeOf(pos))
	}
}

func (m *Machine) setDamaged(r *keyRange) {
	if !r.state.Damaged && !m.cfg.off.damage {
		m.updateState(r, func(s *ringpb.State) { s.Damaged = true })
	}
}

// repairDamage begins to repair what was found to be damaged.
func (m *Machine) repairDamage() {
	m.noteDamage()
	if m.disk == nil || m.diskDown() {
		return
	}
	slices.Sort(m.disk.damaged)
	for _, pos := range slices.Compact(m.disk.damaged) {
		r := m.rangeOf(pos)
		if !r.isScanning(scanRecount) || pos < r.scan.next {
			m.refill(r)
		}
		m.set(r, pos, nil, nil)
		m.out.Damaged++
	}
	m.disk.damaged = nil
}

// refill schedules a range to be pulled again from other replicas. It recounts the range first, so that
// the pull repairs any loss that the new sums hide.
func (m *Machine) refill(r *keyRange) {
	m.beginScan(r, &scan{purpose: scanRecount, upTo: math.MaxInt64})
	m.endPull(r)
	r.filledFrom, r.handOffAcks, r.purgeRound, r.nextFillAt = nil, nil, nil, m.now
	m.setDamaged(r)
}

const (
	// scrubLeaves is how many leaves are read in a round: a store of a million keys is through in
	// little more than an hour.
	scrubLeaves = 16
	// checkRows is the weight of what is read of a leaf at a time to verify it: other reads wait meanwhile.
	checkRows = 1 << 14
)

// scrub reads a little of what is on the disk, so that damage is found while other replicas
// can repair it.
func (m *Machine) scrub() {
	if m.disk == nil {
		return
	}
	end := m.scrubs + scrubLeaves
	m.startSeries(&m.tasks.scrubbing, func() bool {
		if r, leaf := m.nextScrubLeaf(); r.leaves == nil {
			m.scrubs++
		} else if !m.checkLeaf(r, leaf) {
			return false
		}
		return m.scrubs < end
	})
}

func (m *Machine) nextScrubLeaf() (r *keyRange, leaf int) {
	return m.ranges[m.scrubs/leaves%len(m.ranges)], m.scrubs % leaves
}

// check is how far a large leaf was read to verify it.
type check struct {
	next    []byte    // the position where to go on
	sum     uint64    // of what is before it, changes since included
	expires time.Time // after this the partial sum is stale, and the check restarts
}

// checkLeaf continues to verify a leaf, and reports whether it has reached the end.
func (m *Machine) checkLeaf(r *keyRange, leaf int) bool {
	c, rows := check{}, 0
	if old := r.checks[leaf]; old != nil && m.now.Before(old.expires) {
		c = *old
	}
	for pos, e := range r.leafEntries(leaf, c.next, nil, ofWeight(checkRows)) {
		if rows >= checkRows {
			if r.checks == nil {
				r.checks = map[int]*check{}
			}
			r.checks[leaf] = &check{[]byte(pos), c.sum, m.now.Add(time.Minute)}
			return false
		}
		rows += weight(e)
		c.sum += mix(hashOf(pos), sumOf(e))
	}
	if m.mustLoad() {
		return false
	}
	delete(r.checks, leaf)
	m.verify(r, leaf, c.sum)
	if at, due := m.nextScrubLeaf(); at == r && due == leaf {
		m.scrubs++ // also if a question of another replica has read the rest, as it may each time
	}
	return true
}

// verify compares the sum read from a leaf with the expected one, and refills the range if they
// differ.
func (m *Machine) verify(r *keyRange, leaf int, sum uint64) {
	if sum != r.leafSum(leaf) && !r.isScanning(scanRecount) {
		m.out.Damaged++
		m.refill(r)
	}
}

// onlySource reports whether one replica is all that is left of the epoch before. New replicas take what it
// has even if it is damaged: nobody has more.
func (m *Machine) onlySource(r *keyRange) bool {
	stores, _ := m.quorum(r.state.Copies.Previous)
	return len(stores) == 1
}

// sourcesOf returns from which replicas this one has to be filled, and from how many of them: so many that
// each majority has one of these. With more, such as both of two, it could wait for a damaged replica
// that waits for this one.
func (m *Machine) sourcesOf(r *keyRange) (stores []string, need int) {
	all := r.state.Copies.Previous
	if r.state.FilledPhase == r.epoch() {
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
	stores = slices.Delete(stores, i, i+1)
	if r.state.Damaged {
		return stores, min(need, len(stores))
	}
	return stores, need - 1 // it takes no more writes of that epoch
}
