package durable_test

import (
	"errors"
	"fmt"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"google.golang.org/protobuf/types/known/wrapperspb"

	"github.com/pando-go/pando/actor"
	"github.com/pando-go/pando/clusterd"
	"github.com/pando-go/pando/clusterd/clustertest"
	"github.com/pando-go/pando/clusterd/internal/testsupport/faultydisk"
	"github.com/pando-go/pando/clusterd/internal/testsupport/longtest"
	"github.com/pando-go/pando/clusterd/sharding"
	"github.com/pando-go/pando/clusterd/sharding/durable"
	"github.com/pando-go/pando/clusterd/sharding/durable/durabletest"
	"github.com/pando-go/pando/clusterd/slots"
	"github.com/pando-go/pando/clusterd/store"
)

const writeTime = 20 * time.Millisecond

// onSlowDisk runs f on one node with 16 shards, whose disk takes writeTime.
func onSlowDisk(t *testing.T, f func(k *clustertest.Kit), kinds ...durable.AnyKind) {
	clustertest.Run(t, 1, func(int) clusterd.Config {
		disk := faultydisk.New(new(store.Memory))
		disk.Inject(faultydisk.Fault{Kind: faultydisk.SlowToWrite, Until: time.Now().Add(time.Hour), Delay: writeTime})
		return clusterd.Config{Services: []clusterd.Service{
			durable.Host(durable.Config{Shards: 16, Replicas: 1, Store: disk}, kinds...),
		}}
	}, func(k *clustertest.Kit) {
		settled(k, 1, 1)
		time.Sleep(time.Second)
		f(k)
	})
}

// setTimers sets n timers, whose message is 0. Each counts as a change does.
func setTimers(c *durable.Context, n int64, due time.Time) error {
	for i := range n {
		if err := c.At(due, fmt.Sprint(i), wrapperspb.Int64(0)); err != nil {
			return err
		}
	}
	return nil
}

// writers makes as many changes as a message says, and counts them.
func writers(changes *atomic.Int64) durable.Kind[*wrapperspb.Int64Value] {
	return script{receive: func(c *durable.Context, _ *int64, m int64) error {
		changes.Add(m)
		return setTimers(c, m, time.Now().Add(time.Hour))
	}}.kind("writer")
}

// TestBurstOverAllShards: a node takes up its budget, and each shard at most its share on top.
func TestBurstOverAllShards(t *testing.T) {
	var changes atomic.Int64
	kind := writers(&changes)
	onSlowDisk(t, func(k *clustertest.Kit) {
		for i := range 1000 {
			durable.Ref(k.Node(1), kind, fmt.Sprint(i)).Tell(wrapperspb.Int64(20))
		}
		if synctest.Wait(); changes.Load() < 7000 || changes.Load() > 16_000 {
			k.T.Errorf("%d changes are in flight, want 7000 to 16000", changes.Load())
		}
		if time.Sleep(20 * writeTime); changes.Load() != 20_000 {
			k.T.Errorf("got %d changes, want all 20000", changes.Load())
		}
	}, kind)
}

// TestBurstOnOneShard: it may use the node's budget, which stops no other shard and refuses nothing.
func TestBurstOnOneShard(t *testing.T) {
	var changes atomic.Int64
	kind := writers(&changes)
	onSlowDisk(t, func(k *clustertest.Kit) {
		tell := func(id string, times int, m int64) (inFlight int64) {
			changes.Store(0)
			for range times {
				durable.Ref(k.Node(1), kind, id).Tell(wrapperspb.Int64(m))
			}
			synctest.Wait()
			return changes.Load()
		}
		if got := tell("hot", 500, 20); got < 7000 || got > 8200 {
			k.T.Errorf("%d changes of one shard are in flight, want 7000 to 8200", got)
		}
		if got := tell("other", 5, 20); got != 100 {
			k.T.Errorf("another shard has made %d changes, want all 100", got)
		}
		tell("hot", 17_000, 0) // more than a backlog
		time.Sleep(time.Second)
		if lost := k.Node(1).System().DeadLetters(); lost != (actor.DeadLetterCounts{}) {
			k.T.Errorf("got the dead letters %+v", lost)
		}
	}, kind)
}

// TestBacklogDoesNotStarveTimers: a timer fires while its shard stays busy.
func TestBacklogDoesNotStarveTimers(t *testing.T) {
	var changes, before atomic.Int64
	kind := writers(&changes)
	clock := script{receive: func(c *durable.Context, _ *int64, m int64) error {
		before.Store(changes.Load())
		return setTimers(c, m, time.Now().Add(time.Second+writeTime/2))
	}}.kind("clock")
	onSlowDisk(t, func(k *clustertest.Kit) {
		durable.Ref(k.Node(1), clock, "x").Tell(wrapperspb.Int64(1))
		time.Sleep(time.Second)
		for range 1500 {
			durable.Ref(k.Node(1), kind, "x").Tell(wrapperspb.Int64(20))
		}
		if time.Sleep(time.Second); before.Load() == 0 || before.Load() > 20_000 {
			k.T.Errorf("the timer fired after %d of 30000 changes, want 1 to 20000", before.Load())
		}
	}, kind, clock)
}

// TestDueTimersDoNotStarveMessages: an ask does not wait for all due timers of other entities.
func TestDueTimersDoNotStarveMessages(t *testing.T) {
	var count atomic.Int64
	kind := script{receive: func(c *durable.Context, _ *int64, m int64) error {
		if c.Reply(wrapperspb.Int64(count.Load())); m == 0 {
			count.Add(1)
			time.Sleep(time.Millisecond)
		}
		return setTimers(c, m, time.Now().Add(time.Second))
	}}.kind("slow")
	durabletest.Run(t, func(k *durabletest.Kit) {
		kind.Ref(k.System(), "x").Tell(wrapperspb.Int64(1000))
		time.Sleep(1050 * time.Millisecond)
		if fired, err := askKit(k, kind, "y", -1); err != nil || fired > 300 {
			k.Errorf("the ask came after %d timers, %v; want at most 300", fired, err)
		}
		if fired, err := askKit(k, kind, "x", -1); err != nil || fired != 1000 {
			k.Errorf("%d timers have fired, %v; want 1000", fired, err)
		}
	}, kind)
}

// fanOut sends to as many entities as a message says. Their kind and the start of their ids depend
// on that number.
func fanOut(to func(n int64) (kind, prefix string)) durable.Kind[*wrapperspb.Int64Value] {
	return script{receive: func(c *durable.Context, _ *int64, n int64) error {
		kind, prefix := to(n)
		for i := range n {
			if err := c.Send(actor.EntityRef[any](c.System(), kind, fmt.Sprint(prefix, i)), wrapperspb.Int64(1)); err != nil {
				return err
			}
		}
		return nil
	}}.kind("fanout")
}

// TestFanOutHasAWindow: answers open it again.
func TestFanOutHasAWindow(t *testing.T) {
	var taken atomic.Int64
	source := fanOut(func(int64) (string, string) { return "writer", "" })
	onSlowDisk(t, func(k *clustertest.Kit) {
		durable.Ref(k.Node(1), source, "x").Tell(wrapperspb.Int64(2500))
		// The commit may have to wait for a write that the node has just begun.
		for began := time.Now(); taken.Load() == 0 && time.Since(began) < 3*writeTime; {
			time.Sleep(time.Millisecond)
		}
		if synctest.Wait(); taken.Load() < 1500 || taken.Load() > 2000 {
			k.T.Errorf("%d sends are in flight, want 1500 to 2000", taken.Load())
		}
		if time.Sleep(5 * writeTime); taken.Load() != 2500 {
			k.T.Errorf("%d sends were taken, want all 2500", taken.Load())
		}
	}, source, writers(&taken))
}

// silentActor counts its messages, and never answers.
type silentActor struct{ got *atomic.Int64 }

func (m silentActor) Receive(c *actor.Context[any], _ any) error {
	m.got.Add(1)
	c.Replier()
	return nil
}

// TestWindowOpensWithoutAnswers: silent receivers hold it for one period.
func TestWindowOpensWithoutAnswers(t *testing.T) {
	var got atomic.Int64
	source := fanOut(func(int64) (string, string) { return "silent", "" })
	durabletest.Run(t, func(k *durabletest.Kit) {
		k.Host(actor.NewKind("silent", func(string) actor.Behavior[any] { return silentActor{&got} }))
		source.Ref(k.System(), "x").Tell(wrapperspb.Int64(2500))
		if k.Advance(time.Second); got.Load() < 1500 || got.Load() > 2000 {
			k.Errorf("%d sends are in flight, want 1500 to 2000", got.Load())
		}
		if k.Advance(2 * time.Second); got.Load() != 2500 {
			k.Errorf("%d sends have arrived, want all 2500", got.Load())
		}
	}, source)
}

// TestSendsToALostShardDelayNoOthers: more than two windows of them wait.
func TestSendsToALostShardDelayNoOthers(t *testing.T) {
	var taken atomic.Int64
	tags := map[string]string{} // by node: the start of ids that it runs
	prefixes := map[int64]string{}
	source := fanOut(func(n int64) (string, string) { return "writer", prefixes[n] })
	clustertest.Run(t, 3, func(int) clusterd.Config {
		return clusterd.Config{Services: []clusterd.Service{
			durable.Host(durable.Config{Shards: 4, Replicas: 1, Expect: 3}, source, writers(&taken)),
		}}
	}, func(k *clustertest.Kit) {
		settled(k, 1, 1, 2, 3)
		for i := 0; len(tags) < 3 && i < slots.Count; i++ {
			tag := fmt.Sprint("{", i, "}")
			tags[sharding.Home(k.Node(1), "writer", tag)] = tag
		}
		prefixes[4000], prefixes[1] = tags[k.Address(3)], tags[k.Address(2)]
		k.Kill(3)
		k.Settle()
		for _, n := range []int64{4000, 1} {
			durable.Ref(k.Node(1), source, tags[k.Address(1)]).Tell(wrapperspb.Int64(n))
			time.Sleep(100 * time.Millisecond)
		}
		if taken.Load() != 1 {
			k.T.Errorf("%d sends were taken, want the one for a shard that runs", taken.Load())
		}
	})
}

// An entity that handles 100 calls per second gets 200 per second for 5 s, and then fewer.
func TestRecoveryFromOverload(t *testing.T) {
	longtest.Only(t)
	for name, c := range map[string]struct{ maxQueue, then, percent int }{"recovery": {0, 80, 95}, "steady": {0, 125, 70}, "MaxQueue": {50, 125, 70}} {
		t.Run(name, func(t *testing.T) {
			kind := sleeper.kind("sleeper")
			kind.MaxQueue = c.maxQueue
			runLogged(t, 3, func(k *clustertest.Kit, log *warningLog) {
				var callers sync.WaitGroup
				offer := func(rate, seconds int) *atomic.Int64 {
					answered := new(atomic.Int64)
					for i := range rate * seconds {
						ref := durable.Ref(k.Node(i%3+1), kind, "a")
						callers.Go(func() {
							if _, err := askNumber(ref, 10, time.Second); err == nil {
								answered.Add(1)
							}
						})
						time.Sleep(time.Second / time.Duration(rate))
					}
					return answered
				}
				_, after := offer(200, 5), offer(c.then, 20)
				callers.Wait()
				percent := 100 * int(after.Load()) / (20 * c.then)
				if k.T.Logf("%d%% answered in time", percent); percent < c.percent {
					k.T.Errorf("want at least %d%%", c.percent)
				}
				log.wantOne(k.T, "overloaded entities", "kind=sleeper")
				if s, err := durable.StatusOf(k.Node(primaryOfFirstShard(k))); (s.DroppedAsks > 0) != (c.maxQueue == 0) || s.Refused == 0 {
					k.T.Errorf("got %d dropped and %d refused, %v", s.DroppedAsks, s.Refused, err)
				}
			}, oneShard(3, kind))
		})
	}
}

func TestMaxQueueRefusesCallsButNoDurableSends(t *testing.T) {
	kind := sleeper.kind("sleeper")
	kind.MaxQueue = 5
	source := fanOut(func(int64) (string, string) { return kind.Name, "" })
	durabletest.Run(t, func(k *durabletest.Kit) {
		ref := kind.Ref(k.System(), "a")
		for range 2 { // the second round finds all the room free again
			for range 1 + kind.MaxQueue + 1 {
				ref.Tell(wrapperspb.Int64(1000))
				k.Settle()
			}
			if _, err := askNumber(ref, 1, time.Millisecond); !errors.Is(err, durable.ErrFull) {
				k.Errorf("got %v, want ErrFull", err)
			}
			source.Ref(k.System(), "s").Tell(wrapperspb.Int64(20))
			k.Advance(time.Minute)
		}
		if count, err := askKit(k, kind, "a", 0); count != 12 || len(k.DeadLetters()) != 2 {
			k.Errorf("got %d tells, %v and %d dead letters; want 12 and 2", count, err, len(k.DeadLetters()))
		}
		for i := range 20 {
			if count, err := askKit(k, kind, fmt.Sprint(i), 0); count != 2 {
				k.Errorf("entity %d got %d sends, %v; want 2", i, count, err)
			}
		}
	}, kind, source)
}

func TestRefSendWaitsForMaxQueue(t *testing.T) {
	kind := sleeper.kind("sleeper")
	kind.MaxQueue = 5
	durabletest.Run(t, func(k *durabletest.Kit) {
		began := time.Now()
		for range 20 {
			if err := kind.Ref(k.System(), "a").Send(k.Context(), wrapperspb.Int64(1000)); err != nil {
				k.Fatal(err)
			}
		}
		waited := time.Since(began)
		k.Advance(time.Minute)
		if count, err := askKit(k, kind, "a", 0); count != 20 || waited < 14*time.Second {
			k.Errorf("got %d messages, %v after a wait of %v; want 20 after at least 14 s", count, err, waited)
		}
	}, kind)
}

func TestGrowingQueueIsLogged(t *testing.T) {
	kind := sleeper.kind("sleeper")
	runLogged(t, 1, func(k *clustertest.Kit, log *warningLog) {
		tell := func(n int, gap time.Duration) {
			for range n {
				durable.Ref(k.Node(1), kind, "hot").Tell(wrapperspb.Int64(100))
				time.Sleep(gap)
			}
			time.Sleep(time.Minute)
		}
		time.Sleep(time.Millisecond) // between two samples
		if tell(300, 0); len(log.with("growing")) > 0 {
			k.T.Error("a single burst was logged")
		}
		tell(600, 25*time.Millisecond)
		log.wantOne(k.T, "keeps growing", "kind=sleeper", "id=hot")
	}, oneShard(1, kind))
}
