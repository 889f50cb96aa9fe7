package entity_test

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/pando-go/pando/clusterd"
	"github.com/pando-go/pando/clusterd/clustertest"
	"github.com/pando-go/pando/clusterd/engine"
	"github.com/pando-go/pando/clusterd/entity"
	"github.com/pando-go/pando/clusterd/entity/embedded"
	"github.com/pando-go/pando/clusterd/internal/entities/caller"
	"github.com/pando-go/pando/clusterd/internal/entities/typed"
	"github.com/pando-go/pando/clusterd/internal/operations/health"
	"github.com/pando-go/pando/clusterd/sharding/durable"
	"github.com/pando-go/pando/clusterd/store"
)

const fleetShards = 8

var (
	redeemCoupon = entity.NewCommand[none](entity.Define[account]("coupon"), "redeem")
	onlyCoupons  = []entity.Handler{redeemCoupon.Handle(func(c *turn, _ none) error { c.State.Balance++; return nil })}
)

// fleet is three nodes whose programs and clocks can differ. Each shard has an account.
type fleet struct {
	cluster
	replicas int              // 0 means 3
	common   []entity.Handler // in addition to each node's program
	nodes    [4]fleetNode     // from index 1
}

// fleetNode is how a node starts next.
type fleetNode struct {
	disk    store.Memory
	program []entity.Handler // nil means program()
	config  entity.Config
	skew    time.Duration
}

// Install sets the clock before the node joins.
func (n *fleetNode) Install(node *clusterd.Node) error {
	caller.Of(node.System()).Skew.Store(int64(n.skew))
	return nil
}

func (f *fleet) run(t *testing.T, test func(*fleet)) {
	clustertest.Run(t, 3, func(i int) clusterd.Config {
		n := &f.nodes[i]
		if n.program == nil {
			n.program = program()
		}
		backend := embedded.New(durable.Config{Store: &n.disk, Shards: fleetShards, Replicas: f.replicas, Expect: 3})
		cfg := nodeWith(nil)
		cfg.Services = []clusterd.Service{n, n.config.Host(backend, slices.Concat(n.program, f.common)...)}
		cfg.Timing, cfg.Seeds = engine.Lan(), []string{"n1:1", "n2:1", "n3:1"}
		return cfg
	}, func(k *clustertest.Kit) {
		f.cluster = cluster{user{k.T, k.Node(1)}, k}
		advance(10 * time.Second)
		f.addToAll()
		test(f)
	})
}

func (*fleet) ids() (ids []string) {
	for shard := range fleetShards {
		ids = append(ids, typed.ShardEntity(shard, fleetShards))
	}
	return ids
}

func (f *fleet) addToAll(opts ...entity.CallOption) {
	f.Helper()
	for _, id := range f.ids() {
		f.must(f.add(id, 1, opts...))
	}
}

func (f *fleet) redeploy(i int, handlers []entity.Handler) {
	f.must(f.Node(i).Close())
	f.nodes[i].program = handlers
	f.Restart(i)
	f.Caller = f.Node(1)
}

func (f *fleet) serves(i int) bool {
	rows, err := durable.Table(f.Node(i))
	f.must(err)
	return slices.ContainsFunc(rows, func(r durable.Row) bool { return r.Primary == f.Address(i) })
}

func (f *fleet) awaitAllServe() {
	f.Helper()
	f.Eventually("every node serves a shard", func() bool { return f.serves(1) && f.serves(2) && f.serves(3) })
}

func (f *fleet) wantNeverServes(i int) {
	f.Helper()
	for range 1000 {
		if advance(10 * time.Millisecond); f.serves(i) {
			f.Fatalf("node %d serves a shard", i)
		}
	}
}

func (f *fleet) setClock(i int, skew time.Duration) {
	f.nodes[i].skew = skew
	f.must(f.nodes[i].Install(f.Node(i)))
}

func (f *fleet) clockAlerts() (text string) {
	for i := 1; i <= 3; i++ {
		for _, finding := range health.Findings(f.Node(i).System()) {
			if finding.Condition == health.ClockSkewed {
				text += fmt.Sprintf("%d: %s.", i, finding.Text)
			}
		}
	}
	return text
}

func TestNodeWithMissingTypesServesNoShard(t *testing.T) {
	for name, f := range map[string]*fleet{
		"three replicas": {},
		"one replica":    {replicas: 1},
	} {
		t.Run(name, func(t *testing.T) {
			f.run(t, func(f *fleet) {
				f.redeploy(3, onlyCoupons)
				f.wantNeverServes(3)
				f.addToAll()
				f.redeploy(2, program())
				f.addToAll()
				f.redeploy(3, program())
				f.awaitAllServe()
			})
		})
	}
}

func TestFailoverAvoidsNodeWithMissingTypes(t *testing.T) {
	new(fleet).run(t, func(f *fleet) {
		f.redeploy(1, onlyCoupons) // the coordinator
		f.wantNeverServes(1)
		f.want(durable.Transfer(f.within(time.Minute), f.Node(2), 0, f.Address(1)), "unclassified", "lacks stored types")
		f.Kill(2)
		f.addToAll()
		f.wantNeverServes(1)
	})
}

func TestNodeThatIgnoresMissingTypesServes(t *testing.T) {
	new(fleet).run(t, func(f *fleet) {
		f.nodes[3].config.IgnoreMissingTypes = true
		f.redeploy(3, onlyCoupons)
		advance(15 * time.Second)
		f.awaitAllServe()
	})
}

func TestCanaryWithNewKindGetsOnlyItsShare(t *testing.T) {
	new(fleet).run(t, func(f *fleet) {
		f.redeploy(3, append(program(), onlyCoupons...))
		f.awaitAllServe()
		onCanary := slices.IndexFunc(f.ids(), func(id string) bool { return f.primaryOf(id) == 3 })
		f.must(redeemCoupon.Call(f.Context(), f, f.ids()[onCanary], none{}))
		advance(30 * time.Second)
		f.awaitAllServe()
	})
}

func TestNodesServeIfAllLackTypes(t *testing.T) {
	new(fleet).run(t, func(f *fleet) {
		for i := 1; i <= 3; i++ {
			f.redeploy(i, onlyCoupons)
			advance(5 * time.Second)
		}
		f.awaitAllServe()
		for _, id := range f.ids() {
			f.must(redeemCoupon.Call(f.Context(), f, id, none{}))
		}
	})
}

func TestFullRestartAvoidsNodeWithMissingTypes(t *testing.T) {
	f := new(fleet)
	f.run(t, func(f *fleet) {
		f.must(f.Node(1).Shutdown(f.Context()))
		advance(5 * time.Second)
	})
	f.nodes[1].program = onlyCoupons
	f.run(t, func(f *fleet) { f.wantNeverServes(1) })
}

func TestNodeWithWrongClockServesNoShard(t *testing.T) {
	for direction, skew := range map[string]time.Duration{"ahead of": 8760 * time.Hour, "behind": -8760 * time.Hour} {
		for _, when := range []string{"starts", "jumps"} {
			t.Run(when+" "+direction+" the others", func(t *testing.T) { testWrongClockOfOneNode(t, skew, direction, when == "starts") })
		}
	}
}

func testWrongClockOfOneNode(t *testing.T, skew time.Duration, direction string, atStart bool) {
	var runs [3 * fleetShards]atomic.Int64 // so that every node has some jobs
	f := new(fleet)
	for i := range runs {
		f.common = append(f.common, entity.Job(fmt.Sprint("job", i), "* * * * *", "UTC", func(*entity.Attempt, time.Time) error { runs[i].Add(1); return nil }))
	}
	f.run(t, func(f *fleet) {
		f.awaitAllServe()
		for _, id := range f.ids() {
			f.do(id, func(c *turn) { note.Every(c, "tick", 10*time.Second, "tick") })
		}
		if atStart {
			f.nodes[3].skew = skew
			f.redeploy(3, program())
		} else {
			f.setClock(3, skew)
			f.addToAll() // before the node can notice
			advance(3 * time.Second)
		}
		f.wantNeverServes(3)
		equal(f, "alerts", f.clockAlerts(), "3: its clock is 8760h0m0s "+direction+" that of n1:1, so it serves no shards while other nodes can.")
		f.Caller = f.Node(3)
		f.addToAll()

		f.setClock(3, 0)
		f.awaitAllServe()
		equal(f, "alerts after the remedy", f.clockAlerts(), "")
		advance(time.Minute) // for timers that were planned by the wrong clock
		for _, id := range f.ids() {
			f.do(id, func(c *turn) {
				*c.State = account{}
				work.Start(c, "", attempts(func(a *entity.Attempt) (string, error) { return "", errOf(add.Call(a, a, id, 10, entity.Key(a.Key))) }))
			})
		}
		for i := range runs {
			runs[i].Store(0)
		}
		f.addToAll(entity.Key("once"))
		advance(65 * time.Second)
		f.addToAll(entity.Key("once"))
		for _, id := range f.ids() {
			f.wantBalance(id, 11)
			if ticks := strings.Count(fmt.Sprint(f.account(id).Notes), "tick"); ticks < 6 || ticks > 7 {
				f.Errorf("the timer of %s fired %d times, want 6 or 7", id, ticks)
			}
		}
		for i := range runs {
			if n := runs[i].Load(); n < 1 || n > 2 {
				f.Errorf("job %d ran %d times, want 1 or 2", i, n)
			}
		}
	})
}

func TestPausesAndSlowLinksRaiseNoClockAlert(t *testing.T) {
	new(fleet).run(t, func(f *fleet) {
		for _, fault := range []func(){
			func() { f.Freeze(3) },
			func() { f.Thaw(3) },
			func() { f.Split([]int{1}, []int{2}, []int{3}) },
			f.HealAll,
			func() { f.Slow(1, 3, 6*time.Second); f.Slow(2, 3, 6*time.Second) },
		} {
			fault()
			alerts := ""
			for range 150 {
				advance(100 * time.Millisecond)
				alerts = cmp.Or(alerts, f.clockAlerts())
			}
			equal(f, "alerts", alerts, "")
		}
	})
}
