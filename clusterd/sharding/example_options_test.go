package sharding_test

import (
	"context"
	"fmt"
	"log"
	"time"

	"github.com/pando-go/pando/actor"
	"github.com/pando-go/pando/clusterd"
	"github.com/pando-go/pando/clusterd/sharding"
)

// reporter is an entity that reports when it starts and stops.
type reporter struct {
	id     string
	events chan<- string
}

func (r reporter) Started(*actor.Context[string]) error {
	r.events <- r.id + " has started"
	return nil
}

func (reporter) Receive(*actor.Context[string], string) error { return nil }

func (r reporter) Stopped(*actor.Context[string], error) { r.events <- r.id + " has stopped" }

// With one id, Always makes a singleton: it starts without a message, on one node of the cluster.
// sharding.Singleton(kind) does the same with the id sharding.SingletonID.
func ExampleAlways() {
	events := make(chan string, 2)
	jobs := actor.NewKind("job", func(id string) actor.Behavior[string] { return reporter{id, events} })
	node, err := clusterd.Start(context.Background(), clusterd.Config{
		Name: "shop", Listen: "127.0.0.1:0", FoundAlone: true,
		Services: []clusterd.Service{sharding.Host(jobs, sharding.Always("billing"))},
	})
	if err != nil {
		log.Fatal(err)
	}
	defer node.Close()
	fmt.Println(<-events)
	// Output: billing has started
}

// A session stops after half an hour without a message, which frees its memory and discards its state.
// Its ref stays valid, and the next message starts a new instance.
func ExamplePassivateAfter() {
	events := make(chan string, 2)
	sessions := actor.NewKind("session", func(id string) actor.Behavior[string] { return reporter{id, events} })
	node, err := clusterd.Start(context.Background(), clusterd.Config{
		Name: "shop", Listen: "127.0.0.1:0", FoundAlone: true,
		Services: []clusterd.Service{sharding.Host(sessions, sharding.PassivateAfter(30*time.Minute))},
	})
	if err != nil {
		log.Fatal(err)
	}
	defer node.Close()

	ada := sharding.Ref(node, sessions, "ada")
	ada.Tell("click")
	fmt.Println(<-events) // ada has started
	fmt.Println(<-events) // half an hour later: ada has stopped
	ada.Tell("click")
	fmt.Println(<-events) // ada has started
}
