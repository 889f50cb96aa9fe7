package gossipstore

import (
	"cmp"
	"encoding/binary"
	"errors"
	"fmt"
	"time"

	"github.com/pando-go/pando/clusterd/internal/primitives/pqueue"
)

// ErrMalformed is returned for an invalid packet.
var ErrMalformed = errors.New("gossipstore: malformed")

// Write is a change that this node makes.
type Write struct {
	Table, Key, Value      string
	Deleted, Owned, Merged bool // as in [Entry]
	Suffix                 int  // bytes at the end of Key that are not the program's, and do not count for MaxKey
}

// Write applies all changes or none. They are visible on this node at once.
func (m *Machine) Write(now time.Time, changes ...Write) error {
	m.now = now
	size := m.tree.bytes - min(m.tree.tombstoneBytes, m.cfg.RetainedBytes) + m.join.earlyBytes
	for _, w := range changes {
		switch {
		case len(w.Table) > MaxKey:
			return fmt.Errorf("%w: the table %.20q… has a name of %d bytes, the limit is %d", ErrTooLarge, w.Table, len(w.Table), MaxKey)
		case len(w.Key)-w.Suffix > MaxKey:
			return fmt.Errorf("%w: the key %.20q… of table %q has %d bytes, the limit is %d", ErrTooLarge, w.Key, w.Table, len(w.Key)-w.Suffix, MaxKey)
		case len(w.Value) > MaxValue:
			return fmt.Errorf("%w: the value of %q in table %q has %d bytes, the limit is %d", ErrTooLarge, w.Key, w.Table, len(w.Value), MaxValue)
		case w.Merged && m.mergeTooLarge(w):
			return fmt.Errorf("%w: the value of %q in table %q would exceed %d bytes after merging", ErrTooLarge, w.Key, w.Table, MaxValue)
		}
		size += len(w.Key) + len(w.Value) + overhead
		if size > m.cfg.MaxBytes && !m.deletesExisting(w) {
			return fmt.Errorf("%w: %d bytes, the limit is %d", ErrFull, m.tree.bytes, m.cfg.MaxBytes)
		}
	}
	for _, w := range changes {
		m.write(w)
	}
	return nil
}

// deletesExisting reports whether a write deletes a held key, and so needs no room. Deleting another
// key does need room for a tombstone, since its value may be in flight.
func (m *Machine) deletesExisting(w Write) bool {
	return w.Deleted && m.lookup(keyHashOf(w.Table, w.Key), w.Table, w.Key) != nil
}

// mergeTooLarge reports whether a merged value would grow beyond MaxValue. Concurrent writes may have made
// it larger already.
func (m *Machine) mergeTooLarge(w Write) bool {
	old, ok := m.Get(w.Table, w.Key)
	if !ok || w.Deleted || m.cfg.Merge == nil || len(old.Payload())+len(w.Value) <= MaxValue {
		return false
	}
	both, _ := m.cfg.Merge(w.Table, old.Payload(), w.Value)
	return len(both) > max(MaxValue, len(old.Payload()))
}

func (m *Machine) write(w Write) {
	keyHash := keyHashOf(w.Table, w.Key)
	old := m.lookup(keyHash, w.Table, w.Key)
	e := &Entry{
		Table: w.Table, Key: w.Key, Value: w.Value, Deleted: w.Deleted, Owned: w.Owned, Merged: w.Merged, keyHash: keyHash,
		Stamp: Stamp{m.clock.next(m.now), m.cfg.Self.UID},
	}
	switch {
	case w.Deleted:
		e.Value = ""
	case w.Merged:
		e.Value = m.generation(old, e) + w.Value
	}
	if !m.join.ready {
		m.mergeEarly(old, e)
		m.join.bufferWrite(e)
		m.emitChanged(old, e)
		return
	}
	if m.merge(e) {
		m.push.add(e)
	}
	if !e.Owned {
		m.history.raise(e.Stamp.Node, e.Stamp.Time)
	}
}

// mergeEarly merges a joining node's write with the value that it replaces. It ignores their stamps,
// since the node may have adopted another clock in between.
func (m *Machine) mergeEarly(old, e *Entry) {
	if old == nil || !e.Merged || e.Deleted {
		return
	}
	early := m.join.earlyWrites[Name{e.Table, e.Key}] != nil
	if old.Deleted {
		if early {
			e.afterDeletion = old.Stamp.Time
		}
		return
	}
	own, generation := *e, e.Value[:generationSize]
	if early {
		own.Value, e.afterDeletion = generation+m.joinValues(cmp.Or(old.replay, old), e), old.afterDeletion
	}
	e.Value, e.replay = generation+m.joinValues(old, e), &own
}

// generationSize is how many bytes of a merged value name its generation.
const generationSize = 16

// generation returns the prefix of a merged value: the stamp of the first write after the latest deletion.
// A deletion removes all earlier generations. Generations with no known deletion between them are merged,
// and keep the oldest stamp.
func (m *Machine) generation(old, e *Entry) string {
	if old != nil && !old.Deleted && old.Merged {
		return old.Value[:generationSize]
	}
	b := binary.BigEndian.AppendUint64(make([]byte, 0, generationSize), uint64(e.Stamp.Time))
	return string(binary.BigEndian.AppendUint64(b, e.Stamp.Node))
}

// Payload is the value as it was written.
func (e *Entry) Payload() string {
	if e.Merged && !e.Deleted {
		return e.Value[generationSize:]
	}
	return e.Value
}

// Get returns this node's entry for a key. ok is false if there is none, or only a tombstone.
func (m *Machine) Get(table, key string) (e *Entry, ok bool) {
	e = m.lookup(keyHashOf(table, key), table, key)
	return e, e != nil && !e.Deleted
}

// lookup returns the visible entry or tombstone of a key. Early writes take precedence.
func (m *Machine) lookup(keyHash uint64, table, key string) *Entry {
	if len(m.join.earlyWrites) > 0 {
		if e := m.join.earlyWrites[Name{table, key}]; e != nil {
			return e
		}
	}
	return m.visible().get(keyHash, table, key)
}

// All calls f with every live entry of a table, in no particular order.
func (m *Machine) All(table string, f func(*Entry)) {
	m.eachBelow(tablePrefix(table), func(e *Entry) {
		if e.Table == table {
			f(e)
		}
	})
}

// eachBelow calls f with every live entry that is held below a prefix.
func (m *Machine) eachBelow(prefix Prefix, f func(*Entry)) {
	for _, e := range m.join.earlyWrites { // order: none is promised
		if !e.Deleted && prefix.has(e.keyHash) {
			f(e)
		}
	}
	below := m.visible().at(prefix)
	below.each(func(e *Entry) {
		if !e.Deleted && m.join.earlyWrites[Name{e.Table, e.Key}] == nil {
			f(e)
		}
	})
}

// merge applies an entry unless the tables already have it or a newer one, and reports whether they
// changed.
func (m *Machine) merge(e *Entry) bool {
	if m.isPurged(e) && m.tree.get(e.keyHash, e.Table, e.Key) == nil && !m.cfg.off.refuse {
		return false // all members have had every entry this old, so it was deleted and its tombstone purged
	}
	return m.mergeLive(e)
}

// mergePulled is merge for an entry that a member holds now. If that member lacks the merge function, it
// keeps the greater of two values with one stamp, so a smaller merged value needs a newer stamp. A
// pushed entry must not have this effect: it may be a late duplicate of a write that all have merged.
func (m *Machine) mergePulled(e *Entry) {
	m.merge(e)
	if !e.Merged || e.Deleted {
		return
	}
	if held := m.tree.get(e.keyHash, e.Table, e.Key); held != nil && !held.Deleted && held.Stamp == e.Stamp && held.Payload() < e.Payload() {
		raised := *held
		raised.Stamp.Time++
		m.mergeLive(&raised)
	}
}

// mergeLive is merge without the check against purged tombstones. An entry that a member holds now
// was not deleted, however old it is.
func (m *Machine) mergeLive(e *Entry) bool {
	m.observe(e.changedAt())
	m.noteWriter(e)
	old := m.tree.get(e.keyHash, e.Table, e.Key)
	if e.Owned && !m.view.hasUID(e.Stamp.Node) && !m.cfg.off.owner {
		return false
	}
	e = m.resolve(old, e)
	if e == old {
		return false
	}
	m.replace(old, e)
	return true
}

// replace replaces an entry in the tree, and emits [Changed] if the change is visible to the program.
func (m *Machine) replace(old, e *Entry) {
	m.tree.replace(old, e)
	some, j := cmp.Or(e, old), &m.join
	if name := (Name{some.Table, some.Key}); j.old == nil && j.earlyWrites[name] == nil && j.replaying[name] == nil {
		m.emitChanged(old, e)
	}
}

// resolve returns the winner, or the merge, of two entries for one key. It returns old itself if e adds
// nothing.
func (m *Machine) resolve(old, e *Entry) *Entry {
	if old == nil {
		return e
	}
	first, last := old, e
	if e.createdAt().Compare(old.createdAt()) <= 0 {
		first, last = e, old
	}
	if !last.Merged || last.Deleted {
		return last
	}
	both := *last
	both.Place, both.afterDeletion = pqueue.Place{}, max(first.afterDeletion, last.afterDeletion)
	both.admittedAt = max(first.admittedAt, last.admittedAt)
	switch {
	case first.Deleted || !first.Merged:
		both.afterDeletion = max(both.afterDeletion, first.Stamp.Time)
	case !m.deletedBetween(first, last, old) || m.cfg.off.generation:
		both.Value = first.Value[:generationSize] + m.joinValues(old, e)
		if first.Stamp.Compare(last.Stamp) > 0 {
			both.Stamp = first.Stamp
		}
	}
	if !old.Deleted && both.Value == old.Value && both.Stamp == old.Stamp && both.afterDeletion == old.afterDeletion {
		return old
	}
	return &both
}

// deletedBetween reports whether a deletion lies between the generations of two merged values, one of
// which is held. It may be one whose tombstone is gone.
func (m *Machine) deletedBetween(first, last, held *Entry) bool {
	born := first.createdAt()
	return born != last.createdAt() && (born.Time <= last.afterDeletion || first.enteredAt() <= m.purgedUpTo && first != held)
}

// createdAt returns the stamp that resolves conflicts: for a merged value, that of its generation.
func (e *Entry) createdAt() Stamp {
	if !e.Merged || e.Deleted {
		return e.Stamp
	}
	b := []byte(e.Value[:generationSize])
	return Stamp{int64(binary.BigEndian.Uint64(b)), binary.BigEndian.Uint64(b[8:])}
}

func (m *Machine) joinValues(old, e *Entry) string {
	if m.cfg.Merge != nil {
		if both, ok := m.cfg.Merge(old.Table, old.Payload(), e.Payload()); ok {
			return both
		}
	}
	if c := e.Stamp.Compare(old.Stamp); c > 0 || c == 0 && e.Payload() > old.Payload() {
		return e.Payload()
	}
	return old.Payload()
}

func (m *Machine) emitChanged(old, e *Entry) {
	if old != nil && old.Deleted {
		old = nil
	}
	if e != nil && e.Deleted {
		e = nil
	}
	if old != e {
		m.emit(Changed{old, e})
	}
}
