package clusterd

import (
	"bytes"
	"context"
	"errors"
	"log/slog"
	"math"
	"os"
	"slices"
	"sync"
	"syscall"
	"testing"
	"testing/synctest"
	"time"
)

// phaseLog notes what happened in the phases of a node.
type phaseLog struct {
	mu    sync.Mutex
	lines []string
}

func (d *phaseLog) note(line string) {
	d.mu.Lock()
	defer d.mu.Unlock()
	d.lines = append(d.lines, line)
}

func (d *phaseLog) read() []string {
	d.mu.Lock()
	defer d.mu.Unlock()
	return slices.Clone(d.lines)
}

// keep has n note each phase, with the status that it has then while it has one.
func (d *phaseLog) keep(n *Node) {
	for p := range phaseCount {
		n.OnLeave(p, "phaseLog", func(context.Context) error {
			if p == AfterLeave {
				d.note(p.String())
			} else {
				d.note(p.String() + ": " + n.Self().Status.String())
			}
			return nil
		})
	}
}

func wantLines(t *testing.T, got []string, want ...string) {
	t.Helper()
	if !slices.Equal(got, want) {
		t.Errorf("phases = %q, want %q", got, want)
	}
}

func TestPhasesOfLeaving(t *testing.T) {
	nodeTest(t, func(t *testing.T, c *cluster) {
		nodes := c.startAll("a:1", "b:1", "c:1")
		var d phaseLog
		d.keep(nodes[2])
		cancel := nodes[2].OnLeave(BeforeLeave, "cancelled", func(context.Context) error {
			t.Error("a cancelled task ran")
			return nil
		})
		cancel()
		if err := nodes[2].Leave(t.Context()); err != nil {
			t.Fatal(err)
		}
		wantLines(t, d.read(), "before leave: up", "handed over: leaving", "after leave")
	})
}

// TestLeaveHooksCannotBlockForever: a task that fails, one that panics and one
// that does not return before its time.
func TestLeaveHooksCannotBlockForever(t *testing.T) {
	nodeTest(t, func(t *testing.T, c *cluster) {
		nodes := c.startAll("a:1", "b:1", "c:1")
		var d phaseLog
		nodes[2].OnLeave(BeforeLeave, "failing", func(context.Context) error { return errors.New("no") })
		nodes[2].OnLeave(BeforeLeave, "panicking", func(context.Context) error { panic("oh") })
		slow := make(chan context.Context, 1)
		nodes[2].OnLeave(BeforeLeave, "slow", func(ctx context.Context) error {
			slow <- ctx
			<-ctx.Done()
			return nil
		})
		// Nobody waits for the slow task once its time is over, so it cannot write in the phaseLog.
		nodes[2].OnLeave(HandedOver, "after the slow one", func(context.Context) error {
			if err := (<-slow).Err(); !errors.Is(err, context.DeadlineExceeded) {
				t.Errorf("as the next phase begins the slow task's context has %v, want its deadline", err)
			}
			return nil
		})
		d.keep(nodes[2])
		began := time.Now()
		if err := nodes[2].Leave(t.Context()); err != nil {
			t.Fatal(err)
		}
		if took, limit := time.Since(began), nodes[2].cfg.LeaveTimeout; took < limit/2 || took > limit {
			t.Errorf("left after %v, want half of LeaveTimeout, %v, and a little", took, limit)
		}
		wantLines(t, d.read(), "before leave: up", "handed over: leaving", "after leave")
	})
}

// TestLeavePhasesAfterFailedJoinRemovalOrTimeout: a node that never joined, one that is removed for
// good, and one that is cut short.
func TestLeavePhasesAfterFailedJoinRemovalOrTimeout(t *testing.T) {
	nodeTest(t, func(t *testing.T, c *cluster) {
		var lone, removed, cut phaseLog
		n := c.start(c.config("b:1"))
		lone.keep(n)
		if err := n.Close(); err != nil {
			t.Errorf("Close() = %v, want nil", err)
		}
		wantLines(t, lone.read(), "before leave: status(0)", "after leave")

		nodes := c.startAll("a:1", "b:1")
		cfg := c.config("c:1")
		cfg.StopWhenRemoved = true
		n = c.start(cfg)
		c.ready(n)
		removed.keep(n)
		if err := nodes[0].Down(t.Context(), "c:1"); err != nil {
			t.Fatal(err)
		}
		c.ends(n, ErrRemoved)
		wantLines(t, removed.read(), "after leave")

		nodes[1].OnLeave(BeforeLeave, "endless", func(ctx context.Context) error { <-ctx.Done(); return nil })
		cut.keep(nodes[1])
		ctx, cancel := context.WithTimeout(t.Context(), time.Second)
		defer cancel()
		if err := nodes[1].Leave(ctx); !errors.Is(err, context.DeadlineExceeded) {
			t.Errorf("Leave() = %v, want the context's error", err)
		}
		wantLines(t, cut.read(), "before leave: up")
	})
}

// TestLeaveTellsWhatHeldItUp: the error of a leave that is cut short names who had not
// handed over.
func TestLeaveTellsWhatHeldItUp(t *testing.T) {
	nodeTest(t, func(t *testing.T, c *cluster) {
		c.startAll("a:1")
		cfg := c.config("b:1")
		cfg.Services = []Service{&probe{hold: true}}
		n := c.start(cfg)
		c.ready(n)
		ctx, cancel := context.WithTimeout(t.Context(), time.Second)
		defer cancel()
		want := "clusterd: leave: context deadline exceeded; services that had not finished their hand-off: probe"
		if err := n.Leave(ctx); err == nil || err.Error() != want {
			t.Errorf("Leave() = %v, want %s", err, want)
		}
	})
}

// A node that takes longer to leave than it may, and is removed before it has handed
// over everything, has not left in order.
func TestOverdueLeaveIsARemoval(t *testing.T) {
	nodeTest(t, func(t *testing.T, c *cluster) {
		c.startAll("a:1")
		cfg := c.config("b:1")
		cfg.Services = []Service{&probe{hold: true}}
		n := c.start(cfg)
		c.ready(n)
		began := time.Now()
		if err := errors.Join(n.Leave(t.Context()), n.Err()); !errors.Is(err, ErrRemoved) {
			t.Errorf("the node ended with %v, want ErrRemoved", err)
		}
		if took := time.Since(began); took < cfg.Timing.Leave || took > 2*cfg.Timing.Leave {
			t.Errorf("the node ended after %v, want Timing.Leave, %v, and a little", took, cfg.Timing.Leave)
		}
	})
}

// The others wait for as long as the node may take by its own LeaveTimeout.
func TestLongHandOff(t *testing.T) {
	nodeTest(t, func(t *testing.T, c *cluster) {
		c.startAll("a:1")
		cfg := c.config("b:1")
		cfg.Services = []Service{&probe{hold: true}}
		cfg.LeaveTimeout = 10 * cfg.Timing.Leave
		n := c.start(cfg)
		c.ready(n)
		time.AfterFunc(5*cfg.Timing.Leave, func() { n.ServiceHandle().Drained("probe") })
		first, cancel := context.WithCancel(t.Context())
		cancel()
		if err := n.run(first, nil); err != nil {
			t.Errorf("Run() = %v, want nil: it left in order", err)
		}
	})
}

func TestShutdownOfTheCluster(t *testing.T) {
	nodeTest(t, func(t *testing.T, c *cluster) {
		nodes := c.startAll("a:1", "b:1", "c:1")
		diaries := make([]phaseLog, len(nodes))
		for i, n := range nodes {
			diaries[i].keep(n)
		}
		if err := nodes[1].Shutdown(t.Context()); err != nil {
			t.Fatal(err)
		}
		for i, n := range nodes {
			c.ends(n, nil)
			if got := diaries[i].read(); len(got) != int(phaseCount) {
				t.Errorf("%s: phases = %q, want all", n.address, got)
			}
		}
	})
}

// TestShutdownBeforeAPhase: the others may have ended, and taken a node out, before it has
// come to its last phases. Its program still does its part in them.
func TestShutdownBeforeAPhase(t *testing.T) {
	nodeTest(t, func(t *testing.T, c *cluster) {
		nodes := c.startAll("a:1", "b:1", "c:1")
		var d phaseLog
		for _, n := range nodes {
			n.OnLeave(BeforeLeave, "slow", func(ctx context.Context) error {
				if n == nodes[2] {
					<-ctx.Done()
				}
				return nil
			})
		}
		d.keep(nodes[2])
		if err := nodes[0].Shutdown(t.Context()); err != nil {
			t.Fatal(err)
		}
		for _, n := range nodes {
			c.ends(n, nil)
		}
		if got := d.read(); len(got) != int(phaseCount) {
			t.Errorf("phases = %q, want all", got)
		}
	})
}

// TestRecoverGoesOnWithoutTheLost: two of three die at once; the operator says
// that they are gone.
func TestRecoverGoesOnWithoutTheLost(t *testing.T) {
	nodeTest(t, func(t *testing.T, c *cluster) {
		nodes := c.startAll("a:1", "b:1", "c:1")
		if err := nodes[0].Recover(t.Context()); err == nil {
			t.Error("Recover() with a quorum = nil, want an error")
		}
		for _, n := range nodes[1:] {
			n.stop()
			<-n.Done()
		}
		time.Sleep(10 * time.Second)
		if nodes[0].MayAct() {
			t.Fatal("a node without a quorum may act")
		}
		if err := nodes[0].Recover(t.Context()); err != nil {
			t.Fatal(err)
		}
		c.sees(nodes[0], "a:1")
		if !nodes[0].MayAct() {
			t.Error("the node may not act after it has recovered")
		}
	})
}

func TestCommandsNeedAMember(t *testing.T) {
	nodeTest(t, func(t *testing.T, c *cluster) {
		n := c.start(c.config("b:1"))
		if err := n.Shutdown(t.Context()); !errors.Is(err, ErrNotMember) {
			t.Errorf("Shutdown() = %v, want ErrNotMember", err)
		}
		if err := n.Recover(t.Context()); !errors.Is(err, ErrNotMember) {
			t.Errorf("Recover() = %v, want ErrNotMember", err)
		}
		if err := n.Close(); err != nil {
			t.Error(err)
		}
		if err := n.Shutdown(t.Context()); !errors.Is(err, ErrStopped) {
			t.Errorf("Shutdown() of an ended node = %v, want ErrStopped", err)
		}
	})
}

func TestRunFollowsSignals(t *testing.T) {
	tests := []struct {
		name string
		hang bool
		act  func(signals chan<- os.Signal, n *Node)
		want error
	}{
		{"one signal leaves", false, func(s chan<- os.Signal, _ *Node) { s <- syscall.SIGTERM }, nil},
		{"a signal and its echo leave", false, func(s chan<- os.Signal, _ *Node) {
			s <- os.Interrupt
			s <- os.Interrupt
		}, nil},
		{"a second signal stops at once", true, func(s chan<- os.Signal, _ *Node) {
			s <- syscall.SIGTERM
			time.Sleep(150 * time.Millisecond) // as fast as somebody who is in a hurry
			s <- syscall.SIGTERM
		}, ErrInterrupted},
		{"the leave takes too long", true, func(s chan<- os.Signal, _ *Node) { s <- syscall.SIGTERM }, context.DeadlineExceeded},
		{"the node ends by itself", false, func(_ chan<- os.Signal, n *Node) { n.stop() }, nil},
	}
	for _, test := range tests {
		t.Run(test.name, func(t *testing.T) {
			nodeTest(t, func(t *testing.T, c *cluster) {
				c.startAll("a:1")
				cfg := c.config("b:1")
				cfg.Services = []Service{&probe{hold: test.hang}}
				n := c.start(cfg)
				c.ready(n)
				signals := make(chan os.Signal)
				first, second, release := watchSignals(t.Context(), signals)
				defer release()
				result := make(chan error, 1)
				go func() { result <- n.run(first, second) }()
				test.act(signals, n)
				if err := <-result; !errors.Is(err, test.want) {
					t.Errorf("Run() = %v, want %v", err, test.want)
				}
				<-n.Done()
				synctest.Wait()
			})
		})
	}
}

// TestShutdownEndsWithoutAQuorum: the older of the last two crashes during a shutdown.
// The other one has nobody to leave by, and ends all the same.
func TestShutdownEndsWithoutAQuorum(t *testing.T) {
	nodeTest(t, func(t *testing.T, c *cluster) {
		nodes := c.startAll("a:1", "b:1")
		c.sees(nodes[1], "a:1", "b:1")
		nodes[1].OnLeave(BeforeLeave, "slow", func(context.Context) error { time.Sleep(time.Second); return nil })
		nodes[0].OnLeave(BeforeLeave, "slow", func(context.Context) error { time.Sleep(time.Second); return nil })
		if err := nodes[0].Shutdown(t.Context()); err != nil {
			t.Fatal(err)
		}
		time.Sleep(500 * time.Millisecond)
		c.crash(nodes[0])
		select {
		case <-nodes[1].Done():
		case <-time.After(time.Minute):
			t.Error("b has not ended a minute after the shutdown")
		}
	})
}

// TestLoneMemberTakenDownBeginsAnew: its cluster had nobody else, so nobody is left to
// let it in again.
func TestLoneMemberTakenDownBeginsAnew(t *testing.T) {
	nodeTest(t, func(t *testing.T, c *cluster) {
		cfg := c.config("a:1")
		cfg.Seeds = []string{"a:1"}
		n := c.start(cfg)
		c.ready(n)
		former := n.self()
		if err := n.Down(t.Context(), "a:1"); err != nil {
			t.Fatal(err)
		}
		c.rejoins(n, former)
	})
}

// TestLeaveRaisesNoAlarm: a node that has handed over gives its lease up, which is no
// sign of a broken network.
func TestLeaveRaisesNoAlarm(t *testing.T) {
	nodeTest(t, func(t *testing.T, c *cluster) {
		c.startAll("a:1", "b:1")
		var log bytes.Buffer
		cfg := c.config("c:1")
		cfg.Logger = slog.New(slog.NewTextHandler(&log, &slog.HandlerOptions{Level: slog.LevelWarn}))
		n := c.start(cfg)
		c.sees(n, "a:1", "b:1", "c:1")
		if err := n.Close(); err != nil {
			t.Fatal(err)
		}
		if log.Len() > 0 {
			t.Errorf("the log has warnings:\n%s", &log)
		}
	})
}

// TestShutdownWithAnEndedContext: a program may pass the context that a signal has cancelled.
func TestShutdownWithAnEndedContext(t *testing.T) {
	nodeTest(t, func(t *testing.T, c *cluster) {
		nodes := c.startAll("a:1", "b:1")
		ctx, cancel := context.WithCancel(t.Context())
		cancel()
		if err := nodes[0].Shutdown(ctx); err != nil && !errors.Is(err, context.Canceled) {
			t.Fatal(err)
		}
		if time.Sleep(time.Minute); !isClosed(nodes[1].Done()) {
			t.Error("the other node still runs")
		}
	})
}

// TestLongestLeaveTimeout: a program that wants no limit gives the longest duration.
func TestLongestLeaveTimeout(t *testing.T) {
	nodeTest(t, func(t *testing.T, c *cluster) {
		cfg := c.config("a:1")
		cfg.LeaveTimeout = math.MaxInt64
		a := c.start(cfg)
		c.startAll("b:1")
		c.ready(a)
		if got := a.Self().Info.Leaving; got < time.Minute {
			t.Errorf("the others wait %v for its hand-off", got)
		}
		ran := false
		a.OnLeave(AfterLeave, "last", func(context.Context) error { ran = true; return nil })
		if err := a.Shutdown(t.Context()); err != nil {
			t.Fatal(err)
		}
		if <-a.Done(); !ran {
			t.Error("the shutdown was cut short")
		}
	})
}

func TestUnknownPhaseHasAName(t *testing.T) {
	if got := Phase(-1).String() + ", " + phaseCount.String(); got != "phase -1, phase 3" {
		t.Errorf("got %q", got)
	}
}

// TestHandedOverIsWaitedFor: the node stays a member until the tasks are through, also
// where a service has nothing to hand over and says so at once.
func TestHandedOverIsWaitedFor(t *testing.T) {
	nodeTest(t, func(t *testing.T, c *cluster) {
		c.startAll("a:1", "b:1")
		cfg := c.config("c:1")
		cfg.Services = []Service{&probe{}}
		n := c.start(cfg)
		c.ready(n)
		var d phaseLog
		n.OnLeave(HandedOver, "slow", func(ctx context.Context) error {
			select {
			case <-time.After(2 * time.Second):
				d.note("done: " + n.Self().Status.String())
			case <-ctx.Done():
				d.note("cut short")
			}
			return nil
		})
		if err := n.Close(); err != nil {
			t.Fatal(err)
		}
		synctest.Wait()
		wantLines(t, d.read(), "done: leaving")
	})
}

// TestLeaveBeforeThereAreEnoughMembers: services get no view until then, so they have
// nothing to hand over and are not waited for.
func TestLeaveBeforeThereAreEnoughMembers(t *testing.T) {
	nodeTest(t, func(t *testing.T, c *cluster) {
		var nodes []*Node
		for _, a := range seeds {
			cfg := c.config(a)
			cfg.MinMembers, cfg.Services = 3, []Service{&probe{hold: true}}
			nodes = append(nodes, c.start(cfg))
		}
		time.Sleep(5 * time.Second)
		for _, n := range nodes {
			if err := errors.Join(n.Close(), n.Err()); err != nil {
				t.Errorf("%s: Close() = %v, want nil", n.address, err)
			}
		}
	})
}

// TestTasksOutlastTheCluster: when all leave together the others may be through first, which
// ends the cluster. That cuts no task short.
func TestTasksOutlastTheCluster(t *testing.T) {
	for _, phase := range []Phase{BeforeLeave, HandedOver} {
		for name, end := range map[string]func(*Node){
			"close":    func(n *Node) { _ = n.Close() },
			"shutdown": func(n *Node) { _ = n.Shutdown(context.Background()) },
		} {
			t.Run(phase.String()+"/"+name, func(t *testing.T) {
				nodeTest(t, func(t *testing.T, c *cluster) {
					nodes := c.startAll("a:1", "b:1", "c:1")
					var d phaseLog
					for i, n := range nodes {
						n.OnLeave(phase, "slow", func(ctx context.Context) error {
							select {
							case <-time.After(time.Duration(i*i) * time.Second):
								d.note(n.address)
							case <-ctx.Done():
							}
							return nil
						})
					}
					for _, n := range nodes {
						go end(n)
					}
					for _, n := range nodes {
						<-n.Done()
					}
					wantLines(t, d.read(), "a:1", "b:1", "c:1")
				})
			})
		}
	}
}
