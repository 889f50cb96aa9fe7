package banktest

import (
	"errors"
	"fmt"
	"testing"
	"time"

	"github.com/pando-go/pando/clusterd"
	"github.com/pando-go/pando/clusterd/clustertest"
	"github.com/pando-go/pando/clusterd/engine"
	"github.com/pando-go/pando/clusterd/entity"
	"github.com/pando-go/pando/clusterd/sharding/durable"
)

func TestMemoryLimitRefusesNewTypedEntities(t *testing.T) {
	clustertest.Run(t, 1, func(int) clusterd.Config {
		backend := durable.Host(durable.Config{Shards: 1, Replicas: 1, MemoryLimit: 8 << 10}).(entity.Backend)
		host := entity.Host(backend, add.Handle(func(c *entity.Context[counter], n int64) (int64, error) {
			c.State.Total += n
			return c.State.Total, nil
		}))
		return clusterd.Config{Timing: engine.Fast(), Services: []clusterd.Service{host}}
	}, func(k *clustertest.Kit) {
		ctx, node := k.T.Context(), k.Node(1)
		k.Eventually("the node is healthy", func() bool { return node.Healthy() == nil })
		if _, err := add.Call(ctx, node, "a", 1); err != nil {
			k.T.Fatal(err)
		}
		var err error
		for i := 0; err == nil && i < 100; i++ {
			time.Sleep(time.Second)
			_, err = add.Call(ctx, node, fmt.Sprintf("%0500d", i), 1)
		}
		if !errors.Is(err, clusterd.ErrMemoryFull) || !errors.Is(err, entity.ErrRetryable) {
			k.T.Errorf("new entity: got %v, want a retryable ErrMemoryFull", err)
		}
		if got, err := add.Call(ctx, node, "a", 1); got != 2 || err != nil {
			k.T.Errorf("update of the same size: got %d, %v, want 2", got, err)
		}
	})
}
