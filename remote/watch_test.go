package remote

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"slices"
	"strings"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	pa "github.com/asynkron/protoactor-go/actor"

	"github.com/pando-go/pando/actor"
	"github.com/pando-go/pando/mailbox"
	"github.com/pando-go/pando/remote/internal/remotepb"
)

// watcher is an actor that watches what it receives to and keeps what it hears.
type watcher struct {
	mu  sync.Mutex
	got []string
}

type (
	doWatch   struct{ *pa.PID }
	doUnwatch struct{ *pa.PID }
)

func (w *watcher) Receive(c pa.Context) {
	switch m := c.Message().(type) {
	case doWatch:
		c.Watch(m.PID)
	case doUnwatch:
		c.Unwatch(m.PID)
	case *pa.Terminated:
		w.mu.Lock()
		defer w.mu.Unlock()
		w.got = append(w.got, fmt.Sprint(m.Who.Address, "/", m.Who.Id, " ", m.Why))
	}
}

func (w *watcher) take() []string {
	w.mu.Lock()
	defer w.mu.Unlock()
	got := w.got
	w.got = nil
	return got
}

// watcher starts a watcher of some PIDs.
func (n *node) watcher(name string, pids ...*pa.PID) (*watcher, *pa.PID) {
	w := new(watcher)
	pid, err := n.proto.Root.SpawnNamed(pa.PropsFromProducer(func() pa.Actor { return w }, ourMailbox), name)
	if err != nil {
		n.t.Fatal(err)
	}
	for _, p := range pids {
		n.proto.Root.Send(pid, doWatch{fresh(p)})
	}
	synctest.Wait()
	return w, pid
}

// fresh returns a PID that has not resolved its process: that of another
// system would be kept.
func fresh(p *pa.PID) *pa.PID { return &pa.PID{Address: p.Address, Id: p.Id} }

// ourMailbox takes messages before its actor has started: protoactor's own
// races when somebody watches a name that is just being spawned.
var ourMailbox = pa.WithMailbox(mailbox.Unbounded())

// idler starts an actor that does nothing.
func (n *node) idler(name string) *pa.PID {
	pid, err := n.proto.Root.SpawnNamed(pa.PropsFromFunc(func(pa.Context) {}, ourMailbox), name)
	if err != nil {
		n.t.Fatal(err)
	}
	return pid
}

func (n *node) tables(address string) (watching, watchers int) {
	p := n.r.ensurePeer(address)
	p.mu.Lock()
	defer p.mu.Unlock()
	return len(p.watching), len(p.watchers)
}

func wantTables(t *testing.T, n *node, address string, watching, watchers int) {
	t.Helper()
	if x, y := n.tables(address); x != watching || y != watchers {
		t.Errorf("%s of %s: got %d watching, %d watchers, want %d and %d", n.node.Address, address, x, y, watching, watchers)
	}
}

func TestTerminatedWhenStopped(t *testing.T) {
	stops := map[string]func(n *node, pid *pa.PID){
		"stop":   func(n *node, pid *pa.PID) { n.proto.Root.Stop(pid) },
		"poison": func(n *node, pid *pa.PID) { n.proto.Root.Poison(pid) },
	}
	for name, stop := range stops {
		t.Run(name, func(t *testing.T) {
			bubble(t, func(c *cluster) {
				a, b := c.start("a:1", 1), c.start("b:1", 2)
				there := b.idler("there")
				w, _ := a.watcher("w", there)
				a.proto.Root.Send(&pa.PID{Address: "a:1", Id: "w"}, doWatch{fresh(there)}) // again
				synctest.Wait()
				wantTables(t, a, "b:1", 1, 0)
				wantTables(t, b, "a:1", 0, 1)
				stop(a, &pa.PID{Address: "b:1", Id: "there"}) // from the other node
				synctest.Wait()
				wantTexts(t, "terminated", w.take(), "b:1/there Stopped")
				a.r.Removed(b.node)
				synctest.Wait()
				wantTexts(t, "terminated after removal", w.take())
				wantTables(t, a, "b:1", 0, 0)
				wantTables(t, b, "a:1", 0, 0)
			})
		})
	}
}

// TestUnknownSystemMessageIsSkipped: an operation that a later version may have is passed over.
func TestUnknownSystemMessageIsSkipped(t *testing.T) {
	bubble(t, func(c *cluster) {
		a, b := c.start("a:1", 1), c.start("b:1", 2)
		there := b.idler("there")
		a.watcher("w", there)
		a.r.ensurePeer("b:1").control.pushSystem(systemMessage{op: 200, target: "there", other: "w"})
		a.watcher("v", there)
		wantTables(t, b, "a:1", 0, 2)
		if s := b.r.Stats(); s.Malformed != 0 {
			t.Errorf("got %+v, want nothing malformed", s)
		}
	})
}

func TestTerminatedWhenThereIsNoActor(t *testing.T) {
	bubble(t, func(c *cluster) {
		a, b := c.start("a:1", 1), c.start("b:1", 2)
		w, _ := a.watcher("w", b.pid("nobody"))
		wantTexts(t, "terminated", w.take(), "b:1/nobody NotFound")
		wantTables(t, a, "b:1", 0, 0)
		wantTables(t, b, "a:1", 0, 0)
	})
}

func TestUnwatch(t *testing.T) {
	bubble(t, func(c *cluster) {
		a, b := c.start("a:1", 1), c.start("b:1", 2)
		there := b.idler("there")
		w, pid := a.watcher("w", there)
		a.proto.Root.Send(pid, doUnwatch{fresh(there)})
		synctest.Wait()
		b.proto.Root.Stop(there)
		synctest.Wait()
		wantTexts(t, "terminated", w.take())
		wantTables(t, b, "a:1", 0, 0)
	})
}

func TestLostConnectionDoesNotTriggerTerminated(t *testing.T) {
	bubble(t, func(c *cluster) {
		a, b := c.start("a:1", 1), c.start("b:1", 2)
		there := b.idler("there")
		w, _ := a.watcher("w", there)
		c.Cut("a:1", "b:1")
		time.Sleep(time.Minute)
		c.Reset("a:1", "b:1")
		time.Sleep(time.Minute)
		wantTexts(t, "while cut", w.take())
		b.proto.Root.Stop(there)
		time.Sleep(time.Minute)
		wantTexts(t, "while cut", w.take())
		c.Heal("a:1", "b:1")
		time.Sleep(5 * time.Second)
		wantTexts(t, "after the heal", w.take(), "b:1/there Stopped")
	})
}

func TestWatchBeforeThePeerStarts(t *testing.T) {
	bubble(t, func(c *cluster) {
		a := c.start("a:1", 1)
		w, _ := a.watcher("w", &pa.PID{Address: "b:1", Id: "there"})
		time.Sleep(time.Minute)
		b := c.start("b:1", 2)
		there := b.idler("there")
		time.Sleep(3 * time.Second)
		wantTexts(t, "terminated", w.take())
		b.proto.Root.Stop(there)
		synctest.Wait()
		wantTexts(t, "terminated", w.take(), "b:1/there Stopped")
	})
}

func TestRestartTerminatesOnRemovalOnly(t *testing.T) {
	bubble(t, func(c *cluster) {
		a, b := c.start("a:1", 1), c.start("b:1", 2)
		b.idler("there")
		here := a.idler("here")
		w, _ := a.watcher("w", b.pid("there"))
		wb, _ := b.watcher("wb", here)
		c.crash(b)
		a.tell(b.pid("box/1"), "for the old")
		b2 := c.start("b:1", 3)
		b2.idler("there")
		b2.handle("svc")
		a.r.Post(Node{"b:1", 0}, "svc", nil)
		time.Sleep(10 * time.Second)
		wantTexts(t, "after the restart", w.take())
		wantTables(t, a, "b:1", 1, 0) // the former b watches nothing any more
		if dead := a.deads(); len(b2.texts("box/1")) > 0 || len(dead) != 1 || !errors.Is(dead[0].Reason, actor.ErrNodeRemoved) {
			t.Errorf("got dead letters %v, want what was for the old incarnation", dead)
		}
		wb2, _ := b2.watcher("wb", here)
		wantTables(t, a, "b:1", 1, 1)
		a.r.Removed(b.node)
		synctest.Wait()
		wantTexts(t, "after the removal", w.take(), "b:1/there AddressTerminated")
		a.tell(b2.pid("box/1"), "for the new")
		a.proto.Root.Stop(here)
		time.Sleep(time.Second)
		wantTexts(t, "mail", b2.texts("box/1"), "for the new")
		wantTexts(t, "new watcher", wb2.take(), "a:1/here Stopped")
		wantTexts(t, "old watcher", wb.take())
		if len(a.removed) != 1 || a.removed[0] != b.node {
			t.Errorf("got removed %v, want %v", a.removed, b.node)
		}
	})
}

func TestRemoved(t *testing.T) {
	bubble(t, func(c *cluster) {
		a, b := c.start("a:1", 1), c.start("b:1", 2)
		there, here := b.idler("there"), a.idler("here")
		w, pid := a.watcher("w", there)
		wb, _ := b.watcher("wb", here)
		a.tell(b.pid("box/1"), "1")
		b.tell(a.pid("box/1"), "1")
		time.Sleep(2 * ackDelay) // until they are acknowledged
		c.CutOneWay("b:1", "a:1")
		a.tell(b.pid("box/1"), "unacknowledged")
		synctest.Wait()
		a.r.Removed(b.node)
		a.r.Removed(b.node)
		c.Heal("a:1", "b:1")
		time.Sleep(time.Second)
		wantTexts(t, "terminated", w.take(), "b:1/there AddressTerminated")
		wantTables(t, a, "b:1", 0, 0)
		a.tell(b.pid("box/1"), "late")
		for _, d := range a.deads() {
			if !errors.Is(d.Reason, actor.ErrNodeRemoved) {
				t.Errorf("got %v, want ErrNodeRemoved", d)
			}
		}
		if n := len(a.deads()); n != 2 {
			t.Errorf("got %d dead letters, want 2", n)
		}
		a.proto.Root.Send(pid, doWatch{fresh(there)})
		synctest.Wait()
		wantTexts(t, "a watch after the removal", w.take(), "b:1/there AddressTerminated")

		b.tell(a.pid("box/1"), "2") // refused: user traffic of a removed node
		got := a.handle("svc")
		b.r.Post(a.node, "svc", []byte("am I removed?"))
		a.r.Post(b.node, "svc", []byte("yes"))
		time.Sleep(time.Second)
		wantTexts(t, "mail", a.texts("box/1"), "1")
		posts, _ := got.take()
		wantTexts(t, "control", posts, "b:1#2 am I removed?")
		var refused *RefusedError
		dead := b.deads()
		if len(dead) != 1 || !errors.Is(dead[0].Reason, actor.ErrNodeRemoved) || !errors.As(dead[0].Reason, &refused) || refused.Code != CodeRemoved {
			t.Errorf("got dead letters %v, want one refused as removed", dead)
		}
		a.proto.Root.Stop(here)
		time.Sleep(time.Second)
		wantTexts(t, "the removed node's watcher", wb.take())
	})
}

func TestRemovedBeforeAnyContact(t *testing.T) {
	bubble(t, func(c *cluster) {
		a := c.start("a:1", 1)
		w, _ := a.watcher("w", &pa.PID{Address: "b:1", Id: "there"})
		a.tell(&pa.PID{Address: "b:1", Id: "box/1"}, "m")
		a.r.Known(Node{"b:1", 2})
		a.r.Removed(Node{"b:1", 2})
		time.Sleep(time.Second)
		wantTexts(t, "terminated", w.take(), "b:1/there AddressTerminated")
		if dead := a.deads(); len(dead) != 1 || !errors.Is(dead[0].Reason, actor.ErrNodeRemoved) {
			t.Errorf("got dead letters %v, want one", dead)
		}
	})
}

func TestWatchThroughAddressAlias(t *testing.T) {
	bubble(t, func(c *cluster) {
		a, b := c.start("a:1", 1), c.start("b:1", 2)
		c.Alias("bee:1", "b:1")
		x, y := b.idler("x"), b.idler("y")
		w, _ := a.watcher("w", &pa.PID{Address: "bee:1", Id: "x"}, &pa.PID{Address: "bee:1", Id: "y"})
		b.proto.Root.Stop(x)
		synctest.Wait()
		wantTexts(t, "terminated", w.take(), "bee:1/x Stopped")
		a.r.Removed(b.node)
		synctest.Wait()
		wantTexts(t, "terminated", w.take(), "bee:1/y AddressTerminated")
		b.proto.Root.Stop(y)
	})
}

func TestTerminatedExactlyOnceUnderResets(t *testing.T) {
	const n = 200
	bubble(t, func(c *cluster) {
		a, b := c.start("a:1", 1), c.start("b:1", 2)
		var all []*watcher
		for i := range n {
			there := b.idler(fmt.Sprint("there", i))
			w, _ := a.watcher(fmt.Sprint("w", i), there)
			all = append(all, w)
			if i%7 == 0 {
				c.Reset("a:1", "b:1")
			}
			if i%3 > 0 {
				b.proto.Root.Stop(there)
			}
			if i%5 == 0 {
				c.Reset("a:1", "b:1")
				time.Sleep(time.Millisecond)
			}
		}
		time.Sleep(10 * time.Second)
		for i, w := range all {
			if got, want := len(w.take()), min(1, i%3); got != want {
				t.Errorf("watcher %d: got %d Terminated, want %d", i, got, want)
			}
		}
		a.r.Removed(b.node)
		synctest.Wait()
		for i, w := range all {
			if got, want := len(w.take()), 1-min(1, i%3); got != want {
				t.Errorf("watcher %d after removal: got %d Terminated, want %d", i, got, want)
			}
		}
	})
}

func TestBoundedSystemLog(t *testing.T) {
	bubble(t, func(c *cluster) {
		a := c.start("a:1", 1)
		p := a.r.ensurePeer("b:1")
		there, me := &pa.PID{Address: "b:1", Id: "there"}, a.pid("me")
		for range 10_000 {
			p.watch(there, me)
			p.unwatch(there, me)
		}
		q := p.control
		q.mu.Lock()
		defer q.mu.Unlock()
		if x, y := len(q.system.pending), len(q.system.unsent); x != 1 || y > 100 {
			t.Errorf("got %d pending, %d unsent, want 1 and few", x, y)
		}
	})
}

func TestSpawn(t *testing.T) {
	tests := []struct {
		name  string
		kind  string
		check func(pid *pa.PID, err error) bool
	}{
		{"started", "ok", func(pid *pa.PID, err error) bool {
			return err == nil && pid.Address == "b:1" && pid.Id == "ok/id/name"
		}},
		{"unknown kind", "unknown", func(_ *pa.PID, err error) bool { return errors.Is(err, actor.ErrUnknownKind) }},
		{"name taken", "taken", func(_ *pa.PID, err error) bool { return errors.Is(err, actor.ErrNameTaken) }},
		{"failure", "failure", func(_ *pa.PID, err error) bool {
			var f *actor.Failure
			return errors.As(err, &f) && f.Code == "code" && f.Text == "text"
		}},
		{"panic", "panic", func(_ *pa.PID, err error) bool {
			var f *actor.Failure
			return errors.As(err, &f) && f.Code == failurePanic && f.Text == "boom"
		}},
		{"other", "other", func(_ *pa.PID, err error) bool {
			var f *actor.Failure
			return errors.As(err, &f) && f.Code == failureSpawn && f.Text == "other"
		}},
	}
	spawn := func(kind, id, name string) (*pa.PID, error) {
		switch kind {
		case "ok":
			return &pa.PID{Address: "b:1", Id: kind + "/" + id + "/" + name}, nil
		case "taken":
			return nil, fmt.Errorf("x: %w", actor.ErrNameTaken)
		case "failure":
			return nil, fmt.Errorf("x: %w", &actor.Failure{Code: "code", Text: "text"})
		case "panic":
			panic("boom")
		case "other":
			return nil, errors.New("other")
		}
		return nil, actor.ErrUnknownKind
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			bubble(t, func(c *cluster) {
				a, b := c.start("a:1", 1), c.start("b:1", 2)
				b.onSpawn = spawn
				for _, from := range []*node{a, b} {
					if pid, err := from.r.spawn(c.t.Context(), "b:1", tt.kind, "id", "name"); !tt.check(pid, err) {
						t.Errorf("from %s: got %v, %v", from.node.Address, pid, err)
					}
				}
			})
		})
	}
}

func TestSpawnThatIsNotAnswered(t *testing.T) {
	bubble(t, func(c *cluster) {
		a, b := c.start("a:1", 1), c.start("b:1", 2)
		hold := make(chan struct{})
		b.onSpawn = func(string, string, string) (*pa.PID, error) {
			<-hold
			return nil, errors.New("late")
		}
		ctx, cancel := context.WithTimeout(c.t.Context(), time.Second)
		defer cancel()
		if _, err := a.r.spawn(ctx, "b:1", "k", "", ""); !errors.Is(err, context.DeadlineExceeded) {
			t.Errorf("got %v, want the deadline", err)
		}
		go func() {
			time.Sleep(time.Second)
			c.Reset("a:1", "b:1")
		}()
		if _, err := a.r.spawn(c.t.Context(), "b:1", "k", "", ""); !errors.Is(err, ErrLost) {
			t.Errorf("got %v, want ErrLost", err)
		}
		if _, err := a.r.spawn(c.t.Context(), "c:1", "k", "", ""); !errors.Is(err, ErrNobody) {
			t.Errorf("got %v, want ErrNobody", err)
		}
		close(hold)
	})
}

// idleAt starts an actor that does nothing.
func (n *node) idleAt(name string) *pa.PID {
	n.t.Helper()
	pid, err := n.proto.Root.SpawnNamed(pa.PropsFromFunc(func(pa.Context) {}), name)
	if err != nil {
		n.t.Fatal(err)
	}
	return pid
}

// TestWatchOfOneIncarnation: a PID may say for which incarnation of its node it is
// meant. Its actor was not found under that id, and so was gone at once.
func TestWatchOfOneIncarnation(t *testing.T) {
	bubble(t, func(c *cluster) {
		a, b := c.start("a:1", 1), c.start("b:1", 2)
		x := b.idleAt("x")
		w, _ := a.watcher("w", b.pid("x#2"))
		time.Sleep(time.Second)
		if got := w.take(); len(got) != 0 {
			t.Errorf("heard %q while the actor lives, want nothing", got)
		}
		b.proto.Root.Stop(x)
		time.Sleep(time.Second)
		wantTexts(t, "after its end", w.take(), "b:1/x#2 Stopped")
		a.r.Removed(b.node)
		late, _ := a.watcher("late", b.pid("x#2"))
		time.Sleep(time.Second)
		wantTexts(t, "of an incarnation that is removed", late.take(), "b:1/x#2 AddressTerminated")
	})
}

// TestTerminatedAfterAMessageThatIsTooLarge for the watcher's node: the one is a dead
// letter, and took the other with it.
func TestTerminatedAfterAMessageThatIsTooLarge(t *testing.T) {
	bubble(t, func(c *cluster) {
		a := c.start("a:1", 1, func(cfg *Config) { cfg.MaxMessage = 100 << 10 })
		b := c.start("b:1", 2)
		x := b.idleAt("x")
		w, pid := a.watcher("w", b.pid("x"))
		time.Sleep(time.Second)
		b.tell(a.pid(pid.Id), strings.Repeat("x", 300<<10))
		b.proto.Root.Stop(x)
		time.Sleep(time.Second)
		wantTexts(t, "the watcher", w.take(), "b:1/x Stopped")
		if got := len(b.deads()); got != 1 {
			t.Errorf("got %d dead letters, want 1", got)
		}
	})
}

// logHook calls f with each line.
type logHook struct {
	slog.Handler
	f func(line string)
}

func (h logHook) Enabled(context.Context, slog.Level) bool      { return true }
func (h logHook) Handle(_ context.Context, r slog.Record) error { h.f(r.Message); return nil }
func (h logHook) WithAttrs([]slog.Attr) slog.Handler            { return h }

// TestWatchWhileARestartIsNoticed: whoever watches between the moment at which the new
// incarnation is known and the end of all that was agreed with the old one is heard.
func TestWatchWhileARestartIsNoticed(t *testing.T) {
	bubble(t, func(c *cluster) {
		var a *node
		var pid *pa.PID
		a = c.start("a:1", 1, func(cfg *Config) {
			cfg.Logger = slog.New(logHook{slog.DiscardHandler, func(line string) {
				if line != "new incarnation" {
					return
				}
				if err := a.r.lookupPeer("b:1").watch(&pa.PID{Address: "b:1", Id: "x"}, pid); err != nil {
					t.Error(err)
				}
			}})
		})
		w, watcher := a.watcher("w")
		pid = watcher
		b := c.start("b:1", 2)
		a.tell(b.pid("box/1"), "hi")
		time.Sleep(time.Second)
		c.crash(b)
		b = c.start("b:1", 3)
		x := b.idleAt("x")
		a.tell(b.pid("box/1"), "again")
		time.Sleep(10 * time.Second)
		b.proto.Root.Stop(x)
		time.Sleep(time.Second)
		wantTexts(t, "the watcher", w.take(), "b:1/x Stopped")
	})
}

// TestMessageToForgottenRemovedNodeIsADeadLetter: what is sent to a removed node long after its peer was
// forgotten is a dead letter too, and nobody dials it.
func TestMessageToForgottenRemovedNodeIsADeadLetter(t *testing.T) {
	bubble(t, func(c *cluster) {
		a, b := c.start("a:1", 1), c.start("b:1", 2)
		a.tell(b.pid("box/1"), "hi")
		time.Sleep(time.Second)
		c.crash(b)
		a.r.Removed(b.node)
		time.Sleep(time.Minute)
		if a.r.lookupPeer("b:1") != nil {
			t.Fatal("the peer is not forgotten")
		}
		failed := a.r.Stats().Failed
		a.tell(b.pid("box/1"), "late")
		time.Sleep(time.Minute)
		if dead, dials := len(a.deads()), a.r.Stats().Failed-failed; dead != 1 || dials != 0 {
			t.Errorf("got %d dead letters and %d dials, want 1 and none", dead, dials)
		}
		b = c.start("b:1", 3)
		a.r.Known(b.node)
		a.tell(b.pid("box/1"), "welcome back")
		time.Sleep(time.Second)
		wantTexts(t, "after its return", b.texts("box/1"), "welcome back")
	})
}

// TestWatchOfAnIncarnationNotMetYet: a ref may come through a third node before its own has
// shown that it started again.
func TestWatchOfAnIncarnationNotMetYet(t *testing.T) {
	for _, removed := range []bool{false, true} {
		t.Run(fmt.Sprint("the former is removed: ", removed), func(t *testing.T) {
			bubble(t, func(c *cluster) {
				a, b := c.start("a:1", 1), c.start("b:1", 2)
				a.r.Known(b.node)
				c.crash(b)
				if removed {
					a.r.Removed(b.node)
				}
				b = c.start("b:1", 3)
				x := b.idler("x")
				w, _ := a.watcher("w", b.pid("x#3"))
				time.Sleep(time.Second)
				wantTexts(t, "while the actor lives", w.take())
				b.proto.Root.Stop(x)
				time.Sleep(time.Second)
				wantTexts(t, "after its end", w.take(), "b:1/x#3 Stopped")
			})
		})
	}
}

// TestWatchOfAFormerIncarnation: the next one would keep a watch that nobody takes back.
func TestWatchOfAFormerIncarnation(t *testing.T) {
	bubble(t, func(c *cluster) {
		a, b := c.start("a:1", 1), c.start("b:1", 3)
		a.r.Known(b.node)
		b.idler("x")
		w, _ := a.watcher("w", b.pid("x#2"))
		a.r.Removed(Node{Address: "b:1", UID: 2})
		time.Sleep(time.Second)
		wantTexts(t, "the watcher", w.take(), "b:1/x#2 AddressTerminated")
		wantTables(t, b, "a:1", 0, 0)
	})
}

// TestUnwatchBeforeAnyContact: the watch that waits for a connection is taken back.
func TestUnwatchBeforeAnyContact(t *testing.T) {
	bubble(t, func(c *cluster) {
		a, x := c.start("a:1", 1), &pa.PID{Address: "b:1", Id: "x#2"}
		_, w := a.watcher("w", x)
		a.proto.Root.Send(w, doUnwatch{x})
		b := c.start("b:1", 2)
		b.idler("x")
		time.Sleep(time.Minute)
		wantTables(t, b, "a:1", 0, 0)
	})
}

// askerWatcher watches who asks it, and passes on when that has ended.
type askerWatcher chan actor.Gone

func (askerWatcher) Receive(c *actor.Context[string], _ string) error {
	c.Watch(actor.RefOf[any](c.System(), c.Proto().Sender()))
	return nil
}

func (w askerWatcher) Terminated(_ *actor.Context[string], who actor.Gone) error {
	w <- who
	return nil
}

// TestWatchOfAnAsker: it ends with its question, as it does on its own node.
func TestWatchOfAnAsker(t *testing.T) {
	actorNodes(t, func(t *testing.T, here, there *actor.System) {
		ends := make(askerWatcher, 2)
		ref, err := actor.Spawn(there, "", func() actor.Behavior[string] { return ends })
		if err != nil {
			t.Fatal(err)
		}
		go actor.Ask[any](t.Context(), actor.RefOf[string](here, fresh(ref.PID())).With("work").Within(time.Minute))
		time.Sleep(time.Second)
		early := len(ends)
		time.Sleep(time.Minute)
		if early != 0 || len(ends) != 1 {
			t.Errorf("got %d ends while it waits and %d in all, want 0 and 1", early, len(ends))
		}
	})
}

// TestAddressThatNeverAnswers: an old ref may name a node that was removed before this one began.
// A member is waited for until it is removed.
func TestAddressThatNeverAnswers(t *testing.T) {
	bubble(t, func(c *cluster) {
		a := c.start("a:1", 1, func(cfg *Config) { cfg.BackoffMax = time.Hour })
		a.r.Known(Node{Address: "member:1", UID: 2})
		gone, member := &pa.PID{Address: "gone:1", Id: "x"}, &pa.PID{Address: "member:1", Id: "x"}
		w, _ := a.watcher("w", gone, member)
		a.tell(gone, "hello")
		a.tell(member, "hello")
		time.Sleep(23 * time.Hour)
		wantTexts(t, "within a day", w.take())
		time.Sleep(4 * time.Hour)
		wantTexts(t, "after it", w.take(), "gone:1/x AddressTerminated")
		if peers, dead := len(a.r.PeerStats()), len(a.deads()); peers != 1 || dead != 1 {
			t.Errorf("got %d peers and %d dead letters, want one of each", peers, dead)
		}
	})
}

// TestUnwatchOfAHeldTerminated: a Terminated that waits behind messages is not for a later watch.
func TestUnwatchOfAHeldTerminated(t *testing.T) {
	bubble(t, func(c *cluster) {
		a := c.start("a:1", 1)
		b := c.start("b:1", 2)
		x := b.idler("x")
		w, watcher := a.watcher("w", x)
		release := make(chan struct{})
		a.sink = func(mail) { <-release }
		b.tell(a.pid("w"), "last words")
		synctest.Wait()
		b.proto.Root.Stop(x)
		synctest.Wait()
		a.tell(watcher, doUnwatch{fresh(x)}, doWatch{fresh(b.idler("x"))})
		synctest.Wait()
		close(release)
		time.Sleep(time.Second)
		wantTexts(t, "while the next actor lives", w.take())
	})
}

// TestAddressAliasReachesSuccessorAfterRemoval: it reaches the next incarnation, of which only the address
// that the node advertises is told.
func TestAddressAliasReachesSuccessorAfterRemoval(t *testing.T) {
	bubble(t, func(c *cluster) {
		a, b := c.start("a:1", 1), c.start("b:1", 2)
		c.Alias("bee:1", "b:1")
		to := &pa.PID{Address: "bee:1", Id: "box/1"}
		a.tell(to, "first")
		time.Sleep(time.Second)
		if a.r.Removed(b.node); !slices.Contains(a.removed, Node{"bee:1", 2}) {
			t.Errorf("got the asks ended at %v, want those at bee:1 too", a.removed)
		}
		time.Sleep(time.Minute)
		a.tell(to, "for the removed one")
		time.Sleep(time.Minute)
		wantTexts(t, "the removed node", b.texts("box/1"), "first")
		c.crash(b)
		b = c.start("b:1", 3)
		a.r.Known(b.node)
		b.idler("x")
		w, _ := a.watcher("w", &pa.PID{Address: "bee:1", Id: "x"})
		old, _ := a.watcher("old", &pa.PID{Address: "bee:1", Id: "x#2"})
		a.tell(to, "second")
		time.Sleep(time.Second)
		wantTexts(t, "the next incarnation", b.texts("box/1"), "second")
		wantTexts(t, "its watcher", w.take())
		wantTexts(t, "a watcher of the removed one", old.take(), "bee:1/x#2 AddressTerminated")
	})
}

// TestLateTerminatedKeepsTheNumber of the one that it replaces, whose watch would never end.
func TestLateTerminatedKeepsTheNumber(t *testing.T) {
	var l systemLog
	m := systemMessage{op: remotepb.System_OP_TERMINATED, target: "w", other: "x"}
	for _, m.watch = range []uint64{2, 1} {
		l.put(m)
	}
	if got := l.pending[m.key()].watch; got != 2 {
		t.Errorf("got the number %d, want 2", got)
	}
}

// TestWatchOfAForgottenPeerAtMaxPeers ends at once. The PID has kept its route, so it is not resolved again.
func TestWatchOfAForgottenPeerAtMaxPeers(t *testing.T) {
	bubble(t, func(c *cluster) {
		a, b := c.start("a:1", 1, func(c *Config) { c.MaxPeers = 1 }), c.start("b:1", 2)
		x := fresh(b.idler("x"))
		a.tell(x, "hello")
		time.Sleep(time.Hour)
		w, pid := a.watcher("w", &pa.PID{Address: "c:1", Id: "y"})
		a.tell(pid, doWatch{x})
		time.Sleep(time.Second)
		wantTexts(t, "the watcher", w.take(), "b:1/x NotFound")
	})
}

// TestRemovedAtMaxPeers: a removal holds though there is no room for its peer.
func TestRemovedAtMaxPeers(t *testing.T) {
	bubble(t, func(c *cluster) {
		a, b := c.start("a:1", 1, func(c *Config) { c.MaxPeers = 1 }), c.start("b:1", 2)
		a.r.Post(Node{Address: "c:1"}, "s", nil)
		a.r.Removed(b.node)
		time.Sleep(time.Hour) // c:1 can be forgotten
		b.tell(a.pid("box/a"), "from a removed node")
		time.Sleep(time.Minute)
		wantTexts(t, "the node", a.texts("box/a"))
	})
}

// TestTombstonesExpire in a cluster whose size stays, while members come and go under new addresses.
func TestTombstonesExpire(t *testing.T) {
	bubble(t, func(c *cluster) {
		a := c.start("a:1", 1)
		for i := range 1000 {
			a.r.Removed(Node{fmt.Sprint("n", i, ":1"), 2})
			time.Sleep(time.Hour)
		}
		if got := len(a.r.tombstones); got > 100 {
			t.Errorf("got %d tombstones, want those of a day and of at most 64 more", got)
		}
	})
}
