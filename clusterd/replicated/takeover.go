package replicated

import (
	"maps"
	"slices"

	"github.com/pando-go/pando/clusterd/internal/gossipstore"
)

// takeOverSteps is how many steps of [sum.takeOver] it takes until no row names the part of a former member.
const takeOverSteps = 3

// maxListed is how many parts are taken over at a time, so that their list fits into a value.
const maxListed = 10_000

// takeOver keeps a counter from growing with each restart: the oldest member that counts
// takes over the parts of those that are gone. All members see the same sum at any time,
// since each step waits until everybody has the one before:
//
//  1. a row of its own lists the parts with their numbers, which count from there;
//  2. the parts are deleted;
//  3. the numbers are added up, and the list is empty again.
func (s *sum) takeOver(m *gossipstore.Machine) (changes []gossipstore.Write) {
	self := m.Self()
	if _, counts := s.parts[partKey(self)]; !counts {
		return s.joinForTakeOver(m)
	}
	key := listKey(self)
	row, _ := m.Get(s.table, key)
	if !s.isOldest(m, self) || row != nil && !m.IsStable(row) {
		return nil
	}
	mine := s.parts[key]
	next := part{mine.n, maps.Clone(mine.takenOver)}
	if next.takenOver == nil {
		next.takenOver = map[string]takenPart{}
	}
	held := func(key string) bool { row, _ := m.Get(s.table, key); return row != nil } // a tombstone too
	// A member that lacks the tombstone of another list still counts what that names.
	lists := slices.ContainsFunc(sortedKeys(mine.takenOver), func(key string) bool { return len(key) > 8 && held(key) })
	others := s.listedBesides(key)
	for _, gone := range sortedKeys(mine.takenOver) {
		if _, listed := others[gone]; !lists && !held(gone) && !listed {
			next.n += next.takenOver[gone].n
			delete(next.takenOver, gone)
		}
	}
	known, keep := s.listedEverywhere(m), s.keptParts(m)
	for _, gone := range sortedKeys(s.parts) {
		row, _ := m.Get(s.table, gone)
		switch _, listed := known[gone]; {
		case !m.IsFinal(uidOf(gone), row), keep[gone]:
		case listed:
			changes = append(changes, s.writeRemainder(m, row)...) // it may have come back as it was listed
			changes = append(changes, gossipstore.Write{Table: s.table, Key: gone, Deleted: true})
		case len(next.takenOver) < maxListed:
			t, listed := s.takenOver[gone] // all lists have the same number
			if !listed {
				t = takenPart{s.parts[gone].n, row.Stamp.Time}
			}
			next.takenOver[gone] = t
			maps.Copy(next.takenOver, s.parts[gone].takenOver)
		}
	}
	if !maps.Equal(next.takenOver, mine.takenOver) {
		changes = append(changes, gossipstore.Write{Table: s.table, Key: key, Value: next.encode()})
	}
	return changes
}

// maxInherited is how many parts from before the last full restart a counter keeps.
const maxInherited = 256

// keptParts returns the newest parts from before the last full restart, which are not taken over. A
// store that has yet to return may have taken them over too, and they would then count twice. It also
// returns parts that the history lacks, which such a store would bring back.
func (s *sum) keptParts(m *gossipstore.Machine) map[string]bool {
	keep := map[string]bool{}
	for _, key := range slices.Backward(sortedKeys(s.parts)) { // UIDs grow with time
		if row, _ := m.Get(s.table, key); len(keep) < maxInherited && (m.IsInherited(row) || m.IsMissingFromHistory(row)) {
			keep[key] = true
		}
	}
	return keep
}

// takeOverThreshold is how many parts of former members a counter has before a reader takes them
// over.
const takeOverThreshold = 32

// joinForTakeOver gives a node that only reads a zero part, so that it can take over. The writers may
// all stop before they have done so.
func (s *sum) joinForTakeOver(m *gossipstore.Machine) []gossipstore.Write {
	if s.formerParts(m) < takeOverThreshold || !s.isOldest(m, m.Self()) {
		return nil
	}
	return []gossipstore.Write{{Table: s.table, Key: partKey(m.Self()), Value: part{}.encode()}}
}

// formerParts counts the rows of former members, and the parts that they list.
func (s *sum) formerParts(m *gossipstore.Machine) (n int) {
	for key, p := range s.parts { // order: a sum
		if !m.IsMember(uidOf(key)) {
			n += 1 + len(p.takenOver)
		}
	}
	return n
}

// partBytes is the approximate size of a part.
const partBytes = 150

// garbage returns the size of the parts that wait for a takeover. Where no process runs for as long as tombstones
// stay, they would accumulate forever.
func (s *sum) garbage(m *gossipstore.Machine) int { return partBytes * s.formerParts(m) }

// isOldest reports whether no member that is older than this node counts.
func (s *sum) isOldest(m *gossipstore.Machine, self uint64) bool {
	for key := range s.parts { // order: all have to agree
		if uid := uidOf(key); uid < self && m.IsMember(uid) {
			return false
		}
	}
	return true
}

// listedEverywhere returns the parts that all members know to be taken over. A list of a former
// member counts too, or nodes that end before step 2 would each leave a copy of all lists before.
func (s *sum) listedEverywhere(m *gossipstore.Machine) map[string]takenPart {
	over := map[string]takenPart{}
	for key, p := range s.parts { // order: all lists have the same number for a part
		if row, _ := m.Get(s.table, key); p.takenOver != nil && (uidOf(key) == m.Self() || m.IsFinal(uidOf(key), row)) {
			maps.Copy(over, p.takenOver)
		}
	}
	return over
}

// listedBesides returns what the rows other than own have taken over.
func (s *sum) listedBesides(own string) map[string]takenPart {
	over := map[string]takenPart{}
	for key, p := range s.parts { // order: all lists have the same number for a part
		if key != own {
			maps.Copy(over, p.takenOver)
		}
	}
	return over
}

func sortedKeys[V any](m map[string]V) []string { return slices.Sorted(maps.Keys(m)) }
