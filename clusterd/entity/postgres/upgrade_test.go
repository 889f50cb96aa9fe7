package postgres_test

import (
	"context"
	"sync"
	"testing"
	"time"

	"github.com/pando-go/pando/clusterd/entity"
	"github.com/pando-go/pando/clusterd/entity/postgres"
	"github.com/pando-go/pando/clusterd/internal/testsupport/longtest"
)

// downgrade leaves version 1 of the schema.
const downgrade = `DROP TABLE pando.join_secret, pando.bookkeeping, pando.maps, pando.items, pando.dropped_maps; DELETE FROM pando.migrations WHERE version > 1`

// versionDiffers returns an error unless the schema has this version, and whether it is migrated.
func (db *database) versionDiffers(want string) error {
	return db.differs(`SELECT max(version) || ' ' || (to_regclass('pando.dropped_maps') IS NOT NULL) FROM pando.migrations`, want)
}

func TestSystemNodeMigratesSchemaOfStoppedCluster(t *testing.T) {
	longtest.OrRace(t)
	t.Parallel()
	for name, stop := range map[string]func(*cluster, *node){"left": (*cluster).leave, "crashed": func(_ *cluster, n *node) { n.kill() }} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			c, db := newCluster(t), newDatabase(t)
			backend := small.WithLease(2 * time.Second).New(db.Pool)
			c.protocol = 4
			old := c.start(backend)
			c.add("ada", 5, 5)
			stop(c, old)
			c.protocol = 0
			db.exec(downgrade)
			c.start(backend)
			c.must(db.versionDiffers("2 true"))
			c.add("ada", 1, 6)
		})
	}
}

func TestSystemNodeRefusesSchemaOfRunningUnfinalizedCluster(t *testing.T) {
	longtest.OrRace(t)
	t.Parallel()
	c, db := newCluster(t), newDatabase(t)
	c.leave(c.start(small.New(db.Pool)))
	db.exec(downgrade + `; UPDATE pando.cluster SET holder = 'old/0', tenure = 1`)
	var renewals sync.WaitGroup
	defer renewals.Wait()
	running, stop := context.WithCancel(t.Context())
	defer stop()
	renewals.Go(func() {
		for ; running.Err() == nil; time.Sleep(100 * time.Millisecond) {
			_, _ = db.Exec(running, `UPDATE pando.cluster SET counter = counter + 1`) // without renewals, the node would start
		}
	})
	cfg := postgres.NodeConfig{Pool: db.Pool}
	cfg.Cluster.Name = c.name
	for _, err := range []error{errOf(c.launch(small.New(db.Pool))), errOf(cfg.Start(t.Context(), "", c.handlers...))} {
		c.must(lacks(err, `run "pandoctl finalize" on the old cluster`))
		c.must(lacks(err, "or stop all nodes and start all of them with this release"))
	}
	c.must(db.versionDiffers("1 false"))
}

func TestSystemNodeRestoresLostMigration(t *testing.T) {
	longtest.OrRace(t)
	t.Parallel()
	c, db := newCluster(t), newDatabase(t)
	c.start(small.WithLease(2 * time.Second).New(db.Pool))
	c.eventually(func() error { return errOf(db.Exec(t.Context(), downgrade)) }) // it can deadlock with the node's reads
	c.eventually(func() error { return db.versionDiffers("3 true") })
	c.add("ada", 1, 1)
}

func (c *cluster) wantFinalized(want uint32) {
	c.Helper()
	for _, n := range c.nodes {
		c.must(differs("the finalized version", n.Finalized(), want))
	}
}

// restartAll stops all nodes. It then starts one without a backend, which forms the cluster, and one with it.
func (c *cluster) restartAll(backend entity.Backend) {
	c.Helper()
	for len(c.nodes) > 0 {
		c.leave(c.nodes[0])
	}
	seed := c.start(nil)
	c.start(backend)
	c.leave(seed)
}

func TestSystemNewSchemaHasNewestVersion(t *testing.T) {
	longtest.OrRace(t)
	t.Parallel()
	c, db := newCluster(t), newDatabase(t)
	c.start(small.New(db.Pool))
	c.wantFinalized(5)
	c.add("ada", 1, 1)
	c.must(db.versionDiffers("3 true"))
	c.restartAll(small.New(db.Pool))
	c.wantFinalized(5)
	c.add("ada", 1, 2)
}

func TestSystemUpgradeWaitsForFinalization(t *testing.T) {
	longtest.OrRace(t)
	t.Parallel()
	c, db := newCluster(t), newDatabase(t)
	for run, speaks := range []uint32{4, 5, 4, 5} {
		c.protocol = speaks
		c.restartAll(small.New(db.Pool))
		c.add("ada", 1, run+1)
		c.wantFinalized(4)
		c.must(db.versionDiffers("2 true"))
	}
	c.must(c.nodes[0].FinalizeUpgrade(t.Context()))
	c.eventually(func() error { return db.versionDiffers("3 true") })
	c.restartAll(small.New(db.Pool))
	c.wantFinalized(5)
	c.protocol = 4
	c.must(lacks(errOf(c.launch(small.New(db.Pool))), "use a newer release"))
}
