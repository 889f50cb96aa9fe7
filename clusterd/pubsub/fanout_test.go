package pubsub_test

import (
	"encoding/json"
	"fmt"
	"log/slog"
	"slices"
	"strings"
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

// price takes a millisecond to decode, which stands for a fan-out to thousands of subscribers.
type price int

func (p *price) UnmarshalJSON(data []byte) error {
	time.Sleep(time.Millisecond)
	return json.Unmarshal(data, (*int)(p))
}

var prices = pubsub.NewJSONTopic[price]("prices")

// recorder is a subscriber that keeps its messages.
type recorder[M any] struct {
	ref  actor.Ref[M]
	mu   sync.Mutex
	list []M
}

func record[M any](k *clustertest.Kit, node int, t pubsub.Topic[M], opts ...pubsub.Option) *recorder[M] {
	r := new(recorder[M])
	ref, err := actor.Spawn(k.Node(node).System(), "", func() actor.Behavior[M] { return r })
	must(k, err)
	must(k, t.Subscribe(k.Node(node), ref, opts...))
	r.ref = ref
	time.Sleep(100 * time.Millisecond)
	return r
}

func (r *recorder[M]) Receive(_ *actor.Context[M], m M) error {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.list = append(r.list, m)
	return nil
}

func (r *recorder[M]) messages() []M {
	r.mu.Lock()
	defer r.mu.Unlock()
	return slices.Clone(r.list)
}

func publishPrices(k *clustertest.Kit, node int, from, to price) {
	for p := from; p < to; p++ {
		must(k, prices.Publish(k.Node(node), p))
	}
}

func wantPrices(k *clustertest.Kit, r *recorder[price], want int) {
	k.T.Helper()
	if got := r.messages(); len(got) != want || !slices.IsSorted(got) {
		k.T.Errorf("got %d messages (in order: %v), want %d in order", len(got), slices.IsSorted(got), want)
	}
}

// warnings collects the log lines at Warn and above.
type warnings struct{ recorder[string] }

func (w *warnings) Write(line []byte) (int, error) { return len(line), w.Receive(nil, string(line)) }

func (w *warnings) hosts(int) clusterd.Config {
	log := slog.New(slog.NewTextHandler(w, &slog.HandlerOptions{Level: slog.LevelWarn}))
	return clusterd.Config{Logger: log, Services: []clusterd.Service{pubsub.Host(), client.Gateway()}}
}

func (w *warnings) want(k *clustertest.Kit, parts ...string) {
	k.T.Helper()
	got := slices.DeleteFunc(w.messages(), func(line string) bool { return !strings.Contains(line, "topic") })
	if !slices.EqualFunc(got, parts, strings.Contains) {
		k.T.Errorf("got the warnings %q, want %q", got, parts)
	}
}

func TestBurstDelaysNoOtherTopic(t *testing.T) {
	for _, source := range []string{"node", "client"} {
		for _, group := range []string{"", "workers"} {
			t.Run(source+"/"+group, func(t *testing.T) {
				var log warnings
				clustertest.Run(t, 2, log.hosts, func(k *clustertest.Kit) {
					publish := func(t pubsub.Topic[price], p price) { must(k, t.Publish(k.Node(1), p)) }
					if source == "client" {
						_, dial := k.ClientNetwork("outside:1")
						c, err := client.Connect(k.T.Context(), client.Config{Name: "test", Nodes: []string{k.Address(2)}, Transport: remote.Config{Dial: dial}})
						must(k, err)
						defer c.Close()
						publish = func(t pubsub.Topic[price], p price) { client.Publish(c, t, p) }
					}
					busy := record(k, 2, prices, pubsub.InGroup(group))
					for p := range price(5000) {
						publish(prices, p)
					}
					for i := range 8 {
						quiet := pubsub.NewJSONTopic[price](fmt.Sprint("quiet", i))
						r := record(k, 2, quiet)
						publish(quiet, 1)
						time.Sleep(10 * time.Millisecond)
						wantPrices(k, r, 1)
					}
					time.Sleep(6 * time.Second)
					wantPrices(k, busy, 5000)
					log.want(k)
				})
			})
		}
	}
}

// The publisher moves to the subscriber's node and back while its earlier messages are queued there.
func TestLocalPublicationFollowsQueuedOnes(t *testing.T) {
	clustertest.Run(t, 2, hosts, func(k *clustertest.Kit) {
		all, worker := record(k, 2, prices), record(k, 2, prices, pubsub.InGroup("workers"))
		publishPrices(k, 1, 0, 500)
		time.Sleep(10 * time.Millisecond)
		publishPrices(k, 2, 500, 600)
		publishPrices(k, 1, 600, 700)
		time.Sleep(2 * time.Second)
		wantPrices(k, all, 700)
		wantPrices(k, worker, 700)
	})
}

func TestLocalTellFollowsPublicationBehindShortQueue(t *testing.T) {
	clustertest.Run(t, 2, hosts, func(k *clustertest.Kit) {
		r := record(k, 2, prices)
		publishPrices(k, 1, 0, 20)
		time.Sleep(10 * time.Millisecond)
		publishPrices(k, 2, 20, 21)
		r.ref.Tell(21)
		time.Sleep(time.Second)
		wantPrices(k, r, 22)
	})
}

func TestLocalPublisherDoesNotOutrunFanOut(t *testing.T) {
	clustertest.Run(t, 2, hosts, func(k *clustertest.Kit) {
		r := record(k, 2, prices)
		publishPrices(k, 1, 0, 200)
		time.Sleep(10 * time.Millisecond)
		began := time.Now()
		publishPrices(k, 2, 200, 2200)
		if got, took := len(r.messages()), time.Since(began); got < 2000 || took > 2200*time.Millisecond {
			k.T.Errorf("%d messages were delivered in %v, want one per publication and millisecond", got, took)
		}
	})
}

func TestGrowingQueueIsReported(t *testing.T) {
	for burst, want := range map[price][]string{900: nil, 1500: {`keeps growing" node=n2:1 topic=prices`}} {
		var log warnings
		clustertest.Run(t, 2, log.hosts, func(k *clustertest.Kit) {
			record(k, 2, prices)
			publishPrices(k, 1, 0, 4000) // so that the queue is never empty
			for range 25 {
				publishPrices(k, 1, 0, burst)
				time.Sleep(time.Second)
			}
			log.want(k, want...)
		})
	}
}

// blob blocks its topic for five seconds if it is empty.
type blob struct{}

func (*blob) UnmarshalJSON(data []byte) error {
	if string(data) == `""` {
		time.Sleep(5 * time.Second)
	}
	return nil
}

func TestFullQueueDropsOnlyItsOwnMessages(t *testing.T) {
	var log warnings
	clustertest.Run(t, 1, log.hosts, func(k *clustertest.Kit) {
		n, raw := k.Node(1), pubsub.NewTopic[[]byte]("blobs")
		record(k, 1, pubsub.NewJSONTopic[blob]("blobs"))
		other := record(k, 1, prices)
		n.System().ServiceHandle().Deliver("$topic/1//blobs/", nil, []byte(`""`))
		large := make([]byte, 4<<20)
		for range 40 {
			must(k, raw.Publish(n, large))
		}
		if got := n.System().DeadLetters().MailboxFull; got != 8 {
			k.T.Errorf("got %d dead letters, want the 8 messages beyond 128 MiB", got)
		}
		n.System().ServiceHandle().Deliver("$topic/1//prices/", nil, []byte("1"))
		time.Sleep(5 * time.Second)
		wantPrices(k, other, 1)
		log.want(k, `dropping publications" node=n1:1 topic=blobs`)
	})
}

func TestDeliveredMessagesFreeTheirQueueSpace(t *testing.T) {
	clustertest.Run(t, 1, hosts, func(k *clustertest.Kit) {
		const messages = 80 // 320 MiB, which is more than the queues of a node may hold
		r, large := record(k, 1, pubsub.NewTopic[[]byte]("blobs")), make([]byte, 4<<20)
		for range messages {
			k.Node(1).System().ServiceHandle().Deliver("$topic/1//blobs/", nil, large)
			time.Sleep(time.Millisecond)
		}
		if got := len(r.messages()); got != messages {
			k.T.Errorf("got %d messages, want %d", got, messages)
		}
	})
}

// counted counts how often it is decoded.
type counted struct{}

var decodings atomic.Int32

func (*counted) UnmarshalJSON([]byte) error {
	decodings.Add(1)
	return nil
}

func wantDecodings[F any](k *clustertest.Kit, want int32) {
	k.T.Helper()
	type message struct {
		Counted counted
		Field   F
	}
	topic := pubsub.NewJSONTopic[message](fmt.Sprintf("%T", new(F)))
	record(k, 1, topic)
	record(k, 1, topic)
	decodings.Store(0)
	must(k, topic.Publish(k.Node(1), message{}))
	if got := decodings.Load(); got != want {
		k.T.Errorf("%s: decoded %d times, want %d", topic.Name(), got, want)
	}
}

func TestDecodesOnceUnlessSubscribersWouldShareMemory(t *testing.T) {
	clustertest.Run(t, 1, hosts, func(k *clustertest.Kit) {
		wantDecodings[string](k, 1)
		wantDecodings[time.Time](k, 1)
		wantDecodings[[2]struct{ X float64 }](k, 1)
		wantDecodings[[]int](k, 2)
		wantDecodings[map[string]int](k, 2)
		wantDecodings[[2]struct{ X *int }](k, 2)
	})
}

func TestSubscribersOfDifferentTypesDecodeSeparately(t *testing.T) {
	clustertest.Run(t, 1, hosts, func(k *clustertest.Kit) {
		a, b := record(k, 1, prices), record(k, 1, pubsub.NewJSONTopic[float64]("prices"))
		publishPrices(k, 1, 7, 8)
		time.Sleep(time.Second)
		if got := fmt.Sprint(a.messages(), b.messages()); got != "[7] [7]" {
			k.T.Errorf("got %s, want [7] [7]", got)
		}
	})
}
