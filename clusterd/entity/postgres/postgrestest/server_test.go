package postgrestest

import (
	"context"
	"slices"
	"testing"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgxpool"

	"github.com/pando-go/pando/clusterd/internal/testsupport/longtest"
	"github.com/pando-go/pando/clusterd/internal/testsupport/pgtest"
)

func TestSystemOnlyDeliveredCommitSurvivesCrash(t *testing.T) {
	longtest.Only(t)
	server, ctx := Start(t), context.Background()
	connect := func(url string) *pgxpool.Pool {
		pool, err := pgxpool.New(ctx, url)
		if err != nil {
			t.Fatal(err)
		}
		t.Cleanup(pool.Close)
		return pool
	}
	if _, err := pgtest.Execute(server.URL(), "CREATE TABLE numbers (n int)"); err != nil {
		t.Fatal(err)
	}
	proxy := pgtest.NewProxy(t, server.URL())
	pool := connect(proxy.URL())
	for n, fault := range []func(*pgtest.Commit){(*pgtest.Commit).Disconnect, (*pgtest.Commit).Deliver} {
		proxy.CutCommit("numbers", fault)
		err := pgx.BeginFunc(ctx, pool, func(tx pgx.Tx) error {
			_, err := tx.Exec(ctx, "INSERT INTO numbers VALUES ($1)", n)
			return err
		})
		if err == nil {
			t.Errorf("commit %d was acknowledged", n)
		}
	}
	proxy.Block()
	if pool.Ping(ctx) == nil {
		t.Error("a blocked proxy forwarded a ping")
	}
	server.Restart(t)
	var got []int
	err := connect(pgtest.PgBouncer(t, server.URL())).QueryRow(ctx, "SELECT array_agg(n) FROM numbers").Scan(&got)
	if err != nil || !slices.Equal(got, []int{1}) {
		t.Errorf("rows = %v, %v, want [1]", got, err)
	}
}
