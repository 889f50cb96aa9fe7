package client_test

import (
	"context"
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
	"github.com/pando-go/pando/clusterd/pubsub"
)

// slow returns a dialer whose connections have a delay each way, and carry 64 KiB in that time.
func slow(k *clustertest.Kit, delay time.Duration) dialer {
	dial := outside(k)
	return func(ctx context.Context, address string) (net.Conn, error) {
		conn, err := dial(ctx, address)
		if err != nil {
			return nil, err
		}
		near, far := net.Pipe()
		go carry(k.T.Context(), far, conn, delay)
		go carry(k.T.Context(), conn, far, delay)
		return near, nil
	}
}

// carry is one direction of a slow connection.
func carry(ctx context.Context, to, from net.Conn, delay time.Duration) {
	type packet struct {
		data []byte
		due  time.Time
	}
	packets := make(chan packet, 4096)
	go func() {
		defer to.Close()
		for p := range packets {
			under, cancel := context.WithDeadline(ctx, p.due)
			<-under.Done()
			cancel()
			_, _ = to.Write(p.data) // the other direction notices the end
		}
	}()
	defer close(packets)
	for sent := time.Now(); ; {
		data := make([]byte, 8<<10)
		n, err := from.Read(data)
		if err != nil {
			return
		}
		sent = time.Now().Add(max(time.Until(sent), 0) + delay*time.Duration(n)/(64<<10))
		packets <- packet{data[:n], sent.Add(delay)}
	}
}

// TestBurstOnSlowLink: a gateway whose answers queue behind seconds of messages is not silent.
// What is published arrives, in order, in either direction.
func TestBurstOnSlowLink(t *testing.T) {
	for _, direction := range []string{"to the client", "from the client"} {
		t.Run(direction, func(t *testing.T) {
			clustertest.Run(t, 2, func(i int) clusterd.Config {
				cfg := nodes(i)
				cfg.Transport.UserLanes = 1 // or answers take another lane than the burst, by chance
				return cfg
			}, func(k *clustertest.Kit) {
				k.Settle()
				c := connectOver(k, slow(k, 200*time.Millisecond), "", 1)
				defer c.Close()
				const many = 300
				padding := strings.Repeat(" ", 10_000)
				message := func(i int32) text { return wrapperspb.String(fmt.Sprint(i) + padding) }
				var inOrder atomic.Int32
				count := actor.Func(func(_ *actor.Context[text], m text) error {
					if m.Value == message(inOrder.Load()).Value {
						inOrder.Add(1)
					}
					return nil
				})
				publish := func(m text) { client.Publish(c, news, m) }
				if direction == "to the client" {
					reader, err := actor.Spawn(c.System(), "", count)
					must(k, err)
					must(k, client.Subscribe(k.T.Context(), c, news, reader))
					publish = func(m text) { must(k, news.Publish(k.Node(2), m)) }
				} else {
					reader, err := actor.Spawn(k.Node(2).System(), "", count)
					must(k, err)
					must(k, news.Subscribe(k.Node(2), reader))
				}
				time.Sleep(time.Second)
				for i := range int32(many) {
					publish(message(i))
					if i >= many-50 {
						time.Sleep(200 * time.Millisecond)
					}
				}
				time.Sleep(10 * time.Second)
				if got := inOrder.Load(); got != many {
					k.T.Errorf("%d messages came in order, want %d", got, many)
				}
			})
		})
	}
}

// TestManySubscriptionsOnSlowLink: a ping may take longer than a second.
func TestManySubscriptionsOnSlowLink(t *testing.T) {
	clustertest.Run(t, 1, nodes, func(k *clustertest.Kit) {
		c := connectOver(k, slow(k, 300*time.Millisecond), "", 1)
		defer c.Close()
		reader, err := actor.Spawn(c.System(), "", actor.Func(func(*actor.Context[text], text) error { return nil }))
		must(k, err)
		ctx, cancel := context.WithTimeout(k.T.Context(), 20*time.Second)
		defer cancel()
		var failed atomic.Int32
		var all sync.WaitGroup
		for i := range 500 {
			all.Go(func() {
				if client.Subscribe(ctx, c, pubsub.NewTopic[text](fmt.Sprintf("%300d", i)), reader) != nil {
					failed.Add(1)
				}
			})
		}
		all.Wait()
		if n := failed.Load(); n > 0 {
			k.T.Errorf("%d subscriptions failed", n)
		}
	})
}

// TestFarGatewayLeaves: all is answered that a client asks while its gateway leaves, also at a
// round trip of 800 ms.
func TestFarGatewayLeaves(t *testing.T) {
	clustertest.Run(t, 2, nodes, func(k *clustertest.Kit) {
		k.Settle()
		c := connectOver(k, slow(k, 400*time.Millisecond), "", 1)
		defer c.Close()
		listen(k, c)
		var all sync.WaitGroup
		all.Go(func() {
			if err := k.Node(1).Close(); err != nil {
				k.T.Error(err)
			}
		})
		for i := range 50 {
			all.Go(func() {
				question := echo.Ref(c.System(), fmt.Sprint(i)).With(wrapperspb.String("x")).Within(10 * time.Second)
				if _, err := actor.Ask[text](k.T.Context(), question); err != nil {
					k.T.Errorf("question %d: %v", i, err)
				}
			})
			time.Sleep(100 * time.Millisecond)
		}
		all.Wait()
	})
}

// TestLateAnswersToPings: pings are repeated while a burst delays their answers. Only the first
// answer is needed, but the others are no dead letters.
func TestLateAnswersToPings(t *testing.T) {
	clustertest.Run(t, 1, nodes, func(k *clustertest.Kit) {
		c := connectOver(k, slow(k, 200*time.Millisecond), "", 1)
		defer c.Close()
		for range 150 {
			client.Publish(c, news, wrapperspb.String(strings.Repeat(" ", 10_000)))
		}
		for range 100 { // these come between the pings
			client.Publish(c, news, wrapperspb.String(strings.Repeat(" ", 10_000)))
			time.Sleep(50 * time.Millisecond)
		}
		time.Sleep(10 * time.Second)
		if got := c.System().DeadLetters(); got != (actor.DeadLetterCounts{}) {
			k.T.Errorf("got dead letters %+v, want none", got)
		}
	})
}
