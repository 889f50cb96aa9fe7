package clusterd

import (
	"context"
	"errors"
	"math/rand/v2"
	"slices"
	"strings"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/pando-go/pando/actor"
	"github.com/pando-go/pando/seedjoin/member"
)

// rejoins waits until n is Up under a later UID than that of former.
func (c *cluster) rejoins(n *Node, former member.Node) {
	c.t.Helper()
	c.eventually(n.address+" rejoins", func() bool {
		self := n.Self()
		return self.UID > former.UID && self.Status == member.Up
	})
	if self := n.Self().Node; self.UID != n.System().UID() {
		c.t.Errorf("%s: UID %x, its actor system's is %x", n.address, self.UID, n.System().UID())
	}
}

// ends waits until n has ended with an error that matches want.
func (c *cluster) ends(n *Node, want error) {
	c.t.Helper()
	c.eventually(n.address+" ends", func() bool {
		select {
		case <-n.Done():
			return true
		default:
			return false
		}
	})
	if err := n.Err(); !errors.Is(err, want) {
		c.t.Errorf("%s: Err() = %v, want %v", n.address, err, want)
	}
}

// isolate cuts the connections between one node and others, or heals them.
func (c *cluster) isolate(cut bool, one string, others ...string) {
	for _, o := range others {
		if cut {
			c.net.Cut(one, o)
		} else {
			c.net.Heal(one, o)
		}
	}
}

// A node is cut off, removed, and comes back: everything that the program holds
// of it still works.
func TestRejoin(t *testing.T) {
	nodeTest(t, func(t *testing.T, c *cluster) {
		nodes := c.startAll("a:1", "b:1")
		p := &probe{}
		cfg := c.config("c:1")
		cfg.Services = []Service{p}
		n := c.start(cfg)
		for _, m := range append(nodes, n) {
			c.sees(m, "a:1", "b:1", "c:1")
		}
		former := n.self()
		heard := listen(t, n)
		for round := range 3 {
			c.isolate(true, "c:1", "a:1", "b:1")
			c.sees(nodes[0], "a:1", "b:1")
			c.isolate(false, "c:1", "a:1", "b:1")
			c.rejoins(n, former)
			for _, m := range append(nodes, n) {
				c.sees(m, "a:1", "b:1", "c:1")
			}
			c.ready(n)
			if _, got, _ := p.told(); len(got) != round+1 || got[round] != "removed" {
				t.Errorf("the service was told %q, want removed %d times", got, round+1)
			}
			former = n.self()
		}
		nodes[0].ServiceHandle().Post(n.self(), "probe", []byte("hi")) // a has no such service, and c does
		time.Sleep(time.Second)
		if _, got, _ := p.told(); got[len(got)-1] != "a:1 hi" {
			t.Errorf("after the rejoin: got %q, want a message of a:1", got)
		}
		if err := n.Leave(t.Context()); err != nil {
			t.Errorf("Leave() = %v, want nil", err)
		}
		if got := heard(); !slices.Equal(got, []string{"snapshot", "removed", "snapshot", "removed", "snapshot", "removed", "snapshot", "removed"}) {
			t.Errorf("Events told %q, want a snapshot after each removal, and none after leaving", got)
		}
	})
}

// listen collects the snapshots and removals that a node tells until it ends.
func listen(t *testing.T, n *Node) (heard func() []string) {
	var got []string
	done := make(chan struct{})
	go func() {
		defer close(done)
		for e := range n.Events(context.Background()) {
			switch e.(type) {
			case Snapshot:
				got = append(got, "snapshot")
			case SelfRemoved:
				got = append(got, "removed")
			}
		}
	}()
	synctest.Wait()
	return func() []string {
		<-done
		return got
	}
}

// An operator's word removes a node, which rejoins, too.
func TestRejoinAfterDown(t *testing.T) {
	nodeTest(t, func(t *testing.T, c *cluster) {
		nodes := c.startAll("a:1", "b:1", "c:1")
		c.sees(nodes[0], "a:1", "b:1", "c:1")
		former := nodes[2].self()
		if err := nodes[0].Down(t.Context(), "c:1"); err != nil {
			t.Fatal(err)
		}
		c.rejoins(nodes[2], former)
		for _, n := range nodes {
			c.sees(n, "a:1", "b:1", "c:1")
		}
	})
}

// The first seed, too, comes back into the cluster that removed it, and forms none.
func TestFirstSeedRejoins(t *testing.T) {
	nodeTest(t, func(t *testing.T, c *cluster) {
		nodes := c.startAll("a:1", "b:1", "c:1")
		c.sees(nodes[0], "a:1", "b:1", "c:1")
		former, id := nodes[0].self(), nodes[1].View().ClusterID
		c.isolate(true, "a:1", "b:1", "c:1")
		c.sees(nodes[1], "b:1", "c:1")
		c.isolate(false, "a:1", "b:1", "c:1")
		c.rejoins(nodes[0], former)
		c.sees(nodes[0], "a:1", "b:1", "c:1")
		if got := nodes[0].View().ClusterID; got != id {
			t.Errorf("cluster %s, want %s, where the others are", got, id)
		}
	})
}

// What is hosted does not stop in time: the node ends, since a copy of it may run
// elsewhere by now.
func TestHungHandlerStopsRemovedNode(t *testing.T) {
	nodeTest(t, func(t *testing.T, c *cluster) {
		nodes := c.startAll("a:1", "b:1")
		cfg := c.config("c:1")
		cfg.Services = []Service{&probe{hold: true}}
		n := c.start(cfg)
		c.sees(nodes[0], "a:1", "b:1", "c:1")
		if err := nodes[0].Down(t.Context(), "c:1"); err != nil {
			t.Fatal(err)
		}
		c.ends(n, ErrRemoved)
		if err := n.Err(); !errors.Is(err, context.DeadlineExceeded) {
			t.Errorf("Err() = %v, want it to tell of the deadline", err)
		}
	})
}

// Close ends a node in the middle of a rejoin.
func TestCloseDuringRejoin(t *testing.T) {
	nodeTest(t, func(t *testing.T, c *cluster) {
		nodes := c.startAll("a:1", "b:1")
		cfg := c.config("c:1")
		cfg.Services = []Service{&probe{hold: true}}
		cfg.LeaveTimeout = time.Minute
		n := c.start(cfg)
		c.sees(nodes[0], "a:1", "b:1", "c:1")
		if err := nodes[0].Down(t.Context(), "c:1"); err != nil {
			t.Fatal(err)
		}
		c.sees(nodes[0], "a:1", "b:1")
		ctx, cancel := context.WithTimeout(t.Context(), time.Second)
		defer cancel()
		if err := n.Leave(ctx); !errors.Is(err, context.DeadlineExceeded) {
			t.Errorf("Leave() = %v, want the context's error", err)
		}
		<-n.Done()
	})
}

// A local actor that watches one of another node hears that its own node was
// removed, lives on, and can be asked.
func TestLocalActorsOutliveTheIncarnation(t *testing.T) {
	nodeTest(t, func(t *testing.T, c *cluster) {
		nodes := c.startAll("a:1", "b:1", "c:1")
		n := nodes[2]
		c.sees(n, "a:1", "b:1", "c:1")
		target, err := actor.Spawn(nodes[0].System(), "target", actor.Func(func(*actor.Context[string], string) error { return nil }))
		if err != nil {
			t.Fatal(err)
		}
		w := &watching{}
		ref, err := actor.Spawn(n.System(), "watcher", func() actor.Behavior[string] { return w })
		if err != nil {
			t.Fatal(err)
		}
		ref.Tell(target.String())
		time.Sleep(time.Second)
		former := n.self()
		if err := nodes[0].Down(t.Context(), "c:1"); err != nil {
			t.Fatal(err)
		}
		c.rejoins(n, former)
		if got := w.heard(); got != 1 {
			t.Errorf("Terminated came %d times, want once", got)
		}
		if got, err := actor.Ask[string](t.Context(), ref.With("")); got != "here" || err != nil {
			t.Errorf("after the rejoin: got %q, %v, want an answer", got, err)
		}
	})
}

// watching watches the ref that it is told and answers an empty message.
type watching struct {
	mu   sync.Mutex
	gone int
}

func (w *watching) Receive(c *actor.Context[string], m string) error {
	if m == "" {
		c.Reply("here")
		return nil
	}
	who, err := actor.ParseRef[string](c.System(), m)
	if err == nil {
		c.Watch(who)
	}
	return err
}

func (w *watching) Terminated(*actor.Context[string], actor.Gone) error {
	w.mu.Lock()
	defer w.mu.Unlock()
	w.gone++
	return nil
}

func (w *watching) heard() int {
	w.mu.Lock()
	defer w.mu.Unlock()
	return w.gone
}

func TestNextUID(t *testing.T) {
	rng := rand.New(rand.NewPCG(1, 2))
	now := time.UnixMilli(1000)
	for _, tt := range []struct {
		name   string
		exceed uint64
		ms     uint64
	}{
		{"the clock's", 0, 1000},
		{"above an old one", 999<<20 | 5, 1000},
		{"in the same millisecond", 1000<<20 | 5, 1001},
		{"a clock that was set back", 5000 << 20, 5001},
	} {
		t.Run(tt.name, func(t *testing.T) {
			if got := member.NextUID(now, tt.exceed, rng.Uint64()); got>>20 != tt.ms || got <= tt.exceed {
				t.Errorf("got %x, want %d ms and above %x", got, tt.ms, tt.exceed)
			}
		})
	}
}

// uidAt is the UID of the member that n sees at an address, 0 if there is none.
func uidAt(n *Node, address string) uint64 {
	for _, m := range n.View().Members {
		if m.Address == address {
			return m.UID
		}
	}
	return 0
}

// TestLostWelcomeForgetsNothing: the only seed was removed and is let in again, but its
// link fails before it hears of that. It is removed once more without ever having been
// a member in that life, and must still know of its cluster in the next: it forms none.
func TestLostWelcomeForgetsNothing(t *testing.T) {
	nodeTest(t, func(t *testing.T, c *cluster) {
		var nodes []*Node
		for _, a := range []string{"a:1", "b:1", "c:1"} {
			cfg := c.config(a)
			cfg.Seeds = []string{"a:1"}
			nodes = append(nodes, c.start(cfg))
		}
		for _, n := range nodes {
			c.sees(n, "a:1", "b:1", "c:1")
		}
		a, b := nodes[0], nodes[1]
		cut := func() {
			c.isolate(true, "a:1", "b:1", "c:1")
			c.net.Reset("a:1", "b:1")
			c.net.Reset("a:1", "c:1")
		}
		cut()
		c.sees(b, "b:1", "c:1")
		for _, x := range []string{"b:1", "c:1"} {
			c.net.Slow(x, "a:1", 200*time.Millisecond)
		}
		former := a.self()
		c.isolate(false, "a:1", "b:1", "c:1")
		for uidAt(b, "a:1") <= former.UID {
			time.Sleep(time.Millisecond)
		}
		cut() // the welcome is under way
		c.eventually("the seed is removed again", func() bool { return uidAt(b, "a:1") == 0 })
		second := a.self()
		c.isolate(false, "a:1", "b:1", "c:1")
		c.eventually("the seed begins a third life", func() bool { return a.self().UID > second.UID })
		cut()
		time.Sleep(time.Minute)
		if got := up(a); len(got) > 0 {
			t.Errorf("the removed seed is in a cluster of %q, want it to form none beside %q", got, up(b))
		}
		c.isolate(false, "a:1", "b:1", "c:1")
		c.sees(a, "a:1", "b:1", "c:1")
	})
}

// removedOften is a node c that was removed so often that it pauses before it rejoins.
func removedOften(c *cluster) (n, other *Node) {
	c.t.Helper()
	nodes := c.startAll("a:1", "b:1", "c:1")
	n, other = nodes[2], nodes[0]
	for range 5 {
		former := n.self()
		if err := other.Down(c.t.Context(), "c:1"); err != nil {
			c.t.Fatal(err)
		}
		c.rejoins(n, former)
	}
	if err := other.Down(c.t.Context(), "c:1"); err != nil {
		c.t.Fatal(err)
	}
	c.sees(other, "a:1", "b:1")
	return n, other
}

// TestNoSleepAfterTheRejoin: when the pause is over, the node joins without a second pause.
func TestNoSleepAfterTheRejoin(t *testing.T) {
	nodeTest(t, func(t *testing.T, c *cluster) {
		n, _ := removedOften(c)
		c.eventually("the pause", n.rejoining.Load)
		c.eventually("its end", func() bool { return !n.rejoining.Load() })
		begun := time.Now()
		c.ready(n)
		if took := time.Since(begun); took > 2*time.Second {
			t.Errorf("Up %v after the pause, want it within 2 s", took)
		}
	})
}

// TestLeaveInThePauseBeforeARejoin: nobody waits for the pause, the node does not join
// again, and all phases of leaving run.
func TestLeaveInThePauseBeforeARejoin(t *testing.T) {
	nodeTest(t, func(t *testing.T, c *cluster) {
		n, other := removedOften(c)
		time.Sleep(time.Second)
		var d phaseLog
		for p := range phaseCount {
			n.OnLeave(p, "phaseLog", func(context.Context) error { d.note(p.String()); return nil })
		}
		begun := time.Now()
		if err := n.Close(); err != nil {
			t.Errorf("Close() = %v, want nil", err)
		}
		if took := time.Since(begun); took > time.Second {
			t.Errorf("Close took %v, want less than a second", took)
		}
		wantLines(t, d.read(), "before leave", "handed over", "after leave")
		if uid := uidAt(other, "c:1"); uid != 0 {
			t.Errorf("it has joined again as %x, want it not to", uid)
		}
	})
}

// TestHealthInThePauseBeforeARejoin: a restart would lose the memory of the cluster, so the
// node counts as alive, and it says why it is not Up.
func TestHealthInThePauseBeforeARejoin(t *testing.T) {
	nodeTest(t, func(t *testing.T, c *cluster) {
		n, _ := removedOften(c)
		time.Sleep(time.Second)
		ctx, cancel := context.WithTimeout(t.Context(), time.Second)
		defer cancel()
		if err := n.Alive(ctx); err != nil {
			t.Errorf("Alive() = %v, want nil", err)
		}
		if err := n.Ready(ctx); err == nil || !strings.Contains(err.Error(), "was removed") {
			t.Errorf("Ready() = %v, want it to tell of the removal", err)
		}
	})
}

// ticker is a service that wants a Tick each second.
type ticker struct{ probe }

func (s *ticker) Install(n *Node) error { s.node = n; return n.ServiceHandle().Attach("probe", s) }
func (s *ticker) Tick(now time.Time) time.Time {
	s.probe.Tick(now)
	return now.Add(time.Second)
}

// TestThePauseBeforeARejoin: the former incarnation is over by then. The node shows no
// cluster, its watches and asks have ended, and time passes for its services.
func TestThePauseBeforeARejoin(t *testing.T) {
	nodeTest(t, func(t *testing.T, c *cluster) {
		other, service, cfg := c.startAll("a:1", "b:1")[0], &ticker{}, c.config("c:1")
		cfg.Services = []Service{service}
		n := c.start(cfg)
		c.sees(other, "a:1", "b:1", "c:1")
		down := func() member.Node {
			former := n.self()
			if err := other.Down(t.Context(), "c:1"); err != nil {
				t.Fatal(err)
			}
			return former
		}
		for range 5 { // the next pause is of 8 s at least
			c.rejoins(n, down())
		}
		mute, err := actor.Spawn(other.System(), "", actor.Func(func(*actor.Context[string], string) error { return nil }))
		w := &watching{}
		watcher, err2 := actor.Spawn(n.System(), "", func() actor.Behavior[string] { return w })
		far, err3 := actor.ParseRef[string](n.System(), mute.String())
		if err := errors.Join(err, err2, err3); err != nil {
			t.Fatal(err)
		}
		watcher.Tell(mute.String())
		asked := make(chan error, 1)
		go func() {
			_, err := actor.Ask[string](t.Context(), far.With("anybody?"))
			asked <- err
		}()
		time.Sleep(time.Second)
		former := down()
		c.eventually("the removal", n.rejoining.Load)
		time.Sleep(2 * time.Second)
		if self, view := n.Self(), n.View(); self.Status != 0 || len(view.Members) > 0 || view.Leader != "" {
			t.Errorf("it is %v among %d members led by %q, want it in no cluster", self.Status, len(view.Members), view.Leader)
		}
		if w.heard() != 1 || len(asked) != 1 {
			t.Errorf("%d watches and %d asks have ended, want one of each", w.heard(), len(asked))
		}
		if conn, err := c.net.Dial(t.Context(), "d:1", "c:1"); err != nil {
			t.Errorf("got %v, which tells a first seed that no process is here", err)
		} else {
			conn.Close()
		}
		_, _, before := service.told()
		time.Sleep(4 * time.Second)
		if _, _, ticks := service.told(); ticks < before+3 {
			t.Errorf("got %d ticks in 4 s, want 3 at least", ticks-before)
		}
		if uid := uidAt(other, "c:1"); uid > former.UID {
			t.Errorf("it has joined as %x without a pause", uid)
		}
		c.rejoins(n, former)
	})
}

// slowToStop is a service that calls a function in the place of ending what it runs.
type slowToStop struct {
	probe
	stop func()
}

func (s *slowToStop) Install(n *Node) error         { s.node = n; return n.ServiceHandle().Attach("probe", s) }
func (s *slowToStop) Removed(context.Context) error { s.stop(); return nil }

// TestFailedSendOfAFormerIncarnation: that nobody listens at a seed is a vote for forming a cluster,
// for a short time. What a node found out before its rejoin is no such vote.
func TestFailedSendOfAFormerIncarnation(t *testing.T) {
	nodeTest(t, func(t *testing.T, c *cluster) {
		service, cfg := &slowToStop{}, c.config("a:1")
		service.stop = func() {
			service.node.ServiceHandle().Post(member.Node{Address: "b:1"}, memberService, []byte{0}) // as an invitation that is under way
			time.Sleep(time.Second)
			c.net.Cut("a:1", "b:1") // from now on, a cluster may be there
			time.Sleep(5 * time.Second)
		}
		cfg.Services = []Service{service}
		n := c.start(cfg)
		c.ready(n)
		if err := n.Down(t.Context(), "a:1"); err != nil {
			t.Fatal(err)
		}
		c.eventually("the removal", n.rejoining.Load)
		time.Sleep(time.Minute)
		if got := up(n); len(got) > 0 {
			t.Errorf("it has formed a cluster of %q, though the other seed is silent", got)
		}
	})
}
