package multiraft

import (
	"fmt"
	"strings"
	"testing"
	"time"
)

// TestNextSnapshotWaitsForSlowSnapshot: the log continues while the shell takes a snapshot. The next one
// is asked for if the log behind this one is too long, also when nothing more is written, and not
// before.
func TestNextSnapshotWaitsForSlowSnapshot(t *testing.T) {
	tr := newTestCluster(t, 1, Config{Shards: 1, Limits: Limits{LogBytes: 20 * entryStorageOverhead, KeepEntries: 5}})
	tr.create(0, 1)
	tr.slowSnapshots = true
	n := tr.node(1)
	for i, c := range []struct{ writes, then int }{{30, 0}, {60, 1}, {0, 0}} {
		for w := range c.writes {
			tr.write(1, 0, Quorum, fmt.Sprint("v", w))
		}
		if len(n.taken) != 1 {
			t.Fatalf("round %d: %d snapshots are under way, want 1", i, len(n.taken))
		}
		tr.reportSnapshots(n)
		tr.settle()
		if len(n.taken) != c.then {
			t.Errorf("round %d: then %d snapshots are under way, want %d; the log takes %d bytes", i, len(n.taken), c.then, n.m.groups[0].logBytes)
		}
	}
}

// TestFailedSnapshotIsRetried: it is tried again, also if nothing more is written.
func TestFailedSnapshotIsRetried(t *testing.T) {
	tr := newTestCluster(t, 3, Config{Shards: 1, Limits: Limits{LogBytes: 20 * entryStorageOverhead, KeepEntries: 5}})
	tr.create(0, 1, 2, 3)
	tr.slowSnapshots = true
	for w := range 30 {
		tr.write(1, 0, Quorum, fmt.Sprint("v", w))
	}
	for _, n := range tr.nodes {
		if len(n.taken) != 1 {
			t.Fatalf("node %d: %d snapshots are under way, want 1", n.id, len(n.taken))
		}
		n.taken = nil
		tr.step(n.id, SnapshotReady{Shard: 0}) // there was no room
	}
	tr.run(tr.node(1).m.cfg.Timing.ElectionTimeout + time.Second)
	for _, n := range tr.nodes {
		if len(n.taken) != 1 {
			t.Errorf("node %d: then %d snapshots are under way, want 1", n.id, len(n.taken))
		}
	}
}

// TestSnapshotAfterDeleting: what was written once and deleted makes room, also if there was
// none at first for the snapshot without it.
func TestSnapshotAfterDeleting(t *testing.T) {
	tr := newTestCluster(t, 1, Config{Shards: 1, Limits: Limits{LogBytes: 20 * entryStorageOverhead}})
	tr.create(0, 1)
	tr.step(1, Resized{}) // as after an Install
	tr.slowSnapshots = true
	n := tr.node(1)
	large := 100 * entryStorageOverhead
	tr.write(1, 0, Quorum, strings.Repeat("x", large))
	tr.step(1, Resized{Bytes: large})
	tr.reportSnapshots(n)
	tr.settle()
	tr.write(1, 0, Quorum, "delete")
	tr.step(1, Resized{Bytes: 10})
	tr.settle()
	for _, when := range []string{"deleted", "deleted, without room"} {
		if len(n.taken) != 1 {
			t.Fatalf("%s: %d snapshots are under way, want 1", when, len(n.taken))
		}
		n.taken = nil
		tr.step(1, SnapshotReady{Shard: 0}) // there was no room
		tr.run(n.m.cfg.Timing.ElectionTimeout + time.Second)
	}
}

// TestVolatileLogIsCompactedWithoutSnapshot: it stays short without a snapshot. Who lacks what it had
// gets one that is made for him.
func TestVolatileLogIsCompactedWithoutSnapshot(t *testing.T) {
	const room = 20 * entryStorageOverhead
	tr := newTestCluster(t, 3, Config{Shards: 1, Volatile: true, Limits: Limits{LogBytes: room, LagBytes: 1}})
	tr.create(0, 1, 2, 3)
	tr.run(time.Second)
	write := func() {
		for w := range 100 {
			tr.write(1, 0, Quorum, fmt.Sprint("v", w))
		}
	}
	write()
	for _, n := range tr.nodes {
		if g := n.m.groups[0]; g.logBytes >= room || len(g.storage.log) > 100 || len(n.disk.shard(0).snapshots) > 1 {
			t.Errorf("node %d has %d entries of %d bytes and %d snapshots", n.id, len(g.storage.log), g.logBytes, len(n.disk.shard(0).snapshots))
		}
	}
	tr.drop = cutOff(3)
	write()
	tr.drop = nil
	tr.run(time.Second)
	if got := tr.node(3).state[0].lists["a"]; got != tr.node(1).state[0].lists["a"] || len(tr.node(3).all.Installs) != 2 {
		t.Errorf("after a cut: %d installs and %q", len(tr.node(3).all.Installs), got)
	}
}

// TestPinnedVolatileLogIsRarelyCopied: each try to shorten a log reads and copies all of it. While a
// member keeps it long that is not done for every write, and it is short again once that has all.
func TestPinnedVolatileLogIsRarelyCopied(t *testing.T) {
	const lag, writes = 500, 2000
	tr := newTestCluster(t, 3, Config{Shards: 1, Volatile: true, Limits: Limits{LogBytes: 20 * entryStorageOverhead, LagBytes: lag * entryStorageOverhead}})
	tr.create(0, 1, 2, 3)
	tr.run(time.Second)
	tr.drop = cutOff(3)
	g, copied, longest := tr.node(1).m.groups[0], 0, 0
	for range writes {
		base := g.storage.base.Index
		if tr.write(1, 0, Quorum, ""); g.storage.base.Index != base {
			copied += len(g.storage.log)
		}
		longest = max(longest, len(g.storage.log))
	}
	if copied > 5*writes || longest > lag*3/2 {
		t.Errorf("%d entries were copied, and the log had %d; want at most %d and %d", copied, longest, 5*writes, lag*3/2)
	}
	tr.drop = nil
	tr.run(time.Second)
	if got := len(g.storage.log); got > 20 {
		t.Errorf("the log has %d entries when all members have them, want at most 20", got)
	}
}

// TestNoSnapshotWhileOneIsInstalled: a replica's own snapshot is overtaken by one that it is sent. It
// asks for no other while its slow disk installs that. The shell would answer at once that it has
// a newer one, and be asked again without end.
func TestNoSnapshotWhileOneIsInstalled(t *testing.T) {
	tr := newTestCluster(t, 3, Config{Shards: 1, Limits: Limits{LogBytes: 20 * entryStorageOverhead, LagBytes: 1, KeepEntries: 5}})
	tr.create(0, 1, 2, 3)
	tr.slowSnapshots = true
	for _, tr.drop = range []func(from, to uint64) bool{nil, cutOff(3)} {
		for w := range 30 {
			tr.write(1, 0, Quorum, fmt.Sprint("v", w))
			tr.reportSnapshots(tr.node(1))
		}
	}
	n := tr.node(3)
	tr.drop, tr.late = nil, []uint64{3}
	for range 20 {
		if n.m.groups[0].installingIndex == 0 {
			tr.synced(n)
			tr.run(100 * time.Millisecond)
		}
	}
	if g := n.m.groups[0]; g.installingIndex <= g.applied || len(n.taken) != 1 {
		t.Fatalf("the test is for a snapshot that is installed and one that is taken: got %d and %v", g.installingIndex, n.taken)
	}
	tr.reportSnapshots(n)
	if tr.settle(); len(n.taken) > 0 {
		t.Errorf("%v was asked for", n.taken)
	}
}

// TestVolatileLogShrinksWithTheState: a follower learns the new size after it has applied a
// deletion, and no further command may come.
func TestVolatileLogShrinksWithTheState(t *testing.T) {
	tr := newTestCluster(t, 2, Config{Shards: 1, Volatile: true, Limits: Limits{LogBytes: 1000}})
	tr.create(0, 1, 2)
	tr.step(2, Resized{Bytes: 0})
	tr.step(2, Resized{Bytes: 1 << 20})
	for range 10 {
		tr.write(1, 0, All, strings.Repeat("x", 10_000))
	}
	tr.run(time.Second)
	g := tr.node(2).m.groups[0]
	before := g.logBytes
	tr.step(2, Resized{Bytes: 0})
	tr.run(time.Second)
	if before < 100_000 || g.logBytes > 1000 {
		t.Errorf("the log has %d bytes, and %d without a state; want all entries, then 1000 at most", before, g.logBytes)
	}
}

func TestEquallyLoadedShardsReachSnapshotThresholdAtDifferentTimes(t *testing.T) {
	const shards, size = 64, 1_000_000
	tr := newTestCluster(t, 1, Config{Shards: shards})
	for shard := range uint32(shards) {
		tr.create(shard, 1)
	}
	for _, c := range []struct{ logBytes, least, most int }{
		{749_999, 0, 0}, {875_000, 8, 24}, {1_125_000, 40, 56}, {1_250_000, shards, shards},
	} {
		due := 0
		for _, g := range tr.node(1).m.groups {
			if g.storage.snap.Size, g.logBytes = size, c.logBytes; g.logIsLong() {
				due++
			}
		}
		if due < c.least || due > c.most {
			t.Errorf("with logs of %d bytes, %d snapshots are due, want %d to %d", c.logBytes, due, c.least, c.most)
		}
	}
}

// TestNewMemberCostsOneSnapshot: the library keeps asking for a snapshot while one is being taken.
func TestNewMemberCostsOneSnapshot(t *testing.T) {
	for off, want := range map[rules]int{{}: 1, {oneSnapshot: true}: 2} {
		tr := newTestCluster(t, 3, Config{Shards: 1})
		tr.create(0, 1, 2)
		tr.run(time.Second)
		primary, taken := tr.node(1), 0
		tr.slowSnapshots, primary.m.without = true, off
		for _, n := range tr.nodes {
			tr.step(n.id, Plan{View: 1, Shards: []Placement{{Members: []uint64{1, 2, 3}, Primary: 1}}})
		}
		for range 4 {
			tr.run(time.Second)
			taken += len(primary.taken)
			tr.reportSnapshots(primary)
		}
		if joined := primary.m.groups[0].conf.isVoter(3); taken != want || !joined {
			t.Errorf("got %d snapshots (joined: %v), want %d", taken, joined, want)
		}
		if len(primary.all.AwaitedSnapshots) == 0 {
			t.Error("the snapshot was not reported as awaited")
		}
	}
}
