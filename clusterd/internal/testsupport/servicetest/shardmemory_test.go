package servicetest

import (
	"errors"
	"testing"
	"time"

	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/types/known/wrapperspb"

	"github.com/pando-go/pando/clusterd"
	"github.com/pando-go/pando/clusterd/clustertest"
	"github.com/pando-go/pando/clusterd/entity"
	"github.com/pando-go/pando/clusterd/sharding/durable"
)

func TestShardsStopGrowingOnlyIfTheyFillTheMemory(t *testing.T) {
	type note struct{ Text string }
	write := entity.NewCommand[string](entity.Define[note]("note"), "write")
	clustertest.Run(t, 1, func(int) clusterd.Config {
		backend := durable.Host(durable.Config{Shards: 1, Replicas: 1}).(entity.Backend)
		host := entity.Host(backend, write.Handle(func(c *entity.Context[note], text string) error { c.State.Text = text; return nil }))
		return clusterd.Config{Services: []clusterd.Service{host}}
	}, func(k *clustertest.Kit) {
		node := k.Node(1)
		k.Eventually("the node is healthy", func() bool { return node.Healthy() == nil })
		for _, step := range []struct {
			name        string
			live, limit uint64
			want        error
		}{
			{"below the limit", 10, 100, nil},
			{"filled by others", 1 << 30, 1 << 30, nil},
			{"filled by shards", 100, 100, clusterd.ErrMemoryFull},
			{"below it again", 10, 100, nil},
		} {
			node.System().ServiceHandle().Memory().Set(step.live, step.limit)
			time.Sleep(5 * time.Second)
			if err := write.Call(k.T.Context(), node, step.name, "text"); !errors.Is(err, step.want) {
				k.T.Errorf("%s: got %v, want %v", step.name, err, step.want)
			}
		}
	})
}

// slowStock takes 10 ms to count a message.
type slowStock struct{ items wrapperspb.Int64Value }

func (s *slowStock) State() proto.Message { return &s.items }

func (s *slowStock) Receive(c *durable.Context, _ *wrapperspb.Int64Value) error {
	time.Sleep(10 * time.Millisecond)
	s.items.Value++
	c.Reply(wrapperspb.Int64(s.items.Value))
	return nil
}

func TestMemoryLimitRefusesDurableEntitiesWithABacklog(t *testing.T) {
	stock := durable.NewKind("stock", func(string) durable.Behavior[*wrapperspb.Int64Value] { return new(slowStock) })
	clustertest.Run(t, 1, func(int) clusterd.Config {
		return clusterd.Config{Services: []clusterd.Service{durable.Host(durable.Config{Shards: 1, Replicas: 1}, stock)}}
	}, func(k *clustertest.Kit) {
		k.Eventually("the node is healthy", func() bool { return k.Node(1).Healthy() == nil })
		apples, one := durable.Ref(k.Node(1), stock, "apples"), wrapperspb.Int64(1)
		for range 500 {
			apples.Tell(one)
		}
		time.Sleep(time.Second)
		k.Node(1).System().ServiceHandle().Memory().Set(800<<20, 1000<<20)
		if _, err := durable.Ask[*wrapperspb.Int64Value](k.T.Context(), apples.With(one)); !errors.Is(err, durable.ErrFull) {
			k.T.Errorf("behind a backlog: got %v, want ErrFull", err)
		}
		time.Sleep(10 * time.Second)
		if got, err := durable.Ask[*wrapperspb.Int64Value](k.T.Context(), apples.With(one)); got.GetValue() != 501 || err != nil {
			k.T.Errorf("afterwards: got %v, %v, want 501", got, err)
		}
	})
}
