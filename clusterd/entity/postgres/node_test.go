package postgres_test

import (
	"context"
	"errors"
	"flag"
	"fmt"
	"log/slog"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/pando-go/pando/actor"
	"github.com/pando-go/pando/clusterd"
	"github.com/pando-go/pando/clusterd/engine"
	"github.com/pando-go/pando/clusterd/entity/postgres"
	"github.com/pando-go/pando/clusterd/entity/postgres/postgrestest"
	"github.com/pando-go/pando/clusterd/internal/node/harness"
	"github.com/pando-go/pando/clusterd/internal/operations/health"
	"github.com/pando-go/pando/clusterd/internal/testsupport/longtest"
	"github.com/pando-go/pando/clusterd/internal/testsupport/pgtest"
	"github.com/pando-go/pando/clusterd/sharding"
	"github.com/pando-go/pando/seedjoin/member"
)

var defaultTiming = flag.Bool("default-timing", false, "run the tests of pods with the default timing and lease, to measure how long healing takes")

// pods is a cluster whose nodes have neither seeds nor credentials.
type pods struct {
	*cluster
	url      string // for new pods
	cfg      postgres.NodeConfig
	deposits int       // into one account of each shard
	served   time.Time // when serve last returned
}

func newPods(t *testing.T, url string) *pods {
	p := &pods{cluster: newCluster(t), url: url, served: time.Now(), cfg: postgres.NodeConfig{Backend: small}}
	if !*defaultTiming {
		p.cfg.Backend, p.cfg.Cluster.Timing = small.WithLease(3*time.Second), engine.Fast()
	}
	p.cfg.Cluster.Logger = slog.New(slog.NewTextHandler(t.Output(), &slog.HandlerOptions{Level: slog.LevelWarn}))
	return p
}

// newSteadyPods has the default timing and lease, for tests in which a stall must not cause a takeover.
func newSteadyPods(t *testing.T, url string) *pods {
	p := newPods(t, url)
	p.cfg.Backend, p.cfg.Cluster.Timing = small, engine.Lan()
	return p
}

// create starts pods concurrently, at new addresses.
func (p *pods) create(count int) []*node {
	nodes := make([]*node, count)
	p.concurrently(count, func(i int) error {
		cfg, address, killed := p.cfg, fmt.Sprintf("n%d:1", p.started+i+1), make(chan struct{})
		cfg.Cluster.Listen = address
		cfg.Cluster.Harness = harness.Node{Listen: p.network.Listen, Dial: p.network.Dialer(address), Killed: killed}
		n, err := cfg.Start(p.Context(), p.url, p.handlers...)
		if err == nil {
			nodes[i] = &node{Node: n, kill: sync.OnceFunc(func() { p.network.Kill(address); close(killed); <-n.Done() })}
			p.Cleanup(nodes[i].kill)
		}
		return err
	})
	p.started += count
	return nodes
}

func (p *pods) destroy(nodes ...*node) {
	p.concurrently(len(nodes), func(i int) error { nodes[i].kill(); return nil })
}

// between applies a change of the network to all links between two groups.
func between(a, b []*node, change func(a, b string)) {
	for _, from := range a {
		for _, to := range b {
			change(from.System().Address(), to.System().Address())
		}
	}
}

// formOneCluster returns nil if exactly these nodes are the healthy members of a cluster.
func formOneCluster(nodes []*node) (err error) {
	for _, n := range nodes {
		v := n.View()
		err = errors.Join(err, n.Healthy(), differs("members", len(v.Members), len(nodes)), differs("cluster", v.ClusterID, nodes[0].View().ClusterID))
	}
	return err
}

// serve waits until the nodes are one cluster, and checks that no deposit was lost or repeated.
func (p *pods) serve(event string, nodes ...*node) {
	p.Helper()
	p.eventually(func() error { return formOneCluster(nodes) })
	ctx, cancel := context.WithTimeout(p.Context(), time.Minute)
	defer cancel()
	for _, n := range nodes {
		p.deposits++
		for shard := range shards {
			got, err := add.Call(ctx, n, idIn(shard, "ada"), 1)
			p.must(errors.Join(err, differs("balance", got, p.deposits)))
		}
	}
	p.Logf("%s: serving after %.1f s", event, time.Since(p.served).Seconds())
	p.served = time.Now()
}

func TestSystemURLAloneIsEnough(t *testing.T) {
	t.Parallel()
	p := newPods(t, postgrestest.Database(t))
	var nodes []*node
	for range longtest.Pick(1, 2) {
		n, err := postgres.Start(t.Context(), p.url, program()...)
		p.must(err)
		defer n.Close()
		p.must(lacks(n.System().Address(), "127.0.0.1:"))
		ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
		defer cancel()
		p.must(note.Call(ctx, n, "bob", "before the node has joined"))
		nodes = append(nodes, &node{Node: n})
		p.serve("started", nodes...)
	}
}

func TestSystemStartRefusesBadSettings(t *testing.T) {
	longtest.OrRace(t)
	t.Parallel()
	c, db := newCluster(t), newDatabase(t)
	refused := func(cfg postgres.NodeConfig, url, want string) {
		t.Helper()
		c.must(lacks(errOf(cfg.Start(t.Context(), url)), want))
	}
	refused(postgres.NodeConfig{}, "", "URL is empty")
	refused(postgres.NodeConfig{}, db.url+"&pool_max_conns=x", "malformed database URL")
	refused(postgres.NodeConfig{Pool: db.Pool}, db.url, "both")
	refused(postgres.NodeConfig{Cluster: clusterd.Config{Name: "my shop"}}, db.url, "1 to 64 letters")
	refused(postgres.NodeConfig{Cluster: clusterd.Config{Listen: "7001"}}, db.url, "want host:port")
	refused(postgres.NodeConfig{Cluster: clusterd.Config{MinMembers: 3}, Pool: db.Pool}, "", "MinMembers")
	c.must(db.differs(`SELECT name || holder FROM pando.cluster`, "pando"))
}

func TestSystemPodsThatStartTogetherFormOneCluster(t *testing.T) {
	longtest.OrRace(t)
	t.Parallel()
	p := newPods(t, pgtest.PgBouncer(t, postgrestest.Database(t)))
	p.serve("five started together", p.create(5)...)
}

func TestSystemPodsAreReplaced(t *testing.T) {
	longtest.Only(t)
	t.Parallel()
	p := newPods(t, postgrestest.Database(t))
	nodes := p.create(3)
	p.serve("started", nodes...)
	for _, lost := range []int{2, 3} {
		p.destroy(nodes[:lost]...)
		nodes = append(nodes[lost:], p.create(lost)...)
		p.serve(fmt.Sprint(lost, " of 3 replaced"), nodes...)
	}
	p.destroy(nodes[1:]...)
	p.started -= 2
	p.serve("2 of 3 restarted at their addresses", append(nodes[:1], p.create(2)...)...)
}

// The survivor has missed the view that removed it.
func TestSystemPodsSurviveLossOfMajorityInPartition(t *testing.T) {
	longtest.Only(t)
	t.Parallel()
	p := newPods(t, postgrestest.Database(t))
	nodes := p.create(3)
	p.serve("started", nodes...)
	winners, losers := nodes[1:], nodes[:1]
	between(winners, losers, p.network.Cut)
	p.eventually(func() error {
		if formOneCluster(losers) == nil { // an overloaded machine has let the lease expire
			winners, losers = losers, winners
		}
		return errors.Join(formOneCluster(winners), differs("both sides are healthy", losers[0].Healthy() == nil, false))
	})
	p.serve("partition 2|1", winners...)
	p.destroy(winners...)
	p.serve("majority lost", losers...)
}

func TestSystemPodsServeInPartitionWithoutMajority(t *testing.T) {
	longtest.Only(t)
	t.Parallel()
	p := newPods(t, postgrestest.Database(t))
	nodes := p.create(3)
	p.serve("started", nodes...)
	for i := range nodes {
		between(nodes[:i], nodes[i:i+1], p.network.Cut)
	}
	var winner int
	p.eventually(func() error {
		winner = slices.IndexFunc(nodes, func(n *node) bool { return formOneCluster([]*node{n}) == nil })
		return differs("a pod has taken over", winner >= 0, true)
	})
	p.serve("partition 1|1|1", nodes[winner])
	p.must(differs("a second pod serves", errOf(get.Call(p.briefly(), nodes[(winner+1)%3], "bob", none{})) == nil, false))
	between(nodes, nodes, p.network.Heal)
	p.serve("partition healed", nodes...)
}

func TestSystemPodsReplaceMajorityWithoutDatabase(t *testing.T) {
	longtest.Only(t)
	t.Parallel()
	url := postgrestest.Database(t)
	proxy := pgtest.NewProxy(t, url)
	p := newPods(t, proxy.URL())
	majority := p.create(2)
	p.url = url
	minority := p.create(1)
	all := slices.Concat(majority, minority)
	p.serve("started", all...)
	proxy.Block()
	between(majority, minority, p.network.Cut)
	p.serve("majority isolated", minority...)
	between(majority, minority, p.network.Heal)
	proxy.Unblock()
	p.serve("majority reconnected", all...)
}

// TestSystemMajorityPausesBeforeItIsReplaced has the default timing, on which the margin between the two depends.
func TestSystemMajorityPausesBeforeItIsReplaced(t *testing.T) {
	longtest.Only(t)
	t.Parallel()
	url := postgrestest.Database(t)
	proxy := pgtest.NewProxy(t, url)
	p := newSteadyPods(t, proxy.URL())
	var lastTick sync.Map
	kind := actor.NewKind("billing", func(string) actor.Behavior[string] { return billing{&lastTick} })
	p.cfg.Cluster.Services = []clusterd.Service{sharding.Singleton(kind)}
	majority := p.create(2)
	p.url = url
	minority := p.create(1)
	all := slices.Concat(majority, minority)
	p.serve("started", all...)
	proxy.Block()
	between(majority, minority, p.network.Cut)
	p.eventually(func() error { return lacks(majority[0].Healthy(), "has lost a member") })
	p.serve("majority isolated", minority...)
	replaced := time.Now()
	tickedSince := func(n *node) bool {
		at, ok := lastTick.Load(n.System().Address())
		return ok && at.(time.Time).After(replaced)
	}
	p.eventually(func() error { return differs("the new singleton runs", tickedSince(minority[0]), true) })
	time.Sleep(time.Second)
	p.must(differs("the old singleton runs", slices.ContainsFunc(majority, tickedSince), false))
	p.must(differs("the majority may act", slices.ContainsFunc(majority, (*node).MayAct), false))
	between(majority, minority, p.network.Heal)
	proxy.Unblock()
	p.serve("majority reconnected", all...)
}

// billing records when it has last worked on each node.
type billing struct{ lastTick *sync.Map }

func (billing) Started(c *actor.Context[string]) error {
	c.Every(100*time.Millisecond, "tick")
	return nil
}

func (b billing) Receive(c *actor.Context[string], _ string) error {
	b.lastTick.Store(c.System().Address(), time.Now())
	return nil
}

func TestSystemPodCrashesWhileOthersLackDatabase(t *testing.T) {
	longtest.Only(t)
	t.Parallel()
	// crash starts three pods, of which the first few lose the database, and then the last one crashes.
	crash := func(t *testing.T, withoutDatabase int) (p *pods, proxy *pgtest.Proxy, survivors []*node) {
		t.Parallel()
		url := postgrestest.Database(t)
		proxy = pgtest.NewProxy(t, url)
		p = newSteadyPods(t, proxy.URL())
		nodes := p.create(withoutDatabase)
		p.url = url
		nodes = append(nodes, p.create(3-withoutDatabase)...)
		p.serve("started", nodes...)
		proxy.Block()
		p.eventually(func() error { return lacks(nodes[0].Healthy(), "database is unavailable") })
		p.destroy(nodes[2])
		p.eventually(func() error { return differs("members", len(nodes[0].View().Members), 2) })
		return p, proxy, nodes[:2]
	}
	t.Run("all pause until it returns", func(t *testing.T) {
		p, proxy, survivors := crash(t, 3)
		before := survivors[0].Self().Node
		p.eventually(func() error { return differs("a pod may act", slices.ContainsFunc(survivors, (*node).MayAct), false) })
		proxy.Unblock()
		p.serve("database returned", survivors...)
		p.must(differs("incarnation", survivors[0].Self().Node, before))
	})
	t.Run("none pauses if one has it", func(t *testing.T) {
		p, _, survivors := crash(t, 1)
		for range 50 {
			time.Sleep(100 * time.Millisecond)
			if lacks(survivors[0].Healthy(), "has lost a member") == nil {
				p.Fatal("the pod without the database has paused")
			}
		}
	})
}

// inMemoryKind hosts a kind whose entities never start.
func inMemoryKind() []clusterd.Service {
	return []clusterd.Service{sharding.Host(actor.NewKind("session", func(string) actor.Behavior[error] { return nil }))}
}

func TestSystemNewPodBesideClusterWithoutDatabase(t *testing.T) {
	longtest.Only(t)
	t.Parallel()
	start := func(t *testing.T, services []clusterd.Service) (p *pods, proxy *pgtest.Proxy, old, next *node) {
		t.Parallel()
		url := postgrestest.Database(t)
		proxy = pgtest.NewProxy(t, url)
		p = newSteadyPods(t, proxy.URL())
		p.cfg.Cluster.Services = services
		old = p.create(1)[0]
		p.serve("started", old)
		proxy.Block()
		p.url = url
		return p, proxy, old, p.create(1)[0]
	}
	awaitWaiting := func(p *pods, n *node) {
		p.eventually(func() error {
			p.must(differs("a second cluster runs", n.MayAct(), false))
			return lacks(n.Healthy(), "stop the nodes of that cluster")
		})
	}
	t.Run("joins when the database returns", func(t *testing.T) {
		p, proxy, old, next := start(t, inMemoryKind())
		before := old.View().ClusterID
		awaitWaiting(p, next)
		proxy.Unblock()
		p.serve("database returned", old, next)
		p.must(differs("cluster", next.View().ClusterID, before))
	})
	t.Run("takes over when the cluster stops", func(t *testing.T) {
		p, _, old, next := start(t, inMemoryKind())
		awaitWaiting(p, next)
		p.destroy(old)
		p.serve("old pod stopped", next)
	})
	t.Run("takes over if all entities are typed", func(t *testing.T) {
		p, _, _, next := start(t, nil)
		p.serve("beside the old pod", next)
	})
}

func TestSystemPodsStartWithFullMeta(t *testing.T) {
	longtest.OrRace(t)
	t.Parallel()
	p := newSteadyPods(t, postgrestest.Database(t))
	const reserved = len("entities.external"+"PostgreSQL") + 3 // with the protocol versions
	full := map[string]string{"k": strings.Repeat("x", member.MaxMeta-reserved-len("k"))}
	p.cfg.Cluster.Meta = full
	host := p.create(1)[0]
	p.serve("started", host)
	p.cfg.Cluster.Meta = nil
	second := p.create(1)[0]
	p.cfg.Cluster.Meta, p.cfg.Cluster.NonVoting = full, true
	p.serve("joined", host, second, p.createWith())
	p.must(second.Describe(t.Context(), clusterd.Description{Meta: full}))
}

func TestSystemPodsKeepMembershipInOutage(t *testing.T) {
	longtest.Only(t)
	t.Parallel()
	proxy := pgtest.NewProxy(t, postgrestest.Database(t))
	p := newPods(t, proxy.URL())
	n := p.create(1)[0]
	p.serve("started", n)
	before := n.Self().Node
	proxy.Block()
	p.eventually(func() error { return lacks(n.Healthy(), "database is unavailable") })
	p.eventually(func() error { return differs("in-memory entities may run", n.MayAct(), true) })
	proxy.Unblock()
	p.serve("database returned", n)
	p.must(differs("incarnation", n.Self().Node, before))
}

// The new primary has no secret, and names a dead cluster and its nodes.
func TestSystemPodsSurviveFailoverThatLosesTheirTakeover(t *testing.T) {
	longtest.Only(t)
	t.Parallel()
	pair := pgtest.StartPair(t, pgtest.Asynchronous)
	link := pgtest.NewLink(t, pair.Primary)
	p := newPods(t, link.URL())
	first := p.create(1)[0]
	p.serve("started", first)
	p.destroy(first)
	pair.Primary.Query(t, `DELETE FROM pando.join_secret`)
	pair.CatchUp()
	pair.Replication.Refuse()
	nodes := p.create(2)
	p.eventually(func() error { return formOneCluster(nodes) })
	pair.Failover()
	link.Route(pair.Primary)
	pair.Primary.Await(t, `EXISTS (SELECT FROM pando.join_secret)`)
	p.serve("failed over", append(nodes, p.create(1)...)...)
}

func TestSystemPodsRefuseNodesWithoutSecret(t *testing.T) {
	longtest.Only(t)
	t.Parallel()
	for want, plaintext := range map[string]bool{"TLS": false, "secret": true} {
		db := newDatabase(t)
		p := newPods(t, db.url)
		p.cfg.Cluster.Plaintext = plaintext
		member := p.create(1)[0]
		p.serve("started", member)
		p.cfg.Cluster.Plaintext, p.cfg.Cluster.Seeds = true, []string{member.System().Address()}
		stranger := p.create(1)[0]
		p.eventually(func() error { return lacks(stranger.Healthy(), want) })
		p.serve("stranger refused", member)
		p.destroy(member, stranger)
	}
}

func TestSystemPodThatCannotConnectNamesBothAddresses(t *testing.T) {
	longtest.Only(t)
	t.Parallel()
	p := newSteadyPods(t, postgrestest.Database(t))
	first := p.create(1)[0]
	p.serve("started", first)
	p.cfg.Cluster.Advertise = "behind-nat:1"
	second := p.create(1)[0]
	p.eventually(func() error {
		err := second.Healthy()
		return errors.Join(lacks(err, "the cluster at n1:1 holds this database"), lacks(err, "both directions"), lacks(err, "advertises behind-nat:1"))
	})
}

func TestSystemPodsReportChangedSecret(t *testing.T) {
	longtest.Only(t)
	t.Parallel()
	db := newDatabase(t)
	p := newSteadyPods(t, db.url)
	old := p.create(1)[0]
	p.serve("started", old)
	db.exec(`UPDATE pando.join_secret SET secret = gen_random_uuid()`)
	next := p.create(1)[0]
	p.eventually(func() error { return lacks(next.Healthy(), "certificate") })
	p.eventually(func() error { return lacks(health.Findings(old.System()), "join secret") })
	p.must(old.Close())
	p.serve("restarted", next, p.create(1)[0])
}
