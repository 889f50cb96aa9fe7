package replica

import (
	"slices"
	"testing"
	"time"

	"github.com/pando-go/pando/clusterd/internal/testsupport/race"
	"github.com/pando-go/pando/clusterd/ring/internal/ringpb"
	"github.com/pando-go/pando/clusterd/ring/wide"
)

// mutate returns a call that writes a column of the keys in written, one byte each, and deletes the
// keys [from, to) unless to is empty.
func mutate(level Level, timestamp int64, column uint32, written, from, to string) *call {
	e := &ringpb.Entry{Kind: ringpb.Kind_MUTATION, Table: "t", Partition: []byte("k"), Deleted: written == ""}
	for _, key := range []byte(written) {
		e.Rows = append(e.Rows, &ringpb.Entry{Key: []byte{key}, Value: RowEntry(e, &wide.Row{Cells: []*wide.Cell{{Column: column, Written: timestamp}}}).Value})
	}
	if to != "" {
		e.Tombstones = []*ringpb.RangeTombstone{{From: []byte(from), To: []byte(to), Timestamp: timestamp}}
	}
	return &call{level: level, request: &Request{Write: e}}
}

func readPartition() *call {
	from, to := PartitionBounds("t", "k", "", "")
	return &call{level: Quorum, then: func() {}, request: &Request{Read: &ringpb.Read{Table: "t", From: []byte(from), To: []byte(to), Limit: 1000}}}
}

// TestRandomMutations adds writes and range deletions to the faults of TestRandom. A read at Quorum
// never misses a change that was acknowledged at Quorum, and in the end the replicas are equal and
// have purged all tombstones.
func TestRandomMutations(t *testing.T) {
	race.SkipPure(t)
	for seed := *firstFlag; seed < *firstFlag+*seedsFlag; seed++ {
		w := newWorld(seed, 3+int(seed%3), 3, rules{})
		w.loss, w.late, w.page, w.badDisk, w.smallDisks = 0.1, seed%2 == 0, int(seed/2%2), seed%5 == 0, seed%7 == 0
		w.varyDisks()
		for _, p := range w.procs {
			p.start()
		}
		u := &wideUser{world: w, changes: map[cellID][]cellChange{}}
		for i := range 200 {
			w.after(time.Duration(i)*200*time.Millisecond, u.act)
		}
		w.live(40 * time.Second)
		w.settle()
		last := u.read(w.procs[0])
		if w.run(w.now + 3*time.Second); w.err != nil || last.err != nil {
			t.Errorf("seed %d: %.1500v; last read: %v", seed, w.err, last.err)
		}
	}
}

// wideUser changes one partition, with increasing timestamps.
type wideUser struct {
	*world
	changes map[cellID][]cellChange
}

type cellID struct {
	key    byte
	column uint32
}

type cellChange struct {
	*call
	timestamp int64
	deletes   bool
}

func (u *wideUser) act() {
	p, level := u.procs[u.rng.IntN(len(u.procs))], []Level{Any, One, Quorum, Quorum, All}[u.rng.IntN(5)]
	if p.m == nil {
		return
	}
	u.read(p)
	key, column := 'a'+byte(u.rng.IntN(12)), u.rng.Uint32N(2)
	c, columns := cellChange{timestamp: int64(u.order), deletes: u.rng.IntN(3) == 0}, []uint32{column}
	if c.call = mutate(level, c.timestamp, column, string([]byte{key, key + 1}), "", ""); c.deletes {
		c.call, columns = mutate(level, c.timestamp, 0, "", string(key), string(key+2)), []uint32{0, 1}
	}
	for _, column := range columns {
		for _, id := range []cellID{{key, column}, {key + 1, column}} {
			u.changes[id] = append(u.changes[id], c)
		}
	}
	u.ask(p, c.call)
}

func (u *wideUser) read(p *proc) *call {
	read := readPartition()
	read.then = func() {
		got := map[cellID]int64{}
		for _, e := range read.entries {
			for _, c := range rowOf(e).Cells {
				got[cellID{e.Key[0], c.Column}] = c.Written
			}
		}
		for id, changes := range u.changes {
			for _, c := range slices.Backward(changes) {
				if c.deletes && got[id] == 0 || got[id] == c.timestamp {
					break
				}
				if c.strong() && c.level != Any && c.ended < read.begun {
					u.fail("cell %v has timestamp %d after %d (deletion: %t) was acknowledged at %v", id, got[id], c.timestamp, c.deletes, c.ended)
				}
			}
		}
	}
	u.ask(p, read)
	return read
}

// TestBusyHeaderShedsOldTombstones: a partition with constant deletions never has an old header.
func TestBusyHeaderShedsOldTombstones(t *testing.T) {
	s := play(t, 3, 5*time.Second)
	for key := byte(1); key <= 60; key++ {
		s.call(s.a, mutate(All, 1, 0, string(key), "", ""))
		s.call(s.b, mutate(Quorum, 1, 0, "", string(key), string(key+1)))
		s.wait(time.Second)
	}
	header, _ := headerPositionOf(Position("t", []byte("k"), nil))
	held := len(s.c.disk.entries.get(header).Tombstones)
	if read := s.call(s.c, readPartition()); held > 15 || len(read.entries) > 0 || read.err != nil {
		t.Errorf("got %d tombstones, %d rows and %v, want at most 15 tombstones and no row", held, len(read.entries), read.err)
	}
}

// TestPurgeWaitsForSweep postpones a sweep by forgetting its place in the queue, until a restart.
func TestPurgeWaitsForSweep(t *testing.T) {
	s := play(t, 3, 5*time.Second)
	s.call(s.a, mutate(All, 1, 0, "ab", "", ""))
	s.ask(s.a, mutate(All, 1, 0, "", "a", "b"))
	for range 200 {
		for _, p := range s.procs {
			p.m.waitingSweeps = nil
		}
		s.wait(time.Millisecond)
	}
	s.wait(20 * time.Second)
	if read := s.call(s.a, readPartition()); len(read.entries) != 1 || s.at(s.a).n != 3 {
		t.Errorf("got %d rows and %d entries, want 1 and 3", len(read.entries), s.at(s.a).n)
	}
	s.reboot(s.a)
	s.reboot(s.b)
	s.reboot(s.c)
	s.await("the deleted row and its header are purged", func() bool { return s.at(s.a).n == 1 })
}

func TestFullDiskUndoesWholeMutation(t *testing.T) {
	s := play(t, 3, time.Minute)
	s.call(s.a, mutate(All, 1, 0, "a", "", ""))
	m, before := s.a.m, s.at(s.a).sum
	s.a.syncTime = time.Hour
	s.ask(s.a, mutate(One, 2, 0, "ab", "", "")) // only b adds data
	s.ask(s.a, mutate(One, 3, 1, "bc", "", "")) // the open batch builds on the one in flight
	if len(m.batches.inflight) != 2 || len(m.batches.records) != 2 {
		t.Fatalf("got %d records in flight and %d open, want 2 and 2", len(m.batches.inflight), len(m.batches.records))
	}
	if rest := m.ReportNoRoom(m.now); len(rest) > 0 || s.at(s.a).sum != before {
		t.Errorf("%d records remain, and the replica has %s", len(rest), s.a.dump(s.at(s.a)))
	}
}
