package pgstore

import (
	"context"
	"fmt"
	"math"
	"sync"

	"github.com/pando-go/pando/clusterd/internal/entities/batcher"
	"github.com/pando-go/pando/clusterd/internal/entities/durablepb"
	"github.com/pando-go/pando/clusterd/internal/entities/shardstate"
	"github.com/pando-go/pando/clusterd/internal/entities/typed"
)

// feedReader implements [shardstate.FeedReader].
type feedReader struct {
	db    *DB
	shard int
	epoch int64 // in which the shard was loaded; 0 if any will do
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
		LEFT JOIN LATERAL (SELECT version, json_text, bytes FROM pando.entities WHERE f.name = '' AND f.data IS NULL AND kind = f.kind AND id = f.id OFFSET 0) e ON true
		WHERE shard = $1 AND number > $2 AND number <= $3`, "number")
	oldestFirstSQL = pageSQL(historyRows("$2")+`id = $2 AND number > $3`, "number")
	newestFirstSQL = pageSQL(historyRows("$2")+`id = $2 AND number <= $3`, "number DESC")
	historiesSQL   = pageSQL(historyRows("h.id")+`shard >= 0 AND shard = $2 AND (id, number) > ($3, $4) AND number <= $5`, "id, number")
	statesSQL      = pageSQL(`SELECT 0 AS number, kind, id, '' AS name, 0 AS time, version, json_text, bytes FROM pando.entities
		WHERE shard >= 0 AND shard = $1 AND kind = $2 AND id > $3`, "id")
)

func (r feedReader) Entries(ctx context.Context, after, upTo uint64) (shardstate.FeedPage, error) {
	return r.page(ctx, &r.db.pages.projections, entriesSQL, r.shard, bigint(after), bigint(upTo))
}

func (r feedReader) History(ctx context.Context, id string, request *durablepb.HistoryRequest) (shardstate.FeedPage, error) {
	if request.NewestFirst {
		return r.page(ctx, &r.db.pages.histories, newestFirstSQL, typed.DeclaredName(request.Kind), id, bigint(request.After-1)) // 0 wraps around
	}
	return r.page(ctx, &r.db.pages.histories, oldestFirstSQL, typed.DeclaredName(request.Kind), id, bigint(request.After))
}

func (r feedReader) Histories(ctx context.Context, kind string, after *durablepb.Backfill, upTo uint64) (shardstate.FeedPage, error) {
	return r.page(ctx, &r.db.pages.projections, historiesSQL, typed.DeclaredName(kind), r.shard, after.Id, bigint(after.Number), bigint(upTo))
}

func (r feedReader) States(ctx context.Context, kind, afterID string) (shardstate.FeedPage, error) {
	return r.page(ctx, &r.db.pages.projections, statesSQL, r.shard, typed.DeclaredName(kind), afterID)
}

func bigint(n uint64) int64 { return int64(min(n, math.MaxInt64)) }

// maxPagesPerRead bounds the size of one round trip's results.
const maxPagesPerRead = 32

// pageReaders combine the reads of all shards. Callers that read histories cannot delay projections,
// because each has a queue and a quarter of the connections. The zero value is ready for use.
type pageReaders struct{ projections, histories pageReader }

type pageReader struct {
	once sync.Once
	batcher.Batcher[pageQuery, shardstate.FeedPage]
}

type pageQuery struct {
	sql   string
	args  []any
	epoch int64
}

type pageRequest = batcher.Request[pageQuery, shardstate.FeedPage]

func (r feedReader) page(ctx context.Context, via *pageReader, sql string, args ...any) (shardstate.FeedPage, error) {
	via.once.Do(func() {
		via.Workers, via.Fit, via.Serve = max(r.db.conns.Size()/4, 1), func([]pageRequest) int { return maxPagesPerRead }, r.db.readPages
	})
	if r.db.outer != nil { // the import's connection must not be in use after a return
		ctx = context.WithoutCancel(ctx)
	}
	return via.Do(ctx, pageQuery{sql, args, r.epoch})
}

func (db *DB) readPages(ctx context.Context, requests []pageRequest) {
	var e durablepb.FeedEntry
	var number int64 // signed, so that a damaged row does not fail the other pages
	var version *int
	pages := make([]shardstate.FeedPage, len(requests))
	tx := db.beginRead()
	for i, r := range requests {
		tx.queue(r.In.sql, r.In.args...).each([]any{&number, &e.Kind, &e.Id, &e.Name, &e.Time, &e.Json, &version, &e.Data}, func() {
			if version != nil {
				e.Data = joinState(*version, e.Data)
			}
			purged := e.Name == "" && version == nil && e.Data != nil                                                                                                              // see addFeedEntry
			pages[i].Add(&durablepb.FeedEntry{Number: uint64(number), Kind: storedKind(e.Kind), Id: e.Id, Name: e.Name, Time: e.Time, Json: e.Json, Data: e.Data, Purged: purged}) // a full page stays full
		})
	}
	err := tx.run(ctx)
	for i, r := range requests {
		switch {
		case err != nil:
			r.Fail(err)
		case r.In.epoch != 0 && r.In.epoch != tx.epoch:
			r.Fail(shardstate.ErrStaleReader)
		default:
			r.Reply(pages[i], nil)
		}
	}
}
