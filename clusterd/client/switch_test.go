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

	pa "github.com/asynkron/protoactor-go/actor"

	"github.com/pando-go/pando/actor"
	"github.com/pando-go/pando/clusterd"
	"github.com/pando-go/pando/clusterd/client"
	"github.com/pando-go/pando/clusterd/clustertest"
	"github.com/pando-go/pando/clusterd/pubsub"
)

var words = pubsub.NewTopic[string]("words")

// gatewaysExcept3 leaves a client of a three-node cluster one gateway to switch to.
func gatewaysExcept3(i int) clusterd.Config {
	if i == 3 {
		return clusterd.Config{Services: []clusterd.Service{pubsub.Host()}}
	}
	return clusterd.Config{Services: []clusterd.Service{pubsub.Host(), client.Gateway()}}
}

// wordLog is what one subscriber has received.
type wordLog struct {
	mu   sync.Mutex
	list []string
}

func subscribeWords(k *clustertest.Kit, c *client.Client) *wordLog {
	l := new(wordLog)
	ref, err := actor.Spawn(c.System(), "", actor.Func(func(_ *actor.Context[string], m string) error {
		l.mu.Lock()
		defer l.mu.Unlock()
		l.list = append(l.list, m)
		return nil
	}))
	must(k, err)
	must(k, client.Subscribe(k.T.Context(), c, words, ref))
	return l
}

func wantWords(k *clustertest.Kit, want string, logs ...*wordLog) {
	k.T.Helper()
	time.Sleep(5 * time.Second)
	for i, l := range logs {
		l.mu.Lock()
		got := strings.Join(l.list, " ")
		l.mu.Unlock()
		if got != want {
			k.T.Fatalf("subscriber %d got %q, want %q", i, got, want)
		}
	}
}

func TestSwitchRepeatsNoPublication(t *testing.T) {
	for _, subscribers := range []int{1, 1001} { // the latter need two pings
		t.Run(fmt.Sprint(subscribers), func(t *testing.T) {
			clustertest.Run(t, 3, gatewaysExcept3, func(k *clustertest.Kit) {
				k.Settle()
				moves, stays := connect(k, "", 1), connect(k, "", 2)
				defer moves.Close()
				defer stays.Close()
				logs := []*wordLog{subscribeWords(k, stays)}
				for range subscribers {
					logs = append(logs, subscribeWords(k, moves))
				}
				time.Sleep(time.Second)
				k.Slow(3, 2, 50*time.Millisecond)
				must(k, words.Publish(k.Node(3), "before"))
				time.Sleep(10 * time.Millisecond)
				must(k, k.Node(1).Leave(k.T.Context()))
				wantWords(k, "before", logs...)

				must(k, words.Publish(k.Node(2), "local"))
				must(k, words.Publish(k.Node(3), "remote"))
				k.Node(3).System().Proto().Root.Send(&pa.PID{Address: k.Address(2), Id: "$topic/0//words/"}, "earlier-release")
				wantWords(k, "before local remote earlier-release", logs...)
			})
		})
	}
}

// A joining gateway serves its own clients at once, and the other nodes once it has joined.
func TestSwitchFromJoiningGatewayNeitherRepeatsNorReorders(t *testing.T) {
	beforeStart := func(int) {}
	config := func(i int) clusterd.Config {
		beforeStart(i)
		return gatewaysExcept3(i)
	}
	clustertest.Run(t, 3, config, func(k *clustertest.Kit) {
		k.Settle()
		movedEarlier := connect(k, "", 2)
		defer movedEarlier.Close()
		other := subscribeWords(k, movedEarlier)
		must(k, k.Node(2).Leave(k.T.Context()))
		time.Sleep(time.Second)

		beforeStart = func(i int) { k.Split([]int{1, 3}, []int{i}) } // after Begin, it may have joined
		joining := k.Begin()
		must(k, words.Publish(k.Node(joining), "first")) // before the node has a subscriber
		var connected atomic.Bool
		dial := outside(k)
		c := connectOver(k, func(ctx context.Context, address string) (net.Conn, error) {
			if address != k.Address(joining) && !connected.Load() {
				return nil, net.ErrClosed
			}
			return dial(ctx, address)
		}, "", joining, 1)
		defer c.Close()
		own := subscribeWords(k, c)
		client.Publish(c, words, "early")
		wantWords(k, "early", own)
		connected.Store(true)
		k.Eventually("the client switches", func() bool {
			stats, err := pubsub.StatsOf(k.Node(1))
			return err == nil && stats.Subscriptions == 2
		})
		k.HealAll()
		must(k, k.Node(joining).Ready(k.T.Context()))
		must(k, words.Publish(k.Node(joining), "late"))
		wantWords(k, "early late", own)
		wantWords(k, "first early late", other)
	})
}

// Only a switch makes a subscriber wait until the publisher knows it.
func TestSwitchDoesNotDelayLaterSubscriptions(t *testing.T) {
	clustertest.Run(t, 3, gatewaysExcept3, func(k *clustertest.Kit) {
		k.Settle()
		c := connect(k, "", 1)
		defer c.Close()
		resumed := subscribeWords(k, c)
		must(k, k.Node(1).Leave(k.T.Context()))
		time.Sleep(time.Second)
		k.Slow(3, 2, 50*time.Millisecond)
		fresh := subscribeWords(k, c)
		must(k, words.Publish(k.Node(3), "word"))
		wantWords(k, "word", resumed, fresh)
	})
}
