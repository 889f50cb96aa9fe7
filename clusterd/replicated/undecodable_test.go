package replicated_test

import (
	"context"
	"errors"
	"maps"
	"slices"
	"testing"
	"time"

	"github.com/pando-go/pando/clusterd"
	"github.com/pando-go/pando/clusterd/clustertest"
	"github.com/pando-go/pando/clusterd/replicated"
)

func TestUndecodableValueIsReported(t *testing.T) {
	floats := replicated.NewMerged("peaks", func(a, b float64) float64 { return max(a, b) })
	ints := replicated.NewMerged("peaks", func(a, b int) int { return max(a, b) })
	for name, behaves := range map[string]func(context.Context, replicated.MapAt[int]) bool{
		"GetAt fails": func(ctx context.Context, m replicated.MapAt[int]) bool {
			_, ok, err := m.GetAt(ctx, replicated.All, "key")
			return !ok && errors.Is(err, replicated.ErrDecode)
		},
		"Get skips":     func(_ context.Context, m replicated.MapAt[int]) bool { _, ok := m.Get("key"); return !ok },
		"All skips":     func(_ context.Context, m replicated.MapAt[int]) bool { return len(maps.Collect(m.All())) == 0 },
		"Changes skips": func(ctx context.Context, m replicated.MapAt[int]) bool { return slices.Collect(m.Changes(ctx)) == nil },
		"Set replaces":  func(_ context.Context, m replicated.MapAt[int]) bool { return m.Set("key", 2) == nil },
	} {
		t.Run(name, func(t *testing.T) {
			log, logged := logCounting("cannot decode")
			clustertest.Run(t, 2, func(i int) clusterd.Config {
				return clusterd.Config{Logger: log, Services: []clusterd.Service{replicated.Host([]replicated.Option{floats, ints}[i-1])}}
			}, func(k *clustertest.Kit) {
				ctx, cancel := context.WithTimeout(k.T.Context(), 5*time.Second)
				defer cancel()
				must(k, floats.At(k.Node(1)).SetAt(ctx, replicated.All, "key", 1.5))
				for range 3 {
					if !behaves(ctx, ints.At(k.Node(2))) {
						k.T.Fatal("unexpected result")
					}
				}
				if got := logged.Load(); got != 1 && name != "GetAt fails" {
					k.T.Errorf("got %d warnings, want 1", got)
				}
			})
		})
	}
}
