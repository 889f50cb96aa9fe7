package main

import (
	"context"
	"errors"
	"fmt"
	"os"
	"strconv"
	"strings"
	"sync"
	"syscall"
	"testing"
	"time"

	"github.com/pando-go/pando/examples/internal/proctest"
)

func TestSystemSpellingsOfSeeds(t *testing.T) {
	proctest.LongOnly(t)
	proctest.Skip(t)
	t.Parallel()
	g := newTestCluster(t, 2)
	other := strings.ReplaceAll(g.seeds, "127.0.0.1", "localhost")
	g.seeds = other
	g.start(0) // finds itself at the head of the list
	g.seeds = strings.ReplaceAll(other, "localhost", "127.0.0.1")
	g.start(1)
	g.agree(upTime, 0, 1)
}

// launchedCluster runs the launcher and returns its three nodes.
func launchedCluster(t *testing.T) (*testCluster, *proctest.Process) {
	t.Helper()
	all := proctest.ConsecutivePorts(t, 6)
	g := &testCluster{t: t, listen: all[:3], http: all[3:]}
	p := start(t, "-listen", g.listen[0], "-http", g.http[0])
	g.agree(upTime, 0, 1, 2)
	return g, p
}

// gone waits until no node answers any more.
func (g *testCluster) gone(within time.Duration) {
	g.t.Helper()
	proctest.Eventually(g.t, within, func() error {
		for i := range g.http {
			if _, err := g.members(i); err == nil {
				return fmt.Errorf("node %d still answers", i)
			}
		}
		return nil
	})
}

func TestSystemLauncherStops(t *testing.T) {
	proctest.Skip(t)
	t.Parallel()
	g, p := launchedCluster(t)
	proctest.Eventually(t, upTime, func() error {
		if !strings.Contains(p.Log.String(), "all 3 nodes are up") {
			return fmt.Errorf("got output %q, want that all 3 nodes are up", p.Log)
		}
		return nil
	})
	rooms, err := web.Get("http://" + g.http[0] + "/rooms") // starts the lobby
	if err != nil {
		t.Fatal(err)
	}
	rooms.Body.Close()
	if err := p.Cmd.Process.Signal(syscall.SIGINT); err != nil {
		t.Fatal(err)
	}
	if code := p.Ends(3*leaveTimeout + upTime); code != 0 {
		t.Errorf("got exit code %d, want 0", code)
	}
	g.gone(upTime)
	out := p.Log.String()
	ordinary, seed, first := strings.Index(out, "the ordinary"), strings.Index(out, "the seed"), strings.Index(out, "the first seed")
	if ordinary < 0 || seed < ordinary || first < seed || strings.Contains(out, "killed") {
		t.Errorf("got this end, want ordinary, seed, first seed, none of them killed:\n%s", out)
	}
	if strings.Contains(out, "does not implement Mover") {
		t.Errorf("the chat warns of its own lobby:\n%s", out)
	}
}

func TestSystemLauncherKilled(t *testing.T) {
	proctest.LongOnly(t)
	proctest.Skip(t)
	t.Parallel()
	g, p := launchedCluster(t)
	p.Kill()
	g.gone(leaveTimeout + upTime)
}

func TestSystemLauncherLosesAChild(t *testing.T) {
	proctest.LongOnly(t)
	proctest.Skip(t)
	t.Parallel()
	g, p := launchedCluster(t)
	pid := 0
	for line := range strings.Lines(p.Log.String()) {
		if _, after, ok := strings.Cut(line, g.listen[1]+", process "); ok {
			pid, _ = strconv.Atoi(strings.TrimSpace(after)) // 0 fails below
		}
	}
	if pid == 0 {
		t.Fatalf("got no process of %s in %q", g.listen[1], p.Log)
	}
	seed, err := os.FindProcess(pid)
	if err != nil {
		t.Fatal(err)
	}
	if err := seed.Kill(); err != nil {
		t.Fatal(err)
	}
	g.agree(lossTime, 0, 2)
	proctest.Eventually(t, upTime, func() error {
		for _, want := range []string{"the seed (" + g.listen[1] + ") exited", "the other nodes keep running", g.listen[1] + "  unreachable", g.listen[1] + "  removed"} {
			if !strings.Contains(p.Log.String(), want) {
				return fmt.Errorf("got output %q, want %q in it", p.Log, want)
			}
		}
		return nil
	})
}

func TestSystemPortTaken(t *testing.T) {
	proctest.LongOnly(t)
	proctest.Skip(t)
	t.Parallel()
	g := newTestCluster(t, 1)
	g.start(0)
	g.agree(upTime, 0)
	for _, c := range []struct {
		name, want string
		args       []string
	}{
		{"launcher, for nodes", "-listen", []string{"-listen", g.listen[0]}},
		{"launcher, for pages", "-http", []string{"-http", g.http[0]}},
		{"node, for nodes", "-listen", []string{"node", "-listen", g.listen[0], "-seeds", g.seeds, "-http", "127.0.0.1:0"}},
		{"node, for pages", "-http", []string{"node", "-listen", "127.0.0.1:1", "-seeds", g.seeds, "-http", g.http[0]}},
	} {
		t.Run(c.name, func(t *testing.T) {
			args := c.args
			if len(args) == 2 { // the other one free, too
				other := map[string]string{"-listen": "-http", "-http": "-listen"}[args[0]]
				args = append(args, other, proctest.Ports(t, 1)[0])
			}
			p := start(t, args...)
			code, out := p.Ends(upTime), p.Log.String()
			if code != 2 || !strings.Contains(out, "is in use") || !strings.Contains(out, c.want) {
				t.Errorf("got exit code %d and %q, want 2 and that it is taken, with %s", code, out, c.want)
			}
		})
	}
}

// TestSystemClientReconnectsAfterNodeCrash: the terminal client's node dies while it talks.
func TestSystemClientReconnectsAfterNodeCrash(t *testing.T) {
	proctest.LongOnly(t)
	proctest.Skip(t)
	t.Parallel()
	g := newTestCluster(t, 3)
	for i := range 3 {
		g.start(i)
	}
	g.agree(upTime, 0, 1, 2)
	ctx, cancel := context.WithCancelCause(t.Context())
	ada, bob := newTalker(g.http[2], "go", "ada"), newTalker(g.http[0], "go", "bob")
	var running sync.WaitGroup
	for _, k := range []*talker{ada, bob} {
		running.Go(func() {
			if err := k.client.run(ctx); !errors.Is(err, errDone) {
				t.Errorf("%s: %v", k.client.user, err)
			}
		})
	}
	defer running.Wait()
	defer cancel(errDone)
	var want []string
	say := func(from, to int) {
		for i := from; i < to; i++ {
			if err := ada.client.say(ctx, fmt.Sprint(i)); err != nil {
				t.Error(err)
			}
			want = append(want, fmt.Sprint("ada: ", i))
		}
	}
	say(0, 100)
	proctest.Eventually(t, upTime, func() error { return bob.atLeast(10) })
	g.kill(2) // some of the lines are on their way
	say(100, 150)
	bound, done := context.WithTimeout(ctx, lossTime)
	defer done()
	if err := ada.client.waitAcked(bound); err != nil {
		t.Fatalf("ada's lines: %v", err)
	}
	for _, k := range []*talker{ada, bob} {
		proctest.Eventually(t, upTime, func() error { return k.atLeast(len(want)) })
		k.mu.Lock()
		same(t, k.client.user+" heard", k.heard, want)
		k.mu.Unlock()
	}
}

func TestSystemPipe(t *testing.T) {
	proctest.LongOnly(t)
	proctest.Skip(t)
	t.Parallel()
	g := newTestCluster(t, 1)
	g.start(0)
	g.agree(upTime, 0)
	var out, notes proctest.Output
	err := joinPipe(t.Context(), newClient(g.http[0], "go", "ada"), strings.NewReader("one\n\n two \r\nthree"), &out, &notes)
	if err != nil {
		t.Fatal(err)
	}
	same(t, "output", out.String(), "ada: one\nada:  two \nada: three\n")
	if !strings.Contains(notes.String(), "* here: ada") {
		t.Errorf("got notes %q, want who is here", notes.String())
	}
	err = joinPipe(t.Context(), newClient(g.http[0], "go", "a\x01"), strings.NewReader("one"), &out, &notes)
	if !errors.Is(err, errRefused) || !strings.Contains(err.Error(), "control character") {
		t.Errorf("with a bad name: got %v, want errRefused with the reason", err)
	}
}
