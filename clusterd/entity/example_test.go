package entity_test

import (
	"context"
	"errors"
	"fmt"
	"log"
	"sync"
	"time"

	"github.com/pando-go/pando/clusterd"
	"github.com/pando-go/pando/clusterd/engine"
	"github.com/pando-go/pando/clusterd/entity"
	"github.com/pando-go/pando/clusterd/entity/embedded"
	"github.com/pando-go/pando/clusterd/sharding/durable"
	"github.com/pando-go/pando/clusterd/store"
)

// startExampleNode is like embedded.StartDev, but has one shard and needs no directory.
func startExampleNode(handlers ...entity.Handler) *clusterd.Node {
	node, err := clusterd.Start(context.Background(), clusterd.Config{
		Name: "example", Listen: "127.0.0.1:0", FoundAlone: true, Timing: engine.Fast(),
		Services: []clusterd.Service{entity.Host(embedded.New(durable.Config{Store: new(store.Memory), Shards: 1, Replicas: 1}), handlers...)},
	})
	if err != nil {
		log.Fatal(err)
	}
	return node
}

// A handler that returns an error leaves its entity unchanged.
func ExampleMethod_Call() {
	type Account struct{ Cents int }
	var (
		accounts = entity.Define[Account]("account")
		book     = entity.NewMethod[int, int](accounts, "book")
		errFunds = entity.NewError("insufficient_funds")
	)
	node := startExampleNode( // see embedded.StartDev
		book.Handle(func(c *entity.Context[Account], cents int) (int, error) {
			if c.State.Cents += cents; c.State.Cents < 0 {
				return 0, errFunds
			}
			return c.State.Cents, nil
		}),
	)
	defer node.Close()

	for _, cents := range []int{500, -800, -200} {
		switch balance, err := book.Call(context.Background(), node, "ada", cents); {
		case errors.Is(err, errFunds):
			fmt.Println("not enough money")
		case err != nil:
			log.Fatal(err)
		default:
			fmt.Println("balance:", balance)
		}
	}
	// Output:
	// balance: 500
	// not enough money
	// balance: 300
}

// A repeated call with the same key returns the result of the first.
func ExampleKey() {
	type Queue struct{ Last int }
	var (
		queues = entity.Define[Queue]("queue")
		draw   = entity.NewMethod[entity.None, int](queues, "draw")
	)
	node := startExampleNode( // see embedded.StartDev
		draw.Handle(func(c *entity.Context[Queue], _ entity.None) (int, error) {
			c.State.Last++
			return c.State.Last, nil
		}),
	)
	defer node.Close()

	for _, key := range []string{"ada-1", "bob-1", "ada-1"} {
		ticket, err := draw.Call(context.Background(), node, "desk", entity.None{}, entity.Key(key))
		fmt.Println(key, ticket, err)
	}
	// Output:
	// ada-1 1 <nil>
	// bob-1 2 <nil>
	// ada-1 1 <nil>
}

// A timer releases a seat that was held for too long.
func Example_timer() {
	type Seat struct{ Status string }
	var (
		seats   = entity.Define[Seat]("seat")
		hold    = entity.NewCommand[time.Duration](seats, "hold")
		release = entity.NewCommand[entity.None](seats, "release")
		status  = entity.NewQuery[entity.None, string](seats, "status")
	)
	node := startExampleNode( // see embedded.StartDev
		hold.Handle(func(c *entity.Context[Seat], d time.Duration) error {
			c.State.Status = "held"
			release.After(c, "expiry", d, entity.None{})
			return nil
		}),
		release.Handle(func(c *entity.Context[Seat], _ entity.None) error {
			c.State.Status = "released"
			return nil
		}),
		status.Handle(func(s *Seat, _ entity.None) (string, error) { return s.Status, nil }),
	)
	defer node.Close()

	ctx := context.Background()
	if err := hold.Call(ctx, node, "12A", 10*time.Millisecond); err != nil {
		log.Fatal(err)
	}
	for range time.Tick(10 * time.Millisecond) {
		if s, err := status.Call(ctx, node, "12A", entity.None{}); err != nil || s != "held" {
			fmt.Println(s, err)
			break
		}
	}
	// Output: released <nil>
}

// With SendOr, a send that its receiver rejects comes back to a fallback of the sender.
func ExampleFallback() {
	type Order struct{ Status string }
	type Item struct{ InStock int }
	var (
		orders = entity.Define[Order]("order")
		place  = entity.NewCommand[string](orders, "place")
		cancel = entity.NewFallback[int](orders, "cancel")
		status = entity.NewQuery[entity.None, string](orders, "status")

		items      = entity.Define[Item]("item")
		reserve    = entity.NewCommand[int](items, "reserve")
		errSoldOut = entity.NewError("sold_out")
	)
	node := startExampleNode( // see embedded.StartDev
		place.Handle(func(c *entity.Context[Order], item string) error {
			c.State.Status = "placed"
			reserve.SendOr(c, item, 1, cancel)
			return nil
		}),
		reserve.Handle(func(c *entity.Context[Item], count int) error {
			if c.State.InStock < count {
				return errSoldOut
			}
			c.State.InStock -= count
			return nil
		}),
		cancel.Handle(func(c *entity.Context[Order], failed entity.FailedSend[int]) error {
			c.State.Status = "canceled for lack of " + failed.To
			return nil
		}),
		status.Handle(func(o *Order, _ entity.None) (string, error) { return o.Status, nil }),
	)
	defer node.Close()

	ctx := context.Background()
	if err := place.Call(ctx, node, "order-1", "tea"); err != nil {
		log.Fatal(err)
	}
	for range time.Tick(10 * time.Millisecond) {
		if s, err := status.Call(ctx, node, "order-1", entity.None{}); err != nil || s != "placed" {
			fmt.Println(s, err)
			break
		}
	}
	// Output: canceled for lack of tea <nil>
}

// A task calls another system outside the entity, which then receives the outcome.
func ExampleTask() {
	type Invoice struct{ Status string }
	var (
		invoices = entity.Define[Invoice]("invoice")
		collect  = entity.NewCommand[int](invoices, "collect")
		charge   = entity.NewTask[int, string](invoices, "charge")
		status   = entity.NewQuery[entity.None, string](invoices, "status")
	)
	// This function may run more than once, so a real one passes a.Key to the bank.
	callBank := func(a *entity.Attempt, cents int) (receipt string, err error) {
		return fmt.Sprintf("%d cents for %s", cents, a.ID), nil
	}
	node := startExampleNode( // see embedded.StartDev
		collect.Handle(func(c *entity.Context[Invoice], cents int) error {
			c.State.Status = "charging"
			charge.Start(c, "payment", cents)
			return nil
		}),
		charge.Handle(callBank, func(c *entity.Context[Invoice], _ int, receipt string, err error) error {
			if err != nil {
				c.State.Status = "needs review"
			} else {
				c.State.Status = "paid " + receipt
			}
			return nil
		}),
		status.Handle(func(i *Invoice, _ entity.None) (string, error) { return i.Status, nil }),
	)
	defer node.Close()

	ctx := context.Background()
	if err := collect.Call(ctx, node, "invoice-1", 500); err != nil {
		log.Fatal(err)
	}
	for range time.Tick(10 * time.Millisecond) {
		if s, err := status.Call(ctx, node, "invoice-1", entity.None{}); err != nil || s != "charging" {
			fmt.Println(s, err)
			break
		}
	}
	// Output: paid 500 cents for invoice-1 <nil>
}

// A projection finds an order by its tracking number.
func ExampleProjection() {
	type Order struct{ Parcel string }
	var (
		orders   = entity.Define[Order]("order", entity.KeepHistory(10))
		ship     = entity.NewCommand[string](orders, "ship")
		shipped  = entity.NewEvent[string](orders, "shipped")
		tracking = entity.NewProjection("tracking")

		index sync.Map // stands for a database that all nodes share
	)
	node := startExampleNode( // see embedded.StartDev
		ship.Handle(func(c *entity.Context[Order], parcel string) error {
			c.State.Parcel = parcel
			shipped.Emit(c, parcel)
			return nil
		}),
		tracking.Handle(entity.OnEvent(shipped, func(_ *entity.Attempt, r entity.Record[string]) error {
			index.Store(r.Value, r.ID) // harmless if the event is repeated
			return nil
		})),
	)
	defer node.Close()

	ctx := context.Background()
	if err := ship.Call(ctx, node, "order-1", "parcel-77"); err != nil {
		log.Fatal(err)
	}
	if err := tracking.Wait(ctx, node, "order-1"); err != nil {
		log.Fatal(err)
	}
	fmt.Println(index.Load("parcel-77"))
	// Output: order-1 true
}

// A task waits as long as a rate-limited service asks.
func ExampleRetryAfter() {
	type Letter struct{}
	var (
		letters = entity.Define[Letter]("letter")
		post    = entity.NewCommand[string](letters, "post")
		deliver = entity.NewTask[string, entity.None](letters, "deliver")
	)
	reopens := sync.OnceValue(func() time.Time { return time.Now().Add(500 * time.Millisecond) })
	attempts := make(chan string, 2)
	node := startExampleNode( // see embedded.StartDev
		post.Handle(func(c *entity.Context[Letter], text string) error {
			deliver.Start(c, "delivery", text)
			return nil
		}),
		deliver.Handle(func(_ *entity.Attempt, text string) (entity.None, error) {
			if now := time.Now(); now.Before(reopens()) { // a real service sends a Retry-After header
				attempts <- "too many requests"
				return entity.None{}, entity.RetryAfter(reopens().Sub(now), errors.New("status 429"))
			}
			attempts <- "delivered " + text
			return entity.None{}, nil
		}, nil),
	)
	defer node.Close()

	if err := post.Call(context.Background(), node, "l1", "hello"); err != nil {
		log.Fatal(err)
	}
	fmt.Println(<-attempts)
	fmt.Println(<-attempts)
	// Output:
	// too many requests
	// delivered hello
}
