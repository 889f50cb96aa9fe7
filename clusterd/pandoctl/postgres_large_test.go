package main

import (
	"fmt"
	"log/slog"
	"strings"
	"testing"

	"github.com/jackc/pgx/v5/pgxpool"

	"github.com/pando-go/pando/clusterd"
	"github.com/pando-go/pando/clusterd/entity"
	"github.com/pando-go/pando/clusterd/entity/embedded"
	"github.com/pando-go/pando/clusterd/entity/postgres"
	"github.com/pando-go/pando/clusterd/entity/postgres/postgrestest"
	"github.com/pando-go/pando/clusterd/internal/testsupport/longtest"
	"github.com/pando-go/pando/clusterd/sharding/durable"
	"github.com/pando-go/pando/clusterd/store/datadir"
)

// The states, the histories and the items of the only shard each need several parts.
func TestSystemCopyLargeShardToPostgres(t *testing.T) {
	longtest.Only(t)
	const count, itemsEach = 6, 50
	var (
		shelves = entity.Define[string]("shelf", entity.KeepHistory(itemsEach))
		goods   = entity.NewMap[int64, string](shelves, "goods")
		stocked = entity.NewEvent[string](shelves, "stocked")
		restock = entity.NewMethod[string, []entity.Item[int64, string]](shelves, "restock")
	)
	handler := restock.Handle(func(c *entity.Context[string], value string) ([]entity.Item[int64, string], error) {
		last := goods.Page(c, entity.Span[int64]{Reverse: true, Limit: 1})
		goods.Clear(c)
		for i := range int64(itemsEach) {
			goods.Put(c, i, value)
			stocked.Emit(c, value)
		}
		*c.State = strings.Repeat(value, itemsEach)
		return last, nil
	})
	s := &movingShop{T: t, url: postgrestest.Database(t), dirs: []string{t.TempDir()}}
	run := func(backend entity.Backend, f func(node *clusterd.Node, id, value string)) {
		node, err := clusterd.Start(t.Context(), clusterd.Config{
			Name: "shop", Listen: "127.0.0.1:0", FoundAlone: true, Logger: slog.New(slog.DiscardHandler),
			Services: []clusterd.Service{entity.Host(backend, handler)},
		})
		s.must(err)
		defer node.Close()
		eventually(t, node.Healthy)
		for i := range count {
			f(node, fmt.Sprint(i), strings.Repeat(fmt.Sprint(i), 10_000))
		}
	}
	data, err := datadir.Open(s.dirs[0])
	s.must(err)
	run(embedded.New(durable.Config{Store: data, Shards: 1, Replicas: 1}), func(node *clusterd.Node, id, value string) {
		for _, v := range []string{"garbage", value} {
			_, err := restock.Call(t.Context(), node, id, v)
			s.must(err)
		}
	})
	s.pandoctl(copyArgs(s.dirs, "-o", "json"), 0, `"states": 6`, `"map_items": 300`, `"history_events": 300`)
	s.pandoctl(copyArgs(s.dirs), 0, "was already complete", "300 map items")

	pool, err := pgxpool.New(t.Context(), s.url)
	s.must(err)
	defer pool.Close()
	run(postgres.Config{Shards: 1}.New(pool), func(node *clusterd.Node, id, value string) {
		got, err := restock.Call(t.Context(), node, id, "")
		if len(got) != 1 || got[0].Key != itemsEach-1 || got[0].Value != value {
			t.Errorf("shelf %s: got %.20v, %v; want its last item", id, got, err)
		}
	})
}
