package movetest

import (
	"context"
	"errors"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/pando-go/pando/actor"
	"github.com/pando-go/pando/clusterd"
	"github.com/pando-go/pando/clusterd/client"
	"github.com/pando-go/pando/clusterd/clustertest"
	"github.com/pando-go/pando/clusterd/pubsub"
	"github.com/pando-go/pando/remote"
)

// runWithClient starts four nodes, and a client whose gateway is node 1. Node 4 is no gateway.
func runWithClient(t *testing.T, f func(*clustertest.Kit, *client.Client)) {
	clustertest.Run(t, 4, func(i int) clusterd.Config {
		if i == 4 {
			return clusterd.Config{Services: []clusterd.Service{pubsub.Host()}}
		}
		return clusterd.Config{Services: []clusterd.Service{pubsub.Host(), client.Gateway()}}
	}, func(k *clustertest.Kit) {
		k.Settle()
		listener, dial := k.ClientNetwork("outside:1")
		defer listener.Close()
		c, err := client.Connect(k.T.Context(), client.Config{Name: "test", Nodes: []string{k.Address(1)}, Transport: remote.Config{Dial: dial}})
		if err != nil {
			k.T.Fatal(err)
		}
		defer c.Close()
		for i, latency := range []time.Duration{9, 2, 5} {
			k.Slow(i+1, 4, latency*time.Millisecond)
		}
		f(k, c)
	})
}

// readQuotes listens until stop is called. That returns how many quotes have come in order, and the loop's error.
func readQuotes(k *clustertest.Kit, c *client.Client, opts ...pubsub.Option) (stop func() (int, error)) {
	ctx, cancel := context.WithCancel(k.T.Context())
	messages, err := client.Listen(ctx, c, rawQuotes, opts...)
	if err != nil {
		k.T.Fatal(err)
	}
	var reader sync.WaitGroup
	got := 0
	reader.Go(func() {
		var n int
		for n, err = range messages {
			if n == got+1 || err == nil && len(opts) > 0 {
				got++
			} else if err == nil {
				k.T.Errorf("got quote %d after %d", n, got)
				return
			}
		}
	})
	return func() (int, error) { cancel(); reader.Wait(); return got, err }
}

func TestClientMissesNothingWhenGatewaysLeave(t *testing.T) {
	runWithClient(t, func(k *clustertest.Kit, c *client.Client) {
		readers, from := []func() (int, error){readQuotes(k, c), readQuotes(k, c, pubsub.InGroup("g"))}, k.Node(4)
		sent := sendDuring(k, func(i int) error { return rawQuotes.Publish(from, i) }, func() {
			if err := errors.Join(leave(k, 1), leave(k, 2)); err != nil {
				k.T.Error(err)
			}
		})
		for _, stop := range readers {
			if got, err := stop(); got != sent || !errors.Is(err, context.Canceled) {
				k.T.Errorf("got %d quotes and then %v, want %d", got, err, sent)
			}
		}
	})
}

func TestClientListenEndsWhenItsGatewayCrashes(t *testing.T) {
	runWithClient(t, func(k *clustertest.Kit, c *client.Client) {
		stop := readQuotes(k, c)
		k.Kill(1)
		time.Sleep(3 * time.Second)
		if _, err := stop(); !errors.Is(err, client.ErrInterrupted) {
			k.T.Errorf("got %v, want %v", err, client.ErrInterrupted)
		}
		stop = readQuotes(k, c)
		sent := sendDuring(k, func(i int) error { return rawQuotes.Publish(k.Node(4), i) }, func() {})
		if got, _ := stop(); got != sent {
			k.T.Errorf("the next loop got %d quotes, want %d", got, sent)
		}
	})
}

func TestClientSubscribeWaitsForTheMembers(t *testing.T) {
	runWithClient(t, func(k *clustertest.Kit, c *client.Client) {
		var got atomic.Int32
		reader, err := actor.Spawn(c.System(), "", actor.Func(func(*actor.Context[int], int) error { got.Add(1); return nil }))
		if err = errors.Join(err, client.Subscribe(k.T.Context(), c, rawQuotes, reader), rawQuotes.Publish(k.Node(4), 1)); err != nil {
			k.T.Fatal(err)
		}
		if time.Sleep(time.Second); got.Load() != 1 {
			k.T.Errorf("got %d publications, want 1", got.Load())
		}
	})
}

// The leaving gateway needs 5 s to pass on the client's publications.
func TestClientKeepsOrderBehindABacklog(t *testing.T) {
	runWithClient(t, func(k *clustertest.Kit, c *client.Client) {
		l := newLedger()
		if err := quotes.Subscribe(k.Node(4), spawn(k, 4, 4, func(_ *actor.Context[note], m note) { l.receive(m) })); err != nil {
			k.T.Fatal(err)
		}
		k.Slow(1, 4, far)
		for range 50 {
			client.Publish(c, quotes, l.next("client", chunk))
		}
		sendDuring(k, func(int) error { client.Publish(c, quotes, l.next("client", 0)); return nil }, func() {
			if err := leave(k, 1); err != nil {
				k.T.Error(err)
			}
		})
		l.check(k.T)
	})
}
