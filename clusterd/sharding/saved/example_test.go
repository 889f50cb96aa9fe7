package saved_test

import (
	"context"
	"fmt"
	"log"
	"time"

	"github.com/pando-go/pando/actor"
	"github.com/pando-go/pando/clusterd"
	"github.com/pando-go/pando/clusterd/entity"
	"github.com/pando-go/pando/clusterd/entity/embedded"
	"github.com/pando-go/pando/clusterd/sharding"
	"github.com/pando-go/pando/clusterd/sharding/durable"
	"github.com/pando-go/pando/clusterd/sharding/saved"
	"github.com/pando-go/pando/clusterd/store"
)

type Board struct{ Moves []string }

type Move struct{ Square string }

type match struct{ sharding.Movable[Board] }

func (m *match) Receive(c *actor.Context[Move], move Move) error {
	m.State.Moves = append(m.State.Moves, move.Square)
	c.Reply(fmt.Sprint(m.State.Moves))
	return nil
}

var (
	Matches = actor.NewKind("match", func(id string) actor.Behavior[Move] { return &match{} })
	Boards  = entity.Define[Board]("board")
)

// A match works in memory, and keeps its board when the whole cluster restarts.
func Example() {
	ctx, cancel := context.WithTimeout(context.Background(), time.Minute)
	defer cancel()
	disk := new(store.Memory) // a program would open a directory, or use package app
	for _, square := range []string{"e4", "e5"} {
		node, err := clusterd.Start(ctx, clusterd.Config{
			Name: "chess", Listen: "127.0.0.1:0", FoundAlone: true,
			Services: []clusterd.Service{
				sharding.Host(Matches, saved.Every(Boards, 2*time.Second)),
				entity.Host(embedded.New(durable.Config{Store: disk, Shards: 1, Replicas: 1}), saved.Handlers(Boards)...),
			},
		})
		if err == nil {
			err = node.Ready(ctx)
		}
		if err != nil {
			log.Fatal(err)
		}
		fmt.Println(actor.Ask[string](ctx, sharding.Ref(node, Matches, "final").With(Move{square}).Within(time.Minute)))
		if err := node.Leave(ctx); err != nil {
			log.Fatal(err)
		}
	}
	// Output:
	// [e4] <nil>
	// [e4 e5] <nil>
}
