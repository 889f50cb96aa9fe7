package postgres_test

import (
	"testing"
	"time"

	"github.com/pando-go/pando/clusterd/internal/backend/postgres/pgstore"
	"github.com/pando-go/pando/clusterd/internal/testsupport/longtest"
)

func TestSystemNodeMigratesSchemaAndRestoresLostFinalization(t *testing.T) {
	longtest.OrRace(t)
	t.Parallel()
	c, db := newCluster(t), newDatabase(t)
	c.must(errOf(pgstore.Open(t.Context(), db.Pool, pgstore.Config{Cluster: c.name, Shards: shards, Protocol: 3})))
	const downgrade = `DROP TABLE pando.join_secret, pando.bookkeeping, pando.maps, pando.items, pando.dropped_maps; DELETE FROM pando.migrations WHERE version > 1`
	awaitMigrated := func(version string) {
		t.Helper()
		c.eventually(func() error {
			return db.differs(`SELECT max(version) FROM pando.migrations WHERE to_regclass('pando.dropped_maps') IS NOT NULL`, version)
		})
	}
	db.exec(downgrade)
	n := c.start(small.WithLease(2 * time.Second).New(db.Pool))
	awaitMigrated("1")
	c.must(differs("finalized protocol", n.Finalized(), 3))
	c.must(n.FinalizeUpgrade(t.Context()))
	awaitMigrated("2")
	db.exec(downgrade)
	awaitMigrated("2")
}
