package sharding_test

import (
	"log/slog"
	"strings"
	"sync/atomic"
	"testing"

	"github.com/pando-go/pando/actor"
	"github.com/pando-go/pando/clusterd"
	"github.com/pando-go/pando/clusterd/clustertest"
	"github.com/pando-go/pando/clusterd/sharding"
)

// eachLine passes each line of a log to a function.
type eachLine func(line string)

func (f eachLine) Write(b []byte) (int, error) { f(string(b)); return len(b), nil }

// TestLogHandlerUsesEntities: a log may ask for an entity, or send to it, so nothing is logged under
// the lock of its slot.
func TestLogHandlerUsesEntities(t *testing.T) {
	kind := actor.NewKind("mute", func(string) actor.Behavior[*number] { return mute{} })
	var node atomic.Pointer[clusterd.Node]
	var asked atomic.Bool
	log := slog.New(slog.NewTextHandler(eachLine(func(line string) {
		if strings.Contains(line, "cannot start entity") {
			asked.Store(sharding.Locate(node.Load(), kind.Name, "ada").Local)
		}
	}), nil))
	clustertest.Run(t, 1, func(int) clusterd.Config {
		return clusterd.Config{Logger: log, Services: []clusterd.Service{sharding.Host(kind)}}
	}, func(k *clustertest.Kit) {
		n := k.Node(1)
		node.Store(n)
		k.Eventually("the slot is here", func() bool { return sharding.Locate(n, kind.Name, "ada").Local })
		if err := n.System().Close(k.T.Context()); err != nil {
			k.T.Fatal(err)
		}
		sharding.Ref(n, kind, "ada").Tell(&number{})
		k.Eventually("the log has asked", asked.Load)
	})
}
