package rows

import (
	"bytes"
	"errors"
	"fmt"
	"math"
	"strconv"
	"sync"
	"sync/atomic"
	"testing"

	"github.com/pando-go/pando/clusterd/internal/entities/durablepb"
	"github.com/pando-go/pando/clusterd/internal/entities/shardstate"
	"github.com/pando-go/pando/clusterd/internal/storage/storeformat"
	"github.com/pando-go/pando/clusterd/store"
)

var someEntity = shardstate.Key{Kind: typedKinds[0], ID: ids[0]}

// hookedStore calls a function before the next read.
type hookedStore struct {
	store.Store
	beforeRead func()
}

func (s *hookedStore) Range(from, to []byte, f func(key, value []byte) error) error {
	if hook := s.beforeRead; hook != nil {
		s.beforeRead = nil
		hook()
	}
	return s.Store.Range(from, to, f)
}

// storedReplica returns a replica whose random commands are all in the store.
func storedReplica(t testing.TB, commands int) (*replica, *hookedStore) {
	s := &hookedStore{Store: new(store.Memory)}
	r := newReplica(t, 1, 0, func() (store.Store, error) { return s, nil })
	for range commands {
		r.commit(r.w.random)
	}
	r.checkpoint()
	return r, s
}

func wantError(t testing.TB, what string, got, want error) {
	if t.Helper(); !errors.Is(got, want) {
		t.Fatalf("%s: got %v, want %v", what, got, want)
	}
}

func TestApplyAndCheckpointReadNothing(t *testing.T) {
	r, _ := storedReplica(t, 100)
	follower := New(Config{Store: &hookedStore{beforeRead: func() { t.Fatal("the store was read") }}, FirstSlot: slot, Slots: 1})
	for _, data := range r.log {
		_, _, _, err := follower.Apply(data)
		check(t, err)
		follower.Checkpoint().Done()
	}
	compareTotals(t, follower.State(), r.w.full)
}

func TestOnlyStoredTimersLeaveTombstones(t *testing.T) {
	r, _ := storedReplica(t, 0)
	set := func(seq uint64) { // 0 cancels the timer
		r.commit(func() {
			r.w.add(someEntity, &durablepb.Change{Timers: []*durablepb.Timer{{Name: "timer", Type: "tick", Due: 1, Run: 1, Seq: seq}}})
		})
	}
	set(1)
	set(2)
	if set(0); r.OverlayBytes() != 0 {
		t.Errorf("got an overlay of %d bytes, want 0", r.OverlayBytes())
	}
	set(3)
	r.checkpoint()
	set(4)
	set(0)
	r.checkpoint()
	r.compare()
}

func TestCommandWithoutAdditionsHasNoEffect(t *testing.T) {
	r, _ := storedReplica(t, 10)
	for _, cmd := range []*durablepb.Command{
		{Changes: []*durablepb.Change{{Kind: someEntity.Kind, Id: someEntity.ID, Replace: true}}},
		{Changes: []*durablepb.Change{{Kind: someEntity.Kind, Id: someEntity.ID, Prior: new(durablepb.Prior), Maps: []*durablepb.MapChange{{Dropped: new(durablepb.MapInfo)}}}}},
		{Feed: &durablepb.FeedChange{Entries: []*durablepb.FeedEntry{{Number: r.w.number + 1, Keep: 1}}}},
	} {
		cmd.Run, cmd.Seq = r.w.run, r.w.seq+1
		if ok, err := r.Commit(cmd); ok || err == nil {
			t.Errorf("%v: got %v and %v, want an error", cmd, ok, err)
		}
		r.compare()
	}
}

func TestCheckpointDuringReadIsNotDamage(t *testing.T) {
	r, s := storedReplica(t, 1)
	addEvents := func() { r.commit(func() { r.w.events(someEntity, false, 2, 4) }) }
	addEvents()
	r.checkpoint()
	addEvents()
	s.beforeRead = func() { addEvents(); r.checkpoint() } // deletes events within the captured bounds
	page, err := r.History(t.Context(), someEntity.ID, &durablepb.HistoryRequest{Kind: someEntity.Kind})
	if check(t, err); len(page.Entries) != 4 || page.Entries[3].Number != r.w.number {
		t.Errorf("got %v, want the 4 events up to %d", page.Entries, r.w.number)
	}
}

func TestCommandDuringLoadIsNotDamage(t *testing.T) {
	r, s := storedReplica(t, 0)
	set := func(seq uint64) { // 0 cancels the timer
		r.commit(func() {
			r.w.add(someEntity, &durablepb.Change{Timers: []*durablepb.Timer{{Name: "timer", Type: "tick", Due: 1, Run: 1, Seq: seq}}})
		})
	}
	set(1)
	r.checkpoint()
	s.beforeRead = func() { s.beforeRead = func() { set(0) } } // the second read finds a directory with the timer
	if e, err := r.LoadEntity(someEntity); e != nil || err != nil {
		t.Errorf("got %v and %v, want neither an entity nor an error", e, err)
	}
}

func TestConcurrentReadsSeeAppliedCommands(t *testing.T) {
	r, _ := storedReplica(t, 1)
	var applied atomic.Uint64
	var readers sync.WaitGroup
	for range 200 {
		r.commit(func() { r.w.events(someEntity, false, 2, 5) })
		applied.Store(r.w.number)
		readers.Go(func() {
			want := applied.Load()
			page, err := r.History(t.Context(), someEntity.ID, &durablepb.HistoryRequest{Kind: someEntity.Kind})
			if got := last(page.Entries).GetNumber(); err != nil || got < want {
				t.Errorf("got event %d and %v, want at least %d", got, err, want)
			}
		})
		r.advanceCheckpoint()
	}
	readers.Wait()
}

func TestReadFailsIfItsGenerationIsDeleted(t *testing.T) {
	for name, read := range map[string]func(r *replica) error{
		"entity":   func(r *replica) error { _, err := r.LoadEntity(someEntity); return err },
		"snapshot": func(r *replica) error { _, _, err := r.Snapshot().Read(Position{}, math.MaxInt); return err },
	} {
		r, s := storedReplica(t, 10)
		s.beforeRead = func() { r.Close(); r.write(DropShard(r.at.Shard), true) }
		wantError(t, name, read(r), ErrClosed)
	}
}

func scrub(s *Shard) error { _, err := readSnapshot(s); return err }

func TestDamageIsNeverAbsence(t *testing.T) {
	r, s := storedReplica(t, 25)
	open := func() error { _, err := Open(r.at); return err }
	load := func(k key) error { _, err := r.LoadEntity(k.parse().entity()); return err }
	reads := map[key]func(k key) error{
		entityTable: load, boundsTable: load,
		dueTable: func(key) error {
			_, err := r.NextTimers(shardstate.TimerRange{Until: math.MaxInt64, Limit: 100})
			return err
		},
		feedTable: func(k key) error { _, err := r.Entries(t.Context(), k.parse().number()-1, math.MaxUint64); return err },
		keyTable: func(k key) error {
			p := k.parse()
			_, entity := p.time(), p.entity()
			_, err := r.LoadKey(entity, string(p.rest))
			return err
		},
		historyTable: func(k key) error {
			_, err := r.Histories(t.Context(), k.parse().text(), new(durablepb.Backfill), math.MaxUint64)
			return err
		},
		itemTable: func(k key) error {
			_, err := r.Items(shardstate.ItemRange{Map: []byte(k.parse().take(shardstate.MapIDBytes)), Limit: 100, MaxBytes: 100})
			return err
		},
	}
	var pairs []store.Op
	check(t, s.Range(nil, nil, func(k, v []byte) error { pairs = append(pairs, store.Put(bytes.Clone(k), bytes.Clone(v))); return nil }))
	tables := map[key]bool{}
	for _, pair := range pairs {
		k, corrupted := key(pair.Key[prefixSize:]), bytes.Clone(pair.Value)
		tables[k.table()] = true
		read := open
		if k >= endOfResident {
			read = func() error { return reads[k.table()](k) }
		}
		corrupted[r.w.IntN(len(corrupted))] ^= 1 << r.w.IntN(8)
		r.write([]store.Op{store.Put(pair.Key, corrupted)}, true)
		snapshot := r.Snapshot()
		for _, err := range []error{read(), scrub(r.Shard), snapshot.Walk(t.Context(), Visitor{})} {
			wantError(t, fmt.Sprintf("corrupted row %q", k), err, storeformat.ErrDamaged)
		}
		p := k.parse()
		if p.entity(); k == metaTable || k.table() == historyTable || k.table() == entityTable && p.part() == timerPart {
			r.write([]store.Op{store.Delete(pair.Key)}, true)
			wantError(t, fmt.Sprintf("missing row %q", k), read(), storeformat.ErrDamaged)
		}
		snapshot.Close()
		r.write([]store.Op{pair}, true)
	}
	if check(t, scrub(r.Shard)); len(tables) != 14 {
		t.Errorf("got rows in %d tables, want all 14", len(tables))
	}
}

func TestLongHistoryIsPagedAndErasedInSteps(t *testing.T) {
	r, s := storedReplica(t, 1)
	r.commit(func() { r.w.events(someEntity, false, sweepRows+100, shardstate.KeepAll) })
	r.checkpoint()
	for range 50 {
		comparePages(t, r.Shard, r.w)
	}
	r.commit(r.w.deleteEverything)
	if r.OverlayBytes() > 8<<10 || r.FreedBytes() < 1<<20 {
		t.Errorf("the deletion takes %d bytes and frees %d, want at most 8 KiB and at least 1 MiB", r.OverlayBytes(), r.FreedBytes())
	}
	count := func() (n int) {
		check(t, s.Range(nil, nil, func(_, _ []byte) error { n++; return nil }))
		return n
	}
	r.checkpoint()
	before := count()
	r.advanceSweep()
	r.advanceSweep()
	if deleted := before - count(); deleted < sweepRows || deleted > sweepRows+sweepSpans {
		t.Errorf("one sweep has deleted %d rows, want about %d", deleted, sweepRows)
	}
	r.crash()
	r.checkSpaceComesBack()
}

func TestSnapshotOmitsALongGarbageList(t *testing.T) {
	r, _ := storedReplica(t, 1)
	for range 2*sweepSpans + 1 {
		r.commit(func() {
			r.w.add(someEntity, r.w.deletion(someEntity))
			r.w.add(someEntity, &durablepb.Change{Maps: []*durablepb.MapChange{r.w.mapChange(someEntity, "left")}})
		})
		r.checkpoint()
	}
	snapshot, got := r.Snapshot(), inventory{}
	check(t, snapshot.Walk(t.Context(), got.visitor()))
	got.mustEqual(t, r.w.inventory())
	snapshot.Close()
	r.checkSpaceComesBack()
}

// BenchmarkWrite applies calls that replace a state of 1 KiB, with a checkpoint after every 16.
func BenchmarkWrite(b *testing.B) {
	s := New(Config{Store: new(store.Memory), FirstSlot: slot, Slots: 1})
	ch := &durablepb.Change{Kind: someEntity.Kind, Replace: true, State: bytes.Repeat([]byte{1}, 1024)}
	ch.Prior = (&shardstate.Record{State: ch.State}).Prior(ch)
	receipt := &durablepb.Receipt{Expiry: 2, Outcome: new(durablepb.Outcome)}
	cmd := &durablepb.Command{Run: 1, Changes: []*durablepb.Change{ch}, Ledger: &durablepb.LedgerChange{Time: 1, Receipts: []*durablepb.Receipt{receipt}}}
	b.ReportAllocs()
	for b.Loop() {
		cmd.Seq++
		ch.Id, receipt.Session = someEntity.ID+strconv.FormatUint(cmd.Seq%100, 10), 1+cmd.Seq%64
		if ok, err := s.Commit(cmd); !ok {
			b.Fatal(err)
		}
		if cmd.Seq%16 == 0 {
			s.Checkpoint().Done()
		}
	}
}

// Pebble shows a batch before its sync, which may still fail. A sweep may overtake the next attempt.
func TestSweepIgnoresGarbageOfUnconfirmedCheckpoint(t *testing.T) {
	r, s := storedReplica(t, 0)
	r.commit(func() { r.w.events(someEntity, false, 2*maxPointDeletions, shardstate.KeepAll) })
	r.checkpoint()
	r.commit(func() { r.w.events(someEntity, true, 0, 0) })
	checkpoint := r.Checkpoint()
	check(t, s.Apply(checkpoint.Ops, false))
	for _, confirmed := range []bool{false, true} {
		sweep, err := r.Sweep()
		if check(t, err); len(sweep.Ops) > 0 != confirmed {
			t.Errorf("confirmed %t: got %d deletions", confirmed, len(sweep.Ops))
		}
		sweep.Done()
		checkpoint.Done()
	}
}
