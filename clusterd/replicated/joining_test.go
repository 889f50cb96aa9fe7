package replicated_test

import (
	"context"
	"errors"
	"log/slog"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/pando-go/pando/clusterd"
	"github.com/pando-go/pando/clusterd/clustertest"
	"github.com/pando-go/pando/clusterd/replicated"
	"github.com/pando-go/pando/clusterd/store"
)

// logCounting returns a logger, and the number of its messages that contain text.
func logCounting(text string) (*slog.Logger, *atomic.Int64) {
	n := new(atomic.Int64)
	return slog.New(hook(func(message string) {
		if strings.Contains(message, text) {
			n.Add(1)
		}
	})), n
}

func TestReadyWaitsForData(t *testing.T) {
	for _, how := range []string{"empty", "stored", "rejoin"} {
		t.Run(how, func(t *testing.T) {
			disk := &store.Memory{}
			clustertest.Run(t, 3, func(i int) clusterd.Config {
				if i == 3 && how == "stored" {
					return clusterd.Config{Services: []clusterd.Service{replicated.Host(replicated.StoredIn(disk))}}
				}
				return hosts(i)
			}, func(k *clustertest.Kit) {
				k.Slow(1, 3, 20*time.Millisecond)
				k.Slow(2, 3, 20*time.Millisecond)
				time.Sleep(time.Minute)
				uid := k.Node(3).Self().UID
				k.Split([]int{1, 2}, []int{3})
				k.SettleAmong(1, 2)
				must(k, names.At(k.Node(1)).SetAt(k.T.Context(), replicated.All, "key", "value"))
				if k.HealAll(); how != "rejoin" {
					k.Restart(3)
				}
				k.Eventually("node 3 has a new UID", func() bool { return k.Node(3).Self().UID != uid })
				must(k, k.Node(3).Ready(k.T.Context()))
				if got, _ := names.At(k.Node(3)).Get("key"); got != "value" {
					k.T.Errorf("after Ready: got %q, want value", got)
				}
			})
		})
	}
}

// TestReadyBelowMinMembers: a program may start its second node after the first one is ready.
func TestReadyBelowMinMembers(t *testing.T) {
	clustertest.Run(t, 1, func(i int) clusterd.Config {
		cfg := hosts(i)
		cfg.MinMembers = 2
		return cfg
	}, func(k *clustertest.Kit) {
		must(k, names.At(k.Node(1)).Set("key", "value"))
		if got, _ := names.At(k.Node(k.Add())).Get("key"); got != "value" {
			k.T.Errorf("got %q, want value", got)
		}
	})
}

// TestReadyWhenCopyingStalls: the only other member claims to have the tables, and never replies.
func TestReadyWhenCopyingStalls(t *testing.T) {
	log, logged := logCounting("cannot copy replicated data")
	clustertest.Run(t, 1, func(i int) clusterd.Config {
		if i == 1 {
			return clusterd.Config{Logger: log, Meta: map[string]string{"spread": "1"}}
		}
		return clusterd.Config{Logger: log, Services: hosts(i).Services}
	}, func(k *clustertest.Kit) {
		n := k.Node(k.Begin())
		ready := func() error {
			ctx, cancel := context.WithTimeout(k.T.Context(), 40*time.Second)
			defer cancel()
			return n.Ready(ctx)
		}
		if err, ok := errors.AsType[*clusterd.WaitingError](ready()); !ok || !strings.Contains(err.For, "replicated data") {
			k.T.Fatalf("got %v, want a WaitingError about replicated data", err)
		}
		must(k, ready())
		if err := n.Healthy(); err == nil || logged.Load() != 1 {
			k.T.Errorf("Healthy returns %v and %d errors are logged, want an error and 1", err, logged.Load())
		}
	})
}
