package client_test

import (
	"context"
	"errors"
	"fmt"
	"net"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"google.golang.org/protobuf/types/known/wrapperspb"

	"github.com/pando-go/pando/actor"
	"github.com/pando-go/pando/clusterd"
	"github.com/pando-go/pando/clusterd/client"
	"github.com/pando-go/pando/clusterd/clustertest"
	"github.com/pando-go/pando/remote"
)

// TestGatewayByAnotherAddress: a client stays with a gateway that it reaches by a forwarded port
// alone, and not by the address that the cluster knows.
func TestGatewayByAnotherAddress(t *testing.T) {
	clustertest.Run(t, 2, nodes, func(k *clustertest.Kit) {
		k.Settle()
		dial := outside(k)
		forwarded := func(ctx context.Context, address string) (net.Conn, error) {
			if address != "door:7001" {
				return nil, errors.New("no route")
			}
			return dial(ctx, k.Address(1))
		}
		c, err := client.Connect(k.T.Context(), client.Config{
			Name: k.Node(1).System().Name(), Nodes: []string{"door:7001"}, Transport: remote.Config{Dial: forwarded},
		})
		must(k, err)
		defer c.Close()
		for i := range 10 {
			if _, err := actor.Ask[text](k.T.Context(), echo.Ref(c.System(), fmt.Sprint(i)).With(wrapperspb.String("x")).Within(time.Second)); err != nil {
				k.T.Fatal(err)
			}
			time.Sleep(time.Second)
		}
	})
}

// TestAllGatewaysLeave: gateways that leave at the same time name each other. A client does not
// run to and fro between them, and hears what is published until they end.
func TestAllGatewaysLeave(t *testing.T) {
	clustertest.Run(t, 2, nodes, func(k *clustertest.Kit) {
		k.Settle()
		var sent atomic.Int64
		dial := slow(k, 5*time.Millisecond)
		c := connectOver(k, func(ctx context.Context, address string) (net.Conn, error) {
			conn, err := dial(ctx, address)
			return wire{conn, &sent}, err
		}, "", 1)
		defer c.Close()
		hears := listen(k, c)
		var leaving sync.WaitGroup
		defer leaving.Wait()
		for i := 1; i <= 2; i++ {
			k.Node(i).OnLeave(clusterd.BeforeLeave, "drain", func(context.Context) error { time.Sleep(4 * time.Second); return nil })
			leaving.Go(func() { _ = k.Node(i).Close() }) // the last may have nobody to hand over to
		}
		time.Sleep(time.Second)
		before := sent.Load()
		time.Sleep(2 * time.Second)
		if got := sent.Load() - before; got > 2000 {
			k.T.Errorf("two seconds at rest took %d bytes, want less than 2000", got)
		}
		hears("still", 1)
	})
}

// TestGatewayThatLeftIsBack: a client turns to it again before the other, which leaves too, has ended.
func TestGatewayThatLeftIsBack(t *testing.T) {
	patient := func(i int) clusterd.Config {
		cfg := nodes(i)
		cfg.LeaveTimeout = time.Minute
		return cfg
	}
	clustertest.Run(t, 2, patient, func(k *clustertest.Kit) {
		k.Settle()
		var sent atomic.Int64 // to the second
		dial := outside(k)
		c := connectOver(k, func(ctx context.Context, address string) (net.Conn, error) {
			conn, err := dial(ctx, address)
			if err == nil && address == k.Address(2) {
				conn = wire{conn, &sent}
			}
			return conn, err
		}, "", 1)
		defer c.Close()
		var leaving sync.WaitGroup
		defer leaving.Wait()
		drained, second := make(chan struct{}), k.Node(2)
		defer close(drained)
		second.OnLeave(clusterd.BeforeLeave, "drain", func(context.Context) error { <-drained; return nil })
		k.Node(1).OnLeave(clusterd.BeforeLeave, "drain", func(context.Context) error { time.Sleep(2 * time.Second); return nil })
		leaving.Go(func() { _ = second.Close() }) // it may have nobody to hand over to
		must(k, k.Node(1).Close())
		time.Sleep(time.Second)
		k.Restart(1)
		time.Sleep(3 * time.Second)
		before := sent.Load()
		_, err := actor.Ask[text](k.T.Context(), echo.Ref(c.System(), "e").With(wrapperspb.String(strings.Repeat("x", 10_000))))
		if must(k, err); sent.Load()-before >= 10_000 {
			k.T.Error("the question went through the gateway that leaves")
		}
	})
}

// TestReplacedClientCannotReclaimID: a program that was replaced under its ID does not take the place back
// because another member is silent.
func TestReplacedClientCannotReclaimID(t *testing.T) {
	clustertest.Run(t, 3, nodes, func(k *clustertest.Kit) {
		k.Settle()
		dial := outside(k)
		onlyFirst := func(ctx context.Context, address string) (net.Conn, error) {
			if address != k.Address(1) {
				return nil, errors.New("no route")
			}
			return dial(ctx, address)
		}
		former := connectOver(k, onlyFirst, "web", 1)
		defer former.Close()
		time.Sleep(time.Second)
		c := connectOver(k, onlyFirst, "web", 1)
		defer c.Close()
		for i := range 60 {
			if _, err := actor.Ask[text](k.T.Context(), echo.Ref(c.System(), "e").With(wrapperspb.String("x")).Within(time.Second)); err != nil {
				k.T.Fatalf("after %d s: %v", i, err)
			}
			time.Sleep(time.Second)
		}
	})
}

// TestReplacedClientCannotReclaimIDAfterFailover: nor does it take the place back because another member
// has served it meanwhile.
func TestReplacedClientCannotReclaimIDAfterFailover(t *testing.T) {
	clustertest.Run(t, 2, nodes, func(k *clustertest.Kit) {
		k.Settle()
		former := connect(k, "web", 1)
		defer former.Close()
		time.Sleep(time.Second)
		c := connect(k, "web", 1)
		defer c.Close()
		time.Sleep(5 * time.Second)
		uid := former.System().UID()
		ask(k, former, "e1", "through the second member")
		k.Kill(2)
		time.Sleep(20 * time.Second)
		if former.System().UID() != uid {
			k.T.Error("the former self has come back under a higher UID")
		}
		ask(k, c, "e1", "still")
	})
}

// watcher counts the ends of the actor that it watches.
type watcher struct{ ends *atomic.Int32 }

func (watcher) Receive(c *actor.Context[actor.Ref[text]], who actor.Ref[text]) error {
	c.Watch(who)
	return nil
}

func (w watcher) Terminated(*actor.Context[actor.Ref[text]], actor.Gone) error {
	w.ends.Add(1)
	return nil
}

// TestClientLearnsOfRemovalAfterReconnecting: a client that was away while a node was removed hears later that the
// actors there have ended, and no others.
func TestClientLearnsOfRemovalAfterReconnecting(t *testing.T) {
	for name, again := range map[string]bool{"gone for good": false, "started again": true} {
		t.Run(name, func(t *testing.T) {
			clustertest.Run(t, 3, nodes, func(k *clustertest.Kit) {
				k.Settle()
				var away atomic.Bool
				dial := outside(k)
				c := connectOver(k, func(ctx context.Context, address string) (net.Conn, error) {
					if away.Load() {
						return nil, errors.New("no route")
					}
					conn, err := dial(ctx, address)
					return breaking{conn, &away}, err
				}, "", 1)
				defer c.Close()
				var ends [4]atomic.Int32
				for i := 2; i <= 3; i++ {
					k.Node(i).Expose("desk")
					desk, err := actor.Spawn(k.Node(i).System(), "desk", actor.Func(func(*actor.Context[text], text) error { return nil }))
					must(k, err)
					ref, err := actor.ParseRef[text](c.System(), desk.String())
					must(k, err)
					w, err := actor.Spawn(c.System(), "", func() actor.Behavior[actor.Ref[text]] { return watcher{&ends[i]} })
					must(k, err)
					w.Tell(ref)
				}
				time.Sleep(3 * time.Second)
				away.Store(true)
				k.Kill(3)
				k.SettleAmong(1, 2)
				if again {
					k.Restart(3)
				}
				time.Sleep(30 * time.Second)
				away.Store(false)
				time.Sleep(2 * time.Minute)
				if lives, gone := ends[2].Load(), ends[3].Load(); lives != 0 || gone != 1 {
					k.T.Errorf("got %d ends of the actor that lives and %d of the one that is gone, want 0 and 1", lives, gone)
				}
			})
		})
	}
}

// breaking is a connection that breaks when something arrives while the client is away.
type breaking struct {
	net.Conn
	away *atomic.Bool
}

func (b breaking) Read(p []byte) (int, error) {
	n, err := b.Conn.Read(p)
	if b.away.Load() {
		return 0, errors.Join(net.ErrClosed, b.Close())
	}
	return n, err
}
