package postgres_test

import (
	"errors"
	"fmt"
	"sync/atomic"
	"testing"

	"google.golang.org/protobuf/types/known/emptypb"

	"github.com/pando-go/pando/clusterd/entity"
)

func TestPurgeKeepsOnlyEmptyReplies(t *testing.T) {
	t.Parallel()
	carts := entity.Define[int]("cart")
	lock, refuse := entity.NewCommand[none](carts, "lock"), entity.NewCommand[none](carts, "refuse")
	touch, total := entity.NewMethod[none, *emptypb.Empty](carts, "touch"), entity.NewMethod[none, int](carts, "total")
	for _, name := range []string{"embedded", "postgres"} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			var runs atomic.Int32
			c, ctx := newCluster(t), t.Context()
			c.handlers = []entity.Handler{
				lock.Handle(func(*entity.Context[int], none) error { runs.Add(1); return nil }),
				refuse.Handle(func(*entity.Context[int], none) error { return errFunds }),
				touch.Handle(func(*entity.Context[int], none) (*emptypb.Empty, error) { runs.Add(1); return new(emptypb.Empty), nil }),
				total.Handle(func(*entity.Context[int], none) (int, error) { return 7, nil }),
			}
			c.start(backends[name](t)(0))
			callAll := func() (withResult, rejected error) {
				const keys = 260 // more than a page, and they sort before the others
				c.concurrently(keys, func(i int) error { return lock.Call(ctx, c, "a", none{}, entity.Key(fmt.Sprint(i))) })
				c.must(errOf(touch.Call(ctx, c, "a", none{}, entity.Key("touch"))))
				return errOf(total.Call(ctx, c, "a", none{}, entity.Key("total"))), refuse.Call(ctx, c, "a", none{}, entity.Key("refuse"))
			}
			withResult, rejected := callAll()
			c.must(errors.Join(withResult, differs("a rejection matches", errors.Is(rejected, entity.ErrPurged), false)))
			c.must(carts.Purge(ctx, c, "a"))
			runs.Store(0)
			withResult, rejected = callAll()
			for _, err := range []error{withResult, rejected, entity.ErrPurged} {
				c.wantError(err, entity.ErrPurged)
				c.wantError(err, entity.ErrUnknownOutcome)
			}
			c.must(differs("repeated handlers", runs.Load(), 0))
		})
	}
}
