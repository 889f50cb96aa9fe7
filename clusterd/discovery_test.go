package clusterd

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"os"
	"path/filepath"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/pando-go/pando/clusterd/internal/operations/health"
	"github.com/pando-go/pando/seedjoin/discovery"
)

// discovered is a node that knows no seeds and has a source.
func (c *cluster) discovered(address string, source discovery.Source, expect int) Config {
	cfg := c.config(address)
	cfg.Seeds = nil
	cfg.Discovery = discovery.Config{Source: source, Every: time.Second, Margin: 2 * time.Second}
	cfg.Expect = expect
	return cfg
}

// Three nodes that are told of one another by a list form one cluster.
func TestDiscoveryStatic(t *testing.T) {
	nodeTest(t, func(t *testing.T, c *cluster) {
		list := discovery.Static{"a:1", "b:1", "c:1"}
		var nodes []*Node
		for _, a := range list {
			nodes = append(nodes, c.start(c.discovered(a, list, 3)))
		}
		for _, n := range nodes {
			c.ready(n)
			c.sees(n, list...)
		}
	})
}

// The contact points trickle into a file. Nothing is formed before a majority
// of those that are expected is there; the rest joins; whoever is removed and
// rejoins finds the cluster by the file as well.
func TestDiscoveryFile(t *testing.T) {
	nodeTest(t, func(t *testing.T, c *cluster) {
		path := filepath.Join(t.TempDir(), "contacts")
		write := func(addresses ...string) {
			t.Helper()
			if err := os.WriteFile(path+".new", []byte(strings.Join(addresses, "\n")), 0o600); err != nil {
				t.Fatal(err)
			}
			if err := os.Rename(path+".new", path); err != nil {
				t.Fatal(err)
			}
		}
		source := func() discovery.Source { return &discovery.File{Path: path} }
		a := c.start(c.discovered("a:1", source(), 3))
		time.Sleep(10 * time.Second) // no file yet
		write("a:1")
		time.Sleep(30 * time.Second)
		if id := a.View().ClusterID; id != "" && id != strings.Repeat("0", 32) {
			t.Fatalf("cluster %s was formed by one of three", id)
		}
		write("a:1", "b:1")
		b := c.start(c.discovered("b:1", source(), 3))
		c.ready(a)
		c.ready(b)
		write("c:1", "b:1", "a:1")
		d := c.start(c.discovered("d:1", source(), 3)) // is not in the list
		e := c.start(c.discovered("c:1", source(), 3))
		for _, n := range []*Node{a, b, e, d} {
			c.sees(n, "a:1", "b:1", "c:1", "d:1")
		}
		former := e.self()
		if err := a.Down(t.Context(), "c:1"); err != nil {
			t.Fatal(err)
		}
		c.rejoins(e, former)
	})
}

// TestFoundAloneIsForOneStart: the operator's override was for the start of a. When its
// cluster is lost and it begins anew, cut off from the others, it forms nothing.
func TestFoundAloneIsForOneStart(t *testing.T) {
	nodeTest(t, func(t *testing.T, c *cluster) {
		list := discovery.Static{"a:1", "b:1", "c:1", "d:1", "e:1"}
		config := func(address string) Config {
			cfg := c.discovered(address, list, len(list))
			cfg.FoundAlone = address == "a:1"
			return cfg
		}
		var nodes []*Node
		for _, a := range list {
			nodes = append(nodes, c.start(config(a)))
		}
		for _, n := range nodes {
			c.sees(n, list...)
		}
		a, former := nodes[0], nodes[0].self()
		c.crash(nodes[1:]...)
		b := c.start(config("b:1"))
		c.start(config("c:1"))
		c.start(config("d:1"))
		c.eventually("a begins anew", func() bool { return a.self() != former })
		c.isolate(true, "a:1", "b:1", "c:1", "d:1")
		time.Sleep(time.Minute)
		if got := up(a); len(got) > 0 {
			t.Errorf("a is in a cluster of %q, want it to form none beside %q", got, up(b))
		}
	})
}

// stubborn is a source that does not heed its context, as a file on a dead mount.
type stubborn chan struct{}

func (s stubborn) Discover(context.Context) ([]string, error) {
	<-s
	return nil, nil
}

// TestHungDiscoverySourceDoesNotBlockNode for longer than stopTimeout.
func TestHungDiscoverySourceDoesNotBlockNode(t *testing.T) {
	nodeTest(t, func(t *testing.T, c *cluster) {
		source := make(stubborn)
		defer close(source)
		n := c.start(c.discovered("a:1", source, 1))
		time.Sleep(time.Second)
		begun := time.Now()
		if err := n.Close(); err != nil {
			t.Errorf("Close() = %v, want nil", err)
		}
		if took := time.Since(begun); took > stopTimeout+time.Second {
			t.Errorf("Close took %v, want at most %v", took, stopTimeout)
		}
	})
}

func TestDiscoveryConfig(t *testing.T) {
	for _, tt := range []struct {
		name   string
		change func(cfg *Config)
		want   string
	}{
		{"with seeds", func(cfg *Config) { cfg.Seeds = seeds }, "cannot be combined with Seeds"},
		{"without Expect", func(cfg *Config) { cfg.Expect = 0 }, "Expect 0"},
		{"Expect beyond what is asked", func(cfg *Config) { cfg.Expect = 65 }, "Expect 65"},
		{"Expect alone", func(cfg *Config) { cfg.Discovery.Source = nil }, "Expect: requires Discovery"},
		{"negative", func(cfg *Config) { cfg.Discovery.Every = -1 }, "negative"},
	} {
		t.Run(tt.name, func(t *testing.T) {
			cfg := Config{Name: "x", Listen: "127.0.0.1:1", Discovery: discovery.Config{Source: discovery.Static{"a:1"}}, Expect: 1}
			tt.change(&cfg)
			if err := cfg.validate(); err == nil || !strings.Contains(err.Error(), tt.want) {
				t.Errorf("got %v, want an error with %q", err, tt.want)
			}
		})
	}
}

// Every seed may form a cluster: the one at the head of the list is not needed.
func TestSymmetric(t *testing.T) {
	nodeTest(t, func(t *testing.T, c *cluster) {
		var nodes []*Node
		for _, a := range []string{"c:1", "b:1"} {
			cfg := c.config(a)
			cfg.Seeds, cfg.Symmetric = []string{"a:1", "b:1", "c:1"}, true
			nodes = append(nodes, c.start(cfg))
		}
		for _, n := range nodes {
			c.sees(n, "b:1", "c:1")
		}
	})
}

// Settings are compared key by key.
func TestSettingsAreRefused(t *testing.T) {
	nodeTest(t, func(t *testing.T, c *cluster) {
		with := func(address, v string) Config {
			cfg := c.config(address)
			cfg.Settings = map[string]string{"schema": v}
			return cfg
		}
		c.ready(c.start(with("a:1", "1")))
		c.ready(c.start(with("b:1", "1")))
		cfg := with("c:1", "2")
		cfg.Timing.LeaseFor *= 2
		n := c.start(cfg)
		ctx, cancel := context.WithTimeout(t.Context(), 10*time.Second)
		defer cancel()
		var refused *RefusedError
		if err := n.Ready(ctx); !errors.As(err, &refused) {
			t.Fatalf("Ready() = %v, want a RefusedError", err)
		}
		for _, want := range []string{`user.schema is "2" here and "1" in the cluster`, `timing.lease is "1.6s" here and "800ms" in the cluster`} {
			if !strings.Contains(refused.Reason, want) {
				t.Errorf("reason %q, want it to say %q", refused.Reason, want)
			}
		}
		many := with("d:1", "1")
		for i := range 20 {
			many.Settings[fmt.Sprint("rules", i)] = strings.Repeat("x", 4000)
		}
		ctx, cancel = context.WithTimeout(t.Context(), 10*time.Second)
		defer cancel()
		if err := c.start(many).Ready(ctx); !errors.As(err, &refused) || !strings.Contains(refused.Reason, "user.rules0 is") {
			t.Errorf("with more settings than a refusal has room for: Ready() = %v, want a RefusedError that tells of the first", err)
		}
	})
}

// A list of seeds with the address that a program has for its clients is an easy mistake.
func TestSeedThatIsNoNode(t *testing.T) {
	nodeTest(t, func(t *testing.T, c *cluster) {
		ln, err := c.net.Listen("kv:6379")
		if err != nil {
			t.Fatal(err)
		}
		defer ln.Close()
		go func() { // until it is closed
			for {
				conn, err := ln.Accept()
				if err != nil {
					return
				}
				_, _ = conn.Write([]byte("-ERR unknown command\r\n"))
			}
		}()
		cfg := c.config("a:1")
		cfg.Seeds = []string{"kv:6379"}
		ctx, cancel := context.WithTimeout(t.Context(), 10*time.Second)
		defer cancel()
		var refused *RefusedError
		if err := c.start(cfg).Ready(ctx); !errors.As(err, &refused) || !strings.Contains(refused.Reason, "the server at kv:6379 is not a Pando node") {
			t.Errorf("Ready() = %v, want a RefusedError that tells of the address", err)
		}
	})
}

// A roll brings a key that the nodes before it lack, and one of them may come back.
func TestOptionalSettings(t *testing.T) {
	nodeTest(t, func(t *testing.T, c *cluster) {
		with := func(address, v string) Config {
			cfg := c.config(address)
			cfg.Settings, cfg.OptionalSettings = map[string]string{"schema": v}, []string{"schema"}
			return cfg
		}
		a, b := c.start(c.config("a:1")), c.start(with("b:1", "1"))
		c.ready(a)
		c.ready(b)
		if err := a.Close(); err != nil {
			t.Fatal(err)
		}
		c.sees(b, "b:1") // so it is the one that lets others in
		cfg := c.config("c:1")
		cfg.Seeds = []string{"b:1"}
		c.ready(c.start(cfg))
		cfg = with("d:1", "2")
		cfg.Seeds = []string{"b:1"}
		ctx, cancel := context.WithTimeout(t.Context(), 10*time.Second)
		defer cancel()
		var refused *RefusedError
		if err := c.start(cfg).Ready(ctx); !errors.As(err, &refused) || !strings.Contains(refused.Reason, `user.schema is "2" here and "1" in the cluster`) {
			t.Errorf("with another value: Ready() = %v, want a RefusedError with both", err)
		}
	})
}

// separateClusters starts two clusters that cannot reach each other, the older one first.
func (c *cluster) separateClusters(change func(cfg *Config)) (older, later []*Node) {
	c.t.Helper()
	for _, x := range []string{"a:1", "b:1"} {
		c.isolate(true, x, "c:1", "d:1", "e:1")
	}
	side := func(head string, addresses ...string) (nodes []*Node) {
		for _, a := range addresses {
			cfg := c.config(a)
			cfg.Seeds, cfg.FoundAlone = []string{head, "a:1", "c:1"}, a == head
			change(&cfg)
			nodes = append(nodes, c.start(cfg))
		}
		for _, n := range nodes {
			c.sees(n, addresses...)
		}
		return nodes
	}
	older, later = side("a:1", "a:1", "b:1"), side("c:1", "c:1", "d:1", "e:1")
	if older[0].View().ClusterID == later[0].View().ClusterID {
		c.t.Fatal("one cluster, want two")
	}
	return older, later
}

func (c *cluster) join(x string, others ...string) { c.isolate(false, x, others...) }

// Two clusters of one name meet: the later one, though larger, joins the other
// in the same processes.
func TestSeparateClustersHeal(t *testing.T) {
	nodeTest(t, func(t *testing.T, c *cluster) {
		older, later := c.separateClusters(func(*Config) {})
		id := older[0].View().ClusterID
		for _, x := range []string{"a:1", "b:1"} {
			c.join(x, "c:1", "d:1", "e:1")
		}
		for _, n := range append(older, later...) {
			c.sees(n, "a:1", "b:1", "c:1", "d:1", "e:1")
			if got := n.View().ClusterID; got != id {
				t.Errorf("%s: cluster %s, want the older one, %s", n.address, got, id)
			}
		}
	})
}

// With ReportIslands both are told, with both sizes, and wait for an operator.
func TestSeparateClustersAreReported(t *testing.T) {
	nodeTest(t, func(t *testing.T, c *cluster) {
		older, later := c.separateClusters(func(cfg *Config) { cfg.ReportIslands = true })
		told := map[*Node]chan SeparateClusterDetected{}
		ctx, cancel := context.WithCancel(t.Context())
		defer cancel()
		for _, n := range []*Node{older[0], later[0]} {
			ch := make(chan SeparateClusterDetected, 64)
			told[n] = ch
			go func() {
				for e := range n.Events(ctx) {
					if i, ok := e.(SeparateClusterDetected); ok {
						ch <- i
					}
				}
			}()
		}
		for _, x := range []string{"a:1", "b:1"} {
			c.join(x, "c:1", "d:1", "e:1")
		}
		for n, want := range map[*Node][2]int{older[0]: {3, 2}, later[0]: {2, 3}} {
			// What was under way when the link was cut tells of a smaller cluster.
			c.eventually(fmt.Sprintf("%s is told of %d beside %d", n.address, want[0], want[1]), func() bool {
				select {
				case i := <-told[n]:
					return i.Size == want[0] && i.Own == want[1]
				default:
					return false
				}
			})
		}
		time.Sleep(20 * time.Second)
		c.sees(older[0], "a:1", "b:1")
		c.sees(later[0], "c:1", "d:1", "e:1")
		if err := older[0].Yield(t.Context()); err != nil { // the operator prefers the later one
			t.Fatal(err)
		}
		id := later[0].View().ClusterID
		for _, n := range append(older, later...) {
			c.sees(n, "a:1", "b:1", "c:1", "d:1", "e:1")
			if got := n.View().ClusterID; got != id {
				t.Errorf("%s: cluster %s, want %s", n.address, got, id)
			}
		}
	})
}

// TestDissolvedClusterIsForgotten: nobody tells of it, and a second Yield, on either
// side, does not end the one cluster that is left.
func TestDissolvedClusterIsForgotten(t *testing.T) {
	for name, asked := range map[string]int{"a node that has yielded": 0, "a node that has stayed": 2} {
		t.Run(name, func(t *testing.T) {
			nodeTest(t, func(t *testing.T, c *cluster) {
				older, later := c.separateClusters(func(cfg *Config) { cfg.ReportIslands = true })
				for _, x := range []string{"a:1", "b:1"} {
					c.join(x, "c:1", "d:1", "e:1")
				}
				time.Sleep(20 * time.Second)
				if _, ok := older[0].OtherCluster(); !ok {
					t.Fatal("the other cluster is not known")
				}
				if err := older[0].Yield(t.Context()); err != nil {
					t.Fatal(err)
				}
				all := append(older, later...)
				for _, n := range all {
					c.sees(n, "a:1", "b:1", "c:1", "d:1", "e:1")
					if e, ok := n.OtherCluster(); ok {
						t.Errorf("%s still tells of a cluster at %s", n.address, e.By)
					}
				}
				before := all[asked].self()
				if err := all[asked].Yield(t.Context()); err != nil {
					t.Fatal(err)
				}
				time.Sleep(time.Minute)
				if n := all[asked]; n.self() != before || n.Healthy() != nil {
					t.Errorf("after a second Yield %v is %v: %v", before, n.self(), n.Healthy())
				}
			})
		})
	}
}

// TestYieldToAClusterThatIsGone: the only cluster that is left does not end, nor give up
// its data, whether the other one went a moment ago or long ago.
func TestYieldToAClusterThatIsGone(t *testing.T) {
	for _, ago := range []time.Duration{time.Second, 2 * time.Minute} {
		t.Run(ago.String(), func(t *testing.T) {
			nodeTest(t, func(t *testing.T, c *cluster) {
				log := new(lines)
				older, later := c.separateClusters(func(cfg *Config) {
					cfg.ReportIslands, cfg.Logger = true, slog.New(slog.NewTextHandler(log, nil))
				})
				for _, x := range []string{"a:1", "b:1"} {
					c.join(x, "c:1", "d:1", "e:1")
				}
				n := older[0]
				c.eventually("the clusters meet", func() bool { _, ok := n.OtherCluster(); return ok })
				c.crash(later...)
				time.Sleep(ago)
				before := n.self()
				if err := n.Yield(t.Context()); err != nil {
					t.Fatal(err)
				}
				time.Sleep(time.Minute)
				if n.self() != before || n.ServiceHandle().DataGivenUp() {
					t.Errorf("%v is %v, data given up: %t; want it as it was", before, n.self(), n.ServiceHandle().DataGivenUp())
				}
				if want := "otherwise it continues unchanged"; !strings.Contains(log.String(), want) {
					t.Errorf("the log does not say %q", want)
				}
			})
		})
	}
}

// failingSource fails a number of times, each time with a different text.
type failingSource struct {
	failures atomic.Int64
	empty    atomic.Bool
}

func (s *failingSource) Discover(context.Context) ([]string, error) {
	if left := s.failures.Add(-1); left >= 0 {
		return nil, fmt.Errorf("server misbehaving (%d)", left)
	}
	if s.empty.Load() {
		return nil, nil
	}
	return []string{"a:1"}, nil
}

// seedlessSource is like the source of a database, whose backend reports failures itself.
type seedlessSource struct{ *failingSource }

func (seedlessSource) ExplainWait() string { return "" }

func TestDiscoveryFailureIsReported(t *testing.T) {
	for _, tt := range []struct {
		name     string
		failures int64
		backoff  time.Duration
		seedless bool
		want     bool
	}{
		{name: "empty list"},
		{name: "one failure", failures: 1},
		{name: "one failure and a long backoff", failures: 1, backoff: 30 * time.Second},
		{name: "outage", failures: 6, want: true},
		{name: "outage of a database", failures: 6, seedless: true},
	} {
		t.Run(tt.name, func(t *testing.T) {
			nodeTest(t, func(t *testing.T, c *cluster) {
				source := new(failingSource)
				cfg := c.discovered("a:1", source, 1)
				cfg.Discovery.Backoff = tt.backoff
				if tt.seedless {
					cfg.Discovery.Source = seedlessSource{source}
				}
				n := c.start(cfg)
				c.ready(n)
				source.empty.Store(tt.failures == 0)
				for range 2 { // the first outage must not count towards the second
					source.failures.Store(tt.failures)
					reported := false
					for range 60 {
						time.Sleep(time.Second)
						for _, f := range health.Findings(n.System()) {
							reported = true
							if f.Condition != health.AddressUnresolved || !strings.Contains(f.Text, "server misbehaving") {
								t.Fatalf("got %+v, want address_unresolved with the source's error", f)
							}
						}
					}
					if reported != tt.want {
						t.Errorf("reported = %t, want %t", reported, tt.want)
					}
					if found := health.Findings(n.System()); len(found) > 0 {
						t.Errorf("got %+v after the source recovered, want nothing", found)
					}
				}
			})
		})
	}
}
