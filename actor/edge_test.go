package actor_test

import (
	"context"
	"fmt"
	"log/slog"
	"runtime"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	pa "github.com/asynkron/protoactor-go/actor"

	"github.com/pando-go/pando/actor"
	"github.com/pando-go/pando/mailbox"
)

func ignore[M any](*actor.Context[M], M) error { return nil }

// TestShortAskTimeoutsDoNotPostponeTimer: each ask is due before the clock may ring.
func TestShortAskTimeoutsDoNotPostponeTimer(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		sys := newSystem(t, actor.Config{Small: true})
		mute := spawn(t, sys, "", ignore[int])
		const limit, each = 500 * time.Microsecond, 256
		for range 100 {
			for range each {
				actor.AskFuture[int](t.Context(), mute.With(1).Within(limit))
			}
			time.Sleep(100 * time.Microsecond)
		}
		if got, want := actor.OpenAsks(sys), 16*each; got > want {
			t.Errorf("%d questions wait, want at most the %d of the last 1.6 ms", got, want)
		}
	})
}

// slowBox holds back the first who posts a system message after hold is set.
type slowBox struct {
	*mailbox.Box
	hold atomic.Bool
}

func (b *slowBox) PostSystemMessage(msg any) {
	if b.hold.Swap(false) {
		time.Sleep(time.Second)
	}
	b.Box.PostSystemMessage(msg)
}

// TestRequestRacingWithSystemClose has Close end the actor and the pool just before another's order comes.
func TestRequestRacingWithSystemClose(t *testing.T) {
	for name, end := range map[string]func(context.Context, actor.Ref[int]) error{
		"Stop":  func(ctx context.Context, r actor.Ref[int]) error { return actor.Stop(ctx, r) },
		"Close": func(ctx context.Context, r actor.Ref[int]) error { return r.System().Close(ctx) },
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				sys := newSystem(t, actor.Config{Small: true})
				box := &slowBox{Box: mailbox.Unbounded()().(*mailbox.Box)}
				props := actor.Props(actor.Func(ignore[int]), actor.WithMailbox(func() pa.Mailbox { return box }))
				pid := sys.Proto().Root.Copy().WithGuardian(pa.DefaultSupervisorStrategy()).Spawn(props)
				synctest.Wait()
				box.hold.Store(true)
				done := make(chan error)
				go func() { done <- end(soon(t), actor.RefOf[int](sys, pid)) }()
				synctest.Wait()
				if err := sys.Close(soon(t)); err != nil {
					t.Error(err)
				}
				if err := <-done; err != nil {
					t.Error(err)
				}
			})
		})
	}
}

// TestSpawnBelowProtoactorAfterClose: the parent lives on, since its system was adopted.
func TestSpawnBelowProtoactorAfterClose(t *testing.T) {
	ps := pa.NewActorSystem(pa.WithLoggerFactory(func(*pa.ActorSystem) *slog.Logger { return slog.New(slog.DiscardHandler) }))
	defer ps.Shutdown()
	sys, err := actor.Adopt(ps, actor.Config{})
	if err != nil {
		t.Fatal(err)
	}
	if err := sys.Close(t.Context()); err != nil {
		t.Fatal(err)
	}
	spawned := make(chan error)
	ps.Root.Spawn(pa.PropsFromFunc(func(c pa.Context) {
		if _, ok := c.Message().(*pa.Started); ok {
			_, err := c.SpawnNamed(actor.Props(actor.Func(ignore[int])), "late")
			spawned <- err
		}
	}))
	wantErr(t, <-spawned, actor.ErrStopped)
}

// TestGoexitOfSupervisorAfterPanic: a test's FailNow in a supervisor does that.
func TestGoexitOfSupervisorAfterPanic(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		sys := newSystem(t, actor.Config{Small: true})
		ref := spawn(t, sys, "", func(*actor.Context[int], int) error { panic(errBoom) },
			actor.WithSupervisor(actor.SupervisorFunc(func(actor.Fault) actor.Decision {
				runtime.Goexit()
				return actor.Resume()
			})))
		ref.Tell(1)
		if err := actor.Stop(soon(t), ref); err != nil {
			t.Error(err)
		}
	})
}

// TestForwardedAskEndsWithItsNode passes an ask on to an actor that never answers.
func TestForwardedAskEndsWithItsNode(t *testing.T) {
	for name, via := range map[string]func(*testing.T, actor.Ref[*word]) actor.Ref[*word]{
		"Forward": func(t *testing.T, to actor.Ref[*word]) actor.Ref[*word] {
			return spawn(t, to.System(), "", func(c *actor.Context[*word], _ *word) error { c.Forward(to); return nil })
		},
		"protoactor's Forward": func(t *testing.T, to actor.Ref[*word]) actor.Ref[*word] {
			return spawn(t, to.System(), "", func(c *actor.Context[*word], _ *word) error { c.Proto().Forward(to.PID()); return nil })
		},
		"Adapt": func(_ *testing.T, to actor.Ref[*word]) actor.Ref[*word] {
			return actor.Adapt(to, func(w *word) *word { return w })
		},
	} {
		t.Run(name, func(t *testing.T) {
			onNodes(t, func(t *testing.T, here, there *actor.System) {
				mute := abroad(t, here, spawn(t, there, "mute", ignore[*word]))
				f := actor.AskFuture[*word](soon(t), via(t, mute).With(&word{}))
				time.Sleep(time.Second)
				here.ServiceHandle().NodeRemoved(there.Address(), there.UID())
				_, err := f.Result()
				wantErr(t, err, actor.ErrNodeRemoved)
			})
		})
	}
}

// observer runs what it receives, and passes on the ends that it hears of.
type observer chan actor.Gone

type errand = func(*actor.Context[any])

func (o observer) Receive(c *actor.Context[any], m any) error { m.(errand)(c); return nil }

func (o observer) Terminated(_ *actor.Context[any], g actor.Gone) error { o <- g; return nil }

func observe(t *testing.T, sys *actor.System) (do func(errand), ends observer) {
	ends = make(observer, 8)
	ref := spawnB(t, sys, "observer", func() actor.Behavior[any] { return ends })
	return func(f errand) { ref.Tell(f); time.Sleep(time.Second) }, ends
}

// TestWatchOfSuccessorByName: the end of the first of a name is told when the second is watched.
func TestWatchOfSuccessorByName(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		sys := newSystem(t, actor.Config{Small: true})
		do, ends := observe(t, sys)
		byName := abroad(t, sys, spawn(t, sys, "a", ignore[int]))
		do(func(c *actor.Context[any]) { c.Watch(byName) })
		do(func(c *actor.Context[any]) {
			wantErr(t, actor.Stop(t.Context(), byName), nil)
			c.Unwatch(byName)
			spawn(t, sys, "a", ignore[int])
			c.Watch(byName)
		})
		if len(ends) != 0 {
			t.Fatal("Terminated for an actor that lives")
		}
		wantErr(t, actor.Stop(t.Context(), byName), nil)
		synctest.Wait()
		if len(ends) != 1 || (<-ends).PID != byName.PID() {
			t.Error("no Terminated with the PID that was watched")
		}
	})
}

// TestWatchOfEarlierIncarnation watches a child and its namesake from before the node's restart.
func TestWatchOfEarlierIncarnation(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		sys := newSystem(t, actor.Config{Small: true, Address: "here:1", UID: 2})
		do, ends := observe(t, sys)
		do(func(c *actor.Context[any]) {
			child := spawn(t, c, "a", ignore[int])
			old, err := actor.ParseRef[int](sys, child.String()+"#1")
			wantErr(t, err, nil)
			c.Watch(child)
			c.Watch(old)
		})
		for _, want := range []string{"observer/a#1: " + actor.ErrNoActor.Error(), "observer/a: <nil>"} {
			if len(ends) != 1 {
				t.Fatalf("%d ends, want %s", len(ends), want)
			}
			if g := <-ends; fmt.Sprint(g.PID.Id, ": ", g.Why) != want {
				t.Errorf("end of %s: %v, want %s", g.PID.Id, g.Why, want)
			}
			do(func(c *actor.Context[any]) { c.Proto().Stop(sys.Proto().NewLocalPID("observer/a")) })
		}
	})
}

// TestProtoactorChildOfTheSameName replaces a child that runs under protoactor's own context.
func TestProtoactorChildOfTheSameName(t *testing.T) {
	setup := func(t *testing.T) (parent actor.Ref[any], first *pa.PID, replace func(), events *atomic.Int32) {
		sys := newSystem(t, actor.Config{Small: true})
		events = new(atomic.Int32)
		parent = spawnB(t, sys, "parent", func() actor.Behavior[any] { return observer(nil) })
		first = sys.Proto().NewLocalPID("parent/a")
		replace = func() {
			parent.Tell(errand(func(c *actor.Context[any]) {
				c.Proto().Stop(sys.Proto().NewLocalPID(first.Id))
				time.Sleep(time.Millisecond)
				events.Store(0)
				_, err := c.Proto().SpawnNamed(pa.PropsFromFunc(func(c pa.Context) {
					switch c.Message().(type) {
					case string:
						panic(errBoom)
					case *pa.Restarting, *pa.Stopped:
						events.Add(1)
					}
				}), "a")
				wantErr(t, err, nil)
			}))
			time.Sleep(2 * time.Millisecond)
		}
		replace()
		return parent, first, replace, events
	}
	t.Run("is not restarted for the first", func(t *testing.T) {
		synctest.Test(t, func(t *testing.T) {
			parent, first, replace, events := setup(t)
			parent.System().Proto().Root.Send(first, "fail")
			synctest.Wait()
			replace()
			time.Sleep(time.Second)
			if events.Load() != 0 {
				t.Error("it was restarted")
			}
		})
	})
	t.Run("stops with its parent", func(t *testing.T) {
		synctest.Test(t, func(t *testing.T) {
			parent, _, replace, events := setup(t)
			replace()
			wantErr(t, actor.Stop(soon(t), parent), nil)
			if events.Load() != 1 {
				t.Error("it has outlived its parent")
			}
		})
	})
}

// TestPendingRestartIgnoresSuccessor replaces an actor in the instant in which its pause ends.
func TestPendingRestartIgnoresSuccessor(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		sys := newSystem(t, actor.Config{Small: true, Dispatcher: new(mailbox.Inline)})
		pause := actor.WithSupervisor(actor.Backoff{Min: time.Second, Jitter: -1})
		for range 200 {
			first := spawn(t, sys, "a", func(*actor.Context[int], int) error { return errBoom }, pause)
			first.Tell(1)
			time.Sleep(time.Second)
			sys.Proto().Root.Stop(first.PID())
			wantErr(t, actor.Stop(t.Context(), first), nil)
			var made atomic.Int32
			second := spawnB(t, sys, "a", func() actor.Behavior[int] { made.Add(1); return actor.Func(ignore[int])() })
			second.Tell(1)
			synctest.Wait()
			if made.Load() != 1 {
				t.Fatal("the successor was restarted")
			}
			wantErr(t, actor.Stop(t.Context(), second), nil)
		}
	})
}
