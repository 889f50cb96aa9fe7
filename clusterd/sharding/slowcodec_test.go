package sharding_test

import (
	"slices"
	"strconv"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/pando-go/pando/actor"
	"github.com/pando-go/pando/clusterd"
	"github.com/pando-go/pando/clusterd/clustertest"
	"github.com/pando-go/pando/clusterd/sharding"
	"github.com/pando-go/pando/remote"
)

// A backlog takes long enough to encode or decode that a node would be removed if it stalled meanwhile.
const (
	backlogLength = 1000
	codecTime     = 5 * time.Millisecond
)

// bulky stands for a large message.
type bulky int

// slowCodec takes codecTime for each message, in the directions that are set.
type slowCodec struct{ slowEncode, slowDecode atomic.Bool }

func (*slowCodec) Name() string { return "slow" }

func (*slowCodec) TypeOf(msg any) (string, bool) {
	_, ok := msg.(bulky)
	return "bulky", ok
}

func (c *slowCodec) Append(b []byte, _ string, msg any) ([]byte, error) {
	if c.slowEncode.Load() {
		time.Sleep(codecTime)
	}
	return strconv.AppendInt(b, int64(msg.(bulky)), 10), nil
}

func (c *slowCodec) Decode(_ string, payload []byte) (any, error) {
	if c.slowDecode.Load() {
		time.Sleep(codecTime)
	}
	n, err := strconv.Atoi(string(payload))
	return bulky(n), err
}

// backlogCluster has three hosts of one kind. Later nodes are proxies.
type backlogCluster struct {
	*clustertest.Kit
	slowCodec
	kind        actor.Kind[bulky]
	id          string // of an entity that starts on node 3
	beforeStart func(node int)

	mu       sync.Mutex
	received []bulky
}

func runBacklog(t *testing.T, f func(c *backlogCluster)) {
	c := &backlogCluster{beforeStart: func(int) {}}
	c.kind = actor.NewKind("log", func(string) actor.Behavior[bulky] {
		return actor.Func(func(_ *actor.Context[bulky], m bulky) error {
			if m == 0 {
				time.Sleep(500 * time.Millisecond) // the other messages wait in the mailbox
			}
			c.mu.Lock()
			defer c.mu.Unlock()
			c.received = append(c.received, m)
			return nil
		})()
	})
	clustertest.Run(t, 3, func(i int) clusterd.Config {
		c.beforeStart(i)
		service := sharding.Host(c.kind)
		if i > 3 {
			service = sharding.Proxy()
		}
		return clusterd.Config{Services: []clusterd.Service{service}, Transport: remote.Config{Codecs: []remote.Codec{&c.slowCodec}}}
	}, func(k *clustertest.Kit) {
		time.Sleep(5 * time.Second)
		c.Kit, c.id = k, idsAt(k, 3, "log", 1)[0]
		f(c)
	})
}

func (c *backlogCluster) sendBacklog(from int) {
	ref := sharding.Ref(c.Node(from), c.kind, c.id)
	for i := range backlogLength {
		ref.Tell(bulky(i))
	}
}

// wantHeartbeats fails if node 2 finds another node unreachable in the time that a backlog takes.
func (c *backlogCluster) wantHeartbeats(node int) {
	c.T.Helper()
	for began := time.Now(); time.Since(began) < 2*backlogLength*codecTime; time.Sleep(50 * time.Millisecond) {
		for _, m := range c.Node(2).View().Members {
			if m.Address == c.Address(node) && !m.Reachable {
				c.T.Errorf("node %d is unreachable after %v", node, time.Since(began))
				return
			}
		}
	}
}

func (c *backlogCluster) wantBacklogDelivered() {
	c.T.Helper()
	c.mu.Lock()
	defer c.mu.Unlock()
	if len(c.received) != backlogLength || !slices.IsSorted(c.received) {
		c.T.Errorf("got %d messages (in order: %t), want %d in order", len(c.received), slices.IsSorted(c.received), backlogLength)
	}
}

func TestBacklogOfJoiningNodeDelaysNoHeartbeat(t *testing.T) {
	runBacklog(t, func(c *backlogCluster) {
		c.slowEncode.Store(true)
		c.beforeStart = func(i int) { c.Split([]int{1, 2, 3}, []int{i}) }
		joining := c.Begin()
		c.sendBacklog(joining)
		c.HealAll()
		c.wantHeartbeats(joining)
		c.wantBacklogDelivered()
	})
}

func TestBacklogOfLeavingNodeDelaysNoHeartbeat(t *testing.T) {
	runBacklog(t, func(c *backlogCluster) {
		c.slowEncode.Store(true)
		c.sendBacklog(3)
		left := make(chan error)
		go func() { left <- c.Node(3).Leave(c.T.Context()) }()
		c.wantHeartbeats(3)
		if err := <-left; err != nil {
			c.T.Error(err)
		}
		c.wantBacklogDelivered()
	})
}

func TestBacklogForCrashedNodeDelaysNoHeartbeat(t *testing.T) {
	runBacklog(t, func(c *backlogCluster) {
		c.slowDecode.Store(true)
		c.Kill(3)
		c.sendBacklog(1)
		c.wantHeartbeats(1)
		c.Eventually("the backlog becomes dead letters", func() bool {
			return c.Node(1).TransportStats().Undelivered >= backlogLength
		})
	})
}

// gatedCodec blocks in the encoding of message 1 until the channel gate is closed.
type gatedCodec struct {
	slowCodec
	gate chan struct{}
}

func (c *gatedCodec) Append(b []byte, name string, msg any) ([]byte, error) {
	if msg == bulky(1) {
		<-c.gate
	}
	return c.slowCodec.Append(b, name, msg)
}

// The entity moves while a message is being encoded for its old home. Another sender on the same node
// needs the new route meanwhile, which must stay closed until that message has arrived.
func TestMessageThatIsEncodedDuringAMoveKeepsItsOrder(t *testing.T) {
	for _, from := range []string{"new home", "third node"} {
		for _, method := range []string{"Tell", "Send"} {
			t.Run(from+"/"+method, func(t *testing.T) { testEncodingDuringMove(t, from, method) })
		}
	}
}

func testEncodingDuringMove(t *testing.T, from, method string) {
	var codec gatedCodec
	var received chan bulky
	kind := actor.NewKind("log", func(string) actor.Behavior[bulky] {
		return actor.Func(func(_ *actor.Context[bulky], m bulky) error {
			received <- m
			return nil
		})()
	})
	clustertest.Run(t, 2, func(i int) clusterd.Config {
		service := sharding.Host(kind)
		if i == 2 {
			service = sharding.Proxy()
		}
		return clusterd.Config{Services: []clusterd.Service{service}, Transport: remote.Config{Codecs: []remote.Codec{&codec}}}
	}, func(k *clustertest.Kit) {
		codec.gate, received = make(chan struct{}), make(chan bulky, 3)
		oldHome := k.Add()
		id := idsAt(k, oldHome, "log", 1)[0]
		time.Sleep(time.Second)
		sender := map[string]int{"new home": 1, "third node": 2}[from]
		k.Slow(sender, oldHome, 20*time.Millisecond)
		ref := sharding.Ref(k.Node(sender), kind, id)

		var wg sync.WaitGroup
		wg.Go(func() {
			for _, m := range []bulky{1, 2} {
				if method == "Tell" {
					ref.Tell(m)
				} else if err := ref.Send(k.T.Context(), m); err != nil {
					k.T.Error(err)
				}
			}
		})
		wg.Go(func() {
			if err := k.Node(oldHome).Close(); err != nil {
				k.T.Error(err)
			}
		})
		for sharding.Home(k.Node(sender), "log", id) == k.Address(oldHome) {
			time.Sleep(time.Millisecond)
		}
		ref.Tell(0) // another sender, which must not open the new route
		time.Sleep(200 * time.Millisecond)
		close(codec.gate)
		wg.Wait()
		got := slices.DeleteFunc([]bulky{<-received, <-received, <-received}, func(m bulky) bool { return m == 0 })
		if !slices.Equal(got, []bulky{1, 2}) {
			k.T.Errorf("got %v, want [1 2]", got)
		}
	})
}
