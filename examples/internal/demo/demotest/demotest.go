// Package demotest runs the small examples on an in-memory cluster in virtual time.
package demotest

import (
	"context"
	"strings"
	"testing"

	"github.com/pando-go/pando/clusterd"
	"github.com/pando-go/pando/clusterd/clustertest"
	"github.com/pando-go/pando/examples/internal/demo"
)

// Check runs an example, and fails the test unless it succeeds and prints want.
func Check(t *testing.T, config func() clusterd.Config, example demo.Func, want string) {
	t.Helper()
	clustertest.Run(t, demo.Nodes, func(int) clusterd.Config { return config() }, func(k *clustertest.Kit) {
		ctx, cancel := context.WithTimeout(k.T.Context(), demo.Timeout)
		defer cancel()
		var nodes []*clusterd.Node
		for i := range demo.Nodes {
			nodes = append(nodes, k.Node(i+1))
			if err := nodes[i].Ready(ctx); err != nil {
				k.T.Fatal(err)
			}
		}
		var out strings.Builder
		if err := example(ctx, nodes, &out); err != nil {
			k.T.Error(err)
		}
		if got := out.String(); got != want {
			k.T.Errorf("output:\n%s\nwant:\n%s", got, want)
		}
	})
}
