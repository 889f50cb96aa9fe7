package pgstore

import (
	"context"
	"maps"
	"slices"
	"strings"
)

// Batch collects the writes of one transaction. The zero value is empty.
//
// All writes form one statement. The server has therefore received all data before it takes a lock, and
// a node that stalls while sending blocks nobody. One statement must not change a row twice.
type Batch struct {
	fences table
	rows   map[*write]*table
}

// write is one part of the statement.
type write struct {
	name    string // unique
	columns string // of its rows, after the shard
	sql     string // reads the rows of the shards whose fence holds from "r"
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
// unchanged. After ErrLostCommits all are unchanged. After any other error only [DB.Resolve] knows.
func (db *DB) Commit(ctx context.Context, r *Receipt, b *Batch) (owned []int, err error) {
	var intact bool
	sql, args := b.statement(r)
	tx := db.begin()
	tx.queue(sql, args...).scan(&intact, &owned)
	if err := tx.run(ctx); err != nil {
		return nil, err
	}
	return owned, r.acknowledge(intact)
}

// statement locks the shards' rows instead of updating them, because each version of a row slows down
// later commits for as long as any older snapshot is open.
func (b *Batch) statement(r *Receipt) (string, []any) {
	unnest, args := b.fences.unnest([]any{r.id, r.checks})
	sql := []string{intactSQL, `, owned AS MATERIALIZED (SELECT ARRAY(SELECT s.shard FROM intact, `, unnest, ` f (shard, token),
		LATERAL (SELECT shard FROM pando.shards WHERE shard = f.shard AND token = f.token FOR SHARE) s) AS shards)`}
	for _, w := range slices.SortedFunc(maps.Keys(b.rows), func(a, b *write) int { return strings.Compare(a.name, b.name) }) {
		unnest, args = b.rows[w].unnest(args)
		sql = append(sql, ",\n", w.name, ` AS (WITH r AS (SELECT * FROM `, unnest, ` r (shard, `, w.columns,
			`) WHERE shard = ANY ((SELECT shards FROM owned)::int[])) `, w.sql, `)`)
	}
	sql = append(sql, "\nINSERT INTO pando.commits (id, shards) SELECT $1::bigint, shards FROM owned RETURNING EXISTS (SELECT FROM intact), shards")
	return strings.Join(sql, ""), args
}
