package sharding_test

import (
	"fmt"
	"testing"
	"time"

	"google.golang.org/protobuf/types/known/emptypb"

	"github.com/pando-go/pando/actor"
	"github.com/pando-go/pando/clusterd"
	"github.com/pando-go/pando/clusterd/clustertest"
	"github.com/pando-go/pando/clusterd/sharding"
)

// saver writes to a database as it stops.
type saver struct{}

func (saver) Receive(*actor.Context[*emptypb.Empty], *emptypb.Empty) error { return nil }
func (saver) Stopped(*actor.Context[*emptypb.Empty], error)                { time.Sleep(time.Second) }

// TestLeaveWithSlowStops: at 64 slots a second, the leave would end like a crash.
func TestLeaveWithSlowStops(t *testing.T) {
	kind := actor.NewKind("saver", func(string) actor.Behavior[*emptypb.Empty] { return saver{} })
	clustertest.Run(t, 2, func(int) clusterd.Config {
		return clusterd.Config{Services: []clusterd.Service{sharding.Host(kind)}}
	}, func(k *clustertest.Kit) {
		time.Sleep(5 * time.Second)
		for i := range 2000 {
			sharding.Ref(k.Node(1), kind, fmt.Sprint(i)).Tell(new(emptypb.Empty))
		}
		time.Sleep(5 * time.Second)
		if err := k.Node(2).Close(); err != nil {
			k.T.Error(err)
		}
	})
}
