package postgres_test

import (
	"errors"
	"fmt"
	"strings"
	"testing"

	"github.com/pando-go/pando/clusterd/entity"
	"github.com/pando-go/pando/clusterd/entity/postgres"
	"github.com/pando-go/pando/clusterd/entity/postgres/postgrestest"
	"github.com/pando-go/pando/clusterd/internal/testsupport/longtest"
	"github.com/pando-go/pando/clusterd/internal/testsupport/pgtest"
)

const otherDatabase = "another database or schema"

// copySchema copies the rows that identify a cluster into the schema "staging".
func (db *database) copySchema() postgres.Config {
	db.t.Helper()
	cfg := postgres.Config{Schema: "staging"}
	sql, err := cfg.SQL()
	if err != nil {
		db.t.Fatal(err)
	}
	db.exec(sql)
	for _, table := range []string{"migrations", "cluster", "shards", "commits", "join_secret"} {
		db.exec(fmt.Sprintf(`INSERT INTO staging.%[1]s SELECT * FROM pando.%[1]s ON CONFLICT DO NOTHING`, table))
	}
	return cfg
}

// writeShards creates an account with the given name in each shard.
func (c *cluster) writeShards(through *node, name string) {
	c.Helper()
	for shard := range shards {
		c.eventually(func() error { return errOf(add.Call(c.Context(), through, idIn(shard, name), 1, entity.Key(name))) })
	}
}

// holds returns an error unless a schema has that many of the accounts of writeShards.
func (db *database) holds(schema, name string, count int) error {
	return db.differs(fmt.Sprintf(`SELECT count(*) FROM %s.entities WHERE id LIKE '%%}%s'`, schema, name), fmt.Sprint(count))
}

// awaitRefused waits until a node gives the wanted reason for being unready, and checks that its calls fail.
func (c *cluster) awaitRefused(n *node, want string) {
	c.Helper()
	c.eventually(func() error { return lacks(n.Healthy(), want) })
	c.concurrently(shards, func(shard int) error {
		return differs("a call has succeeded", errOf(add.Call(c.briefly(), n, idIn(shard, "refused"), 1)) == nil, false)
	})
}

func TestSystemCopyOfDatabaseFormsItsOwnCluster(t *testing.T) {
	longtest.Only(t)
	t.Parallel()
	for name, copyOf := range map[string]func(*testing.T, *pgtest.Pair) (url string){
		"dump": func(t *testing.T, pair *pgtest.Pair) string {
			url := postgrestest.Database(t)
			pair.Primary.Dump(t, url)
			return url
		},
		"template clone": func(t *testing.T, pair *pgtest.Pair) string { // a template must have no connections
			s := pair.Primary
			urlOf := func(name string) string { return strings.Replace(s.URL(), "/postgres?", "/"+name+"?", 1) }
			s.Query(t, `CREATE DATABASE nightly`)
			s.Dump(t, urlOf("nightly"))
			s.Query(t, `CREATE DATABASE staging TEMPLATE nightly`)
			return urlOf("staging")
		},
		"promoted base backup": func(t *testing.T, pair *pgtest.Pair) string {
			pair.CatchUp()
			pair.Standby.Query(t, `SELECT pg_promote(false)`)
			pair.Standby.Await(t, `NOT pg_is_in_recovery()`)
			return pair.Standby.URL()
		},
	} {
		t.Run(name, func(t *testing.T) {
			pair := pgtest.StartPair(t, pgtest.Asynchronous)
			original, p := connect(t, pair.Primary.URL()), newPods(t, pair.Primary.URL())
			p.cfg.Cluster.Services = inMemoryKind()
			production := p.create(2)
			p.serve("started", production...)

			p.url = copyOf(t, pair)
			copied, staging := connect(t, p.url), p.create(1)[0]
			p.writeShards(production[0], "early")
			p.eventually(staging.Healthy)
			p.writeShards(production[1], "production")
			p.writeShards(staging, "staging")
			p.must(errors.Join(
				original.holds("pando", "early", shards), original.holds("pando", "production", shards), original.holds("pando", "staging", 0),
				copied.holds("pando", "early", 0), copied.holds("pando", "production", 0), copied.holds("pando", "staging", shards),
			))
			p.serve("beside the copy", production...)
		})
	}
}

// A subscriber sees the renewals of the lease and all other writes of production.
func TestSystemNodeOnSubscriberWaitsForSwitchover(t *testing.T) {
	longtest.Only(t)
	t.Parallel()
	publisher, subscriber := pgtest.Start(t, "wal_level=logical"), pgtest.Start(t)
	original, copied := connect(t, publisher.URL()), connect(t, subscriber.URL())
	p := newSteadyPods(t, publisher.URL())
	blue := p.create(2)
	p.serve("started", blue...)
	publisher.Dump(t, subscriber.URL(), "--schema-only")
	original.exec(`CREATE PUBLICATION everything FOR ALL TABLES`)
	subscriber.Set(t, "wal_retrieve_retry_interval", "100ms")
	copied.exec(`CREATE SUBSCRIPTION everything CONNECTION '` + publisher.URL() + `' PUBLICATION everything`)
	subscriber.Await(t, `NOT EXISTS (SELECT FROM pg_subscription_rel WHERE srsubstate <> 'r')`)

	p.url = subscriber.URL()
	green := p.create(1)[0]
	p.awaitRefused(green, otherDatabase)
	p.serve("beside the subscriber", blue...)
	p.writeShards(blue[0], "blue")
	p.must(errors.Join(original.holds("pando", "blue", shards), original.holds("pando", "refused", 0), copied.holds("pando", "refused", 0)))

	p.must(errors.Join(blue[0].Close(), blue[1].Close()))
	p.serve("switched over", green)
	p.writeShards(green, "green")
	p.must(errors.Join(copied.holds("pando", "blue", shards), copied.holds("pando", "green", shards), original.holds("pando", "green", 0)))
}

func TestSystemSeedsRefuseNodeOnCopiedSchema(t *testing.T) {
	t.Parallel()
	c, db := newCluster(t), newDatabase(t)
	first := c.start(small.New(db.Pool))
	wrong, err := c.launch(db.copySchema().New(db.Pool))
	c.must(err)
	c.awaitRefused(wrong, otherDatabase)
	c.writeShards(first, "production")
	c.must(errors.Join(
		differs("members", len(first.View().Members), 1), db.holds("pando", "production", shards),
		db.holds("pando", "refused", 0), db.differs(`SELECT count(*) FROM staging.entities`, "0"),
	))
}

func TestSystemRollingChangeOfURL(t *testing.T) {
	longtest.Only(t)
	t.Parallel()
	server, copied := pgtest.Start(t), newDatabase(t)
	c, db := newCluster(t), connect(t, server.URL())
	first, second := c.start(small.New(db.Pool)), c.start(small.New(db.Pool))
	server.Dump(t, copied.url)

	c.leave(first)
	wrong, err := c.launch(small.New(copied.Pool))
	c.must(err)
	c.awaitRefused(wrong, otherDatabase)

	samePool, _ := db.proxied()
	right := c.start(small.New(samePool))
	c.leave(second)
	c.writeShards(right, "production")
	c.must(errors.Join(db.holds("pando", "production", shards), copied.differs(`SELECT count(*) FROM pando.entities`, "0")))
}

// A seed without the backend cannot check the nodes that it admits.
func TestSystemMemberOnCopyGetsNoShards(t *testing.T) {
	longtest.OrRace(t)
	t.Parallel()
	c, db := newCluster(t), newDatabase(t)
	c.start(nil)
	first := c.start(small.New(db.Pool))
	c.nodes = c.nodes[:1]
	wrong, err := c.launch(db.copySchema().New(db.Pool))
	c.must(err)
	c.awaitRefused(wrong, otherDatabase)

	second := c.start(small.New(db.Pool))
	c.leave(first) // the node on the copy is now the oldest with the backend
	c.writeShards(second, "production")
	c.awaitRefused(wrong, otherDatabase)
	c.must(errors.Join(db.holds("pando", "production", shards), db.holds("pando", "refused", 0), db.differs(`SELECT count(*) FROM staging.entities`, "0")))
}

func TestSystemReusedAddressDoesNotLeadToOtherCluster(t *testing.T) {
	longtest.Only(t)
	t.Parallel()
	db := newDatabase(t)
	p := newSteadyPods(t, db.url)
	production := p.create(1)[0]
	p.serve("started", production)
	p.cfg.Backend = db.copySchema()
	db.exec(`UPDATE staging.cluster SET holder = '', tenure = 0`)
	staging := p.create(1)[0]
	p.eventually(staging.Healthy)

	db.exec(`UPDATE staging.shards SET address = $1`, production.System().Address())
	next := p.create(1)[0]
	p.awaitRefused(next, otherDatabase)
	p.serve("beside staging", production)
	db.exec(`UPDATE staging.shards SET address = $1 WHERE shard = 0`, staging.System().Address())
	p.eventually(func() error { return formOneCluster([]*node{staging, next}) })
	p.writeShards(next, "staging")
	p.must(errors.Join(db.holds("staging", "staging", shards), db.holds("pando", "staging", 0)))
}

func TestSystemOutageDelaysOnlyNewMembers(t *testing.T) {
	longtest.Only(t)
	t.Parallel()
	c, db := newCluster(t), newDatabase(t)
	pool, proxy := db.proxied()
	seed, second := c.start(small.New(pool)), c.start(small.New(pool))
	c.nodes = c.nodes[:1]
	third := c.start(small.New(pool)) // it does not contact the second node
	c.leave(seed)
	proxy.Block()

	before := third.Self().Node
	between([]*node{second}, []*node{third}, c.network.Cut)
	c.eventually(func() error { return differs("members", len(second.View().Members), 1) })
	between([]*node{second}, []*node{third}, c.network.Heal)
	c.eventually(func() error { return differs("rejoined", third.Self().Node != before && third.MayAct(), true) })

	late, err := c.launch(small.New(db.Pool))
	c.must(err)
	c.awaitRefused(late, "cannot reach its database")
	proxy.Unblock()
	c.eventually(func() error { return formOneCluster([]*node{second, third, late}) })
}
