package postgres_test

import (
	"fmt"
	"testing"

	"github.com/pando-go/pando/clusterd/entity"
	"github.com/pando-go/pando/clusterd/internal/testsupport/smallcaps"
)

// The first workflow's entity hangs before its task ends, and the second one's before it gets its permit.
func TestSystemLimitedWorkflowsFinishInFullShard(t *testing.T) {
	t.Parallel()
	const workflows = 10
	type order = entity.Context[none]
	orders := entity.Define[none]("order")
	place, hang, step := entity.NewCommand[bool](orders, "place"), entity.NewCommand[none](orders, "hang"), entity.NewTask[int, none](orders, "step")
	full, repaired := make(chan none), make(chan none)
	c := newCluster(t)
	c.host.TurnTimeout = -1
	c.handlers = append(program(),
		place.Handle(func(o *order, hangs bool) error {
			step.Start(o, "", 1)
			if hangs {
				hang.After(o, "hang", 0, none{})
			}
			return nil
		}),
		hang.Handle(func(o *order, _ none) error { return await(o, repaired) }),
		step.Handle(func(a *entity.Attempt, _ int) (none, error) { return none{}, await(a, full) }, func(o *order, n int, _ none, err error) error {
			if n == 1 {
				step.Start(o, "", 2)
			} else {
				add.Send(o, "shipped", 1)
			}
			return err
		}, step.Limit(1, func(string, int) string { return "all" })))
	c.start(smallcaps.Backend{Installer: small.New(newDatabase(t).Pool), Cap: workflows})
	for i := range workflows {
		c.must(place.Call(c.Context(), c, idIn(0, fmt.Sprint(i)), i < 2))
	}
	close(full)
	c.awaitAccount("shipped", workflows-2)
	close(repaired)
	c.awaitAccount("shipped", workflows)
}
