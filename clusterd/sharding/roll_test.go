package sharding_test

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"sync/atomic"
	"testing"
	"time"

	"google.golang.org/protobuf/types/known/wrapperspb"

	"github.com/pando-go/pando/actor"
	"github.com/pando-go/pando/clusterd"
	"github.com/pando-go/pando/clusterd/clustertest"
	"github.com/pando-go/pando/clusterd/engine"
	"github.com/pando-go/pando/clusterd/internal/sharding/slotplan"
	"github.com/pando-go/pando/clusterd/sharding"
	"github.com/pando-go/pando/clusterd/slots"
)

// TestRollMovesNothingTwice replaces the nodes of a cluster one by one by those of another
// version, and looks where the entities are meanwhile.
func TestRollMovesNothingTwice(t *testing.T) {
	kind := actor.NewKind("room", func(string) actor.Behavior[*wrapperspb.StringValue] {
		return actor.Func(func(*actor.Context[*wrapperspb.StringValue], *wrapperspb.StringValue) error { return nil })()
	})
	version := "1.9"
	clustertest.Run(t, 4, func(int) clusterd.Config {
		return clusterd.Config{Timing: engine.Fast(), Version: version, Services: []clusterd.Service{sharding.Host(kind)}}
	}, func(k *clustertest.Kit) {
		homes := func(from int) []string {
			time.Sleep(10 * time.Second)
			list := make([]string, slots.Count)
			for _, r := range sharding.Table(k.Node(from), kind.Name) {
				for slot := int(r.First); slot <= int(r.Last); slot++ {
					list[slot] = r.Address
				}
			}
			return list
		}
		version = "1.10"
		moved := make([]int, slots.Count)
		var now []string
		see := func(from int) {
			next := homes(from)
			for slot := range now {
				if next[slot] != now[slot] {
					moved[slot]++
				}
			}
			now = next
		}
		for i := 1; i <= 4; i++ {
			other := i%4 + 1
			if err := k.Node(i).Close(); err != nil {
				k.T.Fatal(err)
			}
			if i == 4 {
				break // the versions are no longer mixed
			}
			if i > 1 {
				before := now
				see(other)
				for slot, at := range now {
					if before[slot] == k.Address(i) && at > k.Address(i) {
						k.T.Fatalf("slot %d goes from %s to %s, which is to be replaced", slot, before[slot], at)
					}
				}
			}
			k.Restart(i)
			see(other)
		}
		for slot, n := range moved {
			if n > 1 {
				k.T.Fatalf("slot %d moved %d times while versions were mixed, want once at most", slot, n)
			}
		}
	})
}

// TestLeavingLosesNothing lets a node leave while all send to entities: everything arrives,
// and what the router sends for itself is no dead letter.
func TestLeavingLosesNothing(t *testing.T) {
	var sent, got atomic.Int64
	kind := actor.NewKind("room", func(string) actor.Behavior[*wrapperspb.StringValue] {
		return actor.Func(func(*actor.Context[*wrapperspb.StringValue], *wrapperspb.StringValue) error {
			got.Add(1)
			return nil
		})()
	})
	clustertest.Run(t, 3, func(int) clusterd.Config {
		return clusterd.Config{Timing: engine.Fast(), Services: []clusterd.Service{sharding.Host(kind)}}
	}, func(k *clustertest.Kit) {
		send := func(nodes ...int) {
			for _, i := range nodes {
				room := fmt.Sprint("room", sent.Add(1)%1000)
				sharding.Ref(k.Node(i), kind, room).Tell(wrapperspb.String("hello"))
			}
			time.Sleep(2 * time.Millisecond)
		}
		for i := 1; i <= 3; i++ {
			k.Slow(i, i%3+1, 5*time.Millisecond)
		}
		for range 1000 {
			send(1, 2, 3)
		}
		left := make(chan error, 1)
		go func() { left <- k.Node(1).Close() }()
		for len(left) == 0 {
			send(2, 3)
		}
		if err := <-left; err != nil {
			k.T.Fatal(err)
		}
		time.Sleep(5 * time.Second)
		if got.Load() != sent.Load() {
			k.T.Errorf("%d messages arrived of %d", got.Load(), sent.Load())
		}
		for i := 2; i <= 3; i++ {
			n := k.Node(i)
			if lost, dropped := n.System().DeadLetters(), n.TransportStats().Undelivered; lost != (actor.DeadLetterCounts{}) || dropped != 0 {
				k.T.Errorf("node %d has the dead letters %+v, %d of them for other nodes", i, lost, dropped)
			}
		}
	})
}

// TestLeavingBesideOtherServices: a member without sharding does not answer a node that leaves.
// That waits a second for it, and not until it would have asked again.
func TestLeavingBesideOtherServices(t *testing.T) {
	kind := actor.NewKind("room", func(string) actor.Behavior[*wrapperspb.StringValue] {
		return actor.Func(func(*actor.Context[*wrapperspb.StringValue], *wrapperspb.StringValue) error { return nil })()
	})
	clustertest.Run(t, 3, func(i int) clusterd.Config {
		if i == 3 {
			return clusterd.Config{}
		}
		return clusterd.Config{Services: []clusterd.Service{sharding.Host(kind)}}
	}, func(k *clustertest.Kit) {
		k.Settle()
		began := time.Now()
		if err := k.Node(2).Close(); err != nil {
			k.T.Fatal(err)
		}
		if took := time.Since(began); took > 1500*time.Millisecond {
			k.T.Errorf("it took %v to leave, want little more than a second", took)
		}
	})
}

// idleRoom is a kind that does nothing.
var idleRoom = actor.NewKind("room", func(string) actor.Behavior[*wrapperspb.StringValue] {
	return actor.Func(func(*actor.Context[*wrapperspb.StringValue], *wrapperspb.StringValue) error { return nil })()
})

// mixedVersions runs f with three nodes of one version and a fourth of another.
func mixedVersions(t *testing.T, f func(k *clustertest.Kit), opts ...sharding.Option) {
	clustertest.Run(t, 3, func(i int) clusterd.Config {
		return clusterd.Config{Version: fmt.Sprint(i / 4), Services: []clusterd.Service{sharding.Host(idleRoom, opts...)}}
	}, func(k *clustertest.Kit) {
		k.Add()
		time.Sleep(5 * time.Second)
		f(k)
	})
}

// TestRollThatStalls: versions that stay mixed for ten minutes get even shares, also in a
// cluster that is not busy.
func TestRollThatStalls(t *testing.T) {
	mixedVersions(t, func(k *clustertest.Kit) {
		if err := k.Node(3).Close(); err != nil {
			k.T.Fatal(err)
		}
		held := func() int { return sharding.Stats(k.Node(4)).Kinds[0].Slots }
		time.Sleep(9 * time.Minute)
		if got := held(); got != slots.Count/2 {
			k.T.Errorf("during the roll the new node has %d slots, want half of all", got)
		}
		time.Sleep(70 * time.Second)
		if got := held(); got > slots.Count/3+1 {
			k.T.Errorf("after ten minutes the new node has %d slots, want a third of all", got)
		}
	})
}

// roomHomes is where each slot is, as the first node knows.
func roomHomes(k *clustertest.Kit) [][]slots.Node {
	list := make([][]slots.Node, slots.Count)
	for slot := range list {
		list[slot] = []slots.Node{slots.Node(sharding.LocateSlot(k.Node(1), "room", uint16(slot)).Address)}
	}
	return list
}

// TestPreviewInARoll: a dry run says what then happens, also while versions are mixed and
// with numbered entities.
func TestPreviewInARoll(t *testing.T) {
	mixedVersions(t, func(k *clustertest.Kit) {
		check := func(c sharding.Change, do func()) {
			before, dry := roomHomes(k), sharding.Preview(k.Node(1), "room", c)
			do()
			time.Sleep(5 * time.Second)
			if real := slotplan.Movements(before, roomHomes(k)); !slices.Equal(dry, real) {
				k.T.Errorf("%+v: the dry run has %v, want %v", c, dry, real)
			}
		}
		check(sharding.Change{Leave: []string{k.Address(3)}}, func() { _ = k.Node(3).Close() })
		check(sharding.Change{Join: []slots.Member{{Node: "n5:1"}}}, func() { k.Add() })
	}, sharding.Always(sharding.Numbered(16)...))
}

// TestLastHostIsGone: when the only host of a kind has left or crashed, its entities have no
// home, and who asks one is told that nobody hosts it.
func TestLastHostIsGone(t *testing.T) {
	for _, crash := range []bool{false, true} {
		clustertest.Run(t, 3, func(i int) clusterd.Config {
			if i < 3 {
				return clusterd.Config{Timing: engine.Fast(), Services: []clusterd.Service{sharding.Proxy()}}
			}
			return clusterd.Config{Timing: engine.Fast(), Services: []clusterd.Service{sharding.Host(idleRoom)}}
		}, func(k *clustertest.Kit) {
			k.Eventually("there is a home", func() bool { return sharding.Home(k.Node(1), "room", "go") != "" })
			if !crash {
				_ = k.Node(3).Close()
			}
			k.Kill(3)
			k.Settle()
			if home := sharding.Home(k.Node(1), "room", "go"); home != "" {
				k.T.Errorf("crash %t: the home is %s, want none", crash, home)
			}
			ctx, cancel := context.WithTimeout(k.T.Context(), 20*time.Second)
			defer cancel()
			_, err := actor.Ask[*wrapperspb.StringValue](ctx, sharding.Ref(k.Node(1), idleRoom, "go").With(wrapperspb.String("hello")))
			if !errors.Is(err, sharding.ErrNobody) {
				k.T.Errorf("crash %t: got %v, want %v", crash, err, sharding.ErrNobody)
			}
		})
	}
}
