package entity_test

import (
	"context"
	"errors"
	"fmt"
	"iter"
	"log/slog"
	"slices"
	"testing"
	"time"

	"github.com/pando-go/pando/clusterd"
	"github.com/pando-go/pando/clusterd/client"
	"github.com/pando-go/pando/clusterd/clustertest"
	"github.com/pando-go/pando/clusterd/engine"
	"github.com/pando-go/pando/clusterd/entity"
	"github.com/pando-go/pando/clusterd/entity/embedded"
	"github.com/pando-go/pando/clusterd/entity/entitytest"
	"github.com/pando-go/pando/clusterd/sharding/durable"
	"github.com/pando-go/pando/clusterd/store"
	"github.com/pando-go/pando/remote"
)

// ballotProgram has a command that stores only the part that its request names.
func ballotProgram() (*entity.Kind[int], entity.Command[string, int], []entity.Handler) {
	kind := entity.Define[int]("ballot", entity.KeepHistory(10))
	put, marks := entity.NewCommand[string](kind, "put"), entity.NewMap[string, int](kind, "marks")
	cast, count := entity.NewEvent[int](kind, "cast"), entity.NewTask[int, int](kind, "count")
	return kind, put, []entity.Handler{
		count.Handle(func(*entity.Attempt, int) (int, error) { return 0, errors.New("not yet") }, nil),
		put.Handle(func(c *entity.Context[int], part string) error {
			switch part {
			case "state":
				*c.State = 1
			case "item":
				marks.Put(c, "a", 1)
			case "timer":
				put.After(c, "later", time.Hour, "state")
			case "task":
				count.Start(c, "", 1)
			case "event":
				cast.Emit(c, 1)
			case "parked":
				put.Send(c, "receiver", "fail")
			case "fail":
				return errors.New("spoiled")
			}
			return nil
		}),
	}
}

func wantIDs(t testing.TB, ids iter.Seq2[string, error], want ...string) {
	t.Helper()
	var got []string
	for id, err := range ids {
		if err != nil {
			t.Fatal(err)
		}
		got = append(got, id)
	}
	if !slices.Equal(got, want) {
		t.Errorf("got the IDs %q, want %q", got, want)
	}
}

func TestIDsFindEveryPart(t *testing.T) {
	kind, put, handlers := ballotProgram()
	entitytest.Run(t, handlers, func(k *entitytest.Kit) {
		ctx := k.Context()
		for _, part := range []string{"state", "item", "timer", "task", "event", "parked", "reply"} {
			if err := put.Call(ctx, k, part, part, entity.Key("once")); err != nil {
				k.Fatal(err)
			}
		}
		k.Crash(time.Second)
		k.Advance(time.Minute)
		wantIDs(k, kind.IDs(ctx, k, ""), "event", "item", "parked", "state", "task", "timer")
		wantIDs(k, kind.IDs(ctx, k, "t"), "task", "timer")
		wantIDs(k, kind.IDs(ctx, k, "task"), "task")
		for id, err := range kind.IDs(ctx, k, "") {
			if err := errors.Join(err, kind.Delete(ctx, k, id)); err != nil {
				k.Fatal(err)
			}
		}
		wantIDs(k, kind.IDs(ctx, k, ""), "event", "parked", "task")
	})
}

func TestIDsReadShardsConcurrentlyAndOmitNone(t *testing.T) {
	const shards, roundTrip = 32, 20 * time.Millisecond
	kind, put, handlers := ballotProgram()
	clustertest.Run(t, 2, func(i int) clusterd.Config {
		services := []clusterd.Service{durable.Proxy(durable.Config{Shards: shards}), client.Gateway()}
		if i == 2 {
			services = []clusterd.Service{entity.Host(embedded.New(durable.Config{Store: new(store.Memory), Shards: shards, Replicas: 1, Expect: 1}), handlers...)}
		}
		return clusterd.Config{Timing: engine.Fast(), Logger: slog.New(slog.DiscardHandler), Services: services}
	}, func(k *clustertest.Kit) {
		t, ctx := k.T, k.T.Context()
		var want []string
		for i := range 30 * shards {
			want = append(want, fmt.Sprintf("a/%04d", i))
			if err := put.Call(ctx, k.Node(2), want[i], []string{"state", "item", "event"}[i%3]); err != nil {
				t.Fatal(err)
			}
		}
		listener, dial := k.ClientNetwork("client:1") // in memory
		defer listener.Close()
		outside, err := client.Connect(ctx, client.Config{Name: "test", Nodes: []string{k.Address(1)}, Transport: remote.Config{Dial: dial}})
		if err != nil {
			t.Fatal(err)
		}
		defer outside.Close()
		wantIDs(t, kind.IDs(ctx, outside, "a/001"), want[10:20]...)

		k.Slow(1, 2, roundTrip/2)
		began := time.Now()
		wantIDs(t, kind.IDs(ctx, outside, "a/"), want...)
		if got := int(time.Since(began) / roundTrip); got < 1 || got > 8 {
			t.Errorf("the listing took %d round trips, want 1 to 8", got)
		}

		ctx, cancel := context.WithTimeout(ctx, 5*time.Second)
		defer cancel()
		var id string
		for id, err = range kind.IDs(ctx, outside, "a/") {
			if id == want[0] {
				k.Kill(2)
			}
		}
		if !errors.Is(err, entity.ErrRetryable) {
			t.Errorf("the listing ended with %q and %v, want ErrRetryable", id, err)
		}
	})
}
