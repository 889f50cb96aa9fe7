package durable_test

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"google.golang.org/protobuf/types/known/wrapperspb"

	"github.com/pando-go/pando/clusterd/clustertest"
	"github.com/pando-go/pando/clusterd/sharding/durable"
	"github.com/pando-go/pando/clusterd/store"
)

// TestFullDisks fills the disks of some of three nodes. With two that are full nothing
// more is taken, and askers are told why; reading and deleting go on at all nodes, and
// what is deleted makes room. With one that is full everything goes on.
func TestFullDisks(t *testing.T) {
	for _, small := range []int{1, 2, 3} {
		t.Run(fmt.Sprint(small, " small disks"), func(t *testing.T) {
			d := new(disks)
			for i := 1; i <= small; i++ {
				d.of(i).Limit = 2 << 20
			}
			clustertest.Run(t, 3, notes(d, durable.Config{Shards: 8}), func(k *clustertest.Kit) {
				time.Sleep(5 * time.Second)
				text := strings.Repeat("x", 20_000)
				name := func(i int) string { return fmt.Sprint("n", i) }
				written := 0
				var err error
				for ; written < 300 && err == nil; written++ {
					err = keep(k, 1+written%3, name(written), text)
					time.Sleep(20 * time.Millisecond)
				}
				if small == 1 {
					if err != nil {
						t.Errorf("after %d notes: %v; the majority has room", written, err)
					}
					if s, err := durable.StatusOf(k.Node(1)); err != nil || !s.Full || s.Space.Used == 0 {
						t.Errorf("status of the full node: %+v, %v", s, err)
					}
					return
				}
				written-- // the last one was refused
				if !errors.Is(err, durable.ErrDiskFull) || !errors.Is(err, durable.ErrNotDone) || written < 30 {
					t.Fatalf("after %d notes: got %v, want ErrDiskFull", written, err)
				}
				time.Sleep(time.Minute)
				for i := range written {
					if got, err := read(k, 1+i%3, name(i)); err != nil || got != text {
						t.Fatalf("reading %s: %d bytes, %v", name(i), len(got), err)
					}
				}
				for i := range written {
					if err := keep(k, 1+i%3, name(i), ""); err != nil {
						t.Fatalf("deleting %s: %v", name(i), err)
					}
				}
				k.Eventually("there is room again", func() bool { return keep(k, 1, "new", text) == nil })
			})
		})
	}
}

// read reads a note.
func read(k *clustertest.Kit, node int, id string) (string, error) {
	s, err := durable.Ask[*wrapperspb.StringValue](k.T.Context(), durable.Ref(k.Node(node), Note, id).With(wrapperspb.String("?")))
	return s.GetValue(), err
}

// TestFullBeforeTheOthers: a node whose disk takes nothing more keeps silent while the others
// have room, and hears no more of them. When theirs fill up too, the cluster goes on to
// answer what reads; and once the first has room again, it is of use without a restart.
func TestFullBeforeTheOthers(t *testing.T) {
	var stuck atomic.Bool
	d := new(disks)
	d.of(1).Fault = func([]store.Op, bool) error {
		if stuck.Load() {
			return store.ErrFull
		}
		return nil
	}
	d.of(2).Limit, d.of(3).Limit = 2<<20, 2<<20
	clustertest.Run(t, 3, notes(d, durable.Config{Shards: 8}), func(k *clustertest.Kit) {
		time.Sleep(5 * time.Second)
		text := strings.Repeat("x", 20_000)
		name := func(i int) string { return fmt.Sprint("n", i) }
		fill := func(from, to int) (err error) {
			for i := from; i < to && !errors.Is(err, durable.ErrDiskFull); i++ {
				ctx, cancel := context.WithTimeout(k.T.Context(), 5*time.Second)
				_, err = durable.Ask[*wrapperspb.BoolValue](ctx, durable.Ref(k.Node(2), Note, name(i)).With(wrapperspb.String(text)))
				cancel()
				time.Sleep(20 * time.Millisecond)
			}
			return err
		}
		readAll := func(when string) {
			for i := range 20 {
				if got, err := read(k, 2, name(i)); err != nil || got != text {
					t.Fatalf("%s: reading %s: %d bytes, %v", when, name(i), len(got), err)
				}
			}
		}
		if err := fill(0, 20); err != nil {
			t.Fatal(err)
		}
		stuck.Store(true)
		if err := fill(20, 300); !errors.Is(err, durable.ErrDiskFull) {
			t.Fatalf("filling the others: got %v, want ErrDiskFull", err)
		}
		time.Sleep(20 * time.Second)
		readAll("all are full")
		stuck.Store(false)
		time.Sleep(20 * time.Second)
		k.Kill(3)
		time.Sleep(20 * time.Second)
		readAll("the first has room, and another one is gone")
		if err := keep(k, 2, name(0), ""); err != nil {
			t.Errorf("deleting: %v", err)
		}
	})
}

// TestUnwritableDisks: of three full disks some take nothing more, not even what deletes.
// With one of them everything is answered, for its node gives its shards to the others.
// With two, whoever deletes is told at once, after the first whose command waits for them,
// and what nobody was deleting can be read.
func TestUnwritableDisks(t *testing.T) {
	for _, refusing := range []int{1, 2} {
		t.Run(fmt.Sprint(refusing, " refuse"), func(t *testing.T) { testRefusing(t, refusing) })
	}
}

func testRefusing(t *testing.T, refusing int) {
	var stuck [4]atomic.Bool // by node
	d := new(disks)
	for i := 1; i <= 3; i++ {
		d.of(i).Limit = 2 << 20
		d.of(i).Fault = func([]store.Op, bool) error {
			if stuck[i].Load() {
				return store.ErrFull
			}
			return nil
		}
	}
	clustertest.Run(t, 3, notes(d, durable.Config{Shards: 8}), func(k *clustertest.Kit) {
		time.Sleep(5 * time.Second)
		text := strings.Repeat("x", 20_000)
		name := func(i int) string { return fmt.Sprint("n", i) }
		written := 0
		for keep(k, 2, name(written), text) == nil {
			written++
			time.Sleep(20 * time.Millisecond)
		}
		time.Sleep(5 * time.Second)
		first := 0
		for i := 1; i <= 3; i++ { // the first primary that is found, and the node after it
			if row, err := durable.RowOf(k.Node(i), 0); err == nil && row.Primary == k.Node(i).System().Address() {
				first = i
			}
		}
		for i := range refusing {
			stuck[1+(first-1+i)%3].Store(true)
		}
		ask := func(i int, text string) (time.Duration, error) {
			ctx, cancel := context.WithTimeout(k.T.Context(), 2*time.Second)
			defer cancel()
			began := time.Now()
			_, err := durable.Ask[any](ctx, durable.Ref(k.Node(1+i%3), Note, name(i)).With(wrapperspb.String(text)))
			return time.Since(began), err
		}
		from, want := 0, error(nil)
		if refusing == 2 {
			for _, err := ask(0, ""); !errors.Is(err, durable.ErrDiskFull) && from < written/2; _, err = ask(from, "") {
				from++
			}
			want = durable.ErrDiskFull
		}
		for i := from; i < written; i++ {
			if took, err := ask(i, "?"); err != nil || took > time.Second {
				t.Errorf("reading %s: %v after %v", name(i), err, took)
			}
			if took, err := ask(i, ""); !errors.Is(err, want) || took > time.Second {
				t.Errorf("deleting %s: %v after %v, want %v", name(i), err, took, want)
			}
		}
		for i := range stuck {
			stuck[i].Store(false)
		}
		time.Sleep(10 * time.Second)
		for i := range written {
			if _, err := ask(i, ""); err != nil {
				t.Errorf("deleting %s when there is room again: %v", name(i), err)
			}
		}
	})
}

// TestCopiesAvoidFullDisks: one of four nodes has no room for copies. When another one leaves
// and returns, its copies are made where they fit, rather than never.
func TestCopiesAvoidFullDisks(t *testing.T) {
	var batches atomic.Int32
	d := new(disks)
	d.of(4).Fault = func([]store.Op, bool) error {
		if batches.Add(1) > 2 { // its id, and the cluster's
			return store.ErrFull
		}
		return nil
	}
	clustertest.Run(t, 3, hosts(d, durable.Config{Shards: 8}), func(k *clustertest.Kit) {
		settled(k, 3, 1, 2, 3)
		bumps(k, 1, 20, 1)
		k.Add()
		time.Sleep(10 * time.Second)
		if err := k.Node(1).Leave(k.T.Context()); err != nil {
			t.Error(err)
		}
		k.Restart(1)
		k.Eventually("all shards have three copies", func() bool {
			rows, err := durable.Table(k.Node(2))
			return err == nil && !slices.ContainsFunc(rows, func(r durable.Row) bool { return len(r.Replicas) != 2 })
		})
		bumps(k, 2, 20, 2)
	})
}
