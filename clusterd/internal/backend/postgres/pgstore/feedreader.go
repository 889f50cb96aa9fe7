package pgstore

import (
	"context"
	"fmt"
	"math"

	"github.com/pando-go/pando/clusterd/internal/entities/durablepb"
	"github.com/pando-go/pando/clusterd/internal/entities/shardstate"
	"github.com/pando-go/pando/clusterd/internal/entities/typed"
)

// feedReader implements [shardstate.FeedReader].
type feedReader struct {
	db    *DB
	shard int
}

// pageSQL returns a query for one more of the ordered rows than fits into a page. version is NULL unless
// a row holds a state.
func pageSQL(rows, order string) string {
	return fmt.Sprintf(`SELECT number, kind, id, name, time, json_text IS NOT NULL, %[3]s FROM (
			SELECT *, row_number() OVER w AS n, sum(coalesce(octet_length(json_text), octet_length(bytes), 0)) OVER w AS before
			FROM (%[1]s ORDER BY %[2]s LIMIT %[4]d) found WINDOW w AS (ORDER BY %[2]s ROWS BETWEEN UNBOUNDED PRECEDING AND 1 PRECEDING)) page
		WHERE n <= 2 OR before <= %[5]d ORDER BY n`, rows, order, stateColumns, shardstate.FeedPageEntries+1, shardstate.FeedPageBytes)
}

// historyRows selects the events of the kind $1 that are not erased. id is an expression for their entity.
func historyRows(id string) string {
	return `SELECT number, kind, id, name, time, NULL::int AS version, json_text, bytes FROM pando.history h
		WHERE kind = $1 AND number > (SELECT coalesce(max(number), 0) FROM pando.erasures WHERE kind = $1 AND id = ` + id + `) AND `
}

var (
	entriesSQL = pageSQL(`SELECT number, kind, id, name, time, version, json_text, coalesce(bytes, data) AS bytes FROM pando.feed f
		LEFT JOIN LATERAL (SELECT version, json_text, bytes FROM pando.entities WHERE f.name = '' AND kind = f.kind AND id = f.id OFFSET 0) e ON true
		WHERE shard = $1 AND number > $2 AND number <= $3`, "number")
	oldestFirstSQL = pageSQL(historyRows("$2")+`id = $2 AND number > $3`, "number")
	newestFirstSQL = pageSQL(historyRows("$2")+`id = $2 AND number <= $3`, "number DESC")
	historiesSQL   = pageSQL(historyRows("h.id")+`shard >= 0 AND shard = $2 AND (id, number) > ($3, $4) AND number <= $5`, "id, number")
)

func (r feedReader) Entries(ctx context.Context, after, upTo uint64) (shardstate.FeedPage, error) {
	return r.page(ctx, entriesSQL, r.shard, bigint(after), bigint(upTo))
}

func (r feedReader) History(ctx context.Context, id string, request *durablepb.HistoryRequest) (shardstate.FeedPage, error) {
	if request.NewestFirst {
		return r.page(ctx, newestFirstSQL, typed.DeclaredName(request.Kind), id, bigint(request.After-1)) // 0 wraps around
	}
	return r.page(ctx, oldestFirstSQL, typed.DeclaredName(request.Kind), id, bigint(request.After))
}

func (r feedReader) Histories(ctx context.Context, kind string, after *durablepb.Backfill, upTo uint64) (shardstate.FeedPage, error) {
	return r.page(ctx, historiesSQL, typed.DeclaredName(kind), r.shard, after.Id, bigint(after.Number), bigint(upTo))
}

func (r feedReader) States(ctx context.Context, kind, afterID string) (page shardstate.FeedPage, _ error) {
	found, err := r.db.List(ctx, r.shard, kind, afterID)
	if err != nil {
		return page, err
	}
	for _, e := range found.Entities {
		if !page.Add(&durablepb.FeedEntry{Kind: kind, Id: e.Id, Data: e.State}) {
			return page, nil
		}
	}
	page.More = found.More
	return page, nil
}

func bigint(n uint64) int64 { return int64(min(n, math.MaxInt64)) }

func (r feedReader) page(ctx context.Context, sql string, args ...any) (page shardstate.FeedPage, _ error) {
	var e durablepb.FeedEntry
	var version *int
	tx := r.db.beginRead()
	tx.queue(sql, args...).each([]any{&e.Number, &e.Kind, &e.Id, &e.Name, &e.Time, &e.Json, &version, &e.Data}, func() {
		if version != nil {
			e.Data = joinState(*version, e.Data)
		}
		page.Add(&durablepb.FeedEntry{Number: e.Number, Kind: storedKind(e.Kind), Id: e.Id, Name: e.Name, Time: e.Time, Json: e.Json, Data: e.Data}) // a full page stays full
	})
	if err := tx.run(ctx); err != nil {
		return shardstate.FeedPage{}, err
	}
	return page, nil
}
