package durable_test

import (
	"errors"
	"fmt"
	"strings"
	"testing"
	"time"

	"google.golang.org/protobuf/types/known/wrapperspb"

	"github.com/pando-go/pando/clusterd/clustertest"
	"github.com/pando-go/pando/clusterd/sharding/durable"
	"github.com/pando-go/pando/clusterd/store"
)

// smallDisk is the size of a disk, in notes of noteSize.
const smallDisk, noteSize = 200, 10_000

// withSmallDisks runs three nodes, of which the first few have a small disk.
func withSmallDisks(t *testing.T, few, shards int, f func(*clustertest.Kit)) {
	d := new(disks)
	for i := 1; i <= few; i++ {
		d.of(i).Limit = smallDisk * noteSize
	}
	clustertest.Run(t, 3, notes(d, durable.Config{Shards: shards}), func(k *clustertest.Kit) {
		time.Sleep(5 * time.Second)
		f(k)
	})
}

// setNotes sets the first n notes to a letter, or deletes them if that is "". It ends at the first error.
func setNotes(k *clustertest.Kit, n int, letter string) (done int, err error) {
	text := wrapperspb.String(strings.Repeat(letter, noteSize))
	for ; done < n; done++ {
		ref := durable.Ref(k.Node(3), Note, fmt.Sprint(done))
		if _, err := durable.Ask[any](k.T.Context(), ref.With(text).Within(5*time.Second)); err != nil {
			return done, err
		}
		time.Sleep(10 * time.Millisecond)
	}
	return done, nil
}

func mustSetNotes(k *clustertest.Kit, n int, letter string) {
	k.T.Helper()
	if done, err := setNotes(k, n, letter); err != nil {
		k.T.Fatalf("setting note %d of %d to %q: %v", done, n, letter, err)
	}
}

func diskIsFull(k *clustertest.Kit, node int) bool {
	s, err := durable.StatusOf(k.Node(node))
	if err != nil {
		k.T.Fatal(err)
	}
	return s.Full
}

func awaitRoom(k *clustertest.Kit) {
	k.T.Helper()
	k.Eventually("all disks have room", func() bool { return !diskIsFull(k, 1) && !diskIsFull(k, 2) && !diskIsFull(k, 3) })
}

// TestUpdatesDoNotFillTheDisks: logs as large as the state would not fit beside it.
func TestUpdatesDoNotFillTheDisks(t *testing.T) {
	withSmallDisks(t, 3, 32, func(k *clustertest.Kit) {
		for _, letter := range "abcd" {
			mustSetNotes(k, smallDisk*6/10, string(letter))
		}
	})
}

// TestUpdatesLeaveRoomForDeletions: the only shard is too large for a second snapshot, so its log grows.
func TestUpdatesLeaveRoomForDeletions(t *testing.T) {
	for _, few := range []int{2, 3} {
		withSmallDisks(t, few, 1, func(k *clustertest.Kit) {
			const n = smallDisk * 6 / 10
			mustSetNotes(k, n, "a")
			if done, err := setNotes(k, n, "b"); !errors.Is(err, durable.ErrDiskFull) {
				k.T.Fatalf("%d small disks: after %d updates: got %v, want ErrDiskFull", few, done, err)
			}
			mustSetNotes(k, n, "")
			awaitRoom(k)
		})
	}
}

func TestDeletingAFifthMakesRoom(t *testing.T) {
	withSmallDisks(t, 3, 16, func(k *clustertest.Kit) {
		n, err := setNotes(k, smallDisk, "a")
		if !errors.Is(err, durable.ErrDiskFull) {
			k.T.Fatalf("after %d notes: got %v, want ErrDiskFull", n, err)
		}
		mustSetNotes(k, n/5, "")
		awaitRoom(k)
	})
}

// TestOneFullDiskGetsRoomAgain: the full node is sent no entries, so it misses the deletions.
func TestOneFullDiskGetsRoomAgain(t *testing.T) {
	withSmallDisks(t, 1, 16, func(k *clustertest.Kit) {
		mustSetNotes(k, smallDisk, "a")
		if time.Sleep(5 * time.Second); !diskIsFull(k, 1) {
			k.T.Fatal("the small disk is not full")
		}
		mustSetNotes(k, smallDisk*4/10, "")
		awaitRoom(k)
		time.Sleep(5 * time.Second)
		k.Kill(2)
		time.Sleep(10 * time.Second)
		mustSetNotes(k, smallDisk/20, "b") // needs the copies of node 1
	})
}

func TestRestartFreesAnUnfinishedSnapshot(t *testing.T) {
	d := new(disks)
	clustertest.Run(t, 1, notes(d, durable.Config{Shards: 1, Replicas: 1}), func(k *clustertest.Kit) {
		text := strings.Repeat("x", 100_000) // enough for a snapshot
		if err := keep(k, 1, "stays", text); err != nil {
			k.T.Fatal(err)
		}
		time.Sleep(time.Second)
		part := append([]byte("p\x00\x00\x00\x00t\x01"), make([]byte, 15)...) // see layout.go
		if err := d.of(1).Apply([]store.Op{store.Put(part, make([]byte, 1<<20))}, true); err != nil {
			k.T.Fatal(err)
		}
		for range 2 { // the second start reads what the first has left
			k.Kill(1)
			k.Restart(1)
			if got, err := read(k, 1, "stays"); got != text {
				k.T.Fatalf("got %d bytes and %v, want the note", len(got), err)
			}
		}
		if space, _ := d.of(1).Space(); space.Used >= 1<<20 {
			k.T.Errorf("%d bytes are used, want the unfinished snapshot gone", space.Used)
		}
	})
}

// TestCatchingUpStopsAtTheReserve: the leaders send a returning node more than fits, before it can
// tell them that it is full.
func TestCatchingUpStopsAtTheReserve(t *testing.T) {
	withSmallDisks(t, 1, 64, func(k *clustertest.Kit) {
		mustSetNotes(k, smallDisk*7/10, "a")
		k.Kill(1)
		time.Sleep(5 * time.Second)
		for i := range smallDisk {
			if err := keep(k, 3, fmt.Sprint(smallDisk+i), strings.Repeat("b", noteSize)); err != nil {
				k.T.Fatal(err)
			}
		}
		k.Restart(1)
		time.Sleep(10 * time.Second)
		if s, err := durable.StatusOf(k.Node(1)); err != nil || !s.Full || s.StoreFault != nil {
			k.T.Errorf("got full %v, fault %v, %v, want a full disk that can be written", s.Full, s.StoreFault, err)
		}
		mustSetNotes(k, 2*smallDisk, "")
		awaitRoom(k)
	})
}

// TestFullDiskFarBehindKeepsItsReserve: when the larger disks fill up too, the smallest must not be
// sent all that it has missed.
func TestFullDiskFarBehindKeepsItsReserve(t *testing.T) {
	d := new(disks)
	d.of(1).Limit, d.of(2).Limit, d.of(3).Limit = smallDisk*noteSize, 2*smallDisk*noteSize, 2*smallDisk*noteSize
	clustertest.Run(t, 3, notes(d, durable.Config{Shards: 32}), func(k *clustertest.Kit) {
		time.Sleep(5 * time.Second)
		n, err := setNotes(k, 2*smallDisk, "a")
		if !errors.Is(err, durable.ErrDiskFull) {
			k.T.Fatalf("after %d notes: got %v, want ErrDiskFull", n, err)
		}
		time.Sleep(10 * time.Second)
		mustSetNotes(k, n, "")
		awaitRoom(k)
	})
}
