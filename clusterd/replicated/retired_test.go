package replicated_test

import (
	"errors"
	"testing"
	"time"

	"github.com/pando-go/pando/clusterd/clustertest"
	"github.com/pando-go/pando/clusterd/internal/testsupport/longtest"
	"github.com/pando-go/pando/clusterd/store"
)

// TestRetiredNodeReturns: node 3 writes until it is scaled away, and the others are redeployed soon
// after. It returns with its disk after a full restart, when its part of the counter has been taken over.
func TestRetiredNodeReturns(t *testing.T) {
	longtest.Only(t)
	for name, crash := range map[string]bool{"stopped": false, "crashed": true} {
		t.Run(name, func(t *testing.T) {
			clustertest.Run(t, 3, crowded(storedIn([]*store.Memory{{}, {}, {}})), func(k *clustertest.Kit) {
				n := k.Node(3)
				for range 100 {
					time.Sleep(100 * time.Millisecond)
					must(k, hits.At(n).Add(1))
				}
				must(k, errors.Join(names.At(n).Set("deleted", "v"), names.At(n).Set("kept", "v"), online.At(n).Add("ada")))
				if crash {
					time.Sleep(150 * time.Millisecond)
					k.Kill(3)
				} else {
					must(k, n.Close())
				}
				for i := 1; i <= 2; i++ {
					time.Sleep(time.Minute)
					must(k, k.Node(i).Close())
					k.Restart(i)
				}
				n = k.Node(1)
				must(k, errors.Join(hits.At(n).Add(1), names.At(n).Delete("deleted"), online.At(n).Remove("ada")))
				time.Sleep(45 * time.Minute)

				must(k, errors.Join(k.Node(2).Close(), n.Close()))
				k.Restart(1)
				k.Restart(2)
				wantData(k, "map[kept:v] 101  ", 1, 2)
				k.Restart(3)
				wantData(k, "map[kept:v] 101  ", 1, 2, 3)
			})
		})
	}
}
