package ring_test

import (
	"fmt"
	"testing"
	"time"

	"github.com/pando-go/pando/clusterd"
	"github.com/pando-go/pando/clusterd/engine"
	"github.com/pando-go/pando/clusterd/ring"
	"github.com/pando-go/pando/clusterd/sharding/store"
)

// TestRejoinOfANewCluster: two nodes restart behind a cut and form a new cluster, which counts its views
// from 1. The third one joins it in the same process, and follows these views.
func TestRejoinOfANewCluster(t *testing.T) {
	stores := make([]store.Memory, 5)
	run(t, 3, func(i int) clusterd.Config {
		return clusterd.Config{Timing: engine.Fast(), Services: []clusterd.Service{ring.Host(ring.Config{Store: &stores[i-1]})}}
	}, func(k kit) {
		k.put(1, "a", "1", ring.All)
		for range 5 { // views go by
			k.Kill(2)
			k.Restart(2)
		}
		k.Settle()
		k.Split([]int{1, 2}, []int{3})
		k.Kill(1)
		k.Kill(2)
		k.Restart(1)
		k.Restart(2)
		k.HealAll()
		k.Settle()
		k.Add()
		k.Add()
		time.Sleep(10 * time.Second)
		for i := 1; i <= 5; i++ {
			if st, _ := ring.StatusOf(k.Node(i)); st.Ranges == 0 || st.Filling+st.Leaving+st.Missing+st.NoQuorum > 0 {
				k.T.Errorf("node %d: got %+v, want it at rest, with copies", i, st)
			}
		}
		for i := range 20 {
			k.put(3, fmt.Sprint("k", i), "x", ring.All)
		}
	})
}
