package entity_test

import (
	"context"
	"fmt"
	"log"

	"github.com/pando-go/pando/clusterd/entity"
)

// Closing an account also removes its history, so the next owner of the id sees only its own events.
func ExamplePurgeOnDelete() {
	type Account struct{ Owner string }
	var (
		accounts     = entity.Define[Account]("account", entity.KeepHistory(100), entity.PurgeOnDelete())
		openAccount  = entity.NewCommand[string](accounts, "open")
		closeAccount = entity.NewCommand[entity.None](accounts, "close")
		opened       = entity.NewEvent[string](accounts, "opened")
	)
	node := startExampleNode( // see embedded.StartDev
		openAccount.Handle(func(c *entity.Context[Account], owner string) error {
			c.State.Owner = owner
			opened.Emit(c, owner)
			return nil
		}),
		closeAccount.Handle(func(c *entity.Context[Account], _ entity.None) error { c.Delete(); return nil }),
	)
	defer node.Close()

	ctx := context.Background()
	if err := openAccount.Call(ctx, node, "a1", "Ada"); err != nil {
		log.Fatal(err)
	}
	if err := closeAccount.Call(ctx, node, "a1", entity.None{}); err != nil {
		log.Fatal(err)
	}
	if err := openAccount.Call(ctx, node, "a1", "Bob"); err != nil {
		log.Fatal(err)
	}
	for record, err := range accounts.History(ctx, node, "a1") {
		fmt.Println("opened by", record.Value, err)
	}
	// Output: opened by Bob <nil>
}
