package remote

import (
	"context"
	"crypto/tls"
	"fmt"
	"log/slog"
	"net"
	"strings"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	pa "github.com/asynkron/protoactor-go/actor"
)

// connect starts a system that has no listener. dials counts its connections.
func (c *cluster) connect(name string, uid uint64, change ...func(*Config)) (n *node, dials *atomic.Int32) {
	c.t.Helper()
	dials = new(atomic.Int32)
	cfg := Config{
		UserLanes: 1, Expose: []string{"*"}, Logger: slog.New(slog.NewTextHandler(c.t.Output(), nil)),
		Dial: func(ctx context.Context, address string) (net.Conn, error) {
			dials.Add(1)
			return c.Dial(ctx, name, address)
		},
	}
	for _, f := range change {
		f(&cfg)
	}
	address, err := TunnelAddress(name, cfg)
	if err != nil {
		c.t.Fatal(err)
	}
	n = &node{fakeSystem: newFake("test", address, uid), t: c.t}
	if n.r, err = listen(n, nil, cfg); err != nil {
		c.t.Fatal(err)
	}
	c.nodes = append(c.nodes, n)
	return n, dials
}

func (n *node) tellFrom(from *pa.PID, to *pa.PID, m any) {
	n.proto.Root.Send(to, &pa.MessageEnvelope{Message: m, Sender: from})
}

// TestTunnelCarriesMessagesBothWays: a system that nobody can dial, and a node, reach each other through the one
// connection that the system opens; other nodes reach it through that node.
func TestTunnelCarriesMessagesBothWays(t *testing.T) {
	bubble(t, func(c *cluster) {
		a, b := c.start("a:1", 1), c.start("b:1", 2)
		web, dials := c.connect("web", 3)
		a.onMail = func(m mail) { a.tellFrom(m.from, b.pid("box/b"), m.msg) } // passes on
		b.onMail = func(m mail) { b.tellFrom(b.pid("box/b"), m.from, m.msg) } // answers
		var want []string
		for i := range 100 {
			want = append(want, fmt.Sprint(i))
			web.tellFrom(web.pid("box/web"), a.pid("box/a"), want[i])
			web.tellFrom(web.pid("$ask/1"), a.pid("box/a"), want[i])
		}
		synctest.Wait()
		wantTexts(t, "what b got", b.texts("box/b")[:4], "0", "0", "1", "1")
		wantTexts(t, "answers to an actor", web.texts("box/web"), want...)
		if n := dials.Load(); n != 1 {
			t.Errorf("got %d connections of the client, want 1", n)
		}
		if from := web.mails()[0].from; from.Address != "b:1" {
			t.Errorf("got an answer from %v, want from b", from)
		}
	})
}

// TestTunnelCountsAsOneConnection: for the limits a client is one connection, whatever is in it.
func TestTunnelCountsAsOneConnection(t *testing.T) {
	bubble(t, func(c *cluster) {
		a := c.start("a:1", 1, func(cfg *Config) { cfg.MaxConns, cfg.MaxConnsPerHost = 2, 1 })
		for i, name := range []string{"first", "second", "third"} {
			web, _ := c.connect(name, uint64(3+i))
			web.tellFrom(web.pid("box/web"), a.pid("box/a"), name)
			time.Sleep(time.Second)
		}
		wantTexts(t, "the node, which has room for two", a.texts("box/a"), "first", "second")
		for _, m := range a.mails() {
			a.tell(m.from, "answer")
		}
		time.Sleep(time.Second)
		for _, web := range c.nodes[1:3] {
			wantTexts(t, web.Address(), web.texts("box/web"), "answer")
			web.close()
		}
		time.Sleep(time.Minute)
		r := a.r
		r.mu.Lock()
		defer r.mu.Unlock()
		if r.counted > 1 || len(r.perTunnel) > 1 { // of the third, which goes on trying
			t.Errorf("%d connections are counted and %d tunnels known, want 1 at most", r.counted, len(r.perTunnel))
		}
	})
}

// TestTunnelReconnectsWithoutDuplicates: what is under way while the connection is broken for a moment
// arrives once; what waits longer is dropped and counted.
func TestTunnelReconnectsWithoutDuplicates(t *testing.T) {
	bubble(t, func(c *cluster) {
		a := c.start("a:1", 1)
		web, _ := c.connect("web", 3)
		web.tell(a.pid("box/a"), "hello")
		synctest.Wait()
		var want []string
		for i := range 50 {
			want = append(want, fmt.Sprint(i))
			a.tell(web.pid("box/web"), want[i])
			web.tell(a.pid("box/a"), want[i])
			if i%10 == 5 {
				c.Reset("web", "a:1")
			}
			time.Sleep(20 * time.Millisecond)
		}
		time.Sleep(time.Second)
		wantTexts(t, "the client", web.texts("box/web"), want...)
		wantTexts(t, "the node", a.texts("box/a")[1:], want...)

		c.Cut("web", "a:1")
		c.Reset("web", "a:1")
		for range 1000 {
			a.tell(web.pid("box/web"), strings.Repeat("x", 10_000))
		}
		time.Sleep(10 * time.Second)
		s := a.r.PeerStats()[0]
		if s.Queued != 0 || s.Dropped.Other != 1000 || a.r.Stats().Undelivered != 1000 {
			t.Errorf("got %d bytes queued and %+v dropped, want none and 1000", s.Queued, s.Dropped)
		}
		c.Heal("web", "a:1")
		web.tell(a.pid("box/a"), "back")
		time.Sleep(5 * time.Second)
		a.tell(web.pid("box/web"), "welcome")
		synctest.Wait()
		wantTexts(t, "after the break", web.texts("box/web")[50:], "welcome")
	})
}

// TestTunnelOfAnotherIncarnation: who starts again under its name takes the place of its
// former self.
func TestTunnelOfAnotherIncarnation(t *testing.T) {
	bubble(t, func(c *cluster) {
		a := c.start("a:1", 1)
		old, _ := c.connect("web", 3)
		old.tell(a.pid("box/a"), "old")
		synctest.Wait()
		c.Cut("web", "a:1") // its connection stays open at a
		a.tell(old.pid("box/web"), "for the old one")
		old.close()
		c.Heal("web", "a:1")
		again, _ := c.connect("web", 4)
		again.tell(a.pid("box/a"), "new")
		time.Sleep(time.Second)
		a.tell(again.pid("box/web"), "for the new one")
		synctest.Wait()
		wantTexts(t, "the node", a.texts("box/a"), "old", "new")
		wantTexts(t, "the new client", again.texts("box/web"), "for the new one")
	})
}

// TestTunnelDeliversTerminated: a client hears of the ends of actors that it watches, after a long
// silence and after its connection was away for so long that the node has forgotten it.
func TestTunnelDeliversTerminated(t *testing.T) {
	for name, away := range map[string]func(c *cluster, a *node){
		"silence": func(*cluster, *node) { time.Sleep(time.Hour) },
		"break": func(c *cluster, a *node) {
			c.Cut("web", "a:1")
			time.Sleep(time.Hour)
			a.r.sweep(a.r.cfg.ForgetAfter)
			if n := len(a.r.PeerStats()); n != 0 {
				c.t.Errorf("got %d peers, want the client forgotten", n)
			}
			c.Heal("web", "a:1")
			time.Sleep(5 * time.Second)
		},
	} {
		t.Run(name, func(t *testing.T) {
			bubble(t, func(c *cluster) {
				a := c.start("a:1", 1)
				web, _ := c.connect("web", 3)
				watched := a.idler("watched")
				w, _ := web.watcher("watcher", a.pid("watched"))
				away(c, a)
				a.proto.Root.Stop(watched)
				time.Sleep(time.Second)
				if got := w.take(); len(got) != 1 {
					t.Errorf("got %q, want one end", got)
				}
			})
		})
	}
}

// TestTunnelReportsRemovals: a client hears from one node that another was removed.
func TestTunnelReportsRemovals(t *testing.T) {
	bubble(t, func(c *cluster) {
		a, b := c.start("a:1", 1), c.start("b:1", 2)
		web, _ := c.connect("web", 3)
		b.idler("watched")
		w, _ := web.watcher("watcher", b.pid("watched"))
		web.tell(a.pid("box/a"), "hello")
		synctest.Wait()
		c.crash(b)
		time.Sleep(time.Minute)
		if got := w.take(); len(got) != 0 {
			t.Errorf("got %q before the removal", got)
		}
		a.r.Removed(b.node)
		time.Sleep(time.Second)
		wantTexts(t, "the watcher", w.take(), "b:1/watched AddressTerminated")
	})
}

// TestTunnelEnforcesTLSAndSecrets: certificates and join secrets count within a tunnel as without one.
func TestTunnelEnforcesTLSAndSecrets(t *testing.T) {
	bubble(t, func(c *cluster) {
		ours, theirs := newAuthority(t), newAuthority(t)
		secret := func(s string) func(*Config) { return func(c *Config) { c.Secrets = []string{strings.Repeat(s, 16)} } }
		certificate := func(tls *tls.Config) func(*Config) { return func(c *Config) { c.TLS = tls } }
		a := c.start("a:1", 1, certificate(ours.config("a")), secret("x"))
		for name, change := range map[string][]func(*Config){
			"good":         {certificate(ours.config("*.example")), secret("x")},
			"other-secret": {certificate(ours.config("web.example")), secret("y")},
			"stranger":     {certificate(theirs.config("web.example")), secret("x")},
			"plain":        {secret("x")},
		} {
			web, _ := c.connect(name, 3, change...)
			web.tellFrom(web.pid("box/web"), a.pid("box/a"), name)
		}
		time.Sleep(time.Second)
		wantTexts(t, "the node", a.texts("box/a"), "good")
		good := a.mails()[0].from
		if good.Address != "good~client.example:1" {
			t.Errorf("got the address %s", good.Address)
		}
		a.tell(good, "answer")
		time.Sleep(time.Second)
		for _, n := range c.nodes[1:] {
			want := []string{}
			if n.Address() == good.Address {
				want = append(want, "answer")
			}
			wantTexts(t, n.Address(), n.texts("box/web"), want...)
		}
	})
}

// TestSilentlyDroppedTunnelIsReopened: a NAT may forget a connection without a word to either side.
// Then the client opens another.
func TestSilentlyDroppedTunnelIsReopened(t *testing.T) {
	bubble(t, func(c *cluster) {
		a := c.start("a:1", 1)
		var from atomic.Value
		from.Store("web")
		web, _ := c.connect("web", 3, func(cfg *Config) {
			cfg.Dial = func(ctx context.Context, address string) (net.Conn, error) {
				return c.Dial(ctx, from.Load().(string), address)
			}
		})
		web.tell(a.pid("box/a"), "before")
		synctest.Wait()
		c.Cut("web", "a:1")
		from.Store("elsewhere")
		web.tell(a.pid("box/a"), "after")
		time.Sleep(10 * time.Second)
		a.tell(web.pid("box/web"), "answer")
		time.Sleep(time.Second)
		wantTexts(t, "the node", a.texts("box/a"), "before", "after")
		wantTexts(t, "the client", web.texts("box/web"), "answer")
	})
}

// TestTunnelToUnreachableNodeTimesOut: all lanes wait for one tunnel, and no longer than it may take.
func TestTunnelToUnreachableNodeTimesOut(t *testing.T) {
	bubble(t, func(c *cluster) {
		a := c.start("a:1", 1)
		a.idler("watched")
		web, _ := c.connect("web", 3)
		c.Cut("web", "a:1")
		web.watcher("watcher", a.pid("watched"))
		web.tell(a.pid("box/a"), "hello")
		time.Sleep(3 * time.Second)
		c.Heal("web", "a:1")
		time.Sleep(3 * time.Second)
		wantTexts(t, "the node", a.texts("box/a"), "hello")
	})
}

// TestTunnelAfterSilence: a node ends a tunnel that has carried nothing for SilenceTimeout. It
// reaches the client again once that has spoken.
func TestTunnelAfterSilence(t *testing.T) {
	bubble(t, func(c *cluster) {
		a := c.start("a:1", 1)
		web, _ := c.connect("web", 3)
		for _, m := range []string{"first", "second"} {
			web.tell(a.pid("box/a"), m)
			time.Sleep(a.r.cfg.SilenceTimeout / 2)
			a.tell(web.pid("box/web"), m)
			time.Sleep(2 * a.r.cfg.SilenceTimeout)
			a.tell(web.pid("box/web"), "late")
			time.Sleep(time.Minute)
		}
		wantTexts(t, "the client", web.texts("box/web"), "first", "second")
		if n := a.r.Stats().Undelivered; n != 2 {
			t.Errorf("got %d dead letters, want 2", n)
		}
	})
}

// greedy is a codec that takes whatever it is asked about.
type greedy struct{}

func (greedy) Name() string                                     { return "greedy" }
func (greedy) TypeOf(any) (string, bool)                        { return "text", true }
func (greedy) Append(b []byte, _ string, m any) ([]byte, error) { return fmt.Append(b, m), nil }
func (greedy) Decode(_ string, b []byte) (any, error)           { return string(b), nil }

// TestTunnelRelaysWithoutReencoding: what a node passes on to a client is encoded already.
func TestTunnelRelaysWithoutReencoding(t *testing.T) {
	bubble(t, func(c *cluster) {
		codec := func(cfg *Config) { cfg.Codecs = []Codec{greedy{}} }
		a, b := c.start("a:1", 1, codec), c.start("b:1", 2, codec)
		web, _ := c.connect("web", 3, codec)
		a.onMail = func(m mail) { a.tellFrom(m.from, b.pid("box/b"), m.msg) }
		b.onMail = func(m mail) { b.tellFrom(b.pid("box/b"), m.from, "answer") }
		web.tellFrom(web.pid("box/web"), a.pid("box/a"), "question")
		time.Sleep(time.Second)
		wantTexts(t, "the client", web.texts("box/web"), "answer")
	})
}

// TestTunnelOnASlowLink: acknowledgements wait behind the messages that go the same way. If
// the reader waited for them at a mutex, virtual time would stand still.
func TestTunnelOnASlowLink(t *testing.T) {
	bubble(t, func(c *cluster) {
		a := c.start("a:1", 1)
		web, _ := c.connect("web", 3)
		web.tell(a.pid("box/a"), "hello")
		synctest.Wait()
		c.Slow("a:1", "web", 200*time.Millisecond)
		for range 50 {
			a.tell(web.pid("box/web"), strings.Repeat("x", 10_000))
			a.tell(web.pid("box/web"), strings.Repeat("x", 10_000))
			web.tell(a.pid("box/a"), "more")
			time.Sleep(20 * time.Millisecond)
		}
		time.Sleep(time.Minute)
		if there, here := len(web.texts("box/web")), len(a.texts("box/a")); there != 100 || here != 51 {
			t.Errorf("got %d messages at the client and %d at the node, want 100 and 51", there, here)
		}
	})
}

// TestWatchOfAClient: the cluster removes no client, so its node has to say when it is gone.
func TestWatchOfAClient(t *testing.T) {
	const gone = "web~client:1/x AddressTerminated"
	for name, tt := range map[string]struct {
		event func(c *cluster, web *node)
		want  []string
		peers int
	}{
		"it is silent": {func(*cluster, *node) {}, nil, 1},
		"it ends":      {func(_ *cluster, web *node) { web.close() }, []string{gone}, 0},
		"it is cut off": {func(c *cluster, _ *node) {
			c.Cut("web", "a:1")
		}, []string{gone}, 0},
		"it starts again": {func(c *cluster, web *node) {
			web.close()
			next, _ := c.connect("web", 4)
			next.watcher("w", &pa.PID{Address: "a:1", Id: "w"}) // so that it stays
		}, []string{gone}, 1},
	} {
		t.Run(name, func(t *testing.T) {
			bubble(t, func(c *cluster) {
				a := c.start("a:1", 1)
				web, _ := c.connect("web", 3)
				web.tell(a.pid("box/a"), "hello")
				synctest.Wait()
				w, _ := a.watcher("w", web.idler("x"))
				tt.event(c, web)
				time.Sleep(time.Hour)
				wantTexts(t, "the watcher", w.take(), tt.want...)
				if got := len(a.r.PeerStats()); got != tt.peers {
					t.Errorf("got %d peers, want %d", got, tt.peers)
				}
			})
		})
	}
}

// TestWatchOfAClientThatIsAway for longer than messages wait: the watch arrives all the same.
func TestWatchOfAClientThatIsAway(t *testing.T) {
	bubble(t, func(c *cluster) {
		a := c.start("a:1", 1)
		web, _ := c.connect("web", 3)
		web.tell(a.pid("box/a"), "hello")
		synctest.Wait()
		c.Cut("web", "a:1")
		c.Reset("web", "a:1")
		x := web.idler("x")
		w, _ := a.watcher("w", x)
		time.Sleep(20 * time.Second)
		c.Heal("web", "a:1")
		web.tell(a.pid("box/a"), "back")
		time.Sleep(10 * time.Second)
		web.proto.Root.Stop(x)
		time.Sleep(time.Second)
		wantTexts(t, "the watcher", w.take(), "web~client:1/x Stopped")
	})
}

// TestTerminatedBehindADroppedMessage since the tunnel was broken for long: the end is told all
// the same.
func TestTerminatedBehindADroppedMessage(t *testing.T) {
	bubble(t, func(c *cluster) {
		a := c.start("a:1", 1)
		web, _ := c.connect("web", 3)
		web.tell(a.pid("box/a"), "hello")
		synctest.Wait()
		x := web.idler("x")
		w, _ := a.watcher("w", x)
		time.Sleep(time.Second)
		c.Cut("web", "a:1")
		c.Reset("web", "a:1")
		synctest.Wait()
		web.tell(a.pid("w"), "last words")
		web.proto.Root.Stop(x)
		time.Sleep(30 * time.Second)
		c.Heal("web", "a:1")
		web.tell(a.pid("box/a"), "back")
		time.Sleep(10 * time.Second)
		if got := w.take(); len(got) != 1 {
			t.Errorf("got %q, want one end", got)
		}
	})
}

// breakOffLarge has a tunnel break in the midst of a large message, until that is given up.
func breakOffLarge(c *cluster, from, to *node, text string, away time.Duration) {
	c.Slow("web", "a:1", 10*time.Millisecond)
	c.Slow("a:1", "web", 10*time.Millisecond)
	from.tell(to.pid("box/large"), text)
	time.Sleep(200 * time.Millisecond)
	c.Cut("web", "a:1")
	c.Reset("web", "a:1")
	time.Sleep(away)
	c.Heal("web", "a:1")
}

// TestAbandonedTransfersReleaseCapacity: their parts do not take the room of later ones.
func TestAbandonedTransfersReleaseCapacity(t *testing.T) {
	bubble(t, func(c *cluster) {
		a := c.start("a:1", 1)
		web, _ := c.connect("web", 3)
		for range 2 {
			breakOffLarge(c, web, a, strings.Repeat("x", 3<<20), 20*time.Second)
			time.Sleep(5 * time.Second)
		}
		web.tell(a.pid("box/large"), strings.Repeat("y", 3<<20))
		time.Sleep(10 * time.Second)
		if got, dead := len(a.mails()), len(web.deads()); got != 1 || dead != 2 {
			t.Errorf("got %d messages and %d dead letters, want 1 and 2", got, dead)
		}
	})
}

// TestLargeMessageOfANodeThatForgotTheClient: it numbers its transfers anew, and the client
// has a part of the former one with that number.
func TestLargeMessageOfANodeThatForgotTheClient(t *testing.T) {
	bubble(t, func(c *cluster) {
		a := c.start("a:1", 1)
		web, _ := c.connect("web", 3)
		web.tell(a.pid("box/a"), "hello")
		time.Sleep(time.Second)
		breakOffLarge(c, a, web, strings.Repeat("x", 3<<20), 2*time.Minute)
		a.r.sweep(a.r.cfg.ForgetAfter)
		web.tell(a.pid("box/a"), "back")
		time.Sleep(time.Second)
		want := strings.Repeat("y", 3<<20)
		a.tell(web.pid("box/large"), want)
		time.Sleep(10 * time.Second)
		if got := web.texts("box/large"); len(got) != 1 || got[0] != want {
			t.Errorf("got %d messages with %d bytes of the former one, want the second alone", len(got), strings.Count(strings.Join(got, ""), "x"))
		}
	})
}

// TestForgottenClientRepeatsItsWindow: one that was suspended, or is patient as here, sends again
// what was not acknowledged. Nothing comes twice, and a message whose beginning the node has
// let go is a dead letter.
func TestForgottenClientRepeatsItsWindow(t *testing.T) {
	bubble(t, func(c *cluster) {
		a := c.start("a:1", 1)
		web, _ := c.connect("web", 3, func(cfg *Config) { cfg.AckTimeout = time.Hour })
		away := func() {
			c.Cut("web", "a:1")
			c.Reset("web", "a:1")
			time.Sleep(2 * time.Minute)
			if a.r.sweep(a.r.cfg.ForgetAfter); len(a.r.PeerStats()) != 0 {
				t.Fatal("the client is not forgotten")
			}
			c.Heal("web", "a:1")
			time.Sleep(time.Minute)
		}
		web.tell(a.pid("box/a"), "once")
		synctest.Wait()
		away()
		wantTexts(t, "the node", a.texts("box/a"), "once")

		c.Slow("web", "a:1", 10*time.Millisecond)
		web.tell(a.pid("box/large"), strings.Repeat("x", 3<<20), "next")
		time.Sleep(200 * time.Millisecond)
		away()
		if got, dead := len(a.texts("box/large")), len(web.deads()); got != 1 || dead != 1 {
			t.Errorf("got %d messages and %d dead letters, want one of each", got, dead)
		}
	})
}

// TestClientWatchesAnAddressThatNeverAnswers: it gives up after a day, as a node does.
func TestClientWatchesAnAddressThatNeverAnswers(t *testing.T) {
	bubble(t, func(c *cluster) {
		web, _ := c.connect("web", 3, func(cfg *Config) { cfg.BackoffMax = time.Hour })
		w, _ := web.watcher("w", &pa.PID{Address: "gone:1", Id: "x"})
		time.Sleep(23 * time.Hour)
		wantTexts(t, "within a day", w.take())
		time.Sleep(4 * time.Hour)
		wantTexts(t, "after it", w.take(), "gone:1/x AddressTerminated")
	})
}

// TestTerminatedBehindADroppedMessageInAnOpenTunnel: the watcher's connection outlives the cut,
// so nothing of its own makes it ask again.
func TestTerminatedBehindADroppedMessageInAnOpenTunnel(t *testing.T) {
	bubble(t, func(c *cluster) {
		a := c.start("a:1", 1)
		web, _ := c.connect("web", 3)
		x := a.idler("x")
		w, pid := web.watcher("w", x)
		time.Sleep(time.Second)
		c.Cut("web", "a:1")
		a.tell(fresh(pid), "last words")
		a.proto.Root.Stop(x)
		time.Sleep(15 * time.Second)
		c.Heal("web", "a:1")
		for range 600 { // longer than SilenceTimeout
			web.r.Post(a.node, "beat", nil)
			time.Sleep(time.Second)
		}
		if got := w.take(); len(got) != 1 {
			t.Errorf("got %q, want one end", got)
		}
	})
}

// TestForgottenClientRepeatsAStop whose acknowledgement was lost: it spares the next actor of that name.
func TestForgottenClientRepeatsAStop(t *testing.T) {
	bubble(t, func(c *cluster) {
		a := c.start("a:1", 1)
		web, _ := c.connect("web", 3)
		web.proto.Root.Stop(fresh(a.idler("x")))
		synctest.Wait()
		c.Cut("web", "a:1")
		c.Reset("web", "a:1")
		w, _ := a.watcher("w", a.idler("x"))
		time.Sleep(2 * time.Minute)
		a.r.sweep(a.r.cfg.ForgetAfter)
		c.Heal("web", "a:1")
		time.Sleep(time.Minute)
		wantTexts(t, "ends of the second actor", w.take())
	})
}

// TestWatchesOfAClientThatIsGone are forgotten, though no other peer comes and has the node look.
func TestWatchesOfAClientThatIsGone(t *testing.T) {
	for name, leave := range map[string]func(c *cluster, web *node){
		"it ends":       func(_ *cluster, web *node) { web.close() },
		"it is cut off": func(c *cluster, _ *node) { c.Cut("web", "a:1") },
	} {
		t.Run(name, func(t *testing.T) {
			bubble(t, func(c *cluster) {
				a := c.start("a:1", 1)
				web, _ := c.connect("web", 3)
				web.watcher("w", a.idler("x"))
				time.Sleep(time.Hour)
				wantTables(t, a, web.node.Address, 0, 1)
				leave(c, web)
				time.Sleep(a.r.cfg.SilenceTimeout + 2*time.Minute)
				wantTables(t, a, web.node.Address, 0, 0)
			})
		})
	}
}

// TestOpenTunnelDoesNotLoseRemoval: a client asks only when it opens a tunnel, so within one
// the news must not be lost.
func TestOpenTunnelDoesNotLoseRemoval(t *testing.T) {
	bubble(t, func(c *cluster) {
		a, b := c.start("a:1", 1), c.start("b:1", 2)
		web, _ := c.connect("web", 3)
		web.tell(a.pid("box/a"), "hello")
		w, _ := web.watcher("w", b.idler("x"))
		time.Sleep(time.Minute) // only the tunnel is left
		c.crash(b)
		c.CutOneWay("a:1", "web")
		a.r.Removed(b.node)
		time.Sleep(2 * a.r.cfg.DialTimeout)
		c.Heal("a:1", "web")
		time.Sleep(time.Minute)
		wantTexts(t, "the watcher", w.take(), "b:1/x AddressTerminated")
	})
}

// TestClientAsksForRemovalsWithAFullQueue: it asks once for each tunnel, and control messages
// have gathered while that was opened.
func TestClientAsksForRemovalsWithAFullQueue(t *testing.T) {
	bubble(t, func(c *cluster) {
		a := c.start("a:1", 1)
		web, _ := c.connect("web", 3, func(cfg *Config) { cfg.ControlMessages = 2 })
		w, _ := web.watcher("w", a.idler("x"))
		time.Sleep(time.Second)
		c.Slow("web", "a:1", 100*time.Millisecond)
		c.crash(a)
		c.start("a:1", 2)
		for range 1200 { // so the tunnel lasts
			web.r.Post(Node{Address: "a:1"}, "beat", nil)
			time.Sleep(50 * time.Millisecond)
		}
		wantTexts(t, "the watcher", w.take(), "a:1/x AddressTerminated")
	})
}

// TestClientWatchesWhileItsTunnelOpens: it takes the node for the incarnation that it knew, and has
// asked about removals already. The watch ends, or is on the new one.
func TestClientWatchesWhileItsTunnelOpens(t *testing.T) {
	for after := time.Duration(0); after < time.Second; after += 100 * time.Millisecond {
		bubble(t, func(c *cluster) {
			a := c.start("a:1", 1)
			web, _ := c.connect("web", 3)
			web.tell(a.pid("box/a"), "hello")
			time.Sleep(time.Minute)
			c.crash(a)
			a = c.start("a:1", 2)
			x := a.idler("x")
			time.Sleep(time.Minute)
			c.Slow("web", "a:1", 100*time.Millisecond)
			web.r.Post(Node{Address: "a:1"}, "beat", nil)
			time.Sleep(after + time.Millisecond)
			w, _ := web.watcher("w", fresh(x))
			time.Sleep(time.Minute)
			a.proto.Root.Stop(x)
			time.Sleep(time.Minute)
			if got := w.take(); len(got) != 1 {
				t.Errorf("a watch after %v: got %v, want one end", after, got)
			}
		})
	}
}

// TestClientWatchesAFormerIncarnation by a ref that names it, and was not there to hear of its removal.
func TestClientWatchesAFormerIncarnation(t *testing.T) {
	bubble(t, func(c *cluster) {
		a := c.start("a:1", 2)
		web, _ := c.connect("web", 3)
		web.watcher("keeps the tunnel", a.idler("x"))
		time.Sleep(time.Second)
		w, _ := web.watcher("w", &pa.PID{Address: "a:1", Id: "y#1"})
		time.Sleep(time.Minute)
		wantTexts(t, "the watcher", w.take(), "a:1/y#1 AddressTerminated")
	})
}

func TestActorOfClientIsWatchedThroughItsGateway(t *testing.T) {
	bubble(t, func(c *cluster) {
		gateway, other := c.start("a:1", 1), c.start("b:1", 2)
		client, _ := c.connect("web", 3)
		client.tell(gateway.pid("box/1"), "hello")
		time.Sleep(time.Second)
		via := func(id string) *pa.PID { return gateway.pid(viaID(client.node.Address, id)) }
		x := client.idler("x")
		client.idler("y")
		w, _ := other.watcher("w", via("x"), via("y"), via("missing"))
		time.Sleep(7 * time.Minute) // the silent connections are renewed after five
		wantTexts(t, "terminated", w.take(), "a:1/$via/web~client:1/missing NotFound")
		client.proto.Root.Stop(x)
		time.Sleep(time.Second)
		wantTexts(t, "terminated", w.take(), "a:1/$via/web~client:1/x Stopped")
		client.close()
		time.Sleep(2 * time.Minute)
		wantTexts(t, "terminated", w.take(), "a:1/$via/web~client:1/y AddressTerminated")
		if n := len(gateway.r.relayed.watchers); n != 0 {
			t.Errorf("the gateway keeps %d relayed watches", n)
		}
	})
}
