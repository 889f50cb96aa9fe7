package servicetest

import (
	"context"
	"fmt"
	"sync/atomic"
	"testing"
	"time"

	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/types/known/wrapperspb"

	"github.com/pando-go/pando/actor"
	"github.com/pando-go/pando/clusterd"
	"github.com/pando-go/pando/clusterd/clustertest"
	"github.com/pando-go/pando/clusterd/entity"
	"github.com/pando-go/pando/clusterd/entity/embedded"
	"github.com/pando-go/pando/clusterd/sharding"
	"github.com/pando-go/pando/clusterd/sharding/durable"
	"github.com/pando-go/pando/clusterd/store"
)

// saver is an in-memory entity that calls save when it stops.
type saver struct{ save func(*clusterd.Node) }

func (saver) Receive(c *actor.Context[*text], m *text) error { c.Reply(m); return nil }

func (s saver) Stopped(c *actor.Context[*text], cause error) {
	if cause == nil {
		s.save(clusterd.NodeOf(c.System()))
	}
}

// archive is a durable entity that stores the last message.
type archive struct{ state text }

func (a *archive) State() proto.Message { return &a.state }

func (a *archive) Receive(c *durable.Context, m *text) error {
	a.state.Value = m.Value
	c.Reply(m)
	return nil
}

var (
	archives = durable.NewKind("archive", func(string) durable.Behavior[*text] { return &archive{} })
	drafts   = entity.Define[string]("draft")
	setDraft = entity.NewMethod[string, entity.None](drafts, "set")
)

const savers = 40

// runSavers calls stop on a cluster with running savers, and returns how long all nodes took to stop.
func runSavers(t *testing.T, nodes int, services func(i int, savers clusterd.Service) []clusterd.Service, save func(n *clusterd.Node, id string), stop func(*clustertest.Kit)) (took time.Duration) {
	kind := actor.NewKind("saver", func(id string) actor.Behavior[*text] {
		return saver{func(n *clusterd.Node) { save(n, id) }}
	})
	clustertest.Run(t, nodes, func(i int) clusterd.Config {
		return clusterd.Config{Services: services(i, sharding.Host(kind))}
	}, func(k *clustertest.Kit) {
		time.Sleep(10 * time.Second)
		for id := range savers {
			if _, err := actor.Ask[*text](k.T.Context(), sharding.Ref(k.Node(nodes), kind, fmt.Sprint(id)).With(&text{})); err != nil {
				k.T.Fatal(err)
			}
		}
		began := time.Now()
		stop(k)
		for i := range nodes {
			<-k.Node(i + 1).Done()
		}
		took = time.Since(began)
	})
	return took
}

func closeNode(k *clustertest.Kit, i int) {
	if err := k.Node(i).Close(); err != nil {
		k.T.Error(err)
	}
}

// closeEvery begins to close one node after each interval.
func closeEvery(interval time.Duration) func(*clustertest.Kit) {
	return func(k *clustertest.Kit) {
		for i := range k.Len() {
			go closeNode(k, i+1)
			time.Sleep(interval)
		}
	}
}

func shutDown(k *clustertest.Kit) {
	if err := k.Node(1).Shutdown(k.T.Context()); err != nil {
		k.T.Error(err)
	}
}

func TestEntitiesSaveWhileTheLastNodesStop(t *testing.T) {
	const inTurnInMemory = "in turn, with shards in memory" // shards on disks pause before the last node saves
	stores := map[string]struct {
		host func(durable.Config) clusterd.Service
		save func(ctx context.Context, n *clusterd.Node, id string) error
	}{
		"typed": {func(cfg durable.Config) clusterd.Service {
			return entity.Host(embedded.New(cfg), setDraft.Handle(func(c *entity.Context[string], s string) (entity.None, error) {
				*c.State = s
				return entity.None{}, nil
			}))
		}, func(ctx context.Context, n *clusterd.Node, id string) error {
			_, err := setDraft.Call(ctx, n, id, "saved")
			return err
		}},
		"durable": {func(cfg durable.Config) clusterd.Service { return durable.Host(cfg, archives) },
			func(ctx context.Context, n *clusterd.Node, id string) error {
				_, err := durable.Ask[*text](ctx, durable.Ref(n, archives, id).With(wrapperspb.String("saved")))
				return err
			}},
	}
	for _, tt := range []struct {
		name         string
		nodes, hosts int // if they differ, only the other nodes have savers
		stop         func(*clustertest.Kit)
	}{
		{"one node", 1, 1, closeEvery(0)},
		{"shutdown of one node", 1, 1, shutDown},
		{"shutdown", 3, 3, shutDown},
		{"together", 3, 3, closeEvery(0)},
		{inTurnInMemory, 3, 3, closeEvery(20 * time.Millisecond)},
		{"shutdown with savers elsewhere", 4, 3, shutDown},
		{"savers elsewhere begin to leave first", 4, 3, func(k *clustertest.Kit) {
			go closeNode(k, 4)
			time.Sleep(20 * time.Millisecond)
			closeEvery(0)(k)
		}},
	} {
		for name, s := range stores {
			t.Run(tt.name+"/"+name, func(t *testing.T) {
				services := func(i int, savers clusterd.Service) []clusterd.Service {
					cfg := durable.Config{Shards: 4, Replicas: tt.hosts}
					if i > tt.hosts {
						return []clusterd.Service{durable.Proxy(cfg, archives), savers}
					}
					if cfg.InMemory = tt.name == inTurnInMemory; !cfg.InMemory {
						cfg.Store = new(store.Memory)
					}
					if tt.hosts < tt.nodes {
						return []clusterd.Service{s.host(cfg)}
					}
					return []clusterd.Service{s.host(cfg), savers}
				}
				var saved, failed atomic.Int32
				took := runSavers(t, tt.nodes, services, func(n *clusterd.Node, id string) {
					if n.System().Address()[1] == byte('0'+tt.nodes) {
						time.Sleep(time.Second) // the other nodes have nothing left to do by then
					}
					ctx, cancel := context.WithTimeout(context.Background(), 3*time.Second)
					defer cancel()
					if s.save(ctx, n, id) != nil {
						failed.Add(1)
					} else {
						saved.Add(1)
					}
				}, tt.stop)
				if saved.Load() < savers || failed.Load() > 0 || took > 4*time.Second {
					t.Errorf("%d saves succeeded and %d failed in %v, want at least %d and none within 4s", saved.Load(), failed.Load(), took, savers)
				}
			})
		}
	}
}

func TestLastNodesWaitOnlyForRunningEntities(t *testing.T) {
	for _, tt := range []struct {
		name        string
		nodes       int
		stop        func(*clustertest.Kit)
		save, limit time.Duration
	}{
		{"one node", 1, closeEvery(0), 0, 10 * time.Millisecond},
		{"shutdown", 3, shutDown, 0, 100 * time.Millisecond},
		{"together", 3, closeEvery(0), 0, 400 * time.Millisecond},
		{"one node with a stuck entity", 1, closeEvery(0), 20 * time.Second, 10 * time.Second},
	} {
		t.Run(tt.name, func(t *testing.T) {
			only := func(_ int, savers clusterd.Service) []clusterd.Service { return []clusterd.Service{savers} }
			took := runSavers(t, tt.nodes, only, func(_ *clusterd.Node, id string) {
				if id == "0" {
					time.Sleep(tt.save)
				}
			}, func(k *clustertest.Kit) {
				k.T.Cleanup(func() { time.Sleep(tt.save) })
				tt.stop(k)
			})
			t.Log("took", took)
			if took > tt.limit {
				t.Errorf("the nodes stopped after %v, want at most %v", took, tt.limit)
			}
		})
	}
}

// Only a view ends the wait for a member that never reports its entities.
func TestLeaveContinuesWhenTheAwaitedMemberIsRemoved(t *testing.T) {
	const hang = 20 * time.Second
	services := func(i int, savers clusterd.Service) []clusterd.Service {
		if i == 4 {
			return []clusterd.Service{savers}
		}
		return nil
	}
	runSavers(t, 4, services, func(*clusterd.Node, string) { time.Sleep(hang) }, func(k *clustertest.Kit) {
		k.T.Cleanup(func() { time.Sleep(hang) })
		go func() { _ = k.Node(4).Close() }()
		time.Sleep(100 * time.Millisecond)
		go closeNode(k, 3)
		time.Sleep(time.Second)
		if err := k.Node(1).Down(k.T.Context(), k.Address(4)); err != nil {
			k.T.Error(err)
		}
		select {
		case <-k.Node(3).Done():
		case <-time.After(time.Second):
			k.T.Error("node 3 still waits for the removed member")
		}
		closeNode(k, 2)
		closeNode(k, 1)
	})
}

func TestLeaveDoesNotWaitForEntitiesOfAnUnreachableMember(t *testing.T) {
	const hang = 20 * time.Second
	services := func(i int, savers clusterd.Service) []clusterd.Service {
		if i == 4 {
			return []clusterd.Service{savers}
		}
		return nil
	}
	runSavers(t, 4, services, func(*clusterd.Node, string) { time.Sleep(hang) }, func(k *clustertest.Kit) {
		k.T.Cleanup(func() { time.Sleep(hang) })
		var members []clusterd.Member
		k.Node(3).OnLeave(clusterd.HandedOver, "record the members", func(context.Context) error {
			members = k.Node(3).View().Members
			return nil
		})
		go func() { _ = k.Node(4).Close() }()
		time.Sleep(100 * time.Millisecond)
		time.AfterFunc(time.Second, func() { k.Split([]int{1, 2, 3}, []int{4}) }) // node 3 waits for node 4 by then
		closeNode(k, 3)
		if len(members) != 4 || members[3].Reachable {
			k.T.Errorf("node 3 continued its leave with the members %+v, want node 4 unreachable but not yet removed", members)
		}
		closeNode(k, 2)
		closeNode(k, 1)
	})
}
