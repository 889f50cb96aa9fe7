package gossipstore

import (
	"errors"
	"strconv"
	"strings"
	"testing"
	"time"
)

// TestEarlyWriteWinsDespiteSlowClock: what a process writes before it has the tables is new all the same,
// though its clock is a year behind.
func TestEarlyWriteWinsDespiteSlowClock(t *testing.T) {
	w := newWorld(1, 2, rules{})
	w.run(5 * time.Second)
	old, fresh := w.procs[0], w.procs[1]
	old.write(Write{Table: "t", Key: "k", Value: "old"})
	w.start(fresh)
	fresh.skew = old.skew - 365*24*time.Hour
	fresh.write(Write{Table: "t", Key: "k", Value: "new"})
	w.run(w.now + 10*time.Second)
	for _, p := range w.procs {
		if e, _ := p.m.Get("t", "k"); e == nil || e.Value != "new" {
			t.Errorf("%v has %+v, want the new value", p.node, e)
		}
	}
}

// TestMergedWriteBeforeTheTables: a process reads its writes merged with what its store has. If
// others have deleted that meanwhile, the writes do not bring it back.
func TestMergedWriteBeforeTheTables(t *testing.T) {
	for deleted, want := range map[bool]string{false: "abxy", true: "xy"} {
		w := newWorld(1, 3, rules{})
		w.keepDisks()
		w.play(5 * time.Second)
		p, other := w.procs[0], w.procs[1]
		p.write(Write{Table: "t", Key: "k", Value: "ab", Merged: true})
		w.play(time.Second)
		if p.off = true; deleted {
			other.write(Write{Table: "t", Key: "k", Deleted: true, Merged: true})
			w.play(2 * w.keep)
		}
		w.restart(p)
		p.write(Write{Table: "t", Key: "k", Value: "x", Merged: true})
		p.write(Write{Table: "t", Key: "k", Value: "y", Merged: true})
		if e, _ := p.m.Get("t", "k"); e.Payload() != "abxy" {
			t.Errorf("before it has the tables the process reads %q, want abxy", e.Payload())
		}
		w.settle()
		if e, _ := other.m.Get("t", "k"); e.Payload() != want || w.err != nil {
			t.Errorf("deleted: %v; in the end it is %q, want %q; error: %v", deleted, e.Payload(), want, w.err)
		}
	}
}

// TestFullStoreRefusesWritesAndKeepsTombstones: while a member can neither be reached nor removed, tombstones stay and take
// room. Then writes are refused, and nothing is forgotten to make some.
func TestFullStoreRefusesWritesAndKeepsTombstones(t *testing.T) {
	w := newWorld(1, 3, rules{})
	w.run(5 * time.Second)
	w.procs[2].side = 1
	p := w.procs[0]
	p.m.cfg.MaxBytes, p.m.cfg.RetainedBytes = 10_000, 0
	written, refused := 0, 0
	for i := range 100 {
		key := strconv.Itoa(i)
		err := p.m.Write(p.time(), Write{Table: "t", Key: key, Value: strings.Repeat("x", 100)})
		if errors.Is(err, ErrFull) {
			refused++
			continue
		}
		written++
		if err := errors.Join(err, p.m.Write(p.time(), Write{Table: "t", Key: key, Deleted: true})); err != nil {
			t.Fatal(err)
		}
		w.run(w.now + time.Second)
		clear(w.unheard) // so that nobody is removed
	}
	if refused == 0 || p.m.tree.tombstones.Len() != written || p.m.tree.bytes > p.m.cfg.MaxBytes {
		t.Errorf("%d keys written, %d refused, %d tombstones, %d bytes", written, refused, p.m.tree.tombstones.Len(), p.m.tree.bytes)
	}
}

// TestTombstoneOfOneKey: a key that is written and deleted again and again while a member
// cannot be reached takes the room of one.
func TestTombstoneOfOneKey(t *testing.T) {
	w := newWorld(1, 2, rules{})
	w.run(5 * time.Second)
	m, now := w.procs[0].m, w.procs[0].time()
	for range 10_000 {
		if err := errors.Join(m.Write(now, Write{Table: "t", Key: "k"}), m.Write(now, Write{Table: "t", Key: "k", Deleted: true})); err != nil {
			t.Fatal(err)
		}
	}
	if m.tree.tombstones.Len() != 1 {
		t.Errorf("%d tombstones for one key", m.tree.tombstones.Len())
	}
}

// TestAwaitCompletesForWriteAlreadySent: a late wait for a quorum completes as soon as an early one.
func TestAwaitCompletesForWriteAlreadySent(t *testing.T) {
	w := newWorld(1, 3, rules{})
	w.run(10 * time.Second)
	p, reached := w.procs[0], false
	p.write(Write{Table: "t", Key: "k", Value: "v"})
	w.run(w.now + 15*time.Millisecond)
	p.waits[1] = func() { reached = true }
	p.step(func(now time.Time) { p.m.AwaitWrite(now, 1, "t", "k", Most) })
	w.run(w.now + 200*time.Millisecond)
	if !reached {
		t.Error("not told within 200ms")
	}
}

// TestOwnRowStaysWhileItJoins: a watcher does not hear that a row goes which the process has written before it
// had the tables, or under its last UID. A publisher would miss that subscriber in between.
func TestOwnRowStaysWhileItJoins(t *testing.T) {
	for name, away := range map[string]time.Duration{"a first join": 0, "with its memory": 5 * time.Second, "without": time.Minute} {
		w := newWorld(1, 3, rules{})
		w.play(5 * time.Second)
		p := w.procs[0]
		if away == 0 {
			w.start(p)
		}
		p.write(Write{Table: "own", Key: "k", Owned: true})
		p.stays = Name{"own", "k"}
		w.play(away, 1)
		if w.settle(); w.err != nil {
			t.Errorf("%s: %v", name, w.err)
		}
	}
}

// TestAwaitADeletionWhileItCatchesUp: a tombstone that only this node has is waited for, without a busy loop.
func TestAwaitADeletionWhileItCatchesUp(t *testing.T) {
	w := newWorld(1, 3, rules{})
	w.play(5 * time.Second)
	p, reached := w.procs[0], false
	p.waits[1] = func() { reached = true }
	p.write(Write{Table: "t", Key: "k", Value: "v"})
	w.play(time.Second)
	p.write(Write{Table: "t", Key: "k", Deleted: true})
	p.step(func(now time.Time) {
		p.m.catchUp(w.procs[1].node, 1)
		p.m.AwaitWrite(now, 1, "t", "k", All)
	})
	if wake := p.m.Ready().Wake; !wake.After(p.time()) {
		t.Fatal("the process asks for a Tick at once, though it cannot send the deletion yet")
	}
	if reached {
		t.Error("all are said to have a deletion that has not left")
	}
	if w.settle(); !reached || w.err != nil {
		t.Errorf("in the end all have it: %v, want true; error: %v", reached, w.err)
	}
}

// concurrentWrites returns two writes to one merged key. Their union "lt" sorts before the newer value.
func concurrentWrites(m *Machine) (older, newer *Entry) {
	entry := func(value string, uid uint64) *Entry {
		e := &Entry{Table: "t", Key: "k", Merged: true, keyHash: keyHashOf("t", "k"), Stamp: Stamp{m.clock.next(m.now), uid}}
		e.Value = m.generation(nil, e) + value
		return e
	}
	return entry("l", 1), entry("t", 2)
}

func TestMergingIgnoresOrderAndDuplicates(t *testing.T) {
	w := newWorld(1, 2, rules{})
	w.run(5 * time.Second)
	older, newer := concurrentWrites(w.procs[0].m)
	for i, arrivals := range [][]*Entry{{older, newer, newer, older}, {newer, older, older, newer}} {
		m := w.procs[i].m
		for _, e := range arrivals {
			m.merge(e)
		}
		if got, _ := m.Get("t", "k"); got.Payload() != "lt" || got.Stamp != newer.Stamp {
			t.Errorf("got %q at %v, want lt at %v", got.Payload(), got.Stamp, newer.Stamp)
		}
	}
}

func TestMemberWithoutMergeFunctionGetsMergedValue(t *testing.T) {
	w := newWorld(1, 2, rules{})
	w.run(5 * time.Second)
	w.procs[1].m.cfg.Merge = nil
	older, newer := concurrentWrites(w.procs[0].m)
	for _, p := range w.procs {
		p.step(func(time.Time) {
			p.m.merge(older)
			p.m.merge(newer)
		})
	}
	w.run(w.now + 10*time.Second)
	for _, p := range w.procs {
		if e, _ := p.m.Get("t", "k"); e.Payload() != "lt" || !p.m.history.seen.covers(e) {
			t.Errorf("%v has %q at %v and the vector %v, want lt to be covered", p.node, e.Payload(), e.Stamp, p.m.history.seen)
		}
	}
}

// Stale stores bring two writes, and a last store has purged the tombstone of their key.
func TestValueMergedFromStoresStaysDeleted(t *testing.T) {
	w := newWorld(1, 3, rules{})
	w.run(5 * time.Second)
	m := w.procs[2].m
	older, newer := concurrentWrites(m)
	for _, e := range []*Entry{older, newer, newer} {
		m.admit(*e)
	}
	merged, _ := m.Get("t", "k")
	seen := versionVector{older.Stamp.Node: older.Stamp.Time, newer.Stamp.Node: newer.Stamp.Time}
	if got := m.reconcile(seen, nil, merged, new(StoreMerged)); got == nil || !got.Deleted {
		t.Errorf("got %+v, want a tombstone", got)
	}
}
