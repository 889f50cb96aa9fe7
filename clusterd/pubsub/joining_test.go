package pubsub_test

import (
	"errors"
	"strings"
	"testing"
	"time"

	"google.golang.org/protobuf/types/known/wrapperspb"

	"github.com/pando-go/pando/actor"
	"github.com/pando-go/pando/clusterd"
	"github.com/pando-go/pando/clusterd/client"
	"github.com/pando-go/pando/clusterd/clustertest"
	"github.com/pando-go/pando/clusterd/internal/node/barrier"
	"github.com/pando-go/pando/clusterd/pubsub"
	"github.com/pando-go/pando/remote"
)

// beginDistant starts a node with slow links, and does not wait for it to join.
func beginDistant(k *clustertest.Kit) int {
	i := k.Begin()
	for j := 1; j < i; j++ {
		k.Slow(i, j, 20*time.Millisecond)
	}
	return i
}

func wantHeard(k *clustertest.Kit, want string, listeners ...*listener) {
	k.T.Helper()
	time.Sleep(5 * time.Second)
	for i, l := range listeners {
		if got := l.text(); got != want {
			k.T.Errorf("subscriber %d got %q, want %q", i, got, want)
		}
	}
}

func TestPublishWhileJoining(t *testing.T) {
	clustertest.Run(t, 2, hosts, func(k *clustertest.Kit) {
		plain, worker, spare := listen(k, 1), listen(k, 2), listen(k, 2)
		must(k, news.Subscribe(k.Node(1), plain.ref))
		must(k, news.Subscribe(k.Node(2), worker.ref, pubsub.InGroup("remote")))
		must(k, news.Subscribe(k.Node(2), spare.ref, pubsub.InGroup("both")))
		members(k, 3, 1, 2)
		i := beginDistant(k)
		local, localWorker := listen(k, i), listen(k, i)
		must(k, news.Subscribe(k.Node(i), local.ref))
		must(k, news.Subscribe(k.Node(i), localWorker.ref, pubsub.InGroup("both")))
		publish(k, i, "first", "second")
		must(k, k.Node(i).Ready(k.T.Context()))
		must(k, news.Unsubscribe(k.Node(i), localWorker.ref))
		publish(k, i, "ready")
		must(k, k.Node(i).Leave(k.T.Context()))
		wantHeard(k, "first second ready", plain, worker, local)
		wantHeard(k, "first second", localWorker)
		wantHeard(k, "ready", spare)
	})
}

func TestSentPublicationsDoNotDelayBarriers(t *testing.T) {
	clustertest.Run(t, 2, hosts, func(k *clustertest.Kit) {
		l := listen(k, 1)
		must(k, news.Subscribe(k.Node(1), l.ref))
		i := beginDistant(k)
		publish(k, i, "buffered")
		wantHeard(k, "buffered", l)
		began := time.Now()
		if err := barrier.Wait(k.T.Context(), k.Node(i).System()); err != nil || time.Since(began) > 0 {
			k.T.Errorf("the barrier returned %v after %v, want nil immediately", err, time.Since(began))
		}
	})
}

func TestPublishAfterRejoining(t *testing.T) {
	clustertest.Run(t, 2, hosts, func(k *clustertest.Kit) {
		i := beginDistant(k)
		k.Settle()
		uid := k.Node(i).Self().UID
		k.Split([]int{1, 2}, []int{i})
		k.SettleAmong(1, 2)
		l := listen(k, 1)
		must(k, news.Subscribe(k.Node(1), l.ref))
		k.HealAll()
		for e := range k.Node(i).Events(k.T.Context()) {
			if _, ok := e.(clusterd.ViewActive); ok && k.Node(i).Self().UID != uid {
				break
			}
		}
		publish(k, i, "up")
		must(k, k.Node(i).Ready(k.T.Context()))
		publish(k, i, "ready")
		wantHeard(k, "up ready", l)
	})
}

func TestPublishThroughJoiningGateway(t *testing.T) {
	clustertest.Run(t, 2, func(int) clusterd.Config {
		return clusterd.Config{Services: []clusterd.Service{pubsub.Host(), client.Gateway()}}
	}, func(k *clustertest.Kit) {
		l := listen(k, 1)
		must(k, news.Subscribe(k.Node(1), l.ref))
		members(k, 1, 1, 2)
		ln, dial := k.ClientNetwork("outside:1")
		must(k, ln.Close())
		c, err := client.Connect(k.T.Context(), client.Config{Name: "test", Nodes: []string{k.Address(beginDistant(k))}, Transport: remote.Config{Dial: dial}})
		must(k, err)
		defer c.Close()
		client.Publish(c, news, wrapperspb.String("early"))
		wantHeard(k, "early", l)
	})
}

// TestUnsentPublicationsAreDeadLetters uses a node that never finds its cluster.
func TestUnsentPublicationsAreDeadLetters(t *testing.T) {
	clustertest.Run(t, 0, func(i int) clusterd.Config {
		cfg := hosts(i)
		cfg.Seeds = []string{"n2:1"}
		return cfg
	}, func(k *clustertest.Kit) {
		n := k.Node(k.Begin())
		n.System().ServiceHandle().Memory().Set(0, 80<<20)
		const fitting = 10 // an eighth of the limit
		large := wrapperspb.String(strings.Repeat("x", 1<<20))
		for range fitting {
			must(k, news.Publish(n, large))
		}
		if err := news.Publish(n, large); !errors.Is(err, actor.ErrMailboxFull) || n.System().DeadLetters().MailboxFull != 1 {
			k.T.Errorf("got %v and %+v, want ErrMailboxFull and a dead letter", err, n.System().DeadLetters())
		}
		must(k, n.Close())
		if got := n.System().DeadLetters().Other; got != fitting {
			k.T.Errorf("got %d dead letters after Close, want %d", got, fitting)
		}
	})
}
