package pgstore

import (
	"context"

	"github.com/pando-go/pando/clusterd/internal/backend/postgres/connpool"
	"github.com/pando-go/pando/clusterd/internal/entities/durablepb"
	"github.com/pando-go/pando/clusterd/internal/entities/shardstate"
	"github.com/pando-go/pando/clusterd/internal/entities/typed"
)

// An empty key may be a nil slice, which is sent as NULL.
var (
	putMap = &write{"put_map", "kind, id, name, map_id, count, size, int_keys, highest_key",
		`INSERT INTO pando.maps (kind, id, name, map_id, count, size, int_keys, highest_key)
		SELECT kind, id, name, map_id, count, size, int_keys, coalesce(highest_key, '') FROM r ON CONFLICT (kind, id, name) DO UPDATE
		SET map_id = excluded.map_id, count = excluded.count, size = excluded.size, int_keys = excluded.int_keys, highest_key = excluded.highest_key`}
	deleteMap = &write{"delete_map", "kind, id, name", deleteWhere("pando.maps", `(t.kind, t.id, t.name) = (r.kind, r.id, r.name)`)}
	// dropMap leaves the items to [DB.Sweep].
	dropMap = &write{"drop_map", "map_id", `INSERT INTO pando.dropped_maps (map_id) SELECT map_id FROM r`}

	putItem = &write{"put_item", "map_id, key, json_text, bytes", `INSERT INTO pando.items (map_id, key, json_text, bytes)
		SELECT map_id, coalesce(key, ''), nullif(json_text, ''), bytes FROM r
		ON CONFLICT (map_id, key) DO UPDATE SET json_text = excluded.json_text, bytes = excluded.bytes`}
	deleteItem = &write{"delete_item", "map_id, key", deleteWhere("pando.items", `(t.map_id, t.key) = (r.map_id, coalesce(r.key, ''))`)}
)

// addMaps adds the difference between the maps of two records, without their items.
func (b *Batch) addMaps(shard int, key shardstate.Key, before, after *shardstate.Record) {
	kind := typed.DeclaredName(key.Kind)
	for _, m := range before.Maps {
		if after.Map(m.Name) == nil {
			b.add(deleteMap, shard, kind, key.ID, m.Name)
		}
	}
	for _, m := range after.Maps {
		if before.Map(m.Name) != m {
			b.add(putMap, shard, kind, key.ID, m.Name, m.Id, m.Count, m.Bytes, m.IntKeys, m.HighestKey)
		}
	}
}

func (b *Batch) addItems(shard int, commands []*durablepb.Command) {
	type address struct{ mapID, key string }
	latest := map[address]*durablepb.Item{}
	for _, cmd := range commands {
		for _, ch := range cmd.Changes {
			for _, m := range ch.Maps {
				if m.Dropped != nil {
					b.add(dropMap, shard, m.Dropped.Id)
				}
				for _, item := range m.Items {
					latest[address{string(m.Map.Id), string(item.Key)}] = item
				}
			}
		}
	}
	for at, item := range latest {
		b.addItem(shard, []byte(at.mapID), item)
	}
}

func (b *Batch) addItem(shard int, mapID []byte, item *durablepb.Item) {
	if item.Deleted {
		b.add(deleteItem, shard, mapID, item.Key)
		return
	}
	text, data := splitJSON(item.Value)
	b.add(putItem, shard, mapID, item.Key, text, data)
}

// valueColumn selects the value of an item.
const valueColumn = `coalesce(convert_to(json_text, 'UTF8'), bytes)`

// LoadItems returns the pages for one or more ranges, each of which has a single key.
func (db *DB) LoadItems(ctx context.Context, epoch int64, ranges []shardstate.ItemRange) ([][]*durablepb.Item, error) {
	var wanted table
	for i, r := range ranges {
		wanted.add(i, r.Map, r.From)
	}
	unnest, args := wanted.unnest(nil)
	pages := make([][]*durablepb.Item, len(ranges))
	var i int
	var value []byte
	tx := db.beginAs(connpool.Load).inEpoch(epoch)
	tx.queue(`SELECT i, `+valueColumn+` FROM `+unnest+` r (i, map_id, key),
		LATERAL (SELECT * FROM pando.items WHERE map_id = r.map_id AND key = coalesce(r.key, '') OFFSET 0) t`, args...).
		each([]any{&i, &value}, func() { pages[i] = []*durablepb.Item{{Key: ranges[i].From, Value: value}} })
	return pages, tx.run(ctx)
}

// Items returns the page for any range.
func (db *DB) Items(ctx context.Context, epoch int64, r shardstate.ItemRange) (page []*durablepb.Item, err error) {
	bounds, order, args := `key >= coalesce($4::bytea, '')`, ` ORDER BY key`, []any{r.Map, r.Limit, r.MaxBytes, r.From}
	if r.To != nil {
		bounds, args = bounds+` AND key < $5`, append(args, r.To)
	}
	if r.Reverse {
		order += ` DESC`
	}
	var key, value []byte
	tx := db.beginAs(connpool.Load).inEpoch(epoch)
	tx.queue(`SELECT key, `+valueColumn+` FROM (
			SELECT *, sum(octet_length(key) + coalesce(octet_length(json_text), octet_length(bytes), 0))
				OVER (`+order+` ROWS BETWEEN UNBOUNDED PRECEDING AND 1 PRECEDING) AS earlier
			FROM pando.items WHERE map_id = $1 AND `+bounds+order+` LIMIT $2) page
		WHERE coalesce(earlier, 0) < $3`+order, args...).
		each([]any{&key, &value}, func() { page = append(page, &durablepb.Item{Key: key, Value: value}) })
	if err := tx.run(ctx); err != nil {
		return nil, err
	}
	return page, nil
}

// sweepMaps deletes some items of dropped maps, and sets more if there may be others.
func (tx *transaction) sweepMaps(more *bool) {
	tx.sweep(more, "pando.items", "pando.dropped_maps", `map_id = b.map_id`)
	tx.queue(`DELETE FROM pando.dropped_maps b WHERE NOT EXISTS (SELECT FROM pando.items WHERE map_id = b.map_id OFFSET 0)`)
}
