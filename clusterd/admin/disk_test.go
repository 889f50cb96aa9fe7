package admin

import (
	"errors"
	"log/slog"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"google.golang.org/protobuf/types/known/wrapperspb"

	"github.com/pando-go/pando/clusterd"
	"github.com/pando-go/pando/clusterd/clustertest"
	"github.com/pando-go/pando/clusterd/sharding/durable"
	"github.com/pando-go/pando/clusterd/store"
)

// breakableDisk refuses all writes while it is broken.
type breakableDisk struct {
	store.Memory
	broken atomic.Bool
}

func (d *breakableDisk) Apply(ops []store.Op, sync bool) error {
	if d.broken.Load() {
		return errors.New("input/output error")
	}
	return d.Memory.Apply(ops, sync)
}

// A node whose disk takes no writes stays healthy, so the failure needs a metric of its own.
func TestMetricOfAFailingStore(t *testing.T) {
	disk := new(breakableDisk)
	clustertest.Run(t, 1, func(int) clusterd.Config {
		service := durable.Host(durable.Config{Shards: 4, Replicas: 1, Store: disk}, accounts)
		return clusterd.Config{Services: []clusterd.Service{service}, Logger: slog.New(slog.DiscardHandler)}
	}, func(k *clustertest.Kit) {
		k.Eventually("the shards are at work", lack(k, 0))
		h, err := New(k.Node(1), Config{})
		if err != nil {
			k.T.Fatal(err)
		}
		for _, want := range []string{"0", "1", "0"} {
			disk.broken.Store(want == "1")
			add := durable.Ref(k.Node(1), accounts, "ada").With(wrapperspb.Int64(1)).Within(10 * time.Second)
			_, err := durable.Ask[*wrapperspb.Int64Value](k.T.Context(), add)
			if _, text := ask(k.T, h, "", "GET", "/metrics", nil); !strings.Contains(text, "\npando_store_failing "+want) {
				k.T.Errorf("after a write that returned %v: got no pando_store_failing %s", err, want)
			}
		}
	})
}
