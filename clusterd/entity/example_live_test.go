package entity_test

import (
	"context"
	"errors"
	"fmt"
	"log"
	"time"

	"github.com/pando-go/pando/clusterd/entity"
)

// Each user may write only the diary whose id is that user's name.
func ExampleKind_Allow() {
	type Diary struct{ Text string }
	var (
		diaries      = entity.Define[Diary]("diary")
		write        = entity.NewCommand[string](diaries, "write")
		errForbidden = entity.NewError("forbidden")
	)
	owner := func(v *entity.View[Diary]) error {
		if !entity.IdentityOf(v).Is(v.ID) {
			return errForbidden
		}
		return nil
	}
	node := startExampleNode( // see embedded.StartDev
		write.Handle(func(c *entity.Context[Diary], text string) error { c.State.Text = text; return nil }),
		diaries.Allow(owner, write),
	)
	defer node.Close()

	for _, user := range []string{"ada", "bob"} {
		ctx := entity.WithIdentity(context.Background(), entity.Identity{Subject: user})
		err := write.Call(ctx, node, "ada", "Dear diary")
		fmt.Println(user, "is forbidden:", errors.Is(err, errForbidden))
	}
	// Output:
	// ada is forbidden: false
	// bob is forbidden: true
}

// The loop gets the current result, and then the result of each change.
func ExampleQuery_Watch() {
	type Auction struct{ Price int }
	var (
		auctions = entity.Define[Auction]("auction")
		raise    = entity.NewCommand[int](auctions, "raise")
		price    = entity.NewQuery[entity.None, int](auctions, "price")
	)
	node := startExampleNode( // see embedded.StartDev
		raise.Handle(func(c *entity.Context[Auction], by int) error { c.State.Price += by; return nil }),
		price.Handle(func(a *Auction, _ entity.None) (int, error) { return a.Price, nil }),
	)
	defer node.Close()

	ctx := context.Background()
	for current, err := range price.Watch(ctx, node, "vase", entity.None{}) {
		if err != nil {
			log.Fatal(err)
		}
		fmt.Println(current)
		if current == 20 {
			break
		}
		if err := raise.Call(ctx, node, "vase", 10); err != nil {
			log.Fatal(err)
		}
	}
	// Output:
	// 0
	// 10
	// 20
}

// A caller waits for work that its call has only started.
func ExampleQuery_Wait() {
	type Kettle struct{ Hot bool }
	var (
		kettles = entity.Define[Kettle]("kettle")
		heat    = entity.NewCommand[time.Duration](kettles, "heat")
		boil    = entity.NewCommand[entity.None](kettles, "boil")
		status  = entity.NewQuery[entity.None, Kettle](kettles, "status")
	)
	node := startExampleNode( // see embedded.StartDev
		heat.Handle(func(c *entity.Context[Kettle], d time.Duration) error {
			boil.After(c, "boil", d, entity.None{})
			return nil
		}),
		boil.Handle(func(c *entity.Context[Kettle], _ entity.None) error { c.State.Hot = true; return nil }),
		status.Handle(func(k *Kettle, _ entity.None) (Kettle, error) { return *k, nil }),
	)
	defer node.Close()

	ctx := context.Background()
	if err := heat.Call(ctx, node, "kitchen", 10*time.Millisecond); err != nil {
		log.Fatal(err)
	}
	fmt.Println(status.Wait(ctx, node, "kitchen", entity.None{}, func(k Kettle) bool { return k.Hot }))
	// Output: {true} <nil>
}

// A reader that comes back with its cursor gets only what it has missed.
func ExampleKind_Follow() {
	var (
		rooms = entity.Define[entity.None]("room", entity.KeepHistory(1000))
		say   = entity.NewCommand[string](rooms, "say")
		said  = entity.NewEvent[string](rooms, "said")
	)
	node := startExampleNode( // see embedded.StartDev
		say.Handle(func(c *entity.Context[entity.None], text string) error { said.Emit(c, text); return nil }),
	)
	defer node.Close()

	ctx := context.Background()
	var cursor entity.Cursor
	for _, text := range []string{"hello", "goodbye"} {
		if err := say.Call(ctx, node, "lobby", text); err != nil {
			log.Fatal(err)
		}
		for record, err := range rooms.Follow(ctx, node, "lobby", cursor) {
			if err != nil {
				log.Fatal(err)
			}
			fmt.Println(record.Value)
			if cursor = record.Cursor(); record.Value == text {
				break
			}
		}
	}
	// Output:
	// hello
	// goodbye
}
