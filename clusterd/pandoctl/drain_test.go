package main

import (
	"context"
	"fmt"
	"io"
	"log/slog"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"google.golang.org/protobuf/types/known/wrapperspb"

	"github.com/pando-go/pando/clusterd"
	"github.com/pando-go/pando/clusterd/admin"
	"github.com/pando-go/pando/clusterd/entity"
	"github.com/pando-go/pando/clusterd/internal/backend/raft/layout"
	"github.com/pando-go/pando/clusterd/internal/operations/inspect/adminapi"
	"github.com/pando-go/pando/clusterd/ring"
	"github.com/pando-go/pando/clusterd/sharding/durable"
	"github.com/pando-go/pando/clusterd/store"
)

const (
	fleetShards = 8
	// copyTime is how long a copy of one shard takes. It exceeds LeaveTimeout.
	copyTime = 12 * time.Second
)

var (
	tallies   = entity.Define[int]("tally")
	bumpTally = entity.NewMethod[entity.None, int](tallies, "bump")
)

func talliesOn(s store.Store) clusterd.Service {
	return hostTallies(durable.Config{Store: s, Rebuild: time.Hour})
}

// slowCopies is a store whose views take copyTime to read.
type slowCopies struct{ store.Memory }

func (s *slowCopies) ViewOf(store.Store) (store.View, error) {
	view, err := store.OpenView(&s.Memory)
	return slowView{view, time.Now().Add(copyTime)}, err
}

type slowView struct {
	store.View
	readyAt time.Time
}

func (v slowView) Range(from, to []byte, f func(key, value []byte) error) error {
	time.Sleep(time.Until(v.readyAt))
	return v.View.Range(from, to, f)
}

// fleet is a cluster whose machines come and go.
type fleet struct {
	*terminal
	servers []io.Closer

	mu    sync.Mutex
	disks map[int]*slowCopies // by node, until they are deleted
}

func runFleet(t *testing.T, n int, service func(store.Store) clusterd.Service, test func(*fleet)) {
	f := &fleet{disks: map[int]*slowCopies{}}
	runWith(t, n, func(i int) clusterd.Config {
		f.mu.Lock()
		defer f.mu.Unlock()
		if f.disks[i] == nil {
			f.disks[i] = &slowCopies{Fault: f.awaitCheck}
		}
		cfg := clusterd.Config{Services: []clusterd.Service{service(f.disks[i])}, Logger: slog.New(slog.DiscardHandler)}
		if i > n {
			cfg.Seeds = []string{f.Address(3), f.Address(i - 1)}
		}
		return cfg
	}, nil, func(c *terminal) {
		f.terminal = c
		defer func() {
			for i := 1; i <= c.Len(); i++ {
				c.Kill(i)
			}
			for _, s := range f.servers {
				s.Close()
			}
			time.Sleep(copyTime) // a stopping node cannot interrupt a read
		}()
		time.Sleep(3 * copyTime)
		test(f)
	})
}

func (f *fleet) add() int {
	i := f.Add()
	f.servers = append(f.servers, f.serve(i, admin.Config{}))
	return i
}

// restart starts a stopped node, whose admin service then answers only relayed requests.
func (f *fleet) restart(i int) {
	f.Restart(i)
	if _, err := admin.New(f.Node(i), admin.Config{Token: token}); err != nil {
		f.T.Fatal(err)
	}
}

// remove drains node i through the admin service of node via, and deletes its disk immediately.
func (f *fleet) remove(i, via int) {
	f.T.Helper()
	f.want(0, "its data is on other nodes", "drain", f.Address(i), "-admin", f.Address(via))
	f.deleteDisk(i)
}

func (f *fleet) deleteDisk(i int) {
	f.mu.Lock()
	defer f.mu.Unlock()
	delete(f.disks, i)
}

// interruptDrain drains a node for a while, and expects a text in the output.
func (f *fleet) interruptDrain(i int, after time.Duration, want string) {
	f.T.Helper()
	ctx, cancel := context.WithCancel(f.T.Context())
	defer time.AfterFunc(after, cancel).Stop()
	if code, errs := f.do(ctx, io.Discard, "drain", f.Address(i)); code != 1 || !strings.Contains(errs, want) || !strings.Contains(errs, "keeps running") {
		f.T.Errorf("got code %d and %q, want 1 and %q", code, errs, want)
	}
}

func TestDrainNamesTheDrainThatItWaitsFor(t *testing.T) {
	runFleet(t, 4, talliesOn, func(f *fleet) {
		f.interruptDrain(3, 3*time.Second, "left to copy")
		var out strings.Builder
		if code, _ := f.do(f.T.Context(), &out, "status"); code != 0 || !strings.Contains(out.String(), "it is being drained") {
			f.T.Errorf("status: got code %d and %s, want 0 and the drain", code, &out)
		}
		f.interruptDrain(4, 5*time.Second, "2 nodes would remain for 3 replicas while another drain lasts, of n3:1")
	})
}

func (f *fleet) awaitPrimaryOn(i int) {
	f.T.Helper()
	for end := time.Now().Add(3 * time.Minute); !slices.ContainsFunc(f.shards(), func(s adminapi.Shard) bool { return s.Primary == f.Address(i) }); time.Sleep(time.Second) {
		if time.Now().After(end) {
			f.T.Fatalf("node %d serves no shard", i)
		}
	}
}

// awaitCheck delays a write while checkCopies reads the disks.
func (f *fleet) awaitCheck([]store.Op, bool) error {
	f.mu.Lock()
	defer f.mu.Unlock()
	return nil
}

// checkCopies counts the replicas that nodes would load from the remaining disks. No write begins meanwhile, because
// a move takes no virtual time: the count could miss a replica on its new disk, and then on its old one.
func (f *fleet) checkCopies() {
	f.mu.Lock()
	defer f.mu.Unlock()
	copies := make([]int, fleetShards)
	for _, d := range f.disks {
		contents, err := layout.Open(d.Copy())
		if err != nil {
			f.T.Error(err)
			return
		}
		for _, s := range contents.Stored {
			if s.Snapshot.Index > 0 {
				copies[s.Shard]++
			}
		}
	}
	if slices.Min(copies) < 3 {
		f.T.Errorf("got %v complete copies of the shards, want at least 3 of each", copies)
	}
}

// load makes calls and checks the copies until stop is called.
func (f *fleet) load(caller *atomic.Pointer[clusterd.Node]) (stop func()) {
	const entities = 32
	var stopped atomic.Bool
	var running sync.WaitGroup
	running.Go(func() {
		for i := 0; !stopped.Load() && !f.T.Failed(); i++ {
			got, err := bumpTally.Call(f.T.Context(), caller.Load(), fmt.Sprint(i%entities), entity.None{})
			if want := i/entities + 1; got != want || err != nil {
				f.T.Errorf("call %d: got %d, %v; want %d", i, got, err, want)
			}
			f.checkCopies()
			time.Sleep(200 * time.Millisecond)
		}
	})
	return func() { stopped.Store(true); running.Wait() }
}

func TestDrainShrinksAndReplacesACluster(t *testing.T) {
	t.Parallel()
	runFleet(t, 5, talliesOn, func(f *fleet) {
		var caller atomic.Pointer[clusterd.Node]
		caller.Store(f.Node(3))
		defer f.load(&caller)()

		f.says(true, "would do: n5:1 copies", "drain n5:1 -dry-run")
		f.want(0, "are left to copy", "drain", "n5:1")
		f.restart(5)
		f.awaitPrimaryOn(5)

		f.interruptDrain(5, copyTime/2, "are left to copy")
		f.remove(5, 1)
		f.remove(4, 4)
		for old := 1; old <= 3; old++ { // each is the coordinator in turn
			added := f.add()
			f.remove(old, 3)
			caller.Store(f.Node(added))
		}
		time.Sleep(10 * time.Second) // the load calls every entity again
		f.must("status", "-admin", "n8:1")
	})
}

func TestDrainedNodeThatStaysTakesReplicasAgain(t *testing.T) {
	t.Parallel()
	runFleet(t, 4, talliesOn, func(f *fleet) {
		f.says(true, "stop n4:1 within", "drain n4:1 -no-leave")
		time.Sleep(time.Minute)
		f.says(false, `"n4:1"`, "shards -o json")
		f.awaitPrimaryOn(4)
	})
}

func TestConcurrentDrains(t *testing.T) {
	t.Parallel()
	runFleet(t, 5, talliesOn, func(f *fleet) {
		var drains sync.WaitGroup
		for i := 1; i <= 2; i++ {
			drains.Go(func() { f.remove(i, 3); f.checkCopies() })
		}
		drains.Wait()
	})
}

func TestDrainEndsTheWaitForMissingReplicas(t *testing.T) {
	t.Parallel()
	runFleet(t, 5, talliesOn, func(f *fleet) {
		f.Kill(5)
		f.deleteDisk(5)
		f.remove(4, 1)
		f.checkCopies()
	})
}

// A script deletes the disk when drain succeeds, so a drain that has begun never becomes a plain leave.
func TestDrainWaitsWhenItsTargetCrashes(t *testing.T) {
	t.Parallel()
	runFleet(t, 4, talliesOn, func(f *fleet) {
		f.interruptDrain(4, 3*time.Second, "are left to copy")
		f.Kill(3)
		f.interruptDrain(4, 40*time.Second, "no other node can take")
		f.restart(3)
		f.remove(4, 1)
		f.checkCopies()
	})
}

func TestStopsDuringADrain(t *testing.T) {
	runFleet(t, 4, talliesOn, func(f *fleet) {
		f.interruptDrain(4, 3*time.Second, "are left to copy")
		f.must("leave", "n3:1")
		f.checkCopies()
		<-f.Node(3).Done()
		f.restart(3)
		f.Settle()
		time.AfterFunc(2*time.Second, func() { _ = f.Node(4).Close() })
		f.want(1, "n4:1", "drain", "n4:1")
		f.checkCopies()
	})
}

func TestDrainWithoutASpareNodeFails(t *testing.T) {
	runFleet(t, 3, talliesOn, func(f *fleet) {
		const want = "no other node can take them, since 2 nodes would remain for 3 replicas; add a node first, or use leave"
		f.want(1, want, "drain", "n3:1", "-dry-run")
		f.want(1, want, "drain", "n3:1", "-no-leave")
		f.want(1, want, "drain", "n3:1")
		time.Sleep(10 * time.Second)
		f.says(false, "drained", "status")
		if got := len(f.Up(1)); got != 3 {
			f.T.Errorf("got %d members, want 3", got)
		}
	})
}

func TestDrainCopiesRingRanges(t *testing.T) {
	t.Parallel()
	service := func(s store.Store) clusterd.Service {
		return ring.Host(ring.Config{Store: &s.(*slowCopies).Memory, Rebuild: time.Hour})
	}
	runFleet(t, 5, service, func(f *fleet) {
		const keys = 100
		words := ring.NewTable[*wrapperspb.StringValue]("words").At(f.Node(2))
		for i := range keys {
			if err := words.Put(f.T.Context(), fmt.Sprint(i), wrapperspb.String("a"), ring.All); err != nil {
				f.T.Fatal(err)
			}
		}
		f.Kill(5)
		f.remove(1, 2)
		for i := 2; i <= 4; i++ {
			if s, err := ring.StatusOf(f.Node(i)); err != nil || s.Ranges != 512 || s.Filling > 0 || s.Entries != keys {
				f.T.Errorf("node %d: got %+v, %v; want all ranges and %d keys", i, s, err, keys)
			}
		}
	})
}

func TestWaitingDrainDoesNotPreventRebuild(t *testing.T) {
	t.Parallel()
	quickRebuild := func(s store.Store) clusterd.Service {
		return durable.Host(durable.Config{Store: &s.(*slowCopies).Memory, Shards: fleetShards})
	}
	runFleet(t, 4, quickRebuild, func(f *fleet) {
		f.interruptDrain(4, 500*time.Millisecond, "are left to copy")
		f.Kill(3)
		f.deleteDisk(3)
		f.interruptDrain(4, time.Minute, "no other node can take")
		f.checkCopies()
	})
}

func TestFailedRequestEndsADrainWithAdvice(t *testing.T) {
	runFleet(t, 4, talliesOn, func(f *fleet) {
		time.AfterFunc(2500*time.Millisecond, func() { f.Kill(4) })
		f.want(1, "keep its directory, and repeat the command within 1m30s", "drain", "n4:1")
	})
}
