package servicetest

import (
	"fmt"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/types/known/wrapperspb"

	"github.com/pando-go/pando/actor"
	"github.com/pando-go/pando/clusterd"
	"github.com/pando-go/pando/clusterd/clustertest"
	"github.com/pando-go/pando/clusterd/replicated"
	"github.com/pando-go/pando/clusterd/sharding"
	"github.com/pando-go/pando/clusterd/sharding/durable"
)

// countingEntity is a durable entity that counts its messages outside its state.
type countingEntity struct {
	state   wrapperspb.Int64Value
	handled *atomic.Int64
}

func (e *countingEntity) State() proto.Message { return &e.state }

func (e *countingEntity) Receive(*durable.Context, *wrapperspb.Int64Value) error {
	e.handled.Add(1)
	return nil
}

// TestEntitiesWaitForReplicatedData: entities that move to a joining node start only when it has
// the data, and lose no messages although copying takes longer than a message normally waits.
func TestEntitiesWaitForReplicatedData(t *testing.T) {
	type number = *wrapperspb.Int64Value
	const keys = 100
	settings := replicated.NewMap[string]("settings")
	for _, name := range []string{"plain", "plain always", "durable", "durable always"} {
		t.Run(name, func(t *testing.T) {
			var joiner atomic.Pointer[clusterd.Node]
			var started, early, handled atomic.Int64
			var always []string
			if strings.HasSuffix(name, "always") {
				always = sharding.Numbered(8)
			}
			start := func(node int) {
				if n := joiner.Load(); node == 2 {
					started.Add(1)
					if stats, _ := replicated.StatsOf(n); stats.Keys < keys {
						early.Add(1)
					}
				}
			}
			plain := func(node int) actor.Kind[number] {
				return actor.NewKind("reader", func(string) actor.Behavior[number] {
					start(node)
					return actor.Func(func(*actor.Context[number], number) error { handled.Add(1); return nil })()
				})
			}
			clustertest.Run(t, 1, func(node int) clusterd.Config {
				host := sharding.Host(plain(node), sharding.Always(always...))
				if strings.HasPrefix(name, "durable") {
					host = durable.Host(durable.Config{Shards: 8, Replicas: 1}, durable.Kind[number]{
						Name: "reader", Always: always,
						New: func(string) durable.Behavior[number] { start(node); return &countingEntity{handled: &handled} },
					})
				}
				return clusterd.Config{Services: []clusterd.Service{host, replicated.Host()}}
			}, func(k *clustertest.Kit) {
				value := strings.Repeat("x", 200<<10)
				for i := range keys {
					if err := settings.At(k.Node(1)).Set(fmt.Sprint(i), value); err != nil {
						k.T.Fatal(err)
					}
				}
				time.Sleep(5 * time.Second)
				joiner.Store(k.Node(k.Begin()))
				k.Slow(1, 2, 50*time.Millisecond)
				sent := int64(0)
				for ; always == nil && sent < 200; sent++ {
					plain(1).Ref(k.Node(1).System(), fmt.Sprint(sent)).Tell(wrapperspb.Int64(1))
					time.Sleep(100 * time.Millisecond)
				}
				time.Sleep(time.Minute)
				if started.Load() == 0 || early.Load() > 0 || handled.Load() != sent {
					k.T.Errorf("%d of %d entities started without the data, and %d of %d messages were handled", early.Load(), started.Load(), handled.Load(), sent)
				}
			})
		})
	}
}
