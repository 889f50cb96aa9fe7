package remote

import (
	"context"
	"errors"
	"net"
	"strings"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	pa "github.com/asynkron/protoactor-go/actor"
)

// zone is the DNS of a cluster.
type zone struct {
	mu      sync.Mutex
	records map[string]string // by name:port
	down    bool
	delay   time.Duration
}

func (z *zone) set(name, ip string) { z.change(func() { z.records[name] = ip }) }

func (z *zone) change(f func()) {
	z.mu.Lock()
	defer z.mu.Unlock()
	f()
}

func (z *zone) lookup(ctx context.Context, name string) (string, error) {
	z.mu.Lock()
	ip, down, delay := z.records[name], z.down, z.delay
	z.mu.Unlock()
	select {
	case <-time.After(delay):
	case <-ctx.Done():
		return "", &net.DNSError{Err: "i/o timeout", Name: name, IsTimeout: true}
	}
	if down || ip == "" {
		return "", &net.DNSError{Err: "server misbehaving", Name: name}
	}
	return ip, nil
}

// pods is a cluster whose nodes advertise names.
type pods struct {
	*cluster
	dns zone
}

func withPods(t *testing.T, f func(c *pods)) {
	t.Helper()
	bubble(t, func(c *cluster) { f(&pods{c, zone{records: map[string]string{}}}) })
}

// resolving makes a node at ip use the cluster's DNS.
func (c *pods) resolving(ip string) func(*Config) {
	return func(cfg *Config) {
		cfg.DialRemembered = func(ctx context.Context, _, to string) (net.Conn, error) { return c.Dial(ctx, ip, to) }
		cfg.Dial = func(ctx context.Context, name string) (net.Conn, error) {
			to, err := c.dns.lookup(ctx, name)
			if err != nil {
				return nil, err
			}
			return c.Dial(ctx, ip, to)
		}
	}
}

// pod starts a node at ip, and enters it into DNS unless its name has a record.
func (c *pods) pod(name, ip string, uid uint64, change ...func(*Config)) *node {
	c.t.Helper()
	ln, err := c.Listen(ip)
	if err != nil {
		c.t.Fatal(err)
	}
	if c.dns.records[name] == "" {
		c.dns.set(name, ip)
	}
	cfg := Config{Expose: []string{"*"}}
	for _, f := range append([]func(*Config){new(logged).config, c.resolving(ip)}, change...) {
		f(&cfg)
	}
	n := &node{fakeSystem: newFake("test", name, uid), t: c.t}
	if n.r, err = listen(n, ln, cfg); err != nil {
		c.t.Fatal(err)
	}
	c.nodes = append(c.nodes, n)
	return n
}

// The IP addresses exist only in the network in memory.
const ip1, ip2, ip3, ip4 = "192.0.2.1:1", "192.0.2.2:1", "192.0.2.3:1", "192.0.2.4:1"

func box(address string) *pa.PID { return &pa.PID{Address: address, Id: "box/1"} }

// tellAndWait sends a message to the box at an address, and waits for longer than a fallback takes.
func (n *node) tellAndWait(address, text string) {
	n.tell(box(address), text)
	time.Sleep(3 * nameHeadStart)
	synctest.Wait()
}

func TestPeersThatHaveMetNeedNoDNS(t *testing.T) {
	faults := map[string]func(c *pods){
		"down":           func(c *pods) { c.dns.change(func() { c.dns.down = true }) },
		"slow":           func(c *pods) { c.dns.change(func() { c.dns.delay = 5 * time.Second }) },
		"refused":        func(c *pods) { c.dns.set("b:1", ip4) },
		"silent":         func(c *pods) { c.dns.set("b:1", ip4); c.Cut(ip1, ip4) },
		"a younger node": func(c *pods) { c.dns.set("b:1", ip4); c.pod("d:1", ip4, 9) },
		"an older node":  func(c *pods) { c.dns.set("b:1", ip4); c.pod("d:1", ip4, 1) },
		"the caller":     func(c *pods) { c.dns.set("b:1", ip1) },
	}
	meetings := map[string]func(c *pods, b *node) *node{
		"outbound": func(c *pods, _ *node) *node {
			a := c.pod("a:1", ip1, 2)
			a.tell(&pa.PID{Address: "b:1", Id: "box/hello"}, "hello")
			return a
		},
		"inbound": func(c *pods, b *node) *node {
			a := c.pod("a:1", ip1, 2)
			b.tell(box("a:1"), "hello")
			return a
		},
		"client": func(c *pods, _ *node) *node {
			a, _ := c.connect("a", 2, c.resolving(ip1))
			a.tell(&pa.PID{Address: "b:1", Id: "box/hello"}, "hello")
			return a
		},
	}
	for fault, begin := range faults {
		for meeting, meet := range meetings {
			t.Run(fault+"/"+meeting, func(t *testing.T) {
				withPods(t, func(c *pods) {
					b := c.pod("b:1", ip2, 3)
					a := meet(c, b)
					time.Sleep(2 * time.Minute)
					begin(c)
					c.Reset(ip1, ip2)
					time.Sleep(time.Second)
					a.tellAndWait("b:1", "1")
					wantTexts(t, "mail", b.texts("box/1"), "1")
				})
			})
		}
	}
}

func TestRememberedAddressAcceptsNobodyElse(t *testing.T) {
	for name, stranger := range map[string]string{"another node": "d:1", "a namesake in another cluster": "b:1"} {
		t.Run(name, func(t *testing.T) {
			withPods(t, func(c *pods) {
				a, b := c.pod("a:1", ip1, 1), c.pod("b:1", ip2, 2)
				a.tellAndWait("b:1", "1")
				c.Kill(ip2)
				b.close()
				other := c.pod(stranger, ip2, 9)
				c.dns.change(func() { c.dns.down = true })
				log := a.handle("svc")
				a.r.Post(Node{Address: "b:1"}, "svc", nil)
				a.tell(box("b:1"), "2")
				time.Sleep(10 * time.Second)
				if s := other.r.Stats(); s.Accepted != 0 || s.Peers != 0 {
					t.Errorf("the stranger has accepted %d connections, and knows %d peers", s.Accepted, s.Peers)
				}
				if _, failed := log.take(); len(failed) != 1 || !errors.As(failed[0], new(*net.DNSError)) {
					t.Errorf("got %v, want the error of the lookup", failed)
				}
			})
		})
	}
}

func TestRefusalAtRememberedAddressIsNoAnswer(t *testing.T) {
	withPods(t, func(c *pods) {
		a, b := c.pod("a:1", ip1, 1), c.pod("b:1", ip2, 2)
		a.tellAndWait("b:1", "1")
		c.Kill(ip2)
		b.close()
		c.dns.set("b:1", ip3)
		c.Cut(ip1, ip3)
		log := a.handle("svc")
		a.r.Post(Node{Address: "b:1"}, "svc", nil)
		time.Sleep(5 * time.Second)
		if _, failed := log.take(); len(failed) != 1 || errors.Is(failed[0], ErrNobody) {
			t.Errorf("got %v, want a timeout", failed)
		}
	})
}

func TestMovedPeerIsReachedPromptly(t *testing.T) {
	for name, announce := range map[string]func(c *pods, b *node){
		"by DNS":      func(*pods, *node) {},
		"by its call": func(_ *pods, b *node) { b.tell(box("a:1"), "hello") },
	} {
		t.Run(name, func(t *testing.T) {
			withPods(t, func(c *pods) {
				a, b := c.pod("a:1", ip1, 1), c.pod("b:1", ip2, 2)
				a.tellAndWait("b:1", "1")
				c.Kill(ip2)
				b.close()
				c.Cut(ip1, ip2)
				if name == "by DNS" {
					c.dns.set("b:1", ip3)
				}
				a.r.Post(Node{Address: "b:1"}, "svc", []byte("invitation"))
				time.Sleep(550 * time.Millisecond) // the dial is still waiting for the old address, between two ticks
				b = c.pod("b:1", ip3, 3)
				log := b.handle("svc")
				announce(c, b)
				time.Sleep(2 * nameHeadStart)
				got, _ := log.take()
				wantTexts(t, "posts", got, "a:1#1 invitation")
			})
		})
	}
}

func TestRejoinedNodeRemembersAddresses(t *testing.T) {
	withPods(t, func(c *pods) {
		a, b := c.pod("a:1", ip1, 1), c.pod("b:1", ip2, 2)
		a.tellAndWait("b:1", "1")
		c.dns.change(func() { c.dns.down = true })
		a.close()
		a.node.UID = 3
		ln, err := c.Listen(ip1)
		if err == nil {
			a.r, err = a.r.Reopen(ln)
		}
		if err != nil {
			t.Fatal(err)
		}
		a.tellAndWait("b:1", "2")
		wantTexts(t, "mail", b.texts("box/1"), "1", "2")
	})
}

func TestMessagesForMemberReachNoOtherNode(t *testing.T) {
	withPods(t, func(c *pods) {
		c.dns.set("b:1", ip3)
		a, b, younger := c.pod("a:1", ip1, 1), c.pod("b:1", ip2, 2), c.pod("c:1", ip3, 3)
		a.r.Known(b.node)
		a.tellAndWait("b:1", "1")
		c.dns.set("b:1", ip2)
		time.Sleep(3 * time.Second)
		wantTexts(t, "mail of the other node", younger.texts("box/1"))
		wantTexts(t, "mail", b.texts("box/1"), "1")
	})
}

func TestWrongAnswerEndsWhenCorrected(t *testing.T) {
	corrections := map[string]func(c *pods, a, b *node){
		"the owner calls":   func(_ *pods, a, b *node) { b.tell(box("a:1"), "hello") },
		"the owner joins":   func(_ *pods, a, b *node) { a.r.Known(b.node) },
		"only DNS changes":  func(*pods, *node, *node) { time.Sleep(5 * time.Second) },
		"a client's tunnel": func(*pods, *node, *node) { time.Sleep(5 * time.Second) },
	}
	for name, correct := range corrections {
		t.Run(name, func(t *testing.T) {
			withPods(t, func(c *pods) {
				c.dns.set("b:1", ip3)
				a, b, younger := c.pod("a:1", ip1, 1), c.pod("b:1", ip2, 2), c.pod("c:1", ip3, 3)
				if strings.Contains(name, "client") {
					a, _ = c.connect("client", 1, c.resolving(ip4))
				}
				x := b.idler("x")
				younger.idler("x")
				w, _ := a.watcher("w", &pa.PID{Address: "b:1", Id: "x"})
				a.tellAndWait("b:1", "lost")
				c.dns.set("b:1", ip2)
				correct(c, a, b)
				synctest.Wait()
				a.r.Removed(younger.node)
				a.tellAndWait("b:1", "1")
				wantTexts(t, "mail", b.texts("box/1"), "1")
				wantTexts(t, "terminated", w.take())
				b.proto.Root.Stop(x)
				time.Sleep(time.Second)
				wantTexts(t, "terminated", w.take(), "b:1/x Stopped")
			})
		})
	}
}

func TestAliasMovesToOlderNode(t *testing.T) {
	withPods(t, func(c *pods) {
		c.dns.set("service:1", ip3)
		a, older, younger := c.pod("a:1", ip1, 1), c.pod("b:1", ip2, 2), c.pod("c:1", ip3, 3)
		a.tellAndWait("service:1", "1")
		c.dns.set("service:1", ip2)
		time.Sleep(10 * time.Second)
		a.tellAndWait("service:1", "2") // a connection in use stays
		time.Sleep(2 * time.Minute)
		a.r.Post(Node{Address: "service:1"}, "svc", nil)
		synctest.Wait()
		a.tellAndWait("service:1", "3")
		wantTexts(t, "mail of the first node", younger.texts("box/1"), "1", "2")
		wantTexts(t, "mail of the second node", older.texts("box/1"), "3")
	})
}

func TestFailingLookupIsReportedOnce(t *testing.T) {
	for name, fail := range map[string]func(z *zone){"down": func(z *zone) { z.down = true }, "silent": func(z *zone) { z.delay = time.Hour }} {
		t.Run(name, func(t *testing.T) {
			withPods(t, func(c *pods) {
				var log logged
				a := c.pod("a:1", ip1, 1, log.config)
				c.pod("b:1", ip2, 2)
				talk := func(seconds int) {
					for range seconds {
						a.r.Post(Node{Address: "b:1"}, "svc", nil)
						time.Sleep(time.Second)
					}
				}
				talk(1)
				c.dns.change(func() { fail(&c.dns) })
				c.Reset(ip1, ip2)
				talk(300)
				if n, got := strings.Count(log.String(), "cannot resolve address"), a.r.PeerStats()[0].LookupError; n != 1 || got == "" {
					t.Errorf("got %d warnings and the error %q, want 1 and an error", n, got)
				}
				c.dns.change(func() { c.dns.down, c.dns.delay = false, 0 })
				talk(65)
				if got := a.r.PeerStats()[0].LookupError; got != "" || !log.has("address resolves again") {
					t.Errorf("got the error %q after DNS has recovered, and the log %s", got, &log)
				}
			})
		})
	}
}

// A resolver needs 5 s to pass over a silent name server.
func TestSlowLookupsGetMoreTime(t *testing.T) {
	withPods(t, func(c *pods) {
		var log logged
		c.dns.delay = 5 * time.Second
		a, b := c.pod("a:1", ip1, 1, log.config), c.pod("b:1", ip2, 2)
		a.tell(box("b:1"), "first")
		time.Sleep(10 * time.Second)
		wantTexts(t, "mail", b.texts("box/1"), "first")

		c.Reset(ip1, ip2)
		a.tellAndWait("b:1", "remembered")
		wantTexts(t, "mail", b.texts("box/1"), "first", "remembered")

		time.Sleep(time.Minute)
		if n, got := strings.Count(log.String(), "cannot resolve address"), a.r.PeerStats()[0].LookupError; n != 1 || got != "" {
			t.Errorf("got %d warnings and the error %q, want 1 and none", n, got)
		}
	})
}

func TestRememberedAddressIsRetriedDuringASlowLookup(t *testing.T) {
	withPods(t, func(c *pods) {
		a, b := c.pod("a:1", ip1, 1), c.pod("b:1", ip2, 2)
		a.tellAndWait("b:1", "first")
		c.dns.change(func() { c.dns.delay = time.Hour })
		c.Cut(ip1, ip2)
		c.Reset(ip1, ip2)
		a.tell(box("b:1"), "second")
		time.Sleep(10 * time.Second)
		c.Heal(ip1, ip2)
		time.Sleep(2500 * time.Millisecond)
		wantTexts(t, "mail", b.texts("box/1"), "first", "second")
	})
}

func TestHealthyAddressIsDialedOnce(t *testing.T) {
	for _, address := range []string{"b:1", ip2} {
		withPods(t, func(c *pods) {
			a, b := c.pod("a:1", ip1, 1), c.pod(address, ip2, 2)
			for range 3 {
				a.tellAndWait(address, "1")
				time.Sleep(2 * time.Minute)
			}
			if s := b.r.Stats(); s.Accepted != 3 || s.Refused != 0 || a.r.Stats().Failed != 0 {
				t.Errorf("%s: got %+v, want three connections", address, s)
			}
		})
	}
}

func TestNodesWithStaleCachesMeetThroughAnother(t *testing.T) {
	withPods(t, func(c *pods) {
		a, b, third := c.pod("a:1", ip1, 1), c.pod("b:1", ip2, 2), c.pod("c:1", ip3, 3)
		third.tellAndWait("b:1", "1")
		a.r.Post(third.node, "svc", nil)
		c.dns.set("b:1", ip4)
		c.Cut(ip1, ip4)
		a.r.Known(b.node)
		a.tellAndWait("b:1", "2")
		wantTexts(t, "mail", b.texts("box/1"), "1", "2")
	})
}

func TestClientReachesOtherNodesWithoutDNS(t *testing.T) {
	withPods(t, func(c *pods) {
		gateway, before := c.pod("a:1", ip1, 1), c.pod("b:1", ip2, 2)
		gateway.tellAndWait("b:1", "1")
		client, _ := c.connect("client", 9, c.resolving(ip4))
		client.tellAndWait("a:1", "hello")
		after := c.pod("c:1", ip3, 3)
		gateway.tellAndWait("c:1", "1")
		c.dns.change(func() { c.dns.down = true })
		c.Kill(ip1)
		gateway.close()
		for _, n := range []*node{before, after} {
			client.tellAndWait(n.node.Address, "2")
			wantTexts(t, "mail", n.texts("box/1"), "1", "2")
		}
	})
}

func TestMalformedLocationsAreIgnored(t *testing.T) {
	withPods(t, func(c *pods) {
		a, b := c.pod("a:1", ip1, 1), c.pod("b:1", ip2, 2)
		a.r.Known(Node{"c:1", 3})
		const uid = "\x00\x00\x00\x00\x00\x00\x00\x03"
		for _, m := range []string{"", uid, uid + "c:1", uid + "c:1 name:1", uid + "d:1 " + ip3, uid + " "} {
			b.r.Post(a.node, locationsService, []byte(m))
		}
		synctest.Wait()
		if at, peers := a.r.lookupPeer("c:1").name.lastSeen(), a.r.Stats().Peers; at.IP != "" || peers != 2 {
			t.Errorf("got the location %v and %d peers, want none and 2", at, peers)
		}
	})
}
