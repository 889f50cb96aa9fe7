package pgstore

import (
	"fmt"
	"strings"
	"testing"

	"github.com/jackc/pgx/v5"

	"github.com/pando-go/pando/clusterd/internal/backend/postgres/connpool"
	"github.com/pando-go/pando/clusterd/internal/entities/durablepb"
	"github.com/pando-go/pando/clusterd/internal/testsupport/longtest"
)

// addTenants adds entities, of which each tenant has 20. Each has rows in only one table.
func (f *fixture) addTenants(from, to int) {
	ids := fmt.Sprintf(` FROM generate_series(%d, %d) i, concat(i / 20, '/', i %% 20) id`, from, to-1)
	const several = `, generate_series(1, CASE i / 20 WHEN 7 THEN 200 ELSE 1 END) n`
	must(f.pool.Exec(f.Context(), `
		INSERT INTO pando.entities (kind, id, shard, version) SELECT 'k', id, i % 3 % 2, 1`+ids+` WHERE i % 4 = 0;
		INSERT INTO pando.timers SELECT 'k', id, false, n, 1, 1, 1, 1, 'm'`+ids+several+` WHERE i % 4 = 1;
		INSERT INTO pando.history SELECT 'k', id, n, 1, 'e', 1`+ids+several+` WHERE i % 4 = 2;
		INSERT INTO pando.maps SELECT 'k', id, n, '', 1, 1, false, ''`+ids+several+` WHERE i % 4 = 3`))
}

// rowsRead returns the rows and index entries that the server visits to list 20 IDs.
func (f *fixture) rowsRead(prefix string) int {
	ctx := f.Context()
	tx := must(f.pool.Begin(ctx))
	defer tx.Rollback(ctx)
	must(tx.Exec(ctx, "SELECT "+connpool.PlannerSettings))
	count := func() int {
		const sql = `SELECT sum(pg_stat_get_xact_tuples_returned(oid))::int FROM pg_class WHERE relnamespace = 'pando'::regnamespace`
		return must(pgx.CollectOneRow(must(tx.Query(ctx, sql)), pgx.RowTo[int]))
	}
	before := count()
	for _, sql := range []string{stateIDsSQL, timerIDsSQL, historyIDsSQL, mapIDsSQL} {
		must(tx.Exec(ctx, sql, "k", prefix, prefix+highestID, 21))
	}
	return count() - before
}

func TestSystemIDsReadOnlyTheirPrefix(t *testing.T) {
	t.Parallel()
	f, stored := newFixture(t), 0
	for _, n := range []int{10_000, longtest.Pick(20_000, 100_000)} {
		f.addTenants(stored, n)
		stored = n
		for range 2 { // with stale and with fresh statistics
			tenant, all := f.rowsRead("7/"), f.rowsRead("")
			t.Logf("%d entities: %d rows for one tenant, %d for the first 20 of all", n, tenant, all)
			f.want("few rows are read", tenant >= 20 && tenant <= 40 && all <= 120, "true")
			must(f.pool.Exec(t.Context(), "ANALYZE pando.entities, pando.timers, pando.history, pando.maps"))
		}
	}
	list := func(prefix, after string, limit uint32) string {
		page := must(feedReader{f.db, 0, f.chain.Epoch()}.IDs(t.Context(), &durablepb.IDRange{Kind: "typed:k", Prefix: prefix, After: after, Limit: limit}))
		return fmt.Sprint(strings.Join(page.Ids, " "), " ", page.More)
	}
	f.want("a page", list("7/", "7/1", 5), "7/10 7/11 7/12 7/13 7/14 true")
	must(f.pool.Exec(t.Context(), `INSERT INTO pando.erasures VALUES ('k', '7/2', 200), ('k', '7/6', 199)`))
	f.want("during erasures", list("7/", "7/19", 7), "7/3 7/4 7/5 7/6 7/7 7/8 7/9 false")
}
