package actor_test

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"log/slog"
	"math"
	"runtime"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"
	"weak"

	pa "github.com/asynkron/protoactor-go/actor"
	"github.com/google/go-cmp/cmp"

	"github.com/pando-go/pando/actor"
	"github.com/pando-go/pando/mailbox"
)

// diary records what happens to a behavior.
type diary struct {
	mu    sync.Mutex
	lines []string
}

func (d *diary) add(line string) {
	d.mu.Lock()
	defer d.mu.Unlock()
	d.lines = append(d.lines, line)
}

func (d *diary) want(t *testing.T, want ...string) {
	t.Helper()
	d.mu.Lock()
	defer d.mu.Unlock()
	if diff := cmp.Diff(want, d.lines); diff != "" {
		t.Errorf("diary (-want +got):\n%s", diff)
	}
	d.lines = nil
}

// chronicler is a behavior that does as it is told and writes it down.
type chronicler struct {
	d      *diary
	start  func(c *actor.Context[any]) error
	onGone func(c *actor.Context[any], g actor.Gone) error
}

func (b *chronicler) Started(c *actor.Context[any]) error {
	b.d.add("started")
	if b.start != nil {
		return b.start(c)
	}
	return nil
}

func (b *chronicler) Stopped(_ *actor.Context[any], cause error) {
	if cause != nil {
		b.d.add("stopped: " + cause.Error())
	} else {
		b.d.add("stopped")
	}
}

func (b *chronicler) Terminated(c *actor.Context[any], g actor.Gone) error {
	line := "gone"
	if g.Why != nil {
		line += ": " + g.Why.Error()
	}
	b.d.add(line)
	if b.onGone != nil {
		return b.onGone(c, g)
	}
	return nil
}

func (b *chronicler) Receive(c *actor.Context[any], m any) error {
	if s, ok := m.(string); ok {
		b.d.add(s)
		return nil
	}
	return doer(c, m)
}

func spawnChronicler(t *testing.T, in actor.Spawner, d *diary, opts ...actor.SpawnOption) actor.Ref[any] {
	t.Helper()
	return spawnB(t, in, "", func() actor.Behavior[any] { return &chronicler{d: d} }, opts...)
}

var errBoom = errors.New("boom")

func TestRestartAfterBackoff(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		sys, d := newSystem(t, actor.Config{}), &diary{}
		ref := spawnChronicler(t, sys, d)
		ref.Tell(errBoom)
		ref.Tell("after")
		synctest.Wait()
		d.want(t, "started")
		time.Sleep(5 * time.Millisecond)
		d.want(t)
		time.Sleep(10 * time.Millisecond)
		synctest.Wait()
		d.want(t, "stopped: boom", "started", "after")
		if err := actor.Stop(t.Context(), ref); err != nil {
			t.Fatal(err)
		}
		d.want(t, "stopped")
	})
}

// TestDefaultSupervisorRestartsIndefinitely: a hundred failures in a row, each a restart, ten seconds
// apart in the end.
func TestDefaultSupervisorRestartsIndefinitely(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		sys, d := newSystem(t, actor.Config{}), &diary{}
		ref := spawnChronicler(t, sys, d)
		begun := time.Now()
		for range 100 {
			ref.Tell(errBoom)
		}
		if _, err := actor.Ask[int](t.Context(), ref.With(0)); err != nil {
			t.Error(err)
		}
		if took := time.Since(begun); took < 800*time.Millisecond || took > 1200*time.Millisecond {
			t.Errorf("100 restarts took %v, want about 1 s", took)
		}
	})
}

func TestSupervisors(t *testing.T) {
	tests := map[string]struct {
		s    actor.Supervisor
		want []string
	}{
		"stop":     {actor.SupervisorFunc(func(actor.Fault) actor.Decision { return actor.StopIt() }), []string{"started", "stopped: boom"}},
		"resume":   {actor.SupervisorFunc(func(actor.Fault) actor.Decision { return actor.Resume() }), []string{"started", "after"}},
		"restart":  {actor.SupervisorFunc(func(actor.Fault) actor.Decision { return actor.Restart(0) }), []string{"started", "stopped: boom", "started", "after"}},
		"escalate": {actor.SupervisorFunc(func(actor.Fault) actor.Decision { return actor.Escalate() }), []string{"started", "stopped: boom"}},
		"limit":    {actor.Backoff{Limit: -1}, []string{"started", "stopped: boom", "started", "after"}},
		"panic":    {actor.SupervisorFunc(func(actor.Fault) actor.Decision { panic("no idea") }), []string{"started", "stopped: boom"}},
	}
	for name, test := range tests {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				sys, d := newSystem(t, actor.Config{}), &diary{}
				ref := spawnChronicler(t, sys, d, actor.WithSupervisor(test.s))
				ref.Tell(errBoom)
				ref.Tell("after")
				time.Sleep(time.Second)
				d.want(t, test.want...)
			})
		})
	}
}

func TestBackoffLimitStops(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		sys, d := newSystem(t, actor.Config{}), &diary{}
		ref := spawnChronicler(t, sys, d, actor.WithSupervisor(actor.Backoff{Limit: 1}))
		ref.Tell(errBoom)
		ref.Tell(errBoom)
		time.Sleep(time.Second)
		d.want(t, "started", "stopped: boom", "started", "stopped: boom")
		_, err := actor.Ask[any](t.Context(), ref.With(1))
		wantErr(t, err, actor.ErrStopped)
	})
}

// TestEscalate: the child's failure is its parent's, whose restart stops the child.
func TestEscalate(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		sys, d, kid := newSystem(t, actor.Config{}), &diary{}, &diary{}
		up := actor.WithSupervisor(actor.SupervisorFunc(func(actor.Fault) actor.Decision { return actor.Escalate() }))
		var child actor.Ref[any]
		ref := spawnB(t, sys, "parent", func() actor.Behavior[any] {
			return &chronicler{d: d, start: func(c *actor.Context[any]) (err error) {
				child, err = actor.Spawn(c, "child", func() actor.Behavior[any] { return &chronicler{d: kid} }, up)
				return err
			}}
		})
		ask[int](t, ref, 1)
		child.Tell(errBoom)
		time.Sleep(time.Second)
		d.want(t, "started", "stopped: child pando://local@/parent/child failed: boom", "started")
		kid.want(t, "started", "stopped: boom", "started")
	})
}

func TestFailureInStarted(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		sys, d := newSystem(t, actor.Config{}), &diary{}
		n := 0
		ref := spawnB(t, sys, "", func() actor.Behavior[any] {
			return &chronicler{d: d, start: func(*actor.Context[any]) error {
				if n++; n < 3 {
					return errBoom
				}
				return nil
			}}
		})
		ref.Tell("hi")
		time.Sleep(time.Second)
		d.want(t, "started", "stopped: boom", "started", "stopped: boom", "started", "hi")
	})
}

func TestConstructorPanics(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		sys := newSystem(t, actor.Config{})
		n := 0
		make := func() actor.Behavior[any] {
			if n++; n != 2 {
				panic("no")
			}
			return actor.Func(doer)()
		}
		_, err := actor.Spawn(sys, "x", make)
		var se *actor.SpawnError
		if !errors.As(err, &se) || se.Name != "x" || !strings.Contains(se.Err.Error(), "no") {
			t.Errorf("Spawn = %v, want a SpawnError", err)
		}
		ref := spawnB(t, sys, "x", make)
		ref.Tell(errBoom)
		time.Sleep(time.Minute) // restarts keep failing in the constructor
		ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
		defer cancel()
		wantErr(t, actor.Stop(ctx, ref), nil)
	})
}

func TestStopWhileWaitingForRestart(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		sys, d := newSystem(t, actor.Config{}), &diary{}
		dead := collect(sys)
		ref := spawnChronicler(t, sys, d, actor.WithSupervisor(actor.Backoff{Min: time.Hour}))
		ref.Tell(errBoom)
		synctest.Wait()
		result := make(chan error)
		go func() {
			_, err := actor.Ask[any](t.Context(), ref.With("kept"))
			result <- err
		}()
		synctest.Wait()
		sys.Proto().Root.Stop(ref.PID())
		wantErr(t, <-result, actor.ErrStopped)
		time.Sleep(3 * time.Hour)
		d.want(t, "started", "stopped")
		if got := dead.list(); len(got) != 1 || got[0].Message != "kept" || !errors.Is(got[0].Reason, actor.ErrStopped) {
			t.Errorf("dead letters = %+v, want the one that was queued", got)
		}
	})
}

// TestRestartAfterStopIsIgnored: a restart that comes after the stop must not bring the actor
// back, as it does under protoactor's own mailbox.
func TestRestartAfterStopIsIgnored(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		sys, d := newSystem(t, actor.Config{}), &diary{}
		now := actor.SupervisorFunc(func(actor.Fault) actor.Decision { return actor.Restart(0) })
		ref := spawnChronicler(t, sys, d, actor.WithSupervisor(now))
		ref.Tell(do(func(c *actor.Context[any]) {
			c.Stop()
			panic("and out")
		}))
		time.Sleep(time.Second)
		d.want(t, "started", "stopped")
	})
}

func TestPoisonIsReportedWithStackOnce(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var log bytes.Buffer
		sys := newSystem(t, actor.Config{Logger: slog.New(slog.NewTextHandler(&log, nil))})
		var faults int
		sys.Proto().EventStream.Subscribe(func(e any) {
			if _, ok := e.(*actor.Fault); ok {
				faults++
			}
		})
		ref := spawn(t, sys, "p", doer)
		for range 5 {
			ref.Tell(do(func(*actor.Context[any]) { panic("ouch") }))
		}
		ask[int](t, ref, 1)
		if got := strings.Count(log.String(), "actor failed"); got != 1 {
			t.Errorf("reported in full %d times, want once:\n%s", got, &log)
		}
		if !strings.Contains(log.String(), "supervise_test.go") {
			t.Errorf("no stack in:\n%s", &log)
		}
		if got := strings.Count(log.String(), "actor keeps failing"); got != 1 {
			t.Errorf("counted %d times, want once in a minute:\n%s", got, &log)
		}
		if faults != 5 {
			t.Errorf("%d faults published, want 5", faults)
		}
	})
}

func TestPlainChildIsRestarted(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		sys := newSystem(t, actor.Config{})
		starts := make(chan int, 10)
		props := pa.PropsFromFunc(func(c pa.Context) {
			switch c.Message().(type) {
			case *pa.Started:
				starts <- 1
			case string:
				panic("ouch")
			}
		})
		kids := make(chan *pa.PID, 1)
		parent := spawn(t, sys, "", doer)
		parent.Tell(do(func(c *actor.Context[any]) { kids <- c.Proto().Spawn(props) }))
		<-starts
		sys.Proto().Root.Send(<-kids, "fail")
		<-starts
	})
}

func TestPropsUnderProtoactor(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		sys, d := newSystem(t, actor.Config{}), &diary{}
		props := actor.Props(func() actor.Behavior[any] { return &chronicler{d: d} })
		pid := sys.Proto().Root.Spawn(props)
		sys.Proto().Root.Send(pid, "one")
		sys.Proto().Root.Send(pid, errBoom)
		sys.Proto().Root.Send(pid, "two")
		time.Sleep(time.Second)
		d.want(t, "started", "one", "stopped: boom", "started", "two")
	})
}

// TestFailureOfStoppedChildSparesSuccessor: its parent hears of the failure when the child has
// stopped, and another may have its name. That one has nothing to do with it.
func TestFailureOfStoppedChildSparesSuccessor(t *testing.T) {
	for _, at := range []string{"at once", "when told"} {
		t.Run(at, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				sys, d, kid := newSystem(t, actor.Config{}), &diary{}, &diary{}
				again := func(c *actor.Context[any]) error {
					_, err := actor.Spawn(c, "kid", func() actor.Behavior[any] { return &chronicler{d: kid} })
					return err
				}
				ref := spawnB(t, sys, "", func() actor.Behavior[any] {
					return &chronicler{d: d, onGone: func(c *actor.Context[any], _ actor.Gone) error { return again(c) }}
				})
				in(ref, func(c *actor.Context[any]) {
					old := spawn(t, c, "kid", doer)
					in(old, func(c *actor.Context[any]) { c.Stop(); panic("last") })
					if at == "when told" {
						c.Watch(old)
					}
					if err := actor.Stop(t.Context(), old); err != nil {
						t.Error(err)
					}
					if at == "at once" {
						if err := again(c); err != nil {
							t.Error(err)
						}
					}
				})
				time.Sleep(time.Second)
				kid.want(t, "started")
			})
		})
	}
}

// TestMailWaitsForSiblingsRestart: an actor that is restarted for another's failure
// loses neither messages nor the order to stop while its children end.
func TestMailWaitsForSiblingsRestart(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		sys, d := newSystem(t, actor.Config{}), &diary{}
		all := actor.WithSupervisor(actor.AllForOne(actor.Backoff{}))
		release := make(chan struct{})
		refs := make(chan actor.Ref[any], 2)
		in(spawn(t, sys, "", doer), func(c *actor.Context[any]) {
			refs <- spawn(t, c, "a", doer, all)
			refs <- spawnChronicler(t, c, d, all)
		})
		a, b := <-refs, <-refs
		in(b, func(c *actor.Context[any]) {
			kid := spawnB(t, c, "", func() actor.Behavior[int] { return &lingerer{release: release} })
			kid.Tell(1)
		})
		time.Sleep(time.Second)
		a.Tell(errBoom)
		time.Sleep(time.Second)
		b.Tell("meanwhile")
		stopped := make(chan error, 1)
		go func() { stopped <- actor.Stop(soon(t), b) }()
		time.Sleep(time.Second)
		close(release)
		if err := <-stopped; err != nil {
			t.Error(err)
		}
		d.want(t, "started", "stopped", "started", "meanwhile", "stopped")
	})
}

// TestSiblingRestartCancelsPendingRestart: an actor that waits for its restart and is restarted with
// its siblings before that is not restarted again later.
func TestSiblingRestartCancelsPendingRestart(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		sys, d := newSystem(t, actor.Config{}), &diary{}
		refs := make(chan actor.Ref[any], 2)
		in(spawn(t, sys, "", doer), func(c *actor.Context[any]) {
			refs <- spawn(t, c, "a", doer, actor.WithSupervisor(restartsAll))
			refs <- spawnChronicler(t, c, d, actor.WithSupervisor(actor.Backoff{Min: time.Minute}))
		})
		a, b := <-refs, <-refs
		b.Tell(errBoom)
		time.Sleep(time.Second)
		a.Tell(errBoom)
		time.Sleep(time.Hour)
		d.want(t, "started", "stopped: boom", "started")
	})
}

// TestConstructorFailsAtRestart once: the supervisor is asked again, and if it says
// Resume, there is nothing to resume.
func TestConstructorFailsAtRestart(t *testing.T) {
	sup := actor.WithSupervisor(actor.SupervisorFunc(func(f actor.Fault) actor.Decision {
		if f.Failures == 2 {
			return actor.Resume()
		}
		return actor.Restart(0)
	}))
	tests := map[string]func(sys *actor.System, new func()) *pa.PID{
		"typed": func(sys *actor.System, new func()) *pa.PID {
			return spawnB(t, sys, "", func() actor.Behavior[any] { new(); return actor.Func(doer)() }, sup).PID()
		},
		"plain": func(sys *actor.System, new func()) *pa.PID {
			return sys.Proto().Root.Spawn(actor.CellProps(func() pa.Actor {
				new()
				return pa.ReceiveFunc(func(c pa.Context) {
					switch m := c.Message().(type) {
					case error:
						panic(m)
					case string:
						c.Respond(m)
					}
				})
			}, sup))
		},
	}
	for name, spawn := range tests {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				sys, made := newSystem(t, actor.Config{}), 0
				pid := spawn(sys, func() {
					if made++; made == 2 {
						panic("not now")
					}
				})
				sys.Proto().Root.Send(pid, errBoom)
				time.Sleep(time.Second)
				if got := ask[string](t, actor.RefOf[any](sys, pid), "hi"); got != "hi" {
					t.Errorf("answer = %q", got)
				}
			})
		})
	}
}

// quitter ends its goroutine when it is stopped, as a test's FailNow does.
type quitter struct{ chronicler }

func (b *quitter) Stopped(c *actor.Context[any], cause error) {
	b.chronicler.Stopped(c, cause)
	runtime.Goexit()
}

func TestGoexitInStopped(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		sys, d := newSystem(t, actor.Config{}), &diary{}
		ref := spawnB(t, sys, "", func() actor.Behavior[any] { return &quitter{chronicler{d: d}} })
		ref.Tell(errBoom)
		ref.Tell("after")
		time.Sleep(time.Hour)
		d.want(t, "started", "stopped: boom", "started", "after")
		if err := actor.Stop(soon(t), ref); err != nil {
			t.Error(err)
		}
		d.want(t, "stopped")
	})
}

// TestGoexitInStopHooks of an untyped actor, which has three of them.
func TestGoexitInStopHooks(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		sys, d := newSystem(t, actor.Config{}), &diary{}
		pid := sys.Proto().Root.Spawn(actor.CellFunc(func(c pa.Context) {
			d.add(fmt.Sprintf("%T", c.Message()))
			switch m := c.Message().(type) {
			case *pa.Restarting, *pa.Stopping, *pa.Stopped:
				runtime.Goexit()
			case error:
				panic(m)
			}
		}))
		sys.Proto().Root.Send(pid, errBoom)
		time.Sleep(time.Hour)
		if err := actor.Stop(soon(t), actor.RefOf[any](sys, pid)); err != nil {
			t.Error(err)
		}
		d.want(t, "*actor.Started", "*errors.errorString", "*actor.Restarting", "*actor.Started", "*actor.Stopping", "*actor.Stopped")
	})
}

// TestPanicOfChildsSupervisor stops the child, as at the top, and is no failure of
// the parent, which could not help the child by being resumed.
func TestPanicOfChildsSupervisor(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		sys, d, kid := newSystem(t, actor.Config{}), &diary{}, &diary{}
		ref := spawnChronicler(t, sys, d, actor.WithSupervisor(resumes))
		in(ref, func(c *actor.Context[any]) {
			child := spawnChronicler(t, c, kid, actor.WithSupervisor(actor.SupervisorFunc(
				func(actor.Fault) actor.Decision { panic("no idea") })))
			c.Watch(child)
			child.Tell(errBoom)
		})
		time.Sleep(time.Second)
		kid.want(t, "started", "stopped: boom")
		d.want(t, "started", "gone")
	})
}

// TestFaultOfContinuation: what AskThen or Go calls is no message, so a supervisor
// finds none in the Fault.
func TestFaultOfContinuation(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		sys, faults := newSystem(t, actor.Config{}), make(chan actor.Fault, 2)
		ref := spawn(t, sys, "", doer, actor.WithSupervisor(actor.SupervisorFunc(func(f actor.Fault) actor.Decision {
			faults <- f
			return actor.Resume()
		})))
		in(ref, func(c *actor.Context[any]) {
			actor.AskThen(c, actor.Ref[any]{}.With(1), time.Second, func(int, error) any { panic("zero") })
			actor.AskThen(c, ref.With(1), time.Second, func(int, error) any { panic("answer") })
		})
		for range 2 {
			if f := <-faults; f.Message != nil {
				t.Errorf("%v: message = %T, want none", f.Err, f.Message)
			}
		}
	})
}

// As for a restarted actor, the count covers the time since the last failure-free period.
func TestResumedActorFailuresAreCounted(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		sys := newSystem(t, actor.Config{})
		var got []int
		ref := spawn(t, sys, "", doer, actor.WithSupervisor(actor.SupervisorFunc(func(f actor.Fault) actor.Decision {
			got = append(got, f.Failures, f.Streak(time.Minute))
			return actor.Resume()
		})))
		for range 3 {
			ref.Tell(errBoom)
			ref.Tell(errBoom)
			time.Sleep(time.Hour)
		}
		synctest.Wait()
		if want := []int{1, 1, 2, 2, 1, 1, 2, 2, 1, 1, 2, 2}; !slices.Equal(got, want) {
			t.Errorf("failures and streaks = %v, want %v", got, want)
		}
	})
}

// TestFailureAtTerminatedWhileStopping: the end of a child is what a parent that stops
// waits for, and an untyped one may fail at it.
func TestFailureAtTerminatedWhileStopping(t *testing.T) {
	for name, fail := range map[string]func(){"panic": func() { panic("no") }, "goexit": runtime.Goexit} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				sys := newSystem(t, actor.Config{})
				pid := sys.Proto().Root.Spawn(actor.CellFunc(func(c pa.Context) {
					switch c.Message().(type) {
					case *pa.Started:
						c.Spawn(actor.CellFunc(func(pa.Context) {}))
					case *pa.Terminated:
						fail()
					}
				}))
				if err := actor.Stop(soon(t), actor.RefOf[any](sys, pid)); err != nil {
					t.Error(err)
				}
			})
		})
	}
}

// TestGoexitOfSupervisor stops the actor, as a panic does: nobody else will decide.
func TestGoexitOfSupervisor(t *testing.T) {
	quits := actor.WithSupervisor(actor.SupervisorFunc(func(actor.Fault) actor.Decision {
		runtime.Goexit()
		return actor.Resume()
	}))
	synctest.Test(t, func(t *testing.T) {
		sys, top, d, kid := newSystem(t, actor.Config{}), &diary{}, &diary{}, &diary{}
		spawnChronicler(t, sys, top, quits).Tell(errBoom)
		in(spawnChronicler(t, sys, d), func(c *actor.Context[any]) {
			child := spawnChronicler(t, c, kid, quits)
			c.Watch(child)
			child.Tell(errBoom)
		})
		time.Sleep(time.Second)
		top.want(t, "started", "stopped: boom")
		kid.want(t, "started", "stopped: boom")
		d.want(t, "started", "gone")
	})
}

// Time in which the actor never ran is no quiet time.
func TestSlowStartDoesNotResetBackoff(t *testing.T) {
	for name, b := range map[string]actor.Backoff{
		"by default": {Limit: 5}, "with Reset": {Limit: 5, Reset: 5 * time.Second},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				sys, starts := newSystem(t, actor.Config{}), 0
				ref := spawnB(t, sys, "", func() actor.Behavior[any] {
					return &chronicler{d: &diary{}, start: func(*actor.Context[any]) error {
						starts++
						time.Sleep(15 * time.Second)
						return errBoom
					}}
				}, actor.WithSupervisor(b))
				time.Sleep(time.Hour)
				synctest.Wait()
				if starts != 6 {
					t.Errorf("%d starts in an hour, want 6", starts)
				}
				if _, err := actor.Ask[any](soon(t), ref.With("hello")); !errors.Is(err, actor.ErrStopped) {
					t.Errorf("ask: %v, want %v", err, actor.ErrStopped)
				}
			})
		})
	}
}

// slowResume is a mailbox that holds up whoever resumes it, as the scheduler may.
type slowResume struct{ pa.Mailbox }

func (b slowResume) PostSystemMessage(msg any) {
	b.Mailbox.PostSystemMessage(msg)
	if _, ok := msg.(*pa.ResumeMailbox); ok {
		time.Sleep(time.Second)
	}
}

// A resumed child takes no mail before it knows that its failure is over: the next failure
// would get no decision, and mail would overtake what was unstashed.
func TestResumePrecedesQueuedMessages(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		sys, d := newSystem(t, actor.Config{}), &diary{}
		once := actor.SupervisorFunc(func(f actor.Fault) actor.Decision {
			if f.Failures == 1 {
				return actor.Resume()
			}
			return actor.StopIt()
		})
		box := func() pa.Mailbox { return slowResume{mailbox.Unbounded()()} }
		spawn(t, sys, "", doer).Tell(do(func(c *actor.Context[any]) {
			child := spawnChronicler(t, c, d, actor.WithSupervisor(once), actor.WithMailbox(box))
			child.Tell(errBoom)
			child.Tell(errors.New("fatal"))
			child.Tell("too late")
		}))
		time.Sleep(time.Minute)
		d.want(t, "started", "stopped: fatal")
	})
}

func TestResumedParentResumesWhatItsStrategyEscalated(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		sys, d := newSystem(t, actor.Config{}), &diary{}
		escalate := pa.NewOneForOneStrategy(10, time.Second, func(any) pa.Directive { return pa.EscalateDirective })
		resume := actor.SupervisorFunc(func(actor.Fault) actor.Decision { return actor.Resume() })
		spawn(t, sys, "", doer, actor.WithStrategy(escalate), actor.WithSupervisor(resume)).Tell(do(func(c *actor.Context[any]) {
			child := spawnChronicler(t, c, d)
			child.Tell(errBoom)
			child.Tell("next")
		}))
		time.Sleep(time.Minute)
		d.want(t, "started", "next")
	})
}

// Stopped is told the failure that ends the behavior, whoever decided so, and no earlier one.
func TestStoppedReceivesTheCausingFailure(t *testing.T) {
	decides := func(d actor.Decision) actor.SpawnOption {
		return actor.WithSupervisor(actor.SupervisorFunc(func(actor.Fault) actor.Decision { return d }))
	}
	panics := actor.WithSupervisor(actor.SupervisorFunc(func(actor.Fault) actor.Decision { panic("ouch") }))
	stops := actor.WithStrategy(pa.NewOneForOneStrategy(10, time.Second, func(any) pa.Directive { return pa.StopDirective }))
	none := actor.WithOnInit()
	for name, tt := range map[string]struct {
		top           bool
		parent, child actor.SpawnOption
		want          []string
	}{
		"supervisor panics":       {false, none, panics, []string{"started", "stopped: boom"}},
		"the same at the top":     {true, none, panics, []string{"started", "stopped: boom"}},
		"strategy stops":          {false, stops, none, []string{"started", "stopped: boom"}},
		"escalated":               {false, none, decides(actor.Escalate()), []string{"started", "stopped: boom"}},
		"resumed, then a sibling": {false, none, decides(actor.Resume()), []string{"started", "stopped", "started"}},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				sys, d := newSystem(t, actor.Config{}), &diary{}
				parent := spawn(t, sys, "", doer, tt.parent)
				parent.Tell(do(func(c *actor.Context[any]) {
					in := actor.Spawner(c)
					if tt.top {
						in = sys
					}
					spawnChronicler(t, in, d, tt.child).Tell(errBoom)
				}))
				time.Sleep(time.Minute)
				parent.Tell(do(func(c *actor.Context[any]) { spawn(t, c, "", doer, decides(actor.Restart(0).ForAll())).Tell(errBoom) }))
				time.Sleep(time.Minute)
				d.want(t, tt.want...)
			})
		})
	}
}

// An actor that cannot start never comes to its mail, nor to the order to stop behind it.
func TestStopOfActorThatCannotStart(t *testing.T) {
	for name, tt := range map[string]struct {
		mail     bool
		failures int
		want     error
		lost     uint64
	}{
		"without mail":        {failures: math.MaxInt},
		"with mail":           {mail: true, failures: math.MaxInt, want: context.DeadlineExceeded, lost: 1},
		"that starts at last": {mail: true, failures: 5},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				sys, starts := newSystem(t, actor.Config{}), 0
				ref := spawnB(t, sys, "", func() actor.Behavior[any] {
					return &chronicler{d: &diary{}, start: func(*actor.Context[any]) error {
						if starts++; starts <= tt.failures {
							return errBoom
						}
						return nil
					}}
				})
				if tt.mail {
					ref.Tell("mail")
				}
				wantErr(t, actor.Stop(soon(t), ref), tt.want)
				time.Sleep(time.Minute)
				if left, lost := len(actor.Registered(sys)), sys.DeadLetters().Stopped; left != 0 || lost != tt.lost {
					t.Errorf("%d actors left and %d dead letters, want 0 and %d", left, lost, tt.lost)
				}
			})
		})
	}
}

func TestLongPausesOfBackoff(t *testing.T) {
	const year = 365 * 24 * time.Hour
	for name, tt := range map[string]struct {
		b        actor.Backoff
		failures int
		least    time.Duration
	}{
		"Min beyond the default Max": {actor.Backoff{Min: time.Minute}, 1, 48 * time.Second},
		"the same later":             {actor.Backoff{Min: time.Minute}, 9, 48 * time.Second},
		"the largest Max":            {actor.Backoff{Max: math.MaxInt64}, 100, year},
		"the largest Min":            {actor.Backoff{Min: math.MaxInt64, Max: math.MaxInt64, Jitter: 0.5}, 1, year},
	} {
		t.Run(name, func(t *testing.T) {
			for range 100 { // of the jitter
				if got := actor.Pause(tt.b.Decide(actor.Fault{Failures: tt.failures})); got < tt.least {
					t.Fatalf("a pause of %v, want %v at least", got, tt.least)
				}
			}
		})
	}
}

func TestNilSupervisorIsTheDefault(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		d := &diary{}
		spawnChronicler(t, newSystem(t, actor.Config{}), d, actor.WithSupervisor(nil)).Tell(errBoom)
		time.Sleep(time.Second)
		d.want(t, "started", "stopped: boom", "started")
	})
}

// starter counts its starts, and fails at each message.
type starter struct{ starts *atomic.Int64 }

func (s starter) Started(*actor.Context[any]) error    { s.starts.Add(1); return nil }
func (starter) Receive(*actor.Context[any], any) error { return errBoom }

// TestSiblingsThatFailTogether are restarted once, and not once for each of them.
func TestSiblingsThatFailTogether(t *testing.T) {
	const siblings = 100
	for name, s := range map[string]actor.Supervisor{"at once": restarts, "after a pause": actor.Backoff{Jitter: -1}} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				var starts atomic.Int64
				var kids []actor.Ref[any]
				parent := spawn(t, newSystem(t, actor.Config{Logger: slog.New(slog.DiscardHandler)}), "", doer)
				in(parent, func(c *actor.Context[any]) {
					for range siblings {
						kids = append(kids, spawnB(t, c, "", func() actor.Behavior[any] { return starter{&starts} }, actor.WithSupervisor(actor.AllForOne(s))))
					}
				})
				time.Sleep(time.Second)
				for round := range 2 {
					starts.Store(0)
					in(parent, func(*actor.Context[any]) {
						for _, kid := range kids {
							kid.Tell("fail")
						}
						time.Sleep(time.Second)
					})
					time.Sleep(time.Minute)
					if got := starts.Load(); got != siblings {
						t.Errorf("round %d: got %d starts, want %d", round, got, siblings)
					}
				}
			})
		})
	}
}

// stopCounter is a mailbox that counts how often its actor is told to stop.
type stopCounter struct {
	pa.Mailbox
	stops *atomic.Int64
}

func (m stopCounter) PostSystemMessage(msg any) {
	if _, ok := msg.(*pa.Stop); ok {
		m.stops.Add(1)
	}
	m.Mailbox.PostSystemMessage(msg)
}

// TestSiblingsThatStopTogether are told so once, and not once for each of them.
func TestSiblingsThatStopTogether(t *testing.T) {
	const siblings = 100
	synctest.Test(t, func(t *testing.T) {
		var stops atomic.Int64
		box := actor.WithMailbox(func() pa.Mailbox { return stopCounter{mailbox.Unbounded()(), &stops} })
		all := actor.WithSupervisor(actor.SupervisorFunc(func(actor.Fault) actor.Decision { return actor.StopIt().ForAll() }))
		parent := spawn(t, newSystem(t, actor.Config{}), "", doer)
		for round := range 2 {
			in(parent, func(c *actor.Context[any]) {
				for range siblings {
					spawn(t, c, "", func(*actor.Context[any], any) error { return errBoom }, box, all).Tell("fail")
				}
				time.Sleep(time.Second)
			})
			time.Sleep(time.Minute)
			if got := stops.Swap(0); got != siblings {
				t.Errorf("round %d: got %d stops, want %d", round, got, siblings)
			}
		}
	})
}

// TestParentStopsAFailingChild: the parent waits in Stop, so the child must not wait for the parent.
func TestParentStopsAFailingChild(t *testing.T) {
	always := func(d actor.Decision) actor.Supervisor {
		return actor.SupervisorFunc(func(actor.Fault) actor.Decision { return d })
	}
	restarted := []string{"started", "stopped: boom", "started", "stopped: boom", "started", "queued", "stopped"}
	for name, test := range map[string]struct {
		supervisor actor.Supervisor
		want       []string
	}{
		"backoff": {actor.Backoff{}, restarted},
		"restart": {always(actor.Restart(0)), restarted},
		"resume":  {always(actor.Resume()), []string{"started", "queued", "stopped"}},
		"stop":    {always(actor.StopIt()), []string{"started", "stopped: boom"}},
	} {
		for when, pause := range map[string]time.Duration{"before Stop": 0, "during Stop": 2 * time.Second} {
			t.Run(name+", fails "+when, func(t *testing.T) {
				synctest.Test(t, func(t *testing.T) {
					d := &diary{}
					in(spawn(t, newSystem(t, actor.Config{}), "", doer), func(c *actor.Context[any]) {
						kid := spawnChronicler(t, c, d, actor.WithSupervisor(test.supervisor))
						in(kid, func(*actor.Context[any]) { time.Sleep(pause) })
						kid.Tell(errBoom)
						kid.Tell(errBoom)
						kid.Tell("queued")
						time.Sleep(time.Second)
						var want error
						if name == "stop" {
							want = actor.ErrUnfinished
						}
						wantErr(t, actor.Stop(soon(t), kid), want)
					})
					time.Sleep(time.Minute)
					d.want(t, test.want...)
				})
			})
		}
	}
}

// TestFailuresDoNotPileUpAtAWaitingParent: a child may fail without end while its parent waits
// in Stop. The parent's mailbox keeps nothing of what the child has decided.
func TestFailuresDoNotPileUpAtAWaitingParent(t *testing.T) {
	resume := actor.SupervisorFunc(func(actor.Fault) actor.Decision { return actor.Resume() })
	synctest.Test(t, func(t *testing.T) {
		in(spawn(t, newSystem(t, actor.Config{}), "", doer), func(c *actor.Context[any]) {
			kid := spawnChronicler(t, c, &diary{}, actor.WithSupervisor(resume))
			in(kid, func(*actor.Context[any]) { time.Sleep(time.Second) })
			var sent []weak.Pointer[actor.Failure]
			for range 100 {
				err := &actor.Failure{Text: "boom"}
				sent = append(sent, weak.Make(err))
				kid.Tell(err)
			}
			in(kid, func(*actor.Context[any]) {
				runtime.GC()
				kept := slices.DeleteFunc(sent, func(p weak.Pointer[actor.Failure]) bool { return p.Value() == nil })
				if len(kept) > 10 {
					t.Errorf("%d of 100 failures are kept, want the last few", len(kept))
				}
			})
			if err := actor.Stop(soon(t), kid); err != nil {
				t.Error(err)
			}
		})
		time.Sleep(time.Minute)
	})
}

// TestSupervisorFailsDuringStop: the child, which asks it itself then, ends as if the parent had asked.
func TestSupervisorFailsDuringStop(t *testing.T) {
	ways := map[string]func(){"panic": func() { panic("no") }, "goexit": runtime.Goexit}
	for how, childFails := range ways {
		for name, supervisorFails := range ways {
			t.Run(how+", then "+name, func(t *testing.T) {
				synctest.Test(t, func(t *testing.T) {
					faulty := actor.SupervisorFunc(func(actor.Fault) actor.Decision { supervisorFails(); return actor.Resume() })
					d := &diary{}
					in(spawn(t, newSystem(t, actor.Config{}), "", doer), func(c *actor.Context[any]) {
						kid := spawnChronicler(t, c, d, actor.WithSupervisor(faulty))
						in(kid, func(*actor.Context[any]) { time.Sleep(time.Second) })
						in(kid, func(*actor.Context[any]) { childFails() })
						go func() {
							if err := actor.Stop(soon(t), kid); err != nil {
								t.Error(err)
							}
						}()
					})
					time.Sleep(time.Minute)
				})
			})
		}
	}
}
