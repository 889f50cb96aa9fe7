package replicated_test

import (
	"sync/atomic"
	"testing"
	"time"

	"github.com/pando-go/pando/clusterd/clustertest"
	"github.com/pando-go/pando/clusterd/replicated"
	"github.com/pando-go/pando/clusterd/store"
)

func TestHungWriteIsReportedAsStoreFault(t *testing.T) {
	var hangs atomic.Bool
	s := &store.Memory{Fault: func([]store.Op, bool) error {
		if hangs.Swap(false) {
			time.Sleep(20 * time.Second)
		}
		return nil
	}}
	clustertest.Run(t, 1, storedIn([]*store.Memory{s}), func(k *clustertest.Kit) {
		hangs.Store(true)
		must(k, names.At(k.Node(1)).Set("key", "value"))
		for _, want := range []string{"", "a write has taken more than 10s", ""} {
			time.Sleep(8 * time.Second)
			if got, err := replicated.StatsOf(k.Node(1)); err != nil || got.StoreFault != want {
				k.T.Errorf("got %+v, %v, want the fault %q", got, err, want)
			}
		}
	})
}
