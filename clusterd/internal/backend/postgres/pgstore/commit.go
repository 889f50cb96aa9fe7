package pgstore

import (
	"cmp"
	"context"
	"maps"
	"slices"
	"strings"
)

// Batch collects the writes of one transaction. The zero value is empty.
//
// Each kind of write is one statement with a fixed text, so a connection prepares few statements however
// the writes are combined. One statement must not change a row twice.
type Batch struct {
	fences    table
	rows      map[*write]*table
	histories []*historyWrite
}

// write is one kind of statement. Those whose names begin with "put_" run last, so that the others see
// only the rows of earlier commits. Otherwise they run in the order of their names.
type write struct {
	name    string // unique
	columns string // of its rows, after the shard
	sql     string // reads the rows of the shards whose fence holds from "r"
}

func (w *write) compare(other *write) int {
	phase := func(w *write) int {
		if strings.HasPrefix(w.name, "put_") {
			return 1
		}
		return 0
	}
	return cmp.Or(phase(w)-phase(other), strings.Compare(w.name, other.name))
}

// deleteWhere returns the SQL of a write that deletes rows "t". OFFSET 0 forces one index lookup for each
// row of "r".
func deleteWhere(table, condition string) string {
	return `DELETE FROM ` + table + ` WHERE ctid = ANY (ARRAY(
		SELECT found.ctid FROM r, LATERAL (SELECT ctid FROM ` + table + ` t WHERE ` + condition + ` OFFSET 0) found))`
}

// add adds a row to a write. The first value is the shard.
func (b *Batch) add(w *write, values ...any) {
	if b.rows == nil {
		b.rows = map[*write]*table{}
	}
	if b.rows[w] == nil {
		b.rows[w] = new(table)
	}
	b.rows[w].add(values...)
}

// Commit writes a batch that is not empty, and returns the shards whose fences held. The other shards are
// unchanged. After ErrLostCommits or ErrNewEpoch all are unchanged. After any other error only
// [DB.Resolve] knows.
func (db *DB) Commit(ctx context.Context, r *Receipt, b *Batch) (owned []int, err error) {
	var intact bool
	var epoch int64
	tx := db.begin()
	sql, args := b.fenceStatement(r)
	tx.queue(sql, args...).scan(&intact, &epoch, &owned)
	tx.queueTrims(r, b.histories)
	for _, w := range slices.SortedFunc(maps.Keys(b.rows), (*write).compare) {
		tx.queueWrite(r, w, *b.rows[w])
	}
	if err := tx.run(ctx); err != nil {
		return nil, err
	}
	db.extents.put(b.histories, owned)
	return owned, r.acknowledge(intact, epoch)
}

func (tx *transaction) queueWrite(r *Receipt, w *write, rows table) query {
	unnest, args := rows.unnest([]any{r.id})
	return tx.queue(`/* `+w.name+` */ WITH r AS (SELECT * FROM `+unnest+` r (shard, `+w.columns+`)
		WHERE shard = ANY ((SELECT shards FROM pando.commits WHERE id = $1)::int[])) `+w.sql, args...)
}

// fenceStatement inserts the receipt, which lists the shards that may write. It locks their rows instead of
// updating them, because each version of a row slows down later commits while any older snapshot is open.
func (b *Batch) fenceStatement(r *Receipt) (string, []any) {
	unnest, args := b.fences.unnest([]any{r.id, r.checks, r.chain.Epoch()})
	return chainSQL + `, receipt AS (INSERT INTO pando.commits (id, shards) SELECT $1::bigint, ARRAY(
			SELECT s.shard FROM ` + unnest + ` f (shard, token),
				LATERAL (SELECT shard FROM pando.shards WHERE shard = f.shard AND token = f.token FOR SHARE) s
			WHERE intact AND $3::bigint IN (0, epoch)) FROM chain RETURNING shards)
		SELECT * FROM chain, receipt`, args
}
