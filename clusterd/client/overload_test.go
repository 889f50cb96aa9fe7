package client_test

import (
	"context"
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
	"github.com/pando-go/pando/clusterd/internal/testsupport/longtest"
	"github.com/pando-go/pando/clusterd/pubsub"
	"github.com/pando-go/pando/clusterd/sharding"
	"github.com/pando-go/pando/remote"
)

// overload is a client with a link of 3 MB/s to one of two nodes. All send queues are short.
type overload struct {
	*clustertest.Kit
	client  *client.Client
	sink    actor.Kind[text]
	handled atomic.Int32 // by sinks
}

func runOverload(t *testing.T, f func(o *overload)) {
	o, transport := new(overload), remote.Config{MaxMessage: 1 << 20, QueueBytes: 2 << 20}
	o.sink = actor.NewKind("sink", func(string) actor.Behavior[text] { return o })
	clustertest.Run(t, 2, func(int) clusterd.Config {
		return clusterd.Config{Services: []clusterd.Service{sharding.Host(o.sink), pubsub.Host(), client.Gateway()}, Transport: transport}
	}, func(k *clustertest.Kit) {
		k.Settle()
		transport.Dial = slow(k, 20*time.Millisecond)
		c, err := client.Connect(k.T.Context(), client.Config{Name: k.Node(1).System().Name(), Nodes: []string{k.Address(1)}, Transport: transport})
		must(k, err)
		defer c.Close()
		o.Kit, o.client = k, c
		f(o)
	})
}

func (o *overload) Receive(*actor.Context[text], text) error {
	o.handled.Add(1)
	return nil
}

func (o *overload) subscribe() actor.Ref[text] {
	reader, err := actor.Spawn(o.client.System(), "", func() actor.Behavior[text] { return o })
	must(o.Kit, err)
	must(o.Kit, client.Subscribe(o.T.Context(), o.client, news, reader))
	time.Sleep(time.Second)
	return reader
}

// flood keeps a send queue full to the last bytes, until stop is called.
func (o *overload) flood(tell func(text)) (stop func()) {
	ctx, cancel := context.WithCancel(o.T.Context())
	padding := strings.Repeat(" ", 32<<10)
	var running sync.WaitGroup
	running.Go(func() {
		for ; ctx.Err() == nil; time.Sleep(5 * time.Millisecond) {
			for size := len(padding); size > 0; size /= 2 {
				tell(wrapperspb.String(padding[:size]))
			}
		}
	})
	time.Sleep(2 * time.Second)
	return func() { cancel(); running.Wait() }
}

func TestSendWaitsForTheGateway(t *testing.T) {
	runOverload(t, func(o *overload) {
		for range 1000 {
			must(o.Kit, o.sink.Ref(o.client.System(), "a").Send(o.T.Context(), wrapperspb.String(strings.Repeat(" ", 8<<10))))
		}
		time.Sleep(5 * time.Second)
		if got := o.handled.Load(); got != 1000 {
			o.T.Errorf("%d messages were handled, want 1000", got)
		}
	})
}

// A full send queue, on either side, costs a client neither its gateway nor its subscriptions.
func TestFullQueueKeepsTheGateway(t *testing.T) {
	for _, direction := range []string{"to the client", "from the client"} {
		t.Run(direction, func(t *testing.T) {
			runOverload(t, func(o *overload) {
				reader, tell := o.subscribe(), o.sink.Ref(o.client.System(), "a").Tell
				if direction == "to the client" {
					tell = func(m text) { _ = news.Publish(o.Node(1), m) }
				}
				subscribers := func() (refs string) {
					for m := range news.Members(o.Node(1)) {
						refs += m.Ref.String()
					}
					return refs
				}
				before := subscribers()
				defer o.flood(tell)()
				time.Sleep(longtest.Pick(time.Second, 10*time.Second))
				if got := subscribers(); got != before {
					o.T.Errorf("the subscribers are %q, want still %q", got, before)
				}
				ctx, cancel := context.WithTimeout(o.T.Context(), 5*time.Second)
				defer cancel()
				must(o.Kit, client.Unsubscribe(ctx, o.client, news, reader))
			})
		})
	}
}

func TestListenDoesNotQueueBehindTells(t *testing.T) {
	runOverload(t, func(o *overload) {
		defer o.flood(o.sink.Ref(o.client.System(), "a").Tell)()
		began := time.Now()
		_, err := client.Listen(o.T.Context(), o.client, news)
		if took := time.Since(began); err != nil || took > 500*time.Millisecond {
			o.T.Errorf("Listen returned %v after %v, want nil within 500ms", err, took)
		}
	})
}

// blockingCodec holds up whoever encodes a text, until it is closed.
type blockingCodec struct {
	remote.Codec
	release chan struct{}
}

func (blockingCodec) Name() string { return "blocking" }

func (c blockingCodec) TypeOf(m any) (string, bool) {
	if _, ok := m.(text); ok {
		<-c.release
	}
	return "", false
}

// A gateway that encodes more slowly than a topic is published keeps 16 MiB for a subscription.
func TestGatewayBoundsItsBacklog(t *testing.T) {
	var codec blockingCodec
	clustertest.Run(t, 1, func(i int) clusterd.Config {
		cfg := nodes(i)
		codec.release = make(chan struct{})
		cfg.Transport = remote.Config{Codecs: []remote.Codec{codec}, QueueBytes: 32 << 20}
		return cfg
	}, func(k *clustertest.Kit) {
		o := &overload{Kit: k, client: connect(k, "", 1)}
		defer o.client.Close()
		o.subscribe()
		large := wrapperspb.String(strings.Repeat(" ", 64<<10)) // Publish itself would encode a much larger one
		publish := func(n int) {
			for range n {
				must(k, news.Publish(k.Node(1), large))
				time.Sleep(10 * time.Millisecond)
			}
		}
		publish(270)
		if got := k.Node(1).System().DeadLetters().MailboxFull; got != 13 {
			k.T.Errorf("got %d dead letters, want 13: one message is being encoded, and 256 wait", got)
		}
		close(codec.release)
		time.Sleep(time.Second)
		if publish(20); o.handled.Load() != 277 {
			k.T.Errorf("%d messages arrived, want those 257 and all 20 later ones", o.handled.Load())
		}
	})
}
