package durable_test

import (
	"context"
	"errors"
	"testing"
	"time"

	"google.golang.org/protobuf/types/known/wrapperspb"

	"github.com/pando-go/pando/clusterd"
	"github.com/pando-go/pando/clusterd/clustertest"
	"github.com/pando-go/pando/clusterd/sharding/durable"
)

// What waits for a primary ends with its node, also with one that has never joined.
func TestWaitsEndWithTheNode(t *testing.T) {
	config := func(int) clusterd.Config {
		return clusterd.Config{Seeds: []string{"nobody:1"}, Services: []clusterd.Service{durable.Host(durable.Config{Shards: 4}, Counter)}}
	}
	clustertest.Run(t, 0, config, func(k *clustertest.Kit) {
		n := k.Node(k.Begin())
		_ = n.Close()
		ctx, cancel := context.WithTimeout(k.T.Context(), time.Second)
		defer cancel()
		if err := durable.Transfer(ctx, n, 1, "n2:1"); !errors.Is(err, durable.ErrStopped) {
			k.T.Errorf("Transfer() = %v, want ErrStopped", err)
		}
		if _, err := durable.Ask[any](ctx, durable.Ref(n, Counter, "a").With(wrapperspb.Int64(1))); !errors.Is(err, durable.ErrStopped) {
			k.T.Errorf("Ask() = %v, want ErrStopped", err)
		}
		var last error
		for _, err := range durable.Entities(ctx, n, Counter.Name) {
			last = err
		}
		if !errors.Is(last, durable.ErrStopped) {
			k.T.Errorf("Entities() ended with %v, want ErrStopped", last)
		}
	})
}
