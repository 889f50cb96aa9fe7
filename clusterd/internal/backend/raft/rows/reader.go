package rows

import (
	"bytes"
	"cmp"
	"context"
	"math"

	"github.com/pando-go/pando/clusterd/internal/entities/durablepb"
	"github.com/pando-go/pando/clusterd/internal/entities/shardstate"
)

// reader reads the rows of a shard that are not resident. Each read sees all commands that were applied
// before it began, and may see a part of later ones. After an error, the other results are meaningless.
type reader struct{ shard *Shard }

// LoadEntity returns the state, timers, maps and history bounds of a typed entity, or nil if it has none
// of them. The entity must not change meanwhile.
func (r reader) LoadEntity(entity shardstate.Key) (e *durablepb.Entity, err error) {
	err = r.shard.lookup(func(rows source, contents shardstate.Contents) (err error) {
		if e, err = loadEntity(rows, entity, contents.Directories); err == nil && contents.Histories {
			e.History, err = loadBounds(rows, entity)
		}
		return err
	})
	if err != nil || e.State == nil && e.History == nil && len(e.Timers)+len(e.Maps) == 0 {
		return nil, err
	}
	return e, nil
}

// loadEntity uses point reads, which cross no tombstones, unless the entity has timers.
func loadEntity(rows source, entity shardstate.Key, withDirectory bool) (*durablepb.Entity, error) {
	state, prefix := stateKey(entity)
	d := newEntityDecoder(entity, prefix)
	err := rows.get(state, d.add)
	if err == nil && withDirectory {
		err = rows.get(prefix+directoryPart, d.add)
	}
	if err == nil && d.timers > 0 {
		err = rows.scan(prefixed(prefix+timerPart), d.add)
	}
	if err != nil {
		return nil, err
	}
	return d.finish()
}

// LoadKey returns the newest receipt of a typed entity's idempotency key, or nil. It may have expired.
func (r reader) LoadKey(entity shardstate.Key, name string) (newest *durablepb.Receipt, err error) {
	keepNewest := eachKey(func(found *durablepb.Receipt) error {
		if newest == nil || found.KeyExpiry > newest.KeyExpiry {
			newest = found
		}
		return nil
	})
	err = r.shard.lookup(func(rows source, contents shardstate.Contents) error {
		for _, bucket := range contents.Buckets {
			if err := rows.get(receiptKey(bucket, entity, name), keepNewest); err != nil {
				return err
			}
		}
		return nil
	})
	return newest, err
}

// Keys passes the receipts of all typed idempotency keys to f, which must not block. They may have expired.
func (r reader) Keys(f func(*durablepb.Receipt)) error {
	return r.shard.read(func(rows source, _ shardstate.Contents) error {
		return scanLive(rows, prefixed(keyTable), eachKey(func(r *durablepb.Receipt) error { f(r); return nil }))
	})
}

// NextTimers returns the first distinct positions of typed timers and tasks in a range.
func (r reader) NextTimers(want shardstate.TimerRange) (page shardstate.TimerPage, err error) {
	keys := span{from: dueTable.time(want.After.Due).entity(want.After.Entity).end(), to: dueTable.time(want.Until).end()}
	err = r.shard.read(func(rows source, contents shardstate.Contents) error {
		page.End = want.Until
		if !contents.Timers {
			page.End = math.MaxInt64
			return nil
		}
		return rows.scan(keys, func(k key, _ []byte) error {
			p := k.parse()
			at := shardstate.TimerPosition{Due: p.time(), Entity: p.entity()}
			if n := len(page.Positions); n == 0 || page.Positions[n-1] != at {
				page.Positions = append(page.Positions, at)
			}
			return cmp.Or(p.err(), stopIf(len(page.Positions) >= want.Limit))
		})
	})
	return page, err
}

// Items returns a page of a map. The map must not be dropped before the read ends.
func (r reader) Items(want shardstate.ItemRange) (items []*durablepb.Item, err error) {
	prefix, size := itemTable+key(want.Map), 0
	keys := span{from: prefix + key(want.From), to: prefix + key(want.To), reverse: want.Reverse}
	if want.To == nil {
		keys.to = prefix.end()
	}
	add := func(k key, value []byte) error {
		item := &durablepb.Item{Key: []byte(k[len(prefix):]), Value: bytes.Clone(value)}
		items, size = append(items, item), size+shardstate.ItemSize(item)
		return stopIf(want.Full(len(items), size))
	}
	if want.Single() {
		err = r.shard.lookup(func(rows source, _ shardstate.Contents) error { return rows.get(keys.from, add) })
	} else {
		err = r.shard.scanItems(prefix, keys, add)
	}
	return items, err
}

// States implements [shardstate.FeedReader].
func (r reader) States(ctx context.Context, kind, afterID string) (shardstate.FeedPage, error) {
	keys := span{from: entityTable.text(kind).text(afterID).end(), to: entityTable.text(kind).end()}
	return r.page(ctx, func(rows source, _ shardstate.Contents, page *shardstate.FeedPage) error {
		return rows.scan(keys, func(k key, value []byte) error {
			p := k.parse()
			entity, part := p.entity(), p.part()
			if err := cmp.Or(p.err(), ctx.Err()); err != nil || part != statePart || len(value) == 0 {
				return err
			}
			return stopIf(!page.Add(&durablepb.FeedEntry{Kind: kind, Id: entity.ID, Data: bytes.Clone(value)}))
		})
	})
}

// Entries implements [shardstate.FeedReader].
func (r reader) Entries(ctx context.Context, after, upTo uint64) (shardstate.FeedPage, error) {
	return r.page(ctx, func(rows source, contents shardstate.Contents, page *shardstate.FeedPage) error {
		var stored shardstate.FeedPage
		keys := span{from: feedTable.number(max(after, contents.Trimmed)).next(), to: feedTable.number(min(upTo, contents.Last)).next()}
		err := rows.scan(keys, each(func(e *durablepb.FeedEntry) error { return stopIf(!stored.Add(e)) }))
		if ignoreStop(err) != nil {
			return err
		}
		for _, e := range stored.Entries {
			if e.Name == "" && !e.Purged {
				e = &durablepb.FeedEntry{Number: e.Number, Kind: e.Kind, Id: e.Id, Time: e.Time}
				entity, err := loadEntity(rows, shardstate.Key{Kind: e.Kind, ID: e.Id}, false)
				if err != nil {
					return err
				}
				e.Data = entity.State
			}
			if !page.Add(e) {
				return nil
			}
		}
		page.More = stored.More
		return nil
	})
}

// History implements [shardstate.FeedReader].
func (r reader) History(ctx context.Context, id string, request *durablepb.HistoryRequest) (shardstate.FeedPage, error) {
	entity := shardstate.Key{Kind: request.Kind, ID: id}
	return r.page(ctx, func(rows source, _ shardstate.Contents, page *shardstate.FeedPage) error {
		bounds, err := loadBounds(rows, entity)
		if err != nil || bounds == nil {
			return err
		}
		h := history{rows, entity, bounds}
		if request.NewestFirst {
			return h.read(page, 0, request.After-1, true) // 0 wraps around
		}
		return h.read(page, request.After, math.MaxUint64, false)
	})
}

// Histories implements [shardstate.FeedReader].
func (r reader) Histories(ctx context.Context, kind string, after *durablepb.Backfill, upTo uint64) (shardstate.FeedPage, error) {
	return r.page(ctx, func(rows source, _ shardstate.Contents, page *shardstate.FeedPage) error {
		keys := span{from: boundsTable.text(kind).text(after.Id), to: boundsTable.text(kind).end()}
		for ctx.Err() == nil {
			histories, err := nextHistories(rows, &keys)
			if err != nil || len(histories) == 0 {
				return err
			}
			for _, h := range histories {
				var handled uint64
				if h.entity.ID == after.Id {
					handled = after.Number
				}
				if err := h.read(page, handled, upTo, false); err != nil {
					return err
				}
			}
		}
		return ctx.Err()
	})
}

func (r reader) page(ctx context.Context, fill func(source, shardstate.Contents, *shardstate.FeedPage) error) (page shardstate.FeedPage, err error) {
	err = r.shard.read(func(rows source, contents shardstate.Contents) error {
		page = (shardstate.FeedPage{})
		if ctx.Err() != nil {
			return ctx.Err()
		}
		return fill(rows, contents, &page)
	})
	return page, err
}
