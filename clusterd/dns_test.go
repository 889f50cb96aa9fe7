package clusterd

import (
	"context"
	"fmt"
	"log/slog"
	"net"
	"strings"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/pando-go/pando/clusterd/internal/node/harness"
	"github.com/pando-go/pando/remote/memnet"
	"github.com/pando-go/pando/seedjoin/member"
)

// pods runs nodes that advertise names, each with its own DNS cache.
type pods struct {
	t   *testing.T
	net *memnet.Network
	log lines
	nat bool // a node cannot be reached at the source address of its connections

	mu     sync.Mutex
	caches [3][3]string // caches[i][j] is what pod i resolves the name of pod j to; "" fails
}

var podNames = []string{"shop-0:1", "shop-1:1", "shop-2:1"}

// podIP returns an address that exists only in the network in memory.
func podIP(n int) string { return fmt.Sprintf("192.0.2.%d:1", n) }

func withPods(t *testing.T, f func(c *pods)) {
	synctest.Test(t, func(t *testing.T) {
		c := &pods{t: t, net: memnet.New()}
		for i := range podNames {
			c.resolve(i, podIP(0), podIP(1), podIP(2))
		}
		f(c)
	})
}

// resolve sets the cache of pod i.
func (c *pods) resolve(i int, ips ...string) {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.caches[i] = [3]string(ips)
}

func (c *pods) lookup(i int, name string) (string, error) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if ip := c.caches[i][name[len("shop-")]-'0']; ip != "" {
		return ip, nil
	}
	return "", &net.DNSError{Err: "server misbehaving", Name: name}
}

func (c *pods) start(i int, ip string) *Node {
	c.t.Helper()
	source := ip
	if c.nat {
		source = podIP(200)
	}
	n, err := Start(c.t.Context(), Config{
		Name: "shop", Advertise: podNames[i], Listen: ip, Seeds: podNames, Symmetric: true, Plaintext: true,
		Logger: slog.New(slog.NewTextHandler(&c.log, nil)),
		Harness: harness.Node{
			Small: true, Listen: c.net.Listen,
			DialRemembered: func(ctx context.Context, _, to string) (net.Conn, error) { return c.net.Dial(ctx, source, to) },
			Dial: func(ctx context.Context, name string) (net.Conn, error) {
				to, err := c.lookup(i, name)
				if err != nil {
					return nil, err
				}
				return c.net.Dial(ctx, source, to)
			},
		},
	})
	if err != nil {
		c.t.Fatal(err)
	}
	c.t.Cleanup(func() { n.Close() })
	time.Sleep(10 * time.Millisecond) // orders the UIDs
	return n
}

// formed starts three pods, and waits for their cluster.
func (c *pods) formed() []*Node {
	c.t.Helper()
	nodes := []*Node{c.start(0, podIP(0)), c.start(1, podIP(1)), c.start(2, podIP(2))}
	c.await(10*time.Second, nodes...)
	return nodes
}

// await waits until the nodes are the healthy members of one cluster.
func (c *pods) await(limit time.Duration, nodes ...*Node) {
	c.t.Helper()
	end := time.Now().Add(limit)
	for i := range nodes {
		for nodes[i].Healthy() != nil || len(nodes[i].View().Members) != len(nodes) {
			if time.Now().After(end) {
				c.t.Fatalf("after %s, pod %d has %d members: %v\n%s", limit, i, len(nodes[i].View().Members), nodes[i].Healthy(), &c.log)
			}
			time.Sleep(100 * time.Millisecond)
		}
	}
}

func (c *pods) breakConnections() {
	for i := range podNames {
		c.net.Reset(podIP(i), podIP((i+1)%len(podNames)))
	}
}

// restartTwo restarts two pods at new addresses, which the cache of the third does not have.
func (c *pods) restartTwo(nodes []*Node) {
	for i := range 2 {
		if err := nodes[i].Close(); err != nil {
			c.t.Fatal(err)
		}
		c.resolve(i, podIP(10), podIP(11), podIP(2))
	}
	nodes[0], nodes[1] = c.start(0, podIP(10)), c.start(1, podIP(11))
}

func identityOf(n *Node) member.Identity { return n.hub.snapshot().Identity }

func TestRestartedSeedsJoinDespiteStaleDNS(t *testing.T) {
	withPods(t, func(c *pods) {
		nodes := c.formed()
		cluster := identityOf(nodes[2])
		c.restartTwo(nodes)
		c.await(3*time.Second, nodes...)
		if got := identityOf(nodes[0]); got != cluster {
			t.Errorf("got cluster %v, want %v", got, cluster)
		}
	})
}

func TestRestartedSeedsBehindNATWaitForDNS(t *testing.T) {
	withPods(t, func(c *pods) {
		c.nat = true
		nodes := c.formed()
		c.restartTwo(nodes)
		for range 20 {
			time.Sleep(3010 * time.Millisecond)
			c.net.Reset(podIP(200), podIP(2)) // a broken connection does not show that the seed is gone
		}
		if id := identityOf(nodes[0]); !id.IsZero() || !strings.Contains(c.log.String(), "accepts connections but has not answered") {
			t.Fatalf("got cluster %v, want none and the reason:\n%s", id, &c.log)
		}
		c.resolve(2, podIP(10), podIP(11), podIP(2))
		c.await(3*time.Second, nodes...)
	})
}

func TestClusterSurvivesDNSOutage(t *testing.T) {
	withPods(t, func(c *pods) {
		nodes := c.formed()
		for i := range nodes {
			c.resolve(i, "", "", "")
		}
		for range 10 {
			c.breakConnections()
			time.Sleep(30 * time.Second)
			c.await(0, nodes...)
		}
		log := c.log.String()
		if n := strings.Count(log, "cannot resolve address"); n != 6 || strings.Contains(log, "removed") {
			t.Errorf("got %d warnings, want one for each peer of each node, and no removal:\n%s", n, log)
		}
	})
}

func TestWrongDNSAnswerLocksNobodyOut(t *testing.T) {
	withPods(t, func(c *pods) {
		nodes := c.formed()
		c.resolve(0, podIP(0), podIP(2), podIP(2))
		c.breakConnections()
		time.Sleep(400 * time.Millisecond)
		c.resolve(0, podIP(0), podIP(1), podIP(2))
		c.breakConnections()
		time.Sleep(time.Minute)
		c.await(0, nodes...)
		if log := c.log.String(); strings.Contains(log, "removed") || strings.Contains(log, "broken") {
			t.Errorf("the wrong answer had an effect:\n%s", log)
		}
	})
}

func TestPodsThatExchangeAddressesEndInOneCluster(t *testing.T) {
	for _, nat := range []bool{false, true} {
		for _, at := range [][3]int{{1, 0, 2}, {0, 2, 1}, {2, 1, 0}, {1, 2, 0}, {2, 0, 1}} {
			t.Run(fmt.Sprint(at, nat), func(t *testing.T) {
				withPods(t, func(c *pods) {
					c.nat = nat
					nodes := []*Node{c.start(0, podIP(at[0])), c.start(1, podIP(at[1])), c.start(2, podIP(at[2]))}
					time.Sleep(30 * time.Second)
					for i := range nodes {
						c.resolve(i, podIP(at[0]), podIP(at[1]), podIP(at[2]))
					}
					c.await(90*time.Second, nodes...)
				})
			})
		}
	}
}
