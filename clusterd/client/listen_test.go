package client_test

import (
	"context"
	"encoding/json"
	"errors"
	"iter"
	"strings"
	"testing"
	"time"

	"github.com/pando-go/pando/actor"
	"github.com/pando-go/pando/clusterd"
	"github.com/pando-go/pando/clusterd/client"
	"github.com/pando-go/pando/clusterd/clustertest"
	"github.com/pando-go/pando/clusterd/pubsub"
)

type parcel struct {
	Label  string
	Weight float64
}

var parcels = pubsub.NewJSONTopic[parcel]("parcels")

// endpoint is node 1, or a client whose gateway is node 1.
type endpoint struct {
	*clustertest.Kit
	client *client.Client // nil for the node
}

// onNodeAndClient runs a test for both endpoints, which must behave alike.
func onNodeAndClient(t *testing.T, test func(context.Context, endpoint)) {
	config := func(int) clusterd.Config {
		return clusterd.Config{Services: []clusterd.Service{pubsub.Host(), client.Gateway()}}
	}
	for _, name := range []string{"node", "client"} {
		t.Run(name, func(t *testing.T) {
			clustertest.Run(t, 3, config, func(k *clustertest.Kit) {
				k.Settle()
				e := endpoint{Kit: k}
				if name == "client" {
					e.client = connect(k, "", 1)
					defer e.client.Close()
				}
				ctx, cancel := context.WithTimeout(k.T.Context(), 10*time.Minute)
				defer cancel()
				test(ctx, e)
			})
		})
	}
}

func tryListen[M any](ctx context.Context, e endpoint, t pubsub.Topic[M], opts ...pubsub.Option) (iter.Seq2[M, error], error) {
	if e.client != nil {
		return client.Listen(ctx, e.client, t, opts...)
	}
	return t.Listen(ctx, e.Node(1), opts...)
}

func mustListen[M any](ctx context.Context, e endpoint, t pubsub.Topic[M], opts ...pubsub.Option) iter.Seq2[M, error] {
	e.T.Helper()
	messages, err := tryListen(ctx, e, t, opts...)
	must(e.Kit, err)
	return messages
}

func wantFirst[M comparable](e endpoint, messages iter.Seq2[M, error], want M, wantErr error) {
	e.T.Helper()
	for got, err := range messages {
		if got != want || !errors.Is(err, wantErr) {
			e.T.Fatalf("got %v, %v, want %v, %v", got, err, want, wantErr)
		}
		return
	}
	e.T.Fatal("the loop ended without an error")
}

func (e endpoint) awaitSubscriptions(want int) {
	e.T.Helper()
	e.Eventually("node 2 has the expected subscriptions", func() bool {
		stats, err := pubsub.StatsOf(e.Node(2))
		return err == nil && stats.Subscriptions == want
	})
}

func TestListenIsActiveOnAllNodesWhenItReturns(t *testing.T) {
	onNodeAndClient(t, func(ctx context.Context, e endpoint) {
		e.Slow(1, 3, 100*time.Millisecond)
		e.Slow(2, 3, 100*time.Millisecond)
		for _, group := range []string{"", "packers"} {
			messages := mustListen(ctx, e, parcels, pubsub.InGroup(group))
			must(e.Kit, parcels.Publish(e.Node(3), parcel{"tea", 2}))
			wantFirst(e, messages, parcel{"tea", 2}, nil)
			e.awaitSubscriptions(0) // leaving the loop unsubscribes
		}
	})
}

func TestListenWhileAMemberIsUnreachable(t *testing.T) {
	onNodeAndClient(t, func(ctx context.Context, e endpoint) {
		e.Kill(3)
		messages := mustListen(ctx, e, parcels)
		if len(e.Node(1).View().Members) != 3 {
			e.T.Error("Listen waited for the member's removal")
		}
		must(e.Kit, parcels.Publish(e.Node(2), parcel{"tea", 2}))
		wantFirst(e, messages, parcel{"tea", 2}, nil)
	})
}

func TestListenEndsWithContext(t *testing.T) {
	onNodeAndClient(t, func(ctx context.Context, e endpoint) {
		ctx, cancel := context.WithCancel(ctx)
		mustListen(ctx, e, parcels) // never read
		messages := mustListen(ctx, e, parcels)
		time.AfterFunc(time.Second, cancel)
		wantFirst(e, messages, parcel{}, context.Canceled)
		e.awaitSubscriptions(0)
	})
}

func TestListenEndsWithItsEndpoint(t *testing.T) {
	onNodeAndClient(t, func(ctx context.Context, e endpoint) {
		messages, want := mustListen(ctx, e, parcels), clusterd.ErrStopped
		if e.client == nil {
			must(e.Kit, e.Node(1).Leave(ctx))
		} else {
			want = actor.ErrStopped
			must(e.Kit, e.client.Close())
		}
		wantFirst(e, messages, parcel{}, want)
		if _, err := tryListen(ctx, e, parcels); !errors.Is(err, want) {
			e.T.Errorf("Listen after stopping: got %v, want %v", err, want)
		}
	})
}

func TestListenWhenTheNodeCrashes(t *testing.T) {
	onNodeAndClient(t, func(ctx context.Context, e endpoint) {
		before := mustListen(ctx, e, parcels)
		if e.client == nil {
			e.Kill(1)
			wantFirst(e, before, parcel{}, clusterd.ErrStopped)
			return
		}
		e.Slow(1, 3, 200*time.Millisecond)
		e.Slow(2, 3, 200*time.Millisecond)
		time.AfterFunc(100*time.Millisecond, func() { e.Kill(1) }) // during the confirmation
		during := mustListen(ctx, e, parcels)
		client.Publish(e.client, parcels, parcel{"tea", 2})
		wantFirst(e, before, parcel{}, client.ErrInterrupted)
		wantFirst(e, during, parcel{"tea", 2}, nil)
	})
}

func TestListenReportsSlowReader(t *testing.T) {
	onNodeAndClient(t, func(ctx context.Context, e endpoint) {
		lines := pubsub.NewTopic[string]("lines")
		for _, limit := range []struct{ size, fits int }{{1, 1 << 16}, {512 << 10, 32}} {
			line := func(i int) string { return strings.Repeat(string(rune('a'+i%26)), limit.size) }
			messages := mustListen(ctx, e, lines)
			for i := range limit.fits + 2 {
				must(e.Kit, lines.Publish(e.Node(1), line(i)))
				if i%(limit.fits/32) == 0 {
					time.Sleep(10 * time.Millisecond) // lets the connection keep up
				}
			}
			e.awaitSubscriptions(0)
			var read int
			var last error
			for m, err := range messages {
				if last = err; err == nil && m == line(read) {
					read++
				}
			}
			if read != limit.fits || !errors.Is(last, pubsub.ErrSlowReader) {
				e.T.Errorf("got %d messages and %v, want %d and ErrSlowReader", read, last, limit.fits)
			}
		}
	})
}

func TestListenBadInput(t *testing.T) {
	onNodeAndClient(t, func(ctx context.Context, e endpoint) {
		if _, err := tryListen(ctx, e, pubsub.NewTopic[string]("")); !errors.Is(err, pubsub.ErrBadName) {
			e.T.Errorf("empty name: got %v, want ErrBadName", err)
		}
		if err := pubsub.NewJSONTopic[json.RawMessage]("raw").Publish(e.Node(1), []byte("{")); !errors.Is(err, actor.ErrNotPortable) {
			e.T.Errorf("malformed JSON: got %v, want ErrNotPortable", err)
		}
		for _, m := range []any{"a string", []byte("{")} {
			messages := mustListen(ctx, e, parcels)
			must(e.Kit, pubsub.NewTopic[any](parcels.Name()).Publish(e.Node(2), m))
			wantFirst(e, messages, parcel{}, actor.ErrMessageType)
		}
	})
}

// One actor subscribes to a JSON topic and to a topic of bytes. Only the first is decoded.
func TestJSONTopicReachesActors(t *testing.T) {
	onNodeAndClient(t, func(ctx context.Context, e endpoint) {
		sys, raw := e.Node(1).System(), pubsub.NewTopic[any]("raw")
		if e.client != nil {
			sys = e.client.System()
		}
		received := make(chan any, 10)
		ref, err := actor.Spawn(sys, "", actor.Func(func(_ *actor.Context[any], m any) error {
			if data, ok := m.([]byte); ok {
				m = string(data)
			}
			received <- m
			return nil
		}))
		must(e.Kit, err)
		typed, group := actor.RefOf[parcel](sys, ref.PID()), pubsub.InGroup("packers")
		if c, n := e.client, e.Node(1); c != nil {
			err = errors.Join(client.Subscribe(ctx, c, raw, ref), client.Subscribe(ctx, c, parcels, typed), client.Subscribe(ctx, c, parcels, typed, group))
		} else {
			err = errors.Join(raw.Subscribe(n, ref), parcels.Subscribe(n, typed), parcels.Subscribe(n, typed, group))
		}
		must(e.Kit, err)
		e.awaitSubscriptions(3)
		for node := 1; node <= 2; node++ {
			must(e.Kit, pubsub.NewTopic[[]byte](parcels.Name()).Publish(e.Node(node), []byte("not JSON")))
			must(e.Kit, parcels.Publish(e.Node(node), parcel{"tea", 2}))
			must(e.Kit, raw.Publish(e.Node(node), []byte("{}")))
		}
		time.Sleep(time.Second)
		got := map[any]int{}
		for len(received) > 0 {
			got[<-received]++
		}
		if len(got) != 2 || got[parcel{"tea", 2}] != 4 || got["{}"] != 2 {
			e.T.Errorf("got %v, want 4 parcels and 2 raw messages", got)
		}
	})
}
