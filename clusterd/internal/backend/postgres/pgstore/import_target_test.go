package pgstore

import (
	"context"
	"errors"
	"strings"
	"testing"
	"time"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgxpool"

	"github.com/pando-go/pando/clusterd/entity/postgres/postgrestest"
)

func TestSystemImportReplacesOnlyStoppedSchemaWithoutData(t *testing.T) {
	f, ctx := newFixture(t), t.Context()
	refused := func(cfg Config, want string) {
		t.Helper()
		im, err := BeginImport(ctx, f.pool, cfg)
		if err == nil {
			im.Close()
		}
		if err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("got %v, want an error with %q", err, want)
		}
	}
	refused(Config{}, "in use")
	if err := f.db.Release(ctx, f.holder.Tenure, 1); err != nil {
		t.Fatal(err)
	}
	refused(Config{Cluster: "other"}, "belongs to the cluster")
	for table, row := range map[string]string{
		"entities":         `'k', 'a', 0, 1`,
		"timers":           `'k', 'a', false, 't', 0, 0, 0, 0, 'm'`,
		"outbox":           `0, 1, '', 'parked', 'm', 0`,
		"idempotency_keys": `'k', 'a', 'key', 0, 'm', 0`,
		"feed":             `0, 1, 'k', 'a', 'e', 0`,
		"history":          `'k', 'a', 1, 0, 'e', 0`,
		"maps":             `'k', 'a', 'm', 'id', 1, 1, false, ''`,
	} {
		must(f.pool.Exec(ctx, `INSERT INTO pando.`+table+` VALUES (`+row+`)`))
		refused(Config{}, table+" has rows")
		must(f.pool.Exec(ctx, `DELETE FROM pando.`+table))
	}

	secret := must(f.db.JoinSecret(ctx, strings.Repeat("x", 32)))
	for _, shards := range []int{1, 4} { // the second import finds a schema that is registered but has never served
		im, err := BeginImport(ctx, f.pool, Config{Shards: shards})
		if err != nil {
			t.Fatal(err)
		}
		err = im.Commit(ctx)
		im.Close()
		if got := must(Open(ctx, f.pool, Config{})).Shards; err != nil || got != shards {
			t.Fatalf("got %d shards, %v; want %d", got, err, shards)
		}
	}
	f.want("the join secret", must(f.db.JoinSecret(ctx, strings.Repeat("y", 32))), secret)
	if _, err := f.db.Renew(ctx, new(Chain), "a", 1, -1); !errors.Is(err, errReplaced) {
		t.Errorf("a node from before the import: got %v, want %v", err, errReplaced)
	}
}

func TestSystemImportOutlastsTheTimeoutsOfTheServer(t *testing.T) {
	ctx, cfg := t.Context(), must(pgxpool.ParseConfig(postgrestest.Database(t)))
	cfg.AfterConnect = func(ctx context.Context, conn *pgx.Conn) error { // transaction_timeout exists since PostgreSQL 17
		_, err := conn.Exec(ctx, `SELECT set_config(name, '500', false) FROM pg_settings
			WHERE name IN ('statement_timeout', 'idle_in_transaction_session_timeout', 'transaction_timeout')`)
		return err
	}
	pool := must(pgxpool.NewWithConfig(ctx, cfg))
	defer pool.Close()
	im := must(BeginImport(ctx, pool, Config{Shards: 1}))
	defer im.Close()
	time.Sleep(time.Second)
	if err := im.Commit(ctx); err != nil {
		t.Error(err)
	}
}
