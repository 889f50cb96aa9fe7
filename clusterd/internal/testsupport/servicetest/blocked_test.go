package servicetest

import (
	"context"
	"log/slog"
	"testing"
	"testing/synctest"
	"time"

	"github.com/pando-go/pando/actor"
	"github.com/pando-go/pando/clusterd"
	"github.com/pando-go/pando/clusterd/entity"
	"github.com/pando-go/pando/clusterd/entity/embedded"
	"github.com/pando-go/pando/clusterd/internal/node/harness"
	"github.com/pando-go/pando/clusterd/internal/testsupport/longtest"
	"github.com/pando-go/pando/clusterd/sharding/durable"
	"github.com/pando-go/pando/clusterd/store"
	"github.com/pando-go/pando/remote/memnet"
)

// Actors that wait for typed calls must not occupy the workers that would answer them.
func TestTypedCallsWhileAllWorkersAreBlocked(t *testing.T) {
	longtest.Only(t)
	synctest.Test(t, func(t *testing.T) {
		net := memnet.New()
		node, err := clusterd.Start(t.Context(), clusterd.Config{
			Name: "test", Listen: "a:1", Seeds: []string{"a:1"}, Plaintext: true, Logger: slog.New(slog.DiscardHandler),
			Harness: harness.Node{Listen: net.Listen, Dial: net.Dialer("a:1")},
			Services: []clusterd.Service{entity.Host(embedded.New(durable.Config{Store: new(store.Memory), Shards: 1, Replicas: 1}),
				setDraft.Handle(func(*entity.Context[string], string) (entity.None, error) { return entity.None{}, nil }))},
		})
		if err != nil {
			t.Fatal(err)
		}
		defer node.Close()
		time.Sleep(10 * time.Second)
		release := make(chan struct{})
		defer close(release)
		for range 11_000 { // more than a pool has spare workers
			ref, _ := actor.Spawn(node.System(), "", actor.Func(func(*actor.Context[int], int) error { <-release; return nil }))
			ref.Tell(0)
		}
		time.Sleep(100 * time.Millisecond)
		ctx, cancel := context.WithTimeout(t.Context(), 100*time.Millisecond)
		defer cancel()
		if _, err := setDraft.Call(ctx, node, "a", "text"); err != nil {
			t.Error(err)
		}
	})
}
