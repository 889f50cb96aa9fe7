package clustertest_test

import (
	"context"
	"testing"
	"time"

	"github.com/pando-go/pando/clusterd/clustertest"
)

// TestNodeRun: the last line of a program works in virtual time, where signals cannot be awaited.
func TestNodeRun(t *testing.T) {
	clustertest.Run(t, 2, nil, func(k *clustertest.Kit) {
		ctx, cancel := context.WithTimeout(k.T.Context(), time.Second)
		defer cancel()
		if err := k.Node(2).Run(ctx); err != nil {
			k.T.Error(err)
		}
	})
}
