package clustertest_test

import (
	"testing"

	"github.com/pando-go/pando/clusterd/app"
	"github.com/pando-go/pando/clusterd/clustertest"
	"github.com/pando-go/pando/clusterd/entity"
)

// A test of a whole service: its data survives the restart of each node in turn, as in a deploy.
func ExampleRunApp() {
	var t *testing.T // of the test function

	visit := entity.NewMethod[entity.None, int](entity.Define[int]("page"), "visit")
	service := app.Config{Name: "site", Handlers: []entity.Handler{ // the Config that main runs
		visit.Handle(func(c *entity.Context[int], _ entity.None) (int, error) {
			*c.State++
			return *c.State, nil
		}),
	}}
	clustertest.RunApp(t, 3, func(int) app.Config { return service }, func(k *clustertest.Kit) {
		for i := 1; i <= 3; i++ {
			if err := k.Node(i).Close(); err != nil { // leaves gracefully
				k.T.Error(err)
			}
			k.Restart(i)
			k.Settle()
			if got, err := visit.Call(k.T.Context(), k.Node(i), "home", entity.None{}); got != i || err != nil {
				k.T.Errorf("got visit %d and error %v, want %d", got, err, i)
			}
		}
	})
}
