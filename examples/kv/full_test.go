package main

import (
	"fmt"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/pando-go/pando/clusterd/clustertest"
	"github.com/pando-go/pando/clusterd/sharding/durable"
	"github.com/pando-go/pando/examples/internal/proctest"
)

// TestFullDisk: once the disks are full, what needs room is refused in the words of
// Redis, alone in a pipeline and with all of its transaction; what reads or deletes is
// done, and makes room.
func TestFullDisk(t *testing.T) {
	withDisks(t, 3, "quorum", true, 4<<20, func(k *clustertest.Kit, nodes []*testNode) {
		x, value := nodes[0], strings.Repeat("x", 50_000)
		const full = "-" + errDiskFull + "\r\n"
		keys, got := 0, ""
		for ; keys < 1000 && got != full; keys++ {
			got = x.ask(fmt.Sprintf("set k%d %s", keys, value))
			time.Sleep(50 * time.Millisecond)
		}
		if keys < 20 || got != full {
			t.Fatalf("after %d keys: %.100q", keys, got)
		}
		keys--
		awaitFull(t, x)
		if got, want := x.ask("strlen k0", "set {k0}new 1", "strlen k1", "sadd {k0}set a", "get {k0}new"), ":50000\r\n"+full+":50000\r\n"+full+"$-1\r\n"; got != want {
			t.Errorf("a pipeline: got %.300q, want %q", got, want)
		}
		if got, want := x.ask("multi", "del k0", "set k0 1", "exec"), "+OK\r\n+QUEUED\r\n+QUEUED\r\n"+full; got != want {
			t.Errorf("a transaction: got %.300q, want %q", got, want)
		}
		if got, want := x.ask("strlen k0", "multi", "del k0", "exists k0", "exec"), ":50000\r\n+OK\r\n+QUEUED\r\n+QUEUED\r\n*2\r\n:1\r\n:0\r\n"; got != want {
			t.Errorf("a transaction that deletes: got %.300q, want %q", got, want)
		}
		for i := 1; i < keys; i++ {
			if got := x.ask(fmt.Sprint("del k", i)); got != ":1\r\n" {
				t.Fatalf("del k%d: %q", i, got)
			}
		}
		k.Eventually("there is room again", func() bool { return x.ask("set new "+value) == "+OK\r\n" })
	})
}

// TestFullSlots: where the slots are large, deleting their keys one after the other makes room,
// too. The snapshots that free it must not take what is left of the disk.
func TestFullSlots(t *testing.T) {
	withDisks(t, 3, "quorum", true, 12<<20, func(k *clustertest.Kit, nodes []*testNode) {
		x, value := nodes[0], strings.Repeat("x", 50_000)
		set := func(i int) string { return x.ask(fmt.Sprintf("set {%d}%d %s", i%5, i, value)) }
		keys := 0
		for set(keys) == "+OK\r\n" {
			keys++
			time.Sleep(20 * time.Millisecond)
		}
		for i := range keys {
			if got := x.ask(fmt.Sprintf("del {%d}%d", i%5, i)); got != ":1\r\n" {
				t.Fatalf("del %d of %d: %q", i, keys, got)
			}
		}
		k.Eventually("there is room again", func() bool { return set(0) == "+OK\r\n" })
	})
}

// TestExpiryMakesRoom: disks that are full of keys whose time has come get their room back,
// although there is no key left that a client could delete.
func TestExpiryMakesRoom(t *testing.T) {
	proctest.LongOnly(t)
	withDisks(t, 3, "quorum", true, 4<<20, func(k *clustertest.Kit, nodes []*testNode) {
		defer sweepAll(nodes)()
		time.Sleep(time.Minute) // until no slot moves
		x, value := nodes[0], strings.Repeat("x", 50_000)
		for i := 0; x.ask(fmt.Sprintf("set k%d %s ex 30", i, value)) == "+OK\r\n"; i++ {
			time.Sleep(50 * time.Millisecond)
		}
		awaitFull(t, x)
		k.Eventually("there is room again", func() bool { return x.ask("set new "+value) == "+OK\r\n" })
		if got := x.ask("get k0", "exists new"); got != "$-1\r\n:1\r\n" {
			t.Errorf("then: got %.100q", got)
		}
	})
}

// TestSlotsThatKeepAKeyMakeRoom: so do disks whose slots each keep one small key, whether the large
// ones expire or are deleted.
func TestSlotsThatKeepAKeyMakeRoom(t *testing.T) {
	proctest.LongOnly(t)
	for name, expiry := range map[string]string{"expired": " ex 30", "deleted": ""} {
		t.Run(name, func(t *testing.T) { testRoomBesideAKey(t, expiry) })
	}
}

// TestFullDiskReclaimsEarlierDeletions: a slot that keeps a key also keeps, in its events,
// the values that have expired or were deleted. Those must not leave full disks with few keys.
func TestFullDiskReclaimsEarlierDeletions(t *testing.T) {
	proctest.LongOnly(t)
	for name, tt := range map[string]struct {
		goes  string
		disks []int // MB
	}{
		"expired":                           {"pexpire {%d}goes 10", []int{4, 4, 4}},
		"deleted, and one primary has room": {"del {%d}goes", []int{4, 4, 40}},
	} {
		t.Run(name, func(t *testing.T) {
			withDiskSizes(t, 3, "quorum", true, func(i int) int { return tt.disks[i-1] << 20 }, func(k *clustertest.Kit, nodes []*testNode) {
				defer sweepAll(nodes)()
				time.Sleep(time.Minute) // until no slot moves
				x, value := nodes[0], strings.Repeat("x", 50_000)
				const ok = "+OK\r\n"
				for n := range 50 { // of some 70 that fit
					x.ask(fmt.Sprintf("set {%d}stays 1", n), fmt.Sprintf("set {%d}goes %s", n, value))
					x.ask(fmt.Sprintf(tt.goes, n))
					time.Sleep(200 * time.Millisecond)
				}
				for n := range 58 {
					k.Eventually("there is room", func() bool { return x.ask(fmt.Sprintf("set new%d %s", n, value)) == ok })
					time.Sleep(50 * time.Millisecond)
				}
				if got := x.ask("get {0}goes", "get {0}stays"); got != "$-1\r\n$1\r\n1\r\n" {
					t.Errorf("then: got %.100q", got)
				}
			})
		})
	}
}

// TestFullDiskKeepsReserveForDeletes: where there is nothing to free, the search for it does not use up the
// room that is kept for deleting.
func TestFullDiskKeepsReserveForDeletes(t *testing.T) {
	withDisks(t, 1, "quorum", true, 4<<20, func(k *clustertest.Kit, nodes []*testNode) {
		defer sweepAll(nodes)()
		x, value := nodes[0], strings.Repeat("x", 50_000)
		for n := 0; x.ask(fmt.Sprintf("set k%d %s", n, value)) == "+OK\r\n"; n++ {
			time.Sleep(50 * time.Millisecond)
		}
		usedAfter := func(sweeps int) int64 {
			time.Sleep(time.Duration(sweeps) * trimEvery)
			status, err := durable.StatusOf(k.Node(1))
			if err != nil || !status.Full {
				t.Fatalf("got %+v and %v, want a full disk", status, err)
			}
			return status.Space.Used
		}
		if before, after := usedAfter(maxTrims+2), usedAfter(4); after > before {
			t.Errorf("the disk went from %d to %d bytes", before, after)
		}
	})
}

// awaitFull follows the first refusal. Other shards may learn of the full disks a little later, and
// a write that they still take would look like room that was made.
func awaitFull(t *testing.T, x *testNode) {
	t.Helper()
	time.Sleep(2 * time.Second)
	if got := x.ask("set new 1"); got != "-"+errDiskFull+"\r\n" {
		t.Errorf("a write to full disks: got %q", got)
	}
}

// sweepAll runs the sweeps of the nodes until end is called.
func sweepAll(nodes []*testNode) (end func()) {
	ended := make(chan struct{})
	var sweeps sync.WaitGroup
	for _, x := range nodes {
		sweeps.Go(func() { x.srv.sweep(ended) })
	}
	return func() { close(ended); sweeps.Wait() }
}

func testRoomBesideAKey(t *testing.T, expiry string) {
	withDisks(t, 3, "quorum", true, 4<<20, func(k *clustertest.Kit, nodes []*testNode) {
		defer sweepAll(nodes)()
		time.Sleep(time.Minute) // until no slot moves
		x, value, n := nodes[0], strings.Repeat("x", 50_000), 0
		for ; x.ask(fmt.Sprintf("set {%d}stays 1", n), fmt.Sprintf("set {%d}goes %s%s", n, value, expiry)) == "+OK\r\n+OK\r\n"; n++ {
			time.Sleep(50 * time.Millisecond)
		}
		awaitFull(t, x)
		for i := 0; expiry == "" && i < n; i++ {
			x.ask(fmt.Sprintf("del {%d}goes", i))
		}
		k.Eventually("there is room again", func() bool { return x.ask("set new "+value) == "+OK\r\n" })
		if got := x.ask("get {0}goes", "get {0}stays"); got != "$-1\r\n$1\r\n1\r\n" {
			t.Errorf("then: got %.100q", got)
		}
	})
}

func TestMaxMemoryRefusesGrowthUntilKeysAreDeleted(t *testing.T) {
	withCapacity(t, 1, "quorum", true, func(int) int { return 0 }, 8<<20, func(k *clustertest.Kit, nodes []*testNode) {
		x, value := nodes[0], strings.Repeat("x", 50_000)
		const full = "-" + errMemoryFull + "\r\n"
		set := func(i int) string { return x.ask(fmt.Sprintf("set {%d}%d %s", i%5, i, value)) }
		keys := 0
		for ; keys < 100 && set(keys) == "+OK\r\n"; keys++ {
			time.Sleep(100 * time.Millisecond)
		}
		if got, want := x.ask("strlen {0}0", "set a 1", "multi", "set a 1", "exec"), ":50000\r\n"+full+"+OK\r\n+QUEUED\r\n"+full; got != want {
			k.T.Fatalf("after %d keys: got %q, want %q", keys, got, want)
		}
		for i := range keys {
			if got := x.ask(fmt.Sprintf("del {%d}%d", i%5, i)); got != ":1\r\n" {
				k.T.Fatalf("del %d of %d: got %q", i, keys, got)
			}
		}
		k.Eventually("writes resume", func() bool { return set(0) == "+OK\r\n" })
	})
}
