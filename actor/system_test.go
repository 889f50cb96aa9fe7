package actor_test

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"log/slog"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	pa "github.com/asynkron/protoactor-go/actor"

	"github.com/pando-go/pando/actor"
)

func TestNewSystemRejectsInvalidConfig(t *testing.T) {
	_, err := actor.NewSystem(actor.Config{Name: "a b", Address: "x/y"})
	if err == nil || !strings.Contains(err.Error(), `"a b"`) || !strings.Contains(err.Error(), `"x/y"`) {
		t.Errorf("NewSystem = %v, want both faults", err)
	}
}

func TestSilentSystem(t *testing.T) {
	var log bytes.Buffer
	sys := newSystem(t, actor.Config{Logger: slog.New(slog.NewTextHandler(&log, &slog.HandlerOptions{Level: slog.LevelDebug}))})
	ask[int](t, spawn(t, sys, "", doer), 1)
	if log.Len() > 0 {
		t.Errorf("logged:\n%s", &log)
	}
}

func TestUIDsGrow(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		first := newSystem(t, actor.Config{}).UID()
		time.Sleep(time.Millisecond)
		if second := newSystem(t, actor.Config{}).UID(); second <= first {
			t.Errorf("UID %x after %x, want a larger one", second, first)
		}
	})
}

func TestCloseStopsEverything(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		sys, d := newSystem(t, actor.Config{}), &diary{}
		plainStopped := false
		plain := sys.Proto().Root.Spawn(pa.PropsFromFunc(func(c pa.Context) {
			if _, ok := c.Message().(*pa.Stopped); ok {
				plainStopped = true
			}
		}))
		ref := spawnB(t, sys, "", func() actor.Behavior[any] {
			return &chronicler{d: d, start: func(c *actor.Context[any]) error {
				_, err := actor.Spawn(c, "", func() actor.Behavior[any] { return &chronicler{d: d} })
				return err
			}}
		})
		silent := spawn(t, sys, "", func(*actor.Context[any], any) error { return nil })
		result := make(chan error)
		go func() {
			_, err := actor.Ask[any](t.Context(), silent.With(1))
			result <- err
		}()
		synctest.Wait()
		if err := sys.Close(t.Context()); err != nil {
			t.Fatal(err)
		}
		wantErr(t, <-result, actor.ErrStopped)
		d.want(t, "started", "started", "stopped", "stopped")
		if !plainStopped {
			t.Error("a plain protoactor actor still runs")
		}
		_, err := actor.Ask[any](t.Context(), ref.With(1))
		wantErr(t, err, actor.ErrStopped)
		_, err = actor.Spawn(sys, "late", actor.Func(doer))
		wantErr(t, err, actor.ErrStopped)
		sys.Proto().Root.Send(plain, "nobody home")
	})
}

func TestCloseIsBounded(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		sys := newSystem(t, actor.Config{})
		release := make(chan struct{})
		in(spawn(t, sys, "", doer), func(*actor.Context[any]) { <-release })
		synctest.Wait()
		ctx, cancel := context.WithTimeout(t.Context(), time.Second)
		defer cancel()
		wantErr(t, sys.Close(ctx), context.DeadlineExceeded)
		close(release)
	})
}

func TestQueuedMessagesBecomeDeadLetters(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		sys := newSystem(t, actor.Config{})
		dead := collect(sys)
		ref := spawn(t, sys, "", doer)
		in(ref, func(c *actor.Context[any]) {
			for i := range 3 {
				ref.Tell(i)
			}
			c.Stop()
		})
		synctest.Wait()
		got := dead.list()
		if len(got) != 3 {
			t.Fatalf("%d dead letters, want 3", len(got))
		}
		for i, l := range got {
			if l.Message != i || !errors.Is(l.Reason, actor.ErrStopped) || l.To.Id != ref.PID().Id {
				t.Errorf("dead letter %d = %+v", i, l)
			}
		}
	})
}

func TestStopTakesQueuedMessagesFirst(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		sys, d := newSystem(t, actor.Config{}), &diary{}
		ref := spawnChronicler(t, sys, d)
		for i := range 3 {
			ref.Tell(fmt.Sprint(i))
		}
		for range 2 {
			if err := actor.Stop(t.Context(), ref); err != nil {
				t.Fatal(err)
			}
		}
		d.want(t, "started", "0", "1", "2", "stopped")
	})
}

func TestSpawnValidatesNames(t *testing.T) {
	sys := newSystem(t, actor.Config{})
	spawn(t, sys, "x", doer)
	tests := map[string]struct {
		name string
		want error
	}{
		"taken": {"x", actor.ErrNameTaken}, "dollar": {"$x", actor.ErrBadName}, "hash": {"a#b", actor.ErrBadName},
		"slash": {"a/", actor.ErrBadName}, "long": {strings.Repeat("x", 513), actor.ErrBadName}, "UTF-8": {"\xff", actor.ErrBadName},
	}
	for name, test := range tests {
		t.Run(name, func(t *testing.T) {
			_, err := actor.Spawn(sys, test.name, actor.Func(doer))
			wantErr(t, err, test.want)
		})
	}
}

// TestAnonymousIDsAreOfOneIncarnation: the n-th anonymous actor of the next
// incarnation has another id.
func TestAnonymousIDsAreOfOneIncarnation(t *testing.T) {
	a := newSystem(t, actor.Config{Address: "h:1", UID: 1})
	b := newSystem(t, actor.Config{Address: "h:1", UID: 2})
	ref := spawn(t, a, "", doer)
	if other := spawn(t, b, "", doer); other.String() == ref.String() {
		t.Errorf("both are %s", ref)
	}
	if p, q := a.Proto().ProcessRegistry.NextID(), b.Proto().ProcessRegistry.NextID(); p == q {
		t.Errorf("protoactor's own ids are both %s", p)
	}
	late, err := actor.ParseRef[any](b, ref.String())
	if err != nil {
		t.Fatal(err)
	}
	_, err = actor.Ask[any](soon(t), late.With(1))
	wantErr(t, err, actor.ErrNoActor)
}

func TestAdopt(t *testing.T) {
	ps := pa.NewActorSystem(
		pa.WithLoggerFactory(func(*pa.ActorSystem) *slog.Logger { return slog.New(slog.DiscardHandler) }),
		pa.WithDeadLetterThrottleInterval(time.Millisecond))
	if _, err := actor.Adopt(ps, actor.Config{Address: "h:1"}); err == nil {
		t.Error("Adopt changed the address of a running system")
	}
	sys, err := actor.Adopt(ps, actor.Config{})
	if err != nil {
		t.Fatal(err)
	}
	if _, err := actor.Adopt(ps, actor.Config{}); err == nil {
		t.Error("adopted twice")
	}
	plain := ps.Root.Spawn(pa.PropsFromFunc(func(c pa.Context) {
		if m, ok := c.Message().(string); ok {
			c.Respond("plain " + m)
		}
	}))
	ref := actor.RefOf[string](sys, plain)
	if got := ask[string](t, ref, "hi"); got != "plain hi" {
		t.Errorf("answer = %q", got)
	}
	ask[int](t, spawn(t, sys, "typed", doer), 1)
	_, err = actor.Ask[any](soon(t), actor.RefOf[any](sys, ps.NewLocalPID("nobody")).With(1))
	wantErr(t, err, actor.ErrNoActor)
	if err := sys.Close(t.Context()); err != nil {
		t.Fatal(err)
	}
	if got, err := ps.Root.RequestFuture(plain, "still", 5*time.Second).Result(); got != "plain still" {
		t.Errorf("after Close a foreign actor answers %v, %v", got, err)
	}
	if err := ps.Root.PoisonFuture(plain).Wait(); err != nil {
		t.Error(err)
	}
}

func TestSubscriberPanicIsIsolated(t *testing.T) {
	sys := newSystem(t, actor.Config{})
	sys.Proto().EventStream.Subscribe(func(e any) {
		if _, ok := e.(*actor.DeadLetter); ok {
			panic("subscriber")
		}
	})
	sys.ServiceHandle().DeadLetter(nil, nil, "lost", actor.ErrMailboxFull)
	if got := sys.DeadLetters(); got != (actor.DeadLetterCounts{MailboxFull: 1}) {
		t.Errorf("counts = %+v", got)
	}
}

// TestBlockedActorsDoNotStarveOthers, in the whole stack.
func TestBlockedActorsDoNotStarveOthers(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		sys := newSystem(t, actor.Config{})
		echo := spawn(t, sys, "", doer)
		const n = 50
		done := make(chan int, n)
		for range n {
			in(spawn(t, sys, "", doer), func(*actor.Context[any]) {
				got, err := actor.Ask[int](t.Context(), echo.With(1))
				if err != nil {
					t.Error(err)
				}
				done <- got
			})
		}
		for range n {
			<-done
		}
	})
}

// TestEventStreamHasAnAddress: what is sent there is published, bare.
func TestEventStreamHasAnAddress(t *testing.T) {
	for name, cfg := range map[string]actor.Config{"full": {}, "small": {Small: true}} {
		t.Run(name, func(t *testing.T) {
			sys := newSystem(t, cfg)
			var got []string
			defer sys.Subscribe(func(e any) {
				if m, ok := e.(string); ok {
					got = append(got, m)
				}
			})()
			to := sys.Proto().NewLocalPID("eventstream")
			sys.Proto().Root.Send(to, "plain")
			sys.Proto().Root.Send(to, &pa.MessageEnvelope{Message: "in an envelope"})
			if want := []string{"plain", "in an envelope"}; !slices.Equal(got, want) {
				t.Errorf("published %q, want %q", got, want)
			}
		})
	}
}

// TestCloseDuringSpawn: an actor whose constructor outlasts its system never is one.
func TestCloseDuringSpawn(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		sys := newSystem(t, actor.Config{})
		release, spawned := make(chan struct{}), make(chan error)
		go func() {
			_, err := actor.Spawn(sys, "late", func() actor.Behavior[any] {
				<-release
				return actor.Func(doer)()
			})
			spawned <- err
		}()
		synctest.Wait()
		if err := sys.Close(t.Context()); err != nil {
			t.Error(err)
		}
		close(release)
		wantErr(t, <-spawned, actor.ErrStopped)
	})
}

// TestOnInitPanics: nothing is left of the actor, and its name is free.
func TestOnInitPanics(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		sys := newSystem(t, actor.Config{})
		_, err := actor.Spawn(sys, "x", actor.Func(doer), actor.WithOnInit(func(pa.Context) { panic("no") }))
		if e := (*actor.SpawnError)(nil); !errors.As(err, &e) {
			t.Errorf("error = %v, want a *SpawnError", err)
		}
		synctest.Wait()
		spawn(t, sys, "x", doer)
		if err := sys.Close(soon(t)); err != nil {
			t.Error(err)
		}
	})
}

// The first Close still tells the actors to stop, and the second waits for them.
func TestSecondCloseWaitsAfterFirstTimedOut(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		sys, d := newSystem(t, actor.Config{}), &diary{}
		// An idle actor may stop before Close looks at its context, and Close then succeeds.
		spawnChronicler(t, sys, d).Tell(do(func(*actor.Context[any]) { time.Sleep(time.Millisecond) }))
		synctest.Wait()
		ctx, cancel := context.WithCancel(t.Context())
		cancel()
		wantErr(t, sys.Close(ctx), context.Canceled)
		d.want(t, "started")
		if err := sys.Close(soon(t)); err != nil {
			t.Error(err)
		}
		d.want(t, "stopped")
	})
}

// A subscriber passes events on to an actor that has stopped. Each such message is a dead
// letter, and so another event: that must come to an end.
func TestDeadLetterSubscriberDoesNotRecurse(t *testing.T) {
	for _, way := range []string{"ref", "pid"} {
		t.Run(way, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				sys := newSystem(t, actor.Config{})
				listener := spawn(t, sys, "listener", doer)
				if err := actor.Stop(t.Context(), listener); err != nil {
					t.Fatal(err)
				}
				if way == "pid" {
					listener = actor.RefOf[any](sys, listener.PID())
				}
				const most = 100
				calls := 0
				sys.Subscribe(func(event any) {
					if calls++; calls < most {
						listener.Tell([]any{event})
					}
				})
				listener.Tell("lost")
				first := calls
				if first == 0 || first >= most {
					t.Fatalf("%d calls for one lost message, want a few", first)
				}
				if listener.Tell("lost"); calls != 2*first {
					t.Errorf("%d calls for the next, want %d", calls-first, first)
				}
			})
		})
	}
}

func TestSubscriberReceivesFromConcurrentPublishers(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		sys, release := newSystem(t, actor.Config{}), make(chan struct{})
		heard := make(chan any, 10)
		sys.Subscribe(func(event any) { heard <- event; <-release })
		for i := range cap(heard) {
			go sys.Proto().EventStream.Publish(i)
		}
		if synctest.Wait(); len(heard) != cap(heard) {
			t.Errorf("heard %d events, want %d", len(heard), cap(heard))
		}
		close(release)
	})
}

// What Close has begun goes on after its context has ended, as one has that a signal cancels.
func TestCloseContinuesAfterContextIsDone(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		sys, parent, plain := newSystem(t, actor.Config{}), &diary{}, &diary{}
		slow := pa.PropsFromFunc(func(c pa.Context) {
			if _, ok := c.Message().(*pa.Stopping); ok {
				time.Sleep(time.Second)
			}
		})
		spawnChronicler(t, sys, parent).Tell(do(func(c *actor.Context[any]) { c.Proto().Spawn(slow) }))
		sys.Proto().Root.Spawn(pa.PropsFromFunc(func(c pa.Context) {
			if _, ok := c.Message().(*pa.Stopped); ok {
				plain.add("stopped")
			}
		}))
		synctest.Wait()
		ctx, cancel := context.WithCancel(t.Context())
		cancel()
		wantErr(t, sys.Close(ctx), context.Canceled)
		time.Sleep(time.Minute)
		parent.want(t, "started", "stopped")
		plain.want(t, "stopped")
	})
}

func TestSpawnFailsWhenMailboxProducerFails(t *testing.T) {
	for name, p := range map[string]pa.MailboxProducer{
		"panic": func() pa.Mailbox { panic("ouch") },
		"nil":   func() pa.Mailbox { return nil },
	} {
		_, err := actor.Spawn(newSystem(t, actor.Config{}), "a", actor.Func(doer), actor.WithMailbox(p))
		if e := new(actor.SpawnError); !errors.As(err, &e) {
			t.Errorf("%s: got %v, want a *SpawnError", name, err)
		}
	}
}
