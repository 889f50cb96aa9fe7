package entitytest_test

import (
	"errors"
	"slices"
	"testing"
	"time"

	"github.com/pando-go/pando/clusterd/entity"
	"github.com/pando-go/pando/clusterd/entity/entitytest"
)

func TestEventsAndProjectionsSurviveCrashes(t *testing.T) {
	tills, totals := entity.Define[int]("till"), entity.Define[int]("total")
	sell, count := entity.NewCommand[int](tills, "sell"), entity.NewCommand[int](totals, "count")
	sold, counted := entity.NewEvent[int](tills, "sold"), entity.NewEvent[int](totals, "counted")
	revenue := entity.NewProjection("revenue")
	handlers := func() []entity.Handler {
		return []entity.Handler{
			sell.Handle(func(c *entity.Context[int], cents int) error { sold.Emit(c, cents); return nil }),
			count.Handle(func(c *entity.Context[int], cents int) error {
				*c.State += cents
				counted.Emit(c, *c.State)
				return nil
			}),
			revenue.Handle(entity.OnEvent(sold, func(a *entity.Attempt, r entity.Record[int]) error {
				return count.Call(a, a, "all", r.Value, entity.Key(a.Key))
			})),
		}
	}
	entitytest.RunWithCrashes(t, handlers, func(k *entitytest.Kit) {
		ctx := k.Context()
		if err := errors.Join(sell.Call(ctx, k, "a", 5), sell.Call(ctx, k, "a", 7), revenue.Wait(ctx, k, "a")); err != nil {
			k.Fatal(err)
		}
		k.Advance(time.Minute)
		if got, want := entitytest.Emitted(k, counted, "all"), []int{5, 12}; !slices.Equal(got, want) {
			k.Errorf("got totals %v, want %v", got, want)
		}
	})
}
