package durable_test

import (
	"errors"
	"fmt"
	"maps"
	"slices"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/types/known/wrapperspb"

	"github.com/pando-go/pando/actor"
	"github.com/pando-go/pando/clusterd"
	"github.com/pando-go/pando/clusterd/clustertest"
	"github.com/pando-go/pando/clusterd/engine"
	"github.com/pando-go/pando/clusterd/sharding"
	"github.com/pando-go/pando/clusterd/sharding/durable"
	"github.com/pando-go/pando/clusterd/sharding/durable/durabletest"
)

// roll notes who has started under which term.
type roll struct {
	mu     sync.Mutex
	terms  map[string][]string // by id
	refuse int                 // so many next starts
}

func (r *roll) of(id string) []string {
	r.mu.Lock()
	defer r.mu.Unlock()
	return r.terms[id]
}

// worker counts its starts and messages in its state.
type worker struct {
	r   *roll
	sum wrapperspb.Int64Value
}

func (w *worker) State() proto.Message { return &w.sum }

func (w *worker) Started(c *durable.Context) error {
	w.r.mu.Lock()
	defer w.r.mu.Unlock()
	if w.r.refuse > 0 {
		w.r.refuse--
		return errors.New("not now")
	}
	w.r.terms[c.ID()] = append(w.r.terms[c.ID()], sharding.Term(c))
	w.sum.Value++
	return nil
}

func (w *worker) Receive(c *durable.Context, m *wrapperspb.Int64Value) error {
	c.Reply(wrapperspb.Int64(w.sum.Value))
	return nil
}

// TestDurableSingletonRunsAgain: what always runs, and what is remembered, starts without a
// message, with the state that it had, after its node was killed and after all were. Each
// time the term is higher.
func TestDurableSingletonRunsAgain(t *testing.T) {
	d, r := new(disks), &roll{terms: map[string][]string{}, refuse: 5}
	kind := func(name string) durable.Kind[*wrapperspb.Int64Value] {
		return durable.NewKind(name, func(string) durable.Behavior[*wrapperspb.Int64Value] { return &worker{r: r} })
	}
	boss, hands := kind("boss"), kind("hand")
	boss.Always, hands.Remember = []string{"boss"}, true
	config := func(i int) clusterd.Config {
		cfg := durable.Config{Shards: 4, Store: d.of(i), Idle: time.Second}
		return clusterd.Config{Timing: engine.Fast(), Services: []clusterd.Service{durable.Host(cfg, boss, hands)}}
	}
	clustertest.Run(t, 3, config, func(k *clustertest.Kit) {
		k.Eventually("the boss runs", func() bool { return len(r.of("boss")) == 1 })
		for i := range 10 {
			ref := durable.Ref(k.Node(1), hands, fmt.Sprint("h", i))
			if n, err := durable.Ask[*wrapperspb.Int64Value](k.T.Context(), ref.With(wrapperspb.Int64(0)).Within(10*time.Second)); err != nil || n.Value != 1 {
				k.T.Errorf("h%d was started %v times, %v, want once", i, n, err)
			}
		}
		time.Sleep(10 * time.Second)
		if n := len(r.of("boss")); n != 1 {
			k.T.Errorf("an idle boss was started %d times", n)
		}
		for i := 1; i <= 3; i++ {
			k.Kill(i)
		}
		before := map[string]int{"boss": len(r.of("boss"))}
		for i := range 10 {
			before[fmt.Sprint("h", i)] = len(r.of(fmt.Sprint("h", i)))
		}
		for i := 1; i <= 3; i++ {
			k.Restart(i)
		}
		for id, n := range before {
			k.Eventually(id+" runs again", func() bool { return len(r.of(id)) > n })
			terms := r.of(id)
			for i := range terms[1:] {
				if terms[i] >= terms[i+1] {
					k.T.Errorf("%s started under %s, then under %s", id, terms[i], terms[i+1])
				}
			}
		}
	})
}

// TestDurableDaemons: of numbered entities that always run each of four nodes has its share, and
// of five when one has joined. That holds also where several of them are in one shard.
func TestDurableDaemons(t *testing.T) {
	for _, c := range []struct{ daemons, shards int }{{16, 128}, {16, 64}} {
		t.Run(fmt.Sprintf("%d in %d shards", c.daemons, c.shards), func(t *testing.T) {
			daemons := durable.NewKind("daemon", func(string) durable.Behavior[*wrapperspb.Int64Value] {
				return &worker{r: &roll{terms: map[string][]string{}}}
			})
			daemons.Always = sharding.Numbered(c.daemons)
			config := func(int) clusterd.Config {
				return clusterd.Config{Timing: engine.Fast(), Services: []clusterd.Service{durable.Host(durable.Config{Shards: c.shards}, daemons)}}
			}
			clustertest.Run(t, 4, config, func(k *clustertest.Kit) {
				awaitShares(k, daemons.Always)
				k.Add()
				awaitShares(k, daemons.Always)
			})
		})
	}
}

// awaitShares waits until all nodes run as many of some daemons, to within one.
func awaitShares(k *clustertest.Kit, ids []string) {
	var got []int
	defer func() { k.T.Log("daemons by node:", got) }()
	k.Eventually("the daemons are even", func() bool {
		by := map[string]int{}
		for _, id := range ids {
			by[sharding.Home(k.Node(1), "daemon", id)]++
		}
		got = slices.Sorted(maps.Values(by))
		return by[""] == 0 && len(got) == k.Len() && got[len(got)-1]-got[0] <= 1
	})
}

// TestTermGrowsWithoutAStore: a database that has seen the former terms must accept the new ones.
func TestTermGrowsWithoutAStore(t *testing.T) {
	r := &roll{terms: map[string][]string{}}
	boss := durable.NewKind("boss", func(string) durable.Behavior[*wrapperspb.Int64Value] { return &worker{r: r} })
	boss.Always = []string{"boss"}
	clustertest.Run(t, 1, func(int) clusterd.Config {
		return clusterd.Config{Services: []clusterd.Service{durable.Host(durable.Config{Shards: 1, Replicas: 1}, boss)}}
	}, func(k *clustertest.Kit) {
		time.Sleep(10 * time.Second)
		k.Restart(1)
		k.Eventually("the boss runs again", func() bool { return len(r.of("boss")) == 2 })
		if terms := r.of("boss"); terms[0] >= terms[1] {
			k.T.Errorf("started under %s, then under %s", terms[0], terms[1])
		}
	})
}

// TestDeletedIsNotRemembered: Remember is for entities that have a state. One that was deleted
// is not started again, where Started would bring it back with its next timer.
func TestDeletedIsNotRemembered(t *testing.T) {
	const tick, end = 1, 2
	kind := script{
		started: func(c *durable.Context, _ *int64) error { return c.After(time.Minute, "tick", wrapperspb.Int64(tick)) },
		receive: func(c *durable.Context, ticks *int64, m int64) error {
			if *ticks++; m == end {
				c.Delete()
			}
			return c.After(time.Minute, "tick", wrapperspb.Int64(tick))
		},
	}.kind("poller")
	kind.Remember = true
	durabletest.Run(t, func(k *durabletest.Kit) {
		kind.Ref(k.System(), "p").Tell(wrapperspb.Int64(tick))
		kind.Ref(k.System(), "p").Tell(wrapperspb.Int64(end))
		k.Advance(time.Hour)
		if ticks := new(wrapperspb.Int64Value); k.State(kind, "p", ticks) {
			k.Errorf("it is there again, and has counted %d ticks", ticks.Value)
		}
	}, kind)
}

// TestRememberKeepsOnlyEntitiesWithState: ids that were only read, or deleted, leave the memory.
func TestRememberKeepsOnlyEntitiesWithState(t *testing.T) {
	starts := map[string]int{}
	kind := script{
		started: func(c *durable.Context, _ *int64) error { starts[c.ID()]++; return nil },
		receive: func(c *durable.Context, sum *int64, m int64) error {
			if *sum += m; m < 0 {
				c.Delete()
			}
			return nil
		},
	}.kind("sum")
	kind.Remember = true
	durabletest.Run(t, func(k *durabletest.Kit) {
		tell := func(id string, list ...int64) {
			for _, m := range list {
				kind.Ref(k.System(), id).Tell(wrapperspb.Int64(m))
			}
		}
		tell("kept", 1)
		tell("read", 0)
		tell("deleted", 1, -1, 0)
		tell("made anew", 1, -1, 1)
		k.Advance(time.Hour)
		clear(starts)
		for _, id := range []string{"kept", "read", "deleted", "made anew"} {
			tell(id, 0)
		}
		if k.Settle(); fmt.Sprint(starts) != "map[deleted:1 read:1]" {
			k.Errorf("started anew after an hour: got %v, want those without a state", starts)
		}
	}, kind)
}

// TestStartedThatDeletes: an entity that finds at its start that it has expired is not
// started again and again, and the message that has started it is handled.
func TestStartedThatDeletes(t *testing.T) {
	for _, how := range []string{"on demand", "always", "remember"} {
		t.Run(how, func(t *testing.T) {
			starts := 0
			kind := script{
				started: func(c *durable.Context, _ *int64) error {
					if starts++; starts > 1000 {
						return errors.New("enough")
					}
					c.Delete()
					return nil
				},
				receive: func(c *durable.Context, sum *int64, m int64) error {
					*sum += m
					c.Reply(wrapperspb.Int64(*sum))
					return nil
				},
			}.kind("session")
			if kind.Remember = how == "remember"; how == "always" {
				kind.Always = []string{"s"}
			}
			durabletest.Run(t, func(k *durabletest.Kit) {
				for range 2 {
					if sum, err := askKit(k, kind, "s", 1); sum != 1 || err != nil {
						k.Errorf("got %d, %v, want 1", sum, err)
					}
					k.Restart()
					k.Advance(time.Minute)
				}
				if starts > 10 {
					k.Errorf("got %d starts, want a few", starts)
				}
			}, kind)
		})
	}
}

// TestFailingStartupWorkBacksOff: Started gives an entity that always runs a message, whose failure
// starts it again. That continues, with pauses.
func TestFailingStartupWorkBacksOff(t *testing.T) {
	work := wrapperspb.Int64(1)
	send := func(c *durable.Context) error { return c.Send(actor.EntityRef[any](c.System(), "job", "j"), work) }
	for name, begin := range map[string]func(*durable.Context) error{
		"timer":          func(c *durable.Context) error { return c.After(0, "work", work) },
		"replaced timer": func(c *durable.Context) error { c.Cancel("work"); return c.After(0, "work", work) },
		"send":           send,
		"two sends":      func(c *durable.Context) error { return errors.Join(send(c), send(c)) },
		"timer and send": func(c *durable.Context) error { return errors.Join(c.After(0, "work", work), send(c)) },
		"two timers": func(c *durable.Context) error {
			return errors.Join(c.After(0, "a", work), c.After(0, "b", work))
		},
	} {
		t.Run(name, func(t *testing.T) {
			least, most := int64(10), int64(30)
			switch name {
			case "timer": // after 0, 1, 3 and 7 s
				least, most = 4, 4
			case "two timers":
				least, most = 8, 8
			}
			var tries atomic.Int64
			job := script{
				started: func(c *durable.Context, _ *int64) error { return begin(c) },
				receive: func(*durable.Context, *int64, int64) error {
					if tries.Add(1) >= 1000 {
						return nil // else a loop without pauses would hang the test
					}
					return errors.New("no")
				},
			}.kind("job")
			job.Always = []string{"j"}
			durabletest.Run(t, func(k *durabletest.Kit) {
				k.Advance(10 * time.Second)
				if got := tries.Load(); got < least || got > most {
					k.Errorf("got %d tries in 10 s, want %d to %d", got, least, most)
				}
			}, job)
		})
	}
}

// TestFailingSendsOfOthersDoNotWait: there is no pause for messages that the entity's start has
// not caused, also if it sends itself one that succeeds.
func TestFailingSendsOfOthersDoNotWait(t *testing.T) {
	var failed atomic.Int64
	job := script{
		started: func(c *durable.Context, _ *int64) error {
			return c.Send(actor.EntityRef[any](c.System(), "job", "j"), wrapperspb.Int64(0))
		},
		receive: func(_ *durable.Context, _ *int64, m int64) error {
			if m == 0 {
				return nil
			}
			failed.Add(1)
			return errors.New("no")
		},
	}.kind("job")
	sender := script{started: func(c *durable.Context, _ *int64) (err error) {
		for range 50 {
			err = errors.Join(err, c.Send(job.Ref(c.System(), "j"), wrapperspb.Int64(1)))
		}
		return err
	}}.kind("sender")
	sender.Always = []string{"s"}
	durabletest.Run(t, func(k *durabletest.Kit) {
		if k.Advance(100 * time.Millisecond); failed.Load() != 50 {
			k.Errorf("got %d messages, want 50", failed.Load())
		}
	}, job, sender)
}

// TestFailingTimerDelaysNoOther: the pause is for the timer that has failed, and only if Started
// has chosen none.
func TestFailingTimerDelaysNoOther(t *testing.T) {
	for _, c := range []struct {
		after     time.Duration // for the one that fails
		bad, good int64         // at least, in half a second
	}{{0, 1, 50}, {100 * time.Millisecond, 5, 50}} {
		var bad, good atomic.Int64
		job := script{
			started: func(x *durable.Context, _ *int64) error {
				return errors.Join(x.After(c.after, "bad", wrapperspb.Int64(0)), x.After(0, "good", wrapperspb.Int64(1)))
			},
			receive: func(x *durable.Context, _ *int64, m int64) error {
				if m == 0 {
					bad.Add(1)
					return errors.New("no")
				}
				good.Add(1)
				return x.After(10*time.Millisecond, "good", wrapperspb.Int64(1))
			},
		}.kind("job")
		job.Always = []string{"j"}
		durabletest.Run(t, func(k *durabletest.Kit) {
			if k.Advance(500 * time.Millisecond); bad.Load() < c.bad || good.Load() < c.good {
				k.Errorf("got %d and %d messages, want %+v", bad.Load(), good.Load(), c)
			}
		}, job)
	}
}
