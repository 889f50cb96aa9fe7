package embedded_test

import (
	"fmt"
	"log/slog"
	"strings"
	"testing"
	"time"

	"github.com/pando-go/pando/clusterd"
	"github.com/pando-go/pando/clusterd/client"
	"github.com/pando-go/pando/clusterd/clustertest"
	"github.com/pando-go/pando/clusterd/entity"
	"github.com/pando-go/pando/clusterd/entity/embedded"
	"github.com/pando-go/pando/clusterd/internal/entities/typed"
	"github.com/pando-go/pando/clusterd/sharding/durable"
	"github.com/pando-go/pando/clusterd/store"
)

const rolloutShards = 4

// rollout is three nodes without a Config.Version, whose programs are replaced one at a time.
type rollout struct {
	*clustertest.Kit
	next []entity.Handler // of the node that starts next
}

func runRollout(t *testing.T, first []entity.Handler, test func(*rollout)) {
	var disks [4]store.Memory
	r := &rollout{next: first}
	clustertest.Run(t, 3, func(i int) clusterd.Config {
		backend := embedded.New(durable.Config{Store: &disks[i], Shards: rolloutShards, Expect: 3})
		return clusterd.Config{
			Logger: slog.New(slog.DiscardHandler), Seeds: []string{"n1:1", "n2:1", "n3:1"},
			Services: []clusterd.Service{entity.Host(backend, r.next...), client.Gateway()},
		}
	}, func(k *clustertest.Kit) {
		r.Kit = k
		for i := 1; i <= 3; i++ {
			r.await(i, "")
		}
		test(r)
	})
}

// deploy restarts a node, and waits until it is ready, or unready for a reason.
func (r *rollout) deploy(i int, handlers []entity.Handler, reason string) {
	r.T.Helper()
	r.must(r.Node(i).Close())
	r.next = handlers
	r.Restart(i)
	r.await(i, reason)
}

func (r *rollout) await(i int, reason string) {
	r.T.Helper()
	r.Eventually(fmt.Sprintf("the readiness of node %d is %q", i, reason), func() bool {
		err := r.Node(i).Healthy()
		return (err == nil) == (reason == "") && strings.Contains(fmt.Sprint(err), reason)
	})
}

func (r *rollout) must(err error) {
	r.T.Helper()
	if err != nil {
		r.T.Fatal(err)
	}
}

// storing returns a program whose commands, "put" and any more, all store a value.
func storing[S any](value S, more ...string) (put entity.Command[entity.None, S], handlers []entity.Handler) {
	kind := entity.Define[S]("card")
	for _, name := range append(more, "put") {
		put = entity.NewCommand[entity.None](kind, name)
		handlers = append(handlers, put.Handle(func(c *entity.Context[S], _ entity.None) error { *c.State = value; return nil }))
	}
	return put, handlers
}

type (
	oneOwner   struct{ Owner string }
	manyOwners struct{ Owner []string }
)

func TestChangedTypeStopsTheFirstNode(t *testing.T) {
	put, old := storing(oneOwner{"ada"})
	_, changed := storing(manyOwners{[]string{"bob"}})
	runRollout(t, old, func(r *rollout) {
		r.must(put.Call(r.T.Context(), r.Node(1), typed.ShardEntity(rolloutShards-1, rolloutShards), entity.None{}))
		r.deploy(3, changed, `changed "Owner" from string to []string`)
		time.Sleep(15 * time.Second)
		for shard := range rolloutShards {
			r.must(put.Call(r.T.Context(), r.Node(3), typed.ShardEntity(shard, rolloutShards), entity.None{}))
		}
		r.deploy(3, old, "")
		for shard := range rolloutShards { // the refused program has written nothing
			r.must(put.Call(r.T.Context(), r.Node(3), typed.ShardEntity(shard, rolloutShards), entity.None{}))
		}
	})
}

func TestFieldThatWasNeverSetIsNoRename(t *testing.T) {
	put, old := storing(oneOwner{"ada"})
	_, abandoned := storing(struct{ Owner, Color string }{Owner: "ada"})
	_, next := storing(struct{ Owner, Label string }{})
	runRollout(t, old, func(r *rollout) {
		r.must(put.Call(r.T.Context(), r.Node(1), "a", entity.None{}))
		r.deploy(3, abandoned, "")
		r.deploy(3, old, "")
		r.deploy(3, next, "")
	})
}
