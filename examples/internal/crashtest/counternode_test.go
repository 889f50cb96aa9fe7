package crashtest

import (
	"context"
	"fmt"
	"net/http"
	"os"

	"github.com/pando-go/pando/clusterd/app"
	"github.com/pando-go/pando/clusterd/entity"
)

// counterNodeVariable holds a counterNode as JSON. The test binary then runs that node.
const counterNodeVariable = "CRASHTEST_COUNTER_NODE"

var (
	counters = entity.Define[int]("counter")
	add      = entity.NewMethod[int, int](counters, "add")
)

// counterNode is a service with default settings, which the variables of package app configure.
type counterNode struct{}

func (counterNode) run(ctx context.Context) error {
	err := app.Config{
		Name: "counters",
		Handlers: []entity.Handler{add.Handle(func(c *entity.Context[int], n int) (int, error) {
			*c.State += n
			return *c.State, nil
		})},
		HTTP: func(caller entity.Caller) (http.Handler, error) {
			return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
				sum, err := add.Call(r.Context(), caller, r.URL.Path[1:], 1)
				if err != nil {
					http.Error(w, err.Error(), http.StatusServiceUnavailable)
					return
				}
				fmt.Fprint(w, sum)
			}), nil
		},
	}.Run(ctx)
	if err == nil {
		os.Exit(0)
	}
	return err
}
