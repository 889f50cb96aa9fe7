package multiraft

import (
	"fmt"
	"reflect"
	"strings"
	"testing"
	"time"
)

const testCheckpointEntries = 10

// rowCluster returns four nodes, of which three have a converted shard with the given reported size.
func rowCluster(t *testing.T, size int) *testCluster {
	tr := newTestCluster(t, 4, Config{Shards: 1, Limits: Limits{LogBytes: testCheckpointEntries * entryStorageOverhead, LagBytes: 1}})
	tr.create(0, 1, 2, 3)
	tr.run(time.Second)
	for _, n := range tr.nodes[:3] {
		n.all.Installs = nil
		tr.step(n.id, Resized{Bytes: size})
		tr.step(n.id, Converted{})
	}
	tr.run(time.Second)
	return tr
}

func (tr *testCluster) writeMany(n int) {
	tr.t.Helper()
	for i := range n {
		tr.write(tr.primary(0), 0, Quorum, fmt.Sprint("v", i))
	}
}

// wantCaughtUp checks that a node has the primary's state, and how many row snapshots it has installed.
func (tr *testCluster) wantCaughtUp(id uint64, installs int) {
	tr.t.Helper()
	n := tr.node(id)
	if got := len(n.all.Installs); got != installs {
		tr.t.Fatalf("node %d has installed %d states, want %d", id, got, installs)
	}
	if got, want := n.state[0].lists["a"], tr.node(tr.primary(0)).state[0].lists["a"]; got != want {
		tr.t.Errorf("node %d has %q, want %q", id, got, want)
	}
}

func (tr *testCluster) wantShortLogs() {
	tr.t.Helper()
	for _, n := range tr.nodes {
		if got := len(n.disk.shard(0).log); got > 2*testCheckpointEntries {
			tr.t.Errorf("node %d stores %d entries, want at most %d", n.id, got, 2*testCheckpointEntries)
		}
	}
}

func TestCheckpointsShareTheSyncsOfTheLog(t *testing.T) {
	tr := rowCluster(t, 1<<30)
	n := tr.node(1)
	before := n.m.lastBatch
	tr.writeMany(100)
	if got := n.m.lastBatch - before; got != 100 {
		t.Errorf("100 commands took %d batches", got)
	}
	if s := n.disk.shard(0); s.snap.Index+testCheckpointEntries < n.state[0].index {
		t.Errorf("the checkpoint is at %d, and the state at %d", s.snap.Index, n.state[0].index)
	}
	tr.run(time.Second)
	tr.wantShortLogs()
}

func TestNodeWithManyShardsGathersCheckpoints(t *testing.T) {
	const limit = 100
	now := time.Unix(1, 0)
	for name, c := range map[string]struct {
		logs     []int
		waited   time.Duration
		unsynced bool
		want     bool
	}{
		"few shards":             {logs: []int{limit, limit, limit}},
		"enough shards":          {logs: []int{limit, limit, limit, limit}, want: true},
		"one long log":           {logs: []int{4 * limit}, want: true},
		"no sync":                {logs: []int{4 * limit}, waited: time.Second / 2, unsynced: true},
		"half of the wait":       {logs: []int{limit}, waited: time.Second / 2, want: true},
		"overdue without a sync": {logs: []int{limit}, waited: time.Second, unsynced: true, want: true},
	} {
		m := &Machine{cfg: Config{Shards: 64, Timing: Timing{Heartbeat: time.Second}, Limits: Limits{LogBytes: limit}}}
		m.now, m.out.Sync = now.Add(c.waited), !c.unsynced
		for _, bytes := range c.logs {
			g := new(group)
			g.logBytes, g.checkpointAt = bytes, now.Add(time.Second)
			m.dueCheckpoints = append(m.dueCheckpoints, g)
		}
		if got := m.checkpointsAreReady(); got != c.want {
			t.Errorf("%s: got %v, want %v", name, got, c.want)
		}
	}
}

func TestCheckpointIsHeldAndForced(t *testing.T) {
	tr := rowCluster(t, 1<<20)
	n := tr.node(1)
	for _, step := range []struct {
		writes  int
		in      Input
		current bool
	}{
		{1, Hold{Checkpoints: true}, false},
		{50, Checkpoint{}, false},
		{0, Hold{}, true},
		{1, Resized{Bytes: 1 << 20}, false},
		{0, Checkpoint{}, true},
		{1, Resized{Bytes: 1 << 19}, true},
	} {
		tr.writeMany(step.writes)
		tr.step(1, step.in)
		tr.run(time.Second)
		if got := n.disk.shard(0).snap.Index == n.state[0].index; got != step.current {
			t.Errorf("after %#v the checkpoint is current: %v, want %v", step.in, got, step.current)
		}
	}
}

func TestAbsentMemberCatchesUpFromRetainedLog(t *testing.T) {
	for name, meanwhile := range map[string]func(*testCluster){
		"same primary": func(*testCluster) {},
		"new primary":  func(tr *testCluster) { tr.step(1, Transfer{To: 2}) },
		"restarts":     func(tr *testCluster) { tr.restart(1, rules{}); tr.restart(2, rules{}) },
		"short reads":  func(tr *testCluster) { tr.node(1).disk.readEntries = 3 },
	} {
		t.Run(name, func(t *testing.T) {
			tr := rowCluster(t, 1<<20)
			tr.drop = cutOff(3)
			for range 2 {
				tr.writeMany(100)
				meanwhile(tr)
				meanwhile = func(*testCluster) {}
				tr.run(10 * time.Second)
			}
			for _, n := range tr.nodes[:2] {
				if st := n.m.groups[0].storage; len(st.retained)+len(st.evicted)+len(st.log) > testCheckpointEntries+2 || n.disk.logReads > 0 {
					t.Errorf("node %d has read the log %d times and holds %+v", n.id, n.disk.logReads, st)
				}
			}
			tr.drop = nil
			tr.run(2 * time.Second)
			tr.wantCaughtUp(3, 0)
			tr.wantShortLogs()
		})
	}
}

func TestCatchingUpTakesBoundedMemory(t *testing.T) {
	const window, commandBytes = 10 << 10, 2 << 10
	for _, slowDisk := range []bool{false, true} {
		tr := rowCluster(t, 1<<20)
		for _, n := range tr.nodes {
			n.m.cfg.Limits.CatchUpBytes, n.disk.readEntries = window, 1
		}
		tr.drop = cutOff(3)
		for range 50 {
			tr.write(1, 0, Quorum, strings.Repeat("x", commandBytes))
		}
		tr.run(time.Second)
		tr.drop, tr.delay = nil, func(_, to uint64) time.Duration { return time.Duration(to/3) * time.Second }
		if slowDisk {
			tr.node(1).m.cfg.Limits.CatchUpBytes = 1 << 20 // as if many leaders were sending
		}
		most := 0
		for range 1200 {
			if tr.run(time.Millisecond); slowDisk {
				most = max(most, int(tr.node(3).m.unwritten))
				tr.synced(tr.node(3))
				tr.late = []uint64{3}
				continue
			}
			onLink := 0
			for _, p := range tr.slow {
				onLink += len(p.in.Data)
			}
			most = max(most, onLink)
		}
		if limit := 2 * (window + commandBytes); most == 0 || most > limit {
			t.Errorf("slow disk %v: %d bytes were waiting, want 1 to %d", slowDisk, most, limit)
		}
		tr.wantCaughtUp(3, 0)
	}
}

func TestRetainedLogIsBounded(t *testing.T) {
	for name, c := range map[string]struct {
		size int
		room Room
	}{
		"by the state":   {size: 50 * entryStorageOverhead},
		"by pressure":    {200 * entryStorageOverhead, Room{Pressure: 2}},
		"on a full disk": {1 << 20, Room{Full: true}},
	} {
		t.Run(name, func(t *testing.T) {
			tr := rowCluster(t, c.size)
			tr.drop = cutOff(3)
			tr.writeMany(100)
			tr.step(1, c.room)
			tr.step(2, c.room)
			tr.run(5 * time.Second)
			tr.wantShortLogs()
			tr.drop = nil
			tr.run(2 * time.Second)
			tr.wantCaughtUp(3, 1)
		})
	}
}

func TestUnreadableRetainedLogCostsATransfer(t *testing.T) {
	tr := rowCluster(t, 1<<20)
	tr.drop = cutOff(3)
	tr.writeMany(100)
	tr.drop, tr.node(1).disk.failReadEvery = nil, 1
	tr.run(3 * time.Second)
	tr.wantCaughtUp(3, 1)
}

func TestRetainedLogKeepsTheNewestTerms(t *testing.T) {
	st := &storage{base: Entry{Index: 1, Term: 1}}
	for i := range uint64(200) {
		st.push(toRaft(Entry{Index: i + 2, Term: i/2 + 2}))
	}
	l := st.summarize(1, 201)
	if want := (logPosition{101 - maxTermRuns, 201 - 2*maxTermRuns}); l.base != want || len(l.runs) != maxTermRuns {
		t.Errorf("got %d runs after %v, want %d after %v", len(l.runs), l.base, maxTermRuns, want)
	}
	if got := decodeRetained(SnapshotMeta{Index: 201, Term: 101, Retained: l.encode()}); !reflect.DeepEqual(got, l) {
		t.Errorf("decoded %v, want %v", got, l)
	}
}

func FuzzRetained(f *testing.F) {
	f.Add([]byte{1, 1, 2, 5, 100, 3, 9, 100})
	f.Add([]byte{1, 1, 2, 5, 100})
	f.Add([]byte{1, 9, 3, 9, 200})
	f.Fuzz(func(t *testing.T, retained []byte) {
		st, err := loadStorage(Stored{Snapshot: SnapshotMeta{Index: 9, Term: 3, Rows: true, Retained: retained}})
		if err != nil || st.lastIndex() != 9 || st.termAt(9) != 3 {
			t.Fatalf("got %+v, %v; want a log that ends at the checkpoint", st, err)
		}
		st.summarize(st.base.Index, 9)
	})
}
