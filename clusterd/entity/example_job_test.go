package entity_test

import (
	"context"
	"fmt"
	"log"
	"time"

	"github.com/pando-go/pando/clusterd/entity"
)

// A job charges every member on the first of each month, on one node of the cluster.
func ExampleJob() {
	type Member struct{ Owed int }
	var (
		members = entity.Define[Member]("member")
		charge  = entity.NewCommand[int](members, "charge")
	)
	fees := entity.Job("fees", "0 3 1 * *", "UTC", func(a *entity.Attempt, planned time.Time) error {
		fmt.Println("charging for", planned.Month())
		for member, err := range members.List(a, a) {
			if err != nil {
				return err // the run is retried
			}
			// The key prevents a second charge in a retry.
			if err := charge.Call(a, a, member.ID, 500, entity.Key(a.Key)); err != nil {
				return err
			}
		}
		return nil
	})
	node := startExampleNode( // see embedded.StartDev
		charge.Handle(func(c *entity.Context[Member], cents int) error { c.State.Owed += cents; return nil }),
		fees,
	)
	if err := node.Run(context.Background()); err != nil {
		log.Fatal(err)
	}
}
