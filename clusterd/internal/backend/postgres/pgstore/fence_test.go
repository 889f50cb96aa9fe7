package pgstore

import (
	"context"
	"errors"
	"fmt"
	"os"
	"strings"
	"sync"
	"testing"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgxpool"

	"github.com/pando-go/pando/clusterd/entity/postgres/postgrestest"
	"github.com/pando-go/pando/clusterd/internal/entities/durablepb"
	"github.com/pando-go/pando/clusterd/internal/entities/shardstate"
	"github.com/pando-go/pando/clusterd/internal/entities/typed"
	"github.com/pando-go/pando/clusterd/slots"
)

func TestMain(m *testing.M) { os.Exit(postgrestest.Run(m)) }

// fixture is a schema whose two shards the cluster "a" has claimed.
type fixture struct {
	*testing.T
	pool   *pgxpool.Pool
	db     *DB
	chain  *Chain
	holder Holder
	rows   []ShardRow
}

func must[T any](v T, err error) T {
	if err != nil {
		panic(err)
	}
	return v
}

func newPool(t *testing.T) *pgxpool.Pool {
	pool := must(pgxpool.New(t.Context(), postgrestest.Database(t)))
	t.Cleanup(pool.Close)
	return pool
}

func newFixture(t *testing.T) *fixture {
	pool := newPool(t)
	f := &fixture{T: t, pool: pool, db: must(Open(t.Context(), pool, Config{Shards: 2})), chain: new(Chain)}
	f.holder = f.renew("a", 1, -1)
	f.rows = append(f.claim(f.read(0)), f.claim(f.read(1))...)
	return f
}

func (f *fixture) renew(identity string, joined uint64, abandoned int64) Holder {
	return must(f.db.Renew(f.Context(), f.chain, identity, joined, abandoned))
}

func (f *fixture) read(shard int) ShardRow {
	row := must(f.db.ReadShards(f.Context(), []int{shard}))[0]
	row.Tenure = f.holder.Tenure
	return row
}

func (f *fixture) claim(row ShardRow) []ShardRow {
	return must(f.db.Claim(f.Context(), f.chain, []ShardRow{row}))
}

// want compares the printed form of a value.
func (f *fixture) want(what string, got any, want string) {
	f.Helper()
	if fmt.Sprint(got) != want {
		f.Errorf("%s: got %v, want %s", what, got, want)
	}
}

func (f *fixture) query(sql string) string {
	return must(pgx.CollectOneRow(must(f.pool.Query(f.Context(), "SELECT ("+sql+")::text")), pgx.RowTo[string]))
}

func (f *fixture) wantRows(count string, tables ...string) {
	f.Helper()
	for _, table := range tables {
		f.want("rows of "+table, f.query("SELECT count(*) FROM pando."+table), count)
	}
}

var dataTables = []string{"entities", "timers", "outbox", "received", "calls", "idempotency_keys", "marks"}

// fullCommand writes one row to each of dataTables.
func fullCommand(shard int) *durablepb.Command {
	kind, id := storedKind("k"), typed.ShardEntity(shard, 2)
	return &durablepb.Command{
		Run: 1, Seq: 1,
		Changes: []*durablepb.Change{{
			Kind: kind, Id: id, Replace: true, State: joinState(1, []byte("{}")),
			Timers: []*durablepb.Timer{{Name: shardstate.TaskPrefix + "t", Seq: 1, Type: "m"}},
			Sends:  []*durablepb.Send{{Number: 7, Kind: kind, Id: id, Type: "m"}},
			Taken:  &durablepb.Taken{Number: 5, Low: 5},
		}},
		Ledger: &durablepb.LedgerChange{Time: 1, Receipts: []*durablepb.Receipt{
			{Session: 1, Expiry: 10, Key: "key", KeyExpiry: 10, Target: &durablepb.Target{Kind: kind, Id: id}},
		}},
	}
}

func fullBatch(rows ...ShardRow) *Batch {
	b := new(Batch)
	for _, r := range rows {
		b.Add(r.Fence, shardstate.New(0, slots.Count), []*durablepb.Command{fullCommand(r.Shard)})
	}
	return b
}

func TestSystemConcurrentOpensMigrateOnce(t *testing.T) {
	pool, ids := newPool(t), [4]int64{}
	var all sync.WaitGroup
	for i := range ids {
		all.Go(func() { ids[i] = must(Open(t.Context(), pool, Config{})).ID })
	}
	if all.Wait(); ids != [4]int64{ids[0], ids[0], ids[0], ids[0]} {
		t.Errorf("got the ids %v, want one", ids)
	}
}

func TestSystemFencedShardWritesNothingAndFailsNoOther(t *testing.T) {
	f := newFixture(t)
	f.claim(f.read(0))
	const rowVersions = "SELECT array_agg(ctid) FROM pando.shards"
	before := f.query(rowVersions)
	f.want("owned shards", must(f.db.Commit(t.Context(), f.chain.Next(), fullBatch(f.rows...))), "[1]")
	f.wantRows("1", dataTables...)
	f.want("versions of the shards' rows", f.query(rowVersions), before)
}

func TestSystemDeposedOwnerCannotTakeShardBack(t *testing.T) {
	f := newFixture(t)
	delayed := f.read(0)
	successor := f.claim(f.read(0))[0]
	f.want("delayed claim", f.claim(delayed), "[]")
	_, err := f.db.Resolve(t.Context(), f.chain.Next(), f.rows[0].Fence, NewToken())
	f.want("resolving", err, ErrFenced.Error())
	f.want("token", f.read(0).Token, fmt.Sprint(successor.Token))
}

func TestSystemReissuedRunDoesNotMatch(t *testing.T) {
	f := newFixture(t)
	must(f.pool.Exec(t.Context(), "UPDATE pando.shards SET token = 0")) // a failover has lost the claim
	f.want("run", f.claim(f.read(0))[0].Run, fmt.Sprint(f.rows[0].Run))
	f.want("owned shards", must(f.db.Commit(t.Context(), f.chain.Next(), fullBatch(f.rows[0]))), "[]")
}

func TestSystemTakeoverAndResolveWaitForOpenCommit(t *testing.T) {
	f := newFixture(t)
	receipt, tx, token := f.chain.Next(), must(f.pool.Begin(t.Context())), NewToken()
	defer tx.Rollback(context.Background())
	sql, args := fullBatch(f.rows[0]).fenceStatement(receipt)
	must(tx.Exec(t.Context(), sql, args...))
	f.want("claim", f.claim(f.read(0)), "[]")
	_, err := f.db.Resolve(t.Context(), receipt, f.rows[0].Fence, token)
	f.want("resolving has waited", strings.Contains(fmt.Sprint(err), "holds a lock"), "true")
	f.want("commit", tx.Commit(t.Context()), "<nil>")
	f.want("committed", must(f.db.Resolve(t.Context(), receipt, f.rows[0].Fence, token)), "true")
}

func TestSystemRepeatedResolveKnowsWhichShardsCommitted(t *testing.T) {
	f := newFixture(t)
	receipt, token := f.chain.Next(), NewToken()
	committed := func(shard int) bool { return must(f.db.Resolve(t.Context(), receipt, f.rows[shard].Fence, token)) }
	f.want("before the commit arrives", committed(0), "false")
	must(f.db.Commit(t.Context(), receipt, fullBatch(f.rows...)))
	f.want("afterwards", []bool{committed(0), committed(1)}, "[false true]")
}

func TestSystemNothingCommitsOnLostCommit(t *testing.T) {
	f := newFixture(t)
	must(f.pool.Exec(t.Context(), "DELETE FROM pando.commits WHERE id = $1", f.chain.lastID))
	_, err := f.db.Commit(t.Context(), f.chain.Next(), fullBatch(f.rows...))
	f.want("lost commits", errors.Is(err, ErrLostCommits), "true")
	f.wantRows("0", dataTables...)
}

func TestSystemOneClusterHoldsSchema(t *testing.T) {
	f := newFixture(t)
	watched := f.renew("b", 1, -1)
	latest := f.renew("a", 2, -1)
	f.want("holder after its counter has moved", f.renew("b", 1, watched.Counter).Identity, "a")
	f.want("release", f.db.Release(t.Context(), latest.Tenure, 1), "<nil>")
	f.want("holder after a release that missed a node", f.renew("b", 1, -1).Identity, "a")
	f.want("holder after its counter stood still", f.renew("b", 1, latest.Counter).Identity, "b")
	f.want("claim of the former holder", f.claim(f.read(0)), "[]")
}

func TestSystemVacancyYieldsToHosts(t *testing.T) {
	f := newFixture(t)
	vacate := func(identity string, hostless uint64, abandoned int64) Holder {
		return must(f.db.RenewVacancy(t.Context(), Vacancy{identity, identity + ":1", hostless, abandoned}))
	}
	held := fmt.Sprint(f.renew("a", 3, -1))
	f.want("row while the view has hosts", vacate("a", 0, -1), held)
	f.want("row after a view that missed a host", vacate("a", 2, -1), held)
	f.want("row after a view of another cluster", vacate("b", 4, -1), held)

	vacant := vacate("a", 4, -1)
	f.want("cluster of the vacant row", fmt.Sprint(vacant.Vacant(), " ", vacant.Cluster("a")), "true a")
	f.want("row after a request of another cluster", vacate("b", 4, -1), fmt.Sprint(vacant))
	f.want("cluster after the counter stood still", vacate("b", 4, vacant.Counter).Cluster("b"), "b")
	_, contacts, err := f.db.ReadHolder(t.Context(), 2)
	f.want("contact points", must(contacts, err), "[b:1]")
	f.want("holder after a renewal by any host", f.renew("c", 1, -1).Identity, "c")
}

func TestSystemCountersOutliveTheirRows(t *testing.T) {
	f := newFixture(t)
	load := func() *shardstate.State { return must(f.db.LoadShards(t.Context(), f.chain.Epoch(), []int{0}))[0] }
	state, first := load(), fullCommand(0)
	commit := func(cmd *durablepb.Command) {
		var b Batch
		b.Add(f.rows[0].Fence, state, []*durablepb.Command{cmd})
		must(f.db.Commit(t.Context(), f.chain.Next(), &b))
		state.Commit(cmd)
	}
	commit(first)
	f.want("tasks", load().Usage().Tasks, "1")
	kind, id := first.Changes[0].Kind, first.Changes[0].Id
	commit(&durablepb.Command{
		Run: 1, Seq: 2, Changes: []*durablepb.Change{{Kind: kind, Id: id, Delete: true, Taken: &durablepb.Taken{Number: 9, Low: 8}}},
		Confirmed: []*durablepb.Confirmed{{Kind: kind, Id: id, Number: 7}}, Ledger: &durablepb.LedgerChange{Time: 20, Forget: 20},
	})
	must(f.pool.Exec(t.Context(), "UPDATE pando.commits SET created = created - interval '1h' WHERE id <> $1", f.chain.lastID))
	must(f.db.Sweep(t.Context()))
	f.wantRows("0", "entities", "timers", "outbox", "calls", "idempotency_keys")
	f.wantRows("1", "received", "commits")
	state = load()
	f.want("the send's number stays used", state.LastSent() >= 7, "true")
	f.want("floor", state.Ledger().Floor, "20")
	f.want("taken", []uint64{state.LastTaken(0, shardstate.Key{Kind: kind, ID: id}), state.LastTaken(0, shardstate.Key{})}, "[9 7]")
}
