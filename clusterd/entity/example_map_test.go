package entity_test

import (
	"context"
	"fmt"
	"log"

	"github.com/pando-go/pando/clusterd/entity"
)

// A room keeps any number of lines, and a query reads the newest ones.
func ExampleMap() {
	type Room struct{ Last int64 }
	var (
		rooms = entity.Define[Room]("room")
		lines = entity.NewMap[int64, string](rooms, "lines")
		say   = entity.NewCommand[string](rooms, "say")
		read  = entity.NewQuery[entity.Span[int64], []entity.Item[int64, string]](rooms, "read")
	)
	node := startExampleNode( // see embedded.StartDev
		say.Handle(func(c *entity.Context[Room], text string) error {
			c.State.Last++
			lines.Put(c, c.State.Last, text)
			return nil
		}),
		read.HandleView(func(v *entity.View[Room], span entity.Span[int64]) ([]entity.Item[int64, string], error) {
			return lines.Page(v, span), nil
		}),
	)
	defer node.Close()

	ctx := context.Background()
	for _, text := range []string{"one", "two", "three"} {
		if err := say.Call(ctx, node, "lobby", text); err != nil {
			log.Fatal(err)
		}
	}
	fmt.Println(read.Call(ctx, node, "lobby", entity.Span[int64]{Limit: 2, Reverse: true}))
	// Output: [{3 three} {2 two}] <nil>
}

// An index lists the members of each team by name.
func ExampleIndex() {
	type User struct{ Team, Name string }
	var (
		users   = entity.Define[User]("user")
		update  = entity.NewCommand[User](users, "update")
		members = entity.NewIndex[string](users, "members")
	)
	node := startExampleNode( // see embedded.StartDev
		update.Handle(func(c *entity.Context[User], u User) error { *c.State = u; return nil }),
		members.Handle(func(id string, u *User) (group, order, value string) { return u.Team, u.Name, id }),
	)
	defer node.Close()

	ctx := context.Background()
	for id, u := range map[string]User{"u1": {"red", "Zoe"}, "u2": {"blue", "Max"}, "u3": {"red", "Ada"}} {
		if err := update.Call(ctx, node, id, u); err != nil {
			log.Fatal(err)
		}
	}
	// The index follows shortly after the calls.
	page, err := members.List.Wait(ctx, node, "red", entity.Span[string]{}, func(page []entity.Item[string, string]) bool { return len(page) == 2 })
	if err != nil {
		log.Fatal(err)
	}
	fmt.Println(page[0].Value, page[1].Value)
	// Output: u3 u1
}
