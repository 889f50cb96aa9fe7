package pgstore

import (
	"fmt"
	"math/rand/v2"
	"strconv"
	"testing"

	"github.com/pando-go/pando/clusterd/internal/entities/durablepb"
	"github.com/pando-go/pando/clusterd/internal/entities/shardstate"
	"github.com/pando-go/pando/clusterd/slots"
)

// historyFixture changes the histories of shard 0, and those of a model in memory.
type historyFixture struct {
	*fixture
	model       *shardstate.State
	seq, number uint64
}

func newHistoryFixture(t *testing.T) *historyFixture {
	return &historyFixture{fixture: newFixture(t), model: shardstate.New(0, slots.Count)}
}

func (f *historyFixture) emit(id string, count int, keep int64) *durablepb.Command {
	ch := new(durablepb.FeedChange)
	for range count {
		f.number++
		ch.Entries = append(ch.Entries, &durablepb.FeedEntry{Number: f.number, Kind: storedKind("k"), Id: id, Name: "e", Keep: keep})
	}
	return &durablepb.Command{Feed: ch}
}

func (f *historyFixture) erase(id string) *durablepb.Command {
	return &durablepb.Command{Feed: &durablepb.FeedChange{Erasures: []*durablepb.Erasure{{Kind: storedKind("k"), Id: id, Number: f.number}}}}
}

func (f *historyFixture) try(commands ...*durablepb.Command) error {
	var b Batch
	b.Add(f.rows[0].Fence, f.model, commands)
	if _, err := f.db.Commit(f.Context(), f.chain.Next(), &b); err != nil {
		return err
	}
	for _, cmd := range commands {
		f.seq++
		cmd.Run, cmd.Seq = 1, f.seq
		f.model.Commit(cmd)
	}
	return nil
}

// apply commits commands, and compares the oldest page of each history with the model's.
func (f *historyFixture) apply(commands ...*durablepb.Command) {
	f.Helper()
	f.want("error", f.try(commands...), "<nil>")
	for _, id := range []string{"a", "b"} {
		numbers := func(r shardstate.FeedReader) (all []uint64) {
			for _, e := range must(r.History(f.Context(), id, &durablepb.HistoryRequest{Kind: storedKind("k")})).Entries {
				all = append(all, e.Number)
			}
			return all
		}
		f.want("history of "+id, numbers(feedReader{db: f.db}), fmt.Sprint(numbers(f.model.FeedReader())))
	}
}

// rowsToCommit returns the index entries of histories that the server visits in a commit. Triggers read its
// counters at the beginning and at the end of the transaction.
func (f *historyFixture) rowsToCommit(cmd *durablepb.Command) int {
	must(f.pool.Exec(f.Context(), `CREATE TABLE counts (n bigint);
		CREATE FUNCTION note() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN
			INSERT INTO counts SELECT sum(pg_stat_get_xact_tuples_returned(oid)) FROM pg_class WHERE relname LIKE 'history%';
			RETURN NULL; END $$;
		CREATE TRIGGER first AFTER INSERT ON pando.commits EXECUTE FUNCTION note();
		CREATE TRIGGER last AFTER INSERT ON pando.history EXECUTE FUNCTION note()`))
	f.apply(cmd)
	rows := must(strconv.Atoi(f.query(`SELECT max(n) - min(n) FROM counts`)))
	must(f.pool.Exec(f.Context(), `DROP TABLE counts; DROP FUNCTION note CASCADE`))
	return rows
}

func TestSystemEventReadsOnlyTheEventThatItDisplaces(t *testing.T) {
	t.Parallel()
	const keep = 1000
	f := newHistoryFixture(t)
	f.apply(f.emit("a", keep-1, keep))
	f.want("rows while the history grows", f.rowsToCommit(f.emit("a", 1, keep)), "0")
	f.want("rows once it is full", f.rowsToCommit(f.emit("a", 1, keep)), "1")
	f.apply(f.emit("a", 10, keep))
	f.want("rows after deletions", f.rowsToCommit(f.emit("a", 3, keep)), "3")
	f.rows = f.claim(f.read(0))
	f.want("scans after a move", f.rowsToCommit(f.emit("a", 1, keep))/keep, "1")
	f.want("rows after that", f.rowsToCommit(f.emit("a", 1, keep)), "1")
}

func TestSystemHistoriesKeepTheirLengthAcrossMovesAndFailures(t *testing.T) {
	t.Parallel()
	f, random := newHistoryFixture(t), rand.New(rand.NewPCG(1, 0))
	other := must(Open(t.Context(), f.pool, Config{Shards: 2}))
	must(f.pool.Exec(t.Context(), `ALTER TABLE pando.history ADD CHECK (id <> 'refused')`))
	command := func() *durablepb.Command {
		id := []string{"a", "b"}[random.IntN(2)]
		if random.IntN(12) == 0 {
			return f.erase(id)
		}
		return f.emit(id, 1+random.IntN(3), []int64{shardstate.KeepAll, 2, 6, 6, 6, 9}[random.IntN(6)])
	}
	for step := 0; step < 200 && !t.Failed(); step++ {
		switch random.IntN(10) {
		case 0:
			f.db, other = other, f.db
			f.rows = f.claim(f.read(0))
		case 1:
			f.want("the commit is rejected", IsRejection(f.try(command(), f.emit("refused", 1, 1))), "true")
		default:
			f.apply(command(), command())
		}
	}
}

func TestSystemErasedRowsDoNotCountTowardsAHistory(t *testing.T) {
	t.Parallel()
	f := newHistoryFixture(t)
	f.apply(f.emit("a", 10_020, 20_000))
	f.apply(f.emit("a", 1, 3))
	f.wantRows("1", "erasures")
	f.rows = f.claim(f.read(0))
	for range 4 {
		f.apply(f.emit("a", 1, 5))
	}
	f.apply(f.erase("a"), f.emit("a", 2, 3))
	f.apply(f.emit("a", 2, 3))
	must(f.db.Sweep(t.Context()))
	f.apply(f.emit("a", 1, 3))
	f.wantRows("3", "history")
}
