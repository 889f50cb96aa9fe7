package servicetest

import (
	"context"
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/pando-go/pando/clusterd"
	"github.com/pando-go/pando/clusterd/clustertest"
	"github.com/pando-go/pando/clusterd/internal/testsupport/longtest"
	"github.com/pando-go/pando/clusterd/sharding"
)

// fillMemory sets a node's heap to a share of its limit.
func fillMemory(k *clustertest.Kit, node int, percent uint64) {
	k.Node(node).System().ServiceHandle().Memory().Set(percent<<20, 100<<20)
}

// wantClicks asks each entity once.
func wantClicks(k *clustertest.Kit, ids []string, want int) {
	k.T.Helper()
	for _, id := range ids {
		if got, err := askClicker(k, 1, id); got != want || err != nil {
			k.T.Fatalf("entity %s: got %d, %v; want %d", id, got, err, want)
		}
	}
}

func leaveError(n *clusterd.Node) string { return fmt.Sprint(n.Close(), n.Err()) }

const noLeaveError = "<nil> <nil>"

func runningClickers(k *clustertest.Kit, node int) int {
	return sharding.Stats(k.Node(node)).Kinds[0].Entities
}

func TestLeaveUsesEveryHostWithRoom(t *testing.T) {
	for name, versions := range map[string][]string{"one version": {"a", "a", "a", "a"}, "only an older version has room": {"a", "a", "b", "b"}} {
		t.Run(name, func(t *testing.T) {
			clustertest.Run(t, 2, func(i int) clusterd.Config {
				cfg := hostClickers(i)
				cfg.Version = versions[i-1]
				return cfg
			}, func(k *clustertest.Kit) {
				time.Sleep(time.Second) // hosts of the newer version would get all slots that have no home yet
				k.Add()
				k.Add()
				ids := clickersOn(k, 2, 100)
				wantClicks(k, ids, 1)
				fillMemory(k, 3, 90)
				fillMemory(k, 4, 95)
				if got := leaveError(k.Node(2)); got != noLeaveError {
					k.T.Error(got)
				}
				time.Sleep(time.Minute)
				if got := runningClickers(k, 1); got != len(ids) {
					k.T.Errorf("the node with room runs %d entities, want %d", got, len(ids))
				}
				wantClicks(k, ids, 2)
			})
		})
	}
}

func TestLeaveFailsIfNoHostHasRoom(t *testing.T) {
	var log warnings
	clustertest.Run(t, 3, log.nodes(sharding.Host(clickers)), func(k *clustertest.Kit) {
		ids := clickersOn(k, 3, longtest.Pick(100, 50_000))
		wantClicks(k, ids, 1)
		for range 500 {
			sharding.Ref(k.Node(3), clickers, ids[0]).Tell(1000)
		}
		time.Sleep(time.Millisecond)
		fillMemory(k, 1, 90)
		fillMemory(k, 2, 90)
		if got, want := leaveError(k.Node(3)), fmt.Sprint("the states of ", len(ids), " entities are lost"); !strings.Contains(got, want) {
			k.T.Errorf("got %q, want %q", got, want)
		}
		if got := runningClickers(k, 1) + runningClickers(k, 2); got != 1 {
			k.T.Errorf("%d entities have started, want only the one with a mailbox", got)
		}
		if len(log.with("no other host has memory")) == 0 || len(log.with("moving entities refused")) == 0 {
			k.T.Errorf("the log lacks the loss or the refusal: %q", log.with(""))
		}
		fillMemory(k, 1, 0)
		fillMemory(k, 2, 0)
		time.Sleep(10 * time.Minute)
		if got, err := askClicker(k, 1, ids[0]); got < 490 || err != nil {
			k.T.Errorf("got %d, %v; want the messages of the mailbox", got, err)
		}
		wantClicks(k, ids[1:], 1)
	})
}

func TestEntitiesStayIfAJoinerHasNoRoom(t *testing.T) {
	clustertest.Run(t, 2, hostClickers, func(k *clustertest.Kit) {
		ids := append(clickersOn(k, 1, longtest.Pick(300, 25_000)), clickersOn(k, 2, longtest.Pick(300, 25_000))...)
		wantClicks(k, ids, 1)
		joiner := k.Begin()
		fillMemory(k, joiner, 90)
		time.Sleep(time.Minute)
		if got := runningClickers(k, joiner); got != 0 {
			k.T.Errorf("the full node runs %d entities", got)
		}
		if moves := movesLeft(k); moves != 0 {
			k.T.Errorf("%d slots are still planned to move", moves)
		}
		wantClicks(k, ids, 2)

		fillMemory(k, joiner, 0)
		k.Add()
		time.Sleep(time.Minute)
		if got := runningClickers(k, joiner); got < len(ids)/8 {
			k.T.Errorf("with room, the node runs only %d of %d entities after the next join", got, len(ids))
		}
		wantClicks(k, ids, 3)
	})
}

func movesLeft(k *clustertest.Kit) (slots int) {
	now, cancel := context.WithCancel(k.T.Context())
	cancel()
	for i := 1; i <= k.Len(); i++ {
		for p := range sharding.Events(now, k.Node(i)) {
			slots += p.Left
		}
	}
	return slots
}

func TestLeaveFailsIfAReceiverCrashesWithItsStates(t *testing.T) {
	for name, c := range map[string]struct {
		hosts   int
		crashAt time.Duration // from the start of the leave
		want    string
	}{
		"after it has taken them":          {3, 500 * time.Millisecond, "n2:1 crashed during the leave, after it had taken them over"},
		"before that":                      {3, 0, noLeaveError},
		"before that, and no host remains": {2, 0, "n2:1 crashed during the leave, and no other host remains"},
	} {
		t.Run(name, func(t *testing.T) {
			clustertest.Run(t, 4, func(i int) clusterd.Config {
				cfg := clusterd.Config{LeaveTimeout: time.Minute, Services: []clusterd.Service{sharding.Proxy()}}
				if i >= 2 && i < 2+c.hosts {
					cfg.Services = []clusterd.Service{sharding.Host(clickers)}
				}
				return cfg
			}, func(k *clustertest.Kit) {
				ids := clickersOn(k, 3, 100)
				wantClicks(k, ids, 1)
				sharding.Ref(k.Node(3), clickers, ids[0]).Tell(900) // prolongs the leave
				result := make(chan string)
				go func() { result <- leaveError(k.Node(3)) }()
				time.Sleep(c.crashAt)
				k.Kill(2)
				if got := <-result; !strings.Contains(got, c.want) {
					k.T.Errorf("got %q, want %q", got, c.want)
				}
				if c.want == noLeaveError {
					wantClicks(k, ids[1:], 2)
				}
			})
		})
	}
}
