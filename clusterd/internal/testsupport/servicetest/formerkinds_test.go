package servicetest

import (
	"testing"
	"time"

	"google.golang.org/protobuf/types/known/wrapperspb"

	"github.com/pando-go/pando/actor"
	"github.com/pando-go/pando/clusterd"
	"github.com/pando-go/pando/clusterd/clustertest"
	"github.com/pando-go/pando/clusterd/internal/sharding/router"
	"github.com/pando-go/pando/clusterd/sharding"
)

// TestRoutesOfFormerKindsAreForgotten: the routes of a kind take 128 KiB on every node, so
// nothing of them stays once its last host has gone. A later host is found again.
func TestRoutesOfFormerKindsAreForgotten(t *testing.T) {
	type text = *wrapperspb.StringValue
	job := actor.NewKind("job", func(string) actor.Behavior[text] {
		return actor.Func(func(c *actor.Context[text], m text) error {
			c.Reply(m)
			return nil
		})()
	})
	cfg := func(i int) clusterd.Config {
		if i <= 2 {
			return clusterd.Config{Services: []clusterd.Service{sharding.Proxy()}}
		}
		return clusterd.Config{Services: []clusterd.Service{sharding.Host(job)}}
	}
	clustertest.Run(t, 2, cfg, func(k *clustertest.Kit) {
		for _, leaves := range []bool{true, false, true} {
			i := k.Add()
			if _, err := actor.Ask[text](k.T.Context(), sharding.Ref(k.Node(1), job, "a").With(wrapperspb.String("hello")).Within(time.Minute)); err != nil {
				k.T.Fatal(err)
			}
			if leaves {
				if err := k.Node(i).Leave(k.T.Context()); err != nil {
					k.T.Fatal(err)
				}
			}
			k.Kill(i)
			k.Settle()
			if got := router.Of(k.Node(1).System()).RoutedKinds(); got != 0 {
				k.T.Errorf("its host has gone (in order: %v): got the routes of %d kinds, want none", leaves, got)
			}
		}
	})
}
