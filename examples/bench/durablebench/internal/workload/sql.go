package workload

import (
	"cmp"
	"context"
	"fmt"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgxpool"
)

const changeSQL = "INSERT INTO counters VALUES ($1, $2) ON CONFLICT (id) DO UPDATE SET n = counters.n + $2 RETURNING n"

// database holds the counters of DBOS and River.
type database struct{ pool *pgxpool.Pool }

func openDatabase(ctx context.Context, c Config) (database, error) {
	pool, err := pgxpool.New(ctx, fmt.Sprint(c.Database, "&pool_max_conns=", cmp.Or(c.Connections, 20)))
	if err == nil {
		_, err = pool.Exec(ctx, "CREATE TABLE counters (id text PRIMARY KEY, n bigint NOT NULL) WITH (fillfactor = 80)")
	}
	return database{pool}, err
}

func (d database) counters(ctx context.Context) (map[string]int64, error) {
	all, id, n := map[string]int64{}, "", int64(0)
	rows, _ := d.pool.Query(ctx, "SELECT id, n FROM counters") // ForEachRow reports the error
	_, err := pgx.ForEachRow(rows, []any{&id, &n}, func() error {
		all[id] = n
		return nil
	})
	return all, err
}
