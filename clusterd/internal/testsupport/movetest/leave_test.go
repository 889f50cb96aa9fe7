package movetest

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/pando-go/pando/actor"
	"github.com/pando-go/pando/clusterd"
	"github.com/pando-go/pando/clusterd/clustertest"
	"github.com/pando-go/pando/clusterd/pubsub"
	"github.com/pando-go/pando/clusterd/sharding"
	"github.com/pando-go/pando/mailbox"
)

func (l *ledger) record(_ *actor.Context[note], m note) { l.receive(m) }

func (l *ledger) queueJobs(to actor.Ref[note], n, size int) {
	for range n {
		to.Tell(l.next("jobs", size))
	}
	time.Sleep(time.Millisecond)
}

// slowRelay passes each note on after a while.
func slowRelay(each time.Duration, to actor.Ref[note]) func(*actor.Context[note], note) {
	return func(_ *actor.Context[note], m note) { time.Sleep(each); to.Tell(m) }
}

func expectLeaveError(k *clustertest.Kit, err error, text string) {
	k.T.Helper()
	if err == nil || !strings.Contains(err.Error(), text) || errors.Is(err, context.DeadlineExceeded) {
		k.T.Errorf("got %v, want a leave that ends in time, with an error about %q", err, text)
	}
}

// The link needs 6.4 s, and the leave may take 10 s.
func TestLeaveOverAFullLink(t *testing.T) {
	l := newLedger()
	run(t, nil, func(k *clustertest.Kit) {
		sink := spawn(k, 1, 3, l.record)
		k.Slow(1, 3, far)
		l.queueJobs(sink, 64, chunk)
		byLeave(k, actor.Kind[note]{}, nil)
		l.check(k.T)
	})
}

// The link needs 20 s.
func TestLeaveReportsUnsentMessages(t *testing.T) {
	l := newLedger()
	run(t, nil, func(k *clustertest.Kit) {
		sink := spawn(k, 1, 3, l.record)
		k.Slow(1, 3, far)
		l.queueJobs(sink, 200, chunk)
		expectLeaveError(k, leave(k, 3), "unsent messages")
	})
}

func TestLeaveFinishesTheQueuesOfSpawnedActors(t *testing.T) {
	const ms = time.Millisecond
	for name, tt := range map[string]struct {
		jobs   int
		stages []time.Duration // from the last to the first
		fails  bool
	}{
		"one actor":          {100, []time.Duration{10 * ms}, false},
		"slower second":      {100, []time.Duration{40 * ms, 10 * ms}, false},
		"full pipeline":      {8, []time.Duration{300 * ms, 300 * ms, 300 * ms, 300 * ms, 300 * ms, 300 * ms}, false},
		"one job on its way": {1, []time.Duration{500 * ms, 500 * ms, 500 * ms, 500 * ms, 500 * ms, 500 * ms}, false},
		"too much":           {100, []time.Duration{200 * ms}, true},
		"too much later":     {100, []time.Duration{200 * ms, 10 * ms}, true},
	} {
		t.Run(name, func(t *testing.T) {
			l := newLedger()
			run(t, nil, func(k *clustertest.Kit) {
				to := spawn(k, 1, 3, l.record)
				for _, each := range tt.stages {
					to = spawn(k, 3, 3, slowRelay(each, to))
				}
				l.queueJobs(to, tt.jobs, 0)
				if tt.fails {
					expectLeaveError(k, leave(k, 3), "queued work")
					return
				}
				byLeave(k, actor.Kind[note]{}, nil)
				l.check(k.T)
			})
		})
	}
}

func TestLeaveFinishesBoundedAndPriorityMailboxes(t *testing.T) {
	l := newLedger()
	run(t, nil, func(k *clustertest.Kit) {
		sink := spawn(k, 1, 3, l.record)
		for i, box := range []mailbox.Producer{mailbox.Bounded(100, mailbox.DropNewest), mailbox.StablePriority(2, func(m any) int { return len(m.(note).Op) })} {
			worker, err := actor.Spawn(k.Node(3).System(), "", actor.Func(func(c *actor.Context[note], m note) error {
				slowRelay(20*time.Millisecond, sink)(c, m)
				return nil
			}), actor.WithMailbox(box))
			if err != nil {
				k.T.Fatal(err)
			}
			for range 100 {
				worker.Tell(l.next(fmt.Sprint(i), 0))
			}
		}
		byLeave(k, actor.Kind[note]{}, nil)
		l.check(k.T)
	})
}

func TestLeaveFinishesStashesAndAsks(t *testing.T) {
	l := newLedger()
	run(t, nil, func(k *clustertest.Kit) {
		sink, open := spawn(k, 1, 3, l.record), false
		gate := spawn(k, 3, 3, func(c *actor.Context[note], m note) {
			switch {
			case m.Op == "load":
				c.After(2*time.Second, note{Op: "open"})
			case m.Op == "open":
				open = true
				c.Unstash()
			case open:
				sink.Tell(m)
			default:
				_ = c.Stash()
			}
		})
		gate.Tell(note{Op: "load"})
		l.queueJobs(gate, 10, 0)
		proxy := spawn(k, 3, 1, func(c *actor.Context[note], _ note) {
			caller := c.Replier()
			query := func(context.Context) (int, error) { time.Sleep(3 * time.Second); return 1, nil }
			actor.Go(c, query, func(n int, _ error) note { caller.Reply(n); return c.None() })
		})
		var caller sync.WaitGroup
		defer caller.Wait()
		caller.Go(func() {
			if _, err := ask(proxy, ""); err != nil {
				k.T.Error(err)
			}
		})
		byLeave(k, actor.Kind[note]{}, nil)
		l.check(k.T)
	})
}

func TestBusyNodeLeavesQuickly(t *testing.T) {
	const work = 20 * time.Millisecond
	for name, load := range map[string]func(c *actor.Context[note], m note){
		"tickers": func(c *actor.Context[note], m note) {
			if time.Sleep(work); m.Op == "start" {
				c.Every(work/2, note{})
			}
		},
		"messages to self": func(c *actor.Context[note], _ note) { time.Sleep(work); c.Self().Tell(note{}) },
		"background work": func(c *actor.Context[note], _ note) {
			actor.Go(c, func(ctx context.Context) (int, error) { <-ctx.Done(); return 0, nil }, func(int, error) note { return c.None() })
		},
		"incoming tells": func(*actor.Context[note], note) { time.Sleep(work) },
	} {
		t.Run(name, func(t *testing.T) {
			run(t, nil, func(k *clustertest.Kit) {
				var stop atomic.Bool
				var senders sync.WaitGroup
				defer senders.Wait()
				defer stop.Store(true)
				for range 10 {
					to := spawn(k, 3, 1, load)
					to.Tell(note{Op: "start"})
					senders.Go(func() {
						for ; name == "incoming tells" && !stop.Load(); time.Sleep(work + time.Millisecond) {
							to.Tell(note{})
						}
					})
				}
				time.Sleep(time.Second)
				began := time.Now()
				if err := leave(k, 3); err != nil || time.Since(began) > time.Second {
					k.T.Errorf("the leave returned %v after %v, want nil within a second", err, time.Since(began))
				}
			})
		})
	}
}

func TestLeaveSucceedsWithMessagesForADeadPeer(t *testing.T) {
	run(t, nil, func(k *clustertest.Kit) {
		sink := spawn(k, 2, 3, func(*actor.Context[note], note) {})
		sink.Tell(note{})
		k.Kill(2)
		newLedger().queueJobs(sink, 10, chunk)
		byLeave(k, actor.Kind[note]{}, nil)
	})
}

// Entities that no node takes over pass their jobs through a child to an entity on the first node.
func TestEntitiesWithoutASuccessorFinishTheirQueues(t *testing.T) {
	shutDown := func(k *clustertest.Kit, nodes int) (err error) {
		err = k.Node(1).Shutdown(k.T.Context())
		for i := 1; i <= nodes; i++ {
			<-k.Node(i).Done()
			err = errors.Join(err, k.Node(i).Err())
		}
		return err
	}
	for name, tt := range map[string]struct {
		nodes int
		role  bool // only the last node hosts the workers
		stop  func(*clustertest.Kit, int) error
	}{
		"shutdown":    {3, false, shutDown},
		"last member": {1, false, leave},
		"last host":   {3, true, leave},
	} {
		for _, each := range []time.Duration{10 * time.Millisecond, time.Second} {
			t.Run(fmt.Sprint(name, " ", each), func(t *testing.T) {
				l := newLedger()
				results := things("results", func(_ *thing, _ *actor.Context[note], m note) { l.receive(m) })
				var sink string
				workers := actor.NewKind("worker", func(string) actor.Behavior[note] {
					return &delegator{each: each, to: func(sys *actor.System) actor.Ref[note] { return results.Ref(sys, sink) }}
				})
				clustertest.Run(t, tt.nodes, func(i int) clusterd.Config {
					cfg := clusterd.Config{Logger: slog.New(slog.DiscardHandler), Services: []clusterd.Service{sharding.Host(results)}}
					if !tt.role || i == tt.nodes {
						cfg.Services = append(cfg.Services, sharding.Host(workers))
					}
					return cfg
				}, func(k *clustertest.Kit) {
					time.Sleep(3 * time.Second)
					sink = idsOn(k, results, 1, 1)[0]
					l.queueJobs(sharding.Ref(k.Node(1), workers, idsOn(k, workers, tt.nodes, 1)[0]), 100, 0)
					err := tt.stop(k, tt.nodes)
					if each == time.Second {
						expectLeaveError(k, err, "queued work")
					} else if l.check(k.T); err != nil {
						k.T.Error(err)
					}
				})
			})
		}
	}
}

// delegator counts its jobs, and lets a child do them. It needs 5 ms for each.
type delegator struct {
	sharding.Movable[counter]
	each  time.Duration
	to    func(*actor.System) actor.Ref[note]
	child actor.Ref[note]
}

func (b *delegator) Started(c *actor.Context[note]) (err error) {
	relay := slowRelay(b.each, b.to(c.System()))
	b.child, err = actor.Spawn(c, "", actor.Func(func(c *actor.Context[note], m note) error { relay(c, m); return nil }))
	return err
}

func (b *delegator) Receive(c *actor.Context[note], m note) error {
	if m.Op == "get" {
		c.Reply(b.State.N)
		return nil
	}
	time.Sleep(5 * time.Millisecond)
	b.State.N++
	b.child.Tell(m)
	return nil
}

func TestChildrenOfAMovingEntityGetTheTimeThatTheyNeed(t *testing.T) {
	for name, tt := range map[string]struct {
		jobs  int
		leave bool
	}{"join": {200, false}, "leave": {65, true}, "leave without enough time": {200, true}} {
		t.Run(name, func(t *testing.T) {
			l := newLedger()
			var sink string
			kind := actor.NewKind("parent", func(string) actor.Behavior[note] {
				return &delegator{each: 100 * time.Millisecond, to: func(sys *actor.System) actor.Ref[note] {
					ref, _ := actor.ParseRef[note](sys, sink) // it comes from String
					return ref
				}}
			})
			run(t, hosting(kind), func(k *clustertest.Kit) {
				sink = spawn(k, 1, 1, l.record).String()
				ids := idsOn(k, kind, 3, 16)
				for _, id := range ids {
					for range tt.jobs {
						sharding.Ref(k.Node(1), kind, id).Tell(l.next(id, 0))
					}
				}
				expectAll(k, kind, ids, tt.jobs, "their jobs")
				switch {
				case !tt.leave:
					byJoin(k, kind, ids)
					time.Sleep(30 * time.Second)
					if l.check(k.T); countAt(k, 4, kind, ids) == 0 {
						k.T.Error("no entity has moved")
					}
				case tt.jobs < 100:
					byLeave(k, kind, ids)
					l.check(k.T)
				default:
					expectLeaveError(k, leave(k, 3), "children")
				}
				expectAll(k, kind, ids, tt.jobs, "their state")
			})
		})
	}
}

func TestListenEndsWhenItsNodeLeaves(t *testing.T) {
	run(t, nil, func(k *clustertest.Kit) {
		topic, leaver, publisher := pubsub.NewTopic[int64]("clock"), k.Node(3), k.Node(1)
		leaver.OnLeave(clusterd.AfterLeave, "database", func(context.Context) error { time.Sleep(3 * time.Second); return nil })
		ctx, cancel := context.WithCancel(k.T.Context())
		var others sync.WaitGroup
		defer others.Wait()
		defer cancel()
		messages, err := topic.Listen(ctx, leaver)
		if err != nil {
			k.T.Fatal(err)
		}
		start := time.Now()
		others.Go(func() {
			for ; ctx.Err() == nil; time.Sleep(10 * time.Millisecond) {
				_ = topic.Publish(publisher, int64(time.Since(start)))
			}
		})
		others.Go(func() { time.Sleep(time.Second); byLeave(k, actor.Kind[note]{}, nil) })
		var last time.Duration
		for sent, end := range messages {
			if err = end; err == nil {
				last = time.Duration(sent)
			}
		}
		if silence := time.Since(start) - last; silence > 20*time.Millisecond || !errors.Is(err, clusterd.ErrStopped) {
			k.T.Errorf("the loop ended with %v after %v of silence, want ErrStopped without any", err, silence)
		}
	})
}
