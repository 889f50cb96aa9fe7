package pgstore

import (
	"bytes"
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"math"
	"slices"

	"google.golang.org/protobuf/proto"

	"github.com/pando-go/pando/clusterd/internal/entities/durablepb"
	"github.com/pando-go/pando/clusterd/internal/entities/shardstate"
	"github.com/pando-go/pando/clusterd/internal/entities/typed"
)

var errMismatch = errors.New("the database differs from the source")

func expect(same bool, what string) error {
	if same {
		return nil
	}
	return fmt.Errorf("%w in %s", errMismatch, what)
}

// verifySnapshot checks that a node would load everything in want.
func (db *DB) verifySnapshot(ctx context.Context, shard int, want *durablepb.Shard) error {
	rows, err := db.ReadShards(ctx, []int{shard})
	if err := cmp.Or(err, expect(len(rows) == 1 && rows[0].Run == want.Run, "the shard's run")); err != nil {
		return err
	}
	states, err := db.LoadShards(ctx, 0, []int{shard})
	if err != nil {
		return err
	}
	return cmp.Or(verifyMetadata(states[shard], want), db.verifyPart(ctx, shard, partOf(want)))
}

func (db *DB) verifyPart(ctx context.Context, shard int, want Part) error {
	feed := feedReader{db: db, shard: shard}
	return cmp.Or(
		db.verifyEntities(ctx, want.Kinds),
		db.verifyKeys(ctx, want.Keys),
		db.verifyShardColumns(ctx, shard, want),
		verifyFeed(ctx, feed, want.Feed),
		verifyHistories(ctx, feed, want.History),
		db.verifyItems(ctx, want.Maps),
	)
}

func verifyMetadata(state *shardstate.State, want *durablepb.Shard) error {
	got, ledger := state.Freeze().Message(), state.Ledger()
	lacksCall := func(w *durablepb.Receipt) bool {
		return !proto.Equal(ledger.Session(w.Session), &durablepb.Receipt{Session: w.Session, Number: w.Number, Expiry: w.Expiry, Outcome: w.Outcome})
	}
	wantTime := want.Ledger.GetFloor()
	if len(want.Ledger.GetSessions()) > 0 { // only their rows store the ledger's time
		wantTime = max(wantTime, want.Ledger.Time)
	}
	return cmp.Or(
		expect(got.Sent == want.Sent|sendBlock && sameSet(got.Sends, want.Sends, (*durablepb.Send).GetNumber), "the outbox"),
		expect(sameReceived(got.Received, want.Received), "the received sends"),
		expect(ledger.Floor == want.Ledger.GetFloor() && got.Ledger.GetTime() == wantTime && !slices.ContainsFunc(want.Ledger.GetSessions(), lacksCall), "the request IDs"),
		expect(proto.Equal(state.Feed(), cmp.Or(want.FeedState, new(durablepb.FeedState))), "the projection offsets"),
	)
}

// sameReceived reports whether two shards have the same watermarks, and have taken the same sends at or
// above them. Records below a watermark have no effect.
func sameReceived(a, b []*durablepb.Received) bool {
	type record struct {
		sender      uint32
		low, number uint64
		receiver    shardstate.Key
	}
	records := func(list []*durablepb.Received) map[record]bool {
		set := map[record]bool{}
		for _, from := range list {
			if from.Low > 0 {
				set[record{sender: from.Shard, low: from.Low}] = true
			}
			for _, last := range from.Last {
				if last.Number >= from.Low {
					set[record{sender: from.Shard, number: last.Number, receiver: shardstate.Key{Kind: last.Kind, ID: last.Id}}] = true
				}
			}
		}
		return set
	}
	return maps.Equal(records(a), records(b))
}

// sameSet sorts two lists by a key, and reports whether they are equal.
func sameSet[M proto.Message, K cmp.Ordered](a, b []M, key func(M) K) bool {
	byKey := func(x, y M) int { return cmp.Compare(key(x), key(y)) }
	slices.SortFunc(a, byKey)
	slices.SortFunc(b, byKey)
	return slices.EqualFunc(a, b, func(x, y M) bool { return proto.Equal(x, y) })
}

func (db *DB) verifyEntities(ctx context.Context, kinds []*durablepb.Kind) error {
	for _, kind := range kinds {
		key := func(e *durablepb.Entity) shardstate.Key { return shardstate.Key{Kind: kind.Name, ID: e.Id} }
		err := verifyByKey(ctx, kind.Entities, key, db.LoadEntities, func(got, want *durablepb.Entity) error {
			if bytes.Equal(got.GetState(), want.State) && sameSet(got.GetTimers(), want.Timers, (*durablepb.Timer).GetName) &&
				sameSet(got.GetMaps(), want.Maps, (*durablepb.MapInfo).GetName) {
				return nil
			}
			return fmt.Errorf("%w in %s %q", errMismatch, typed.DeclaredName(kind.Name), want.Id)
		})
		if err != nil {
			return err
		}
	}
	return nil
}

func (db *DB) verifyKeys(ctx context.Context, keys []*durablepb.Receipt) error {
	key := func(r *durablepb.Receipt) IdempotencyKey {
		return IdempotencyKey{shardstate.Key{Kind: r.Target.Kind, ID: r.Target.Id}, r.Key}
	}
	return verifyByKey(ctx, keys, key, db.LoadKeys, func(got, w *durablepb.Receipt) error {
		want := &durablepb.Receipt{Key: w.Key, Target: w.Target, KeyExpiry: w.KeyExpiry, Fingerprint: w.Fingerprint, Outcome: w.Outcome}
		return expect(proto.Equal(got, want), "the idempotency keys")
	})
}

func (db *DB) verifyItems(ctx context.Context, all []MapItems) error {
	var keys []shardstate.ItemRange
	var want []*durablepb.Item
	for _, m := range all {
		for _, item := range m.Items {
			keys, want = append(keys, shardstate.ItemRange{Map: m.ID, From: item.Key}), append(want, item)
		}
	}
	if len(keys) == 0 {
		return nil
	}
	pages, err := db.LoadItems(ctx, 0, keys)
	same := func(page []*durablepb.Item, w *durablepb.Item) bool {
		return len(page) == 1 && bytes.Equal(page[0].Value, w.Value)
	}
	return cmp.Or(err, expect(slices.EqualFunc(pages, want, same), "the items of a map"))
}

// verifyShardColumns checks the shard of the rows that were loaded by entity. A row in the wrong shard
// loads correctly, but the state is not listed, or the timer does not fire.
func (db *DB) verifyShardColumns(ctx context.Context, shard int, want Part) error {
	keys := map[shardstate.Key]bool{}
	for _, kind := range want.Kinds {
		for _, e := range kind.Entities {
			keys[shardstate.Key{Kind: kind.Name, ID: e.Id}] = true
		}
	}
	for _, r := range want.Keys {
		keys[shardstate.Key{Kind: r.Target.Kind, ID: r.Target.Id}] = true
	}
	const keysPerQuery = 4096
	for chunk := range slices.Chunk(slices.Collect(maps.Keys(keys)), keysPerQuery) {
		var wanted table
		for _, k := range chunk {
			wanted.add(typed.DeclaredName(k.Kind), k.ID)
		}
		unnest, args := wanted.unnest([]any{shard})
		var misplaced bool
		tx := db.beginRead()
		tx.queue(`SELECT EXISTS (SELECT FROM `+unnest+` r (kind, id), LATERAL (
				SELECT shard FROM pando.entities WHERE kind = r.kind AND id = r.id
				UNION ALL SELECT shard FROM pando.timers WHERE kind = r.kind AND id = r.id
				UNION ALL SELECT shard FROM pando.idempotency_keys WHERE kind = r.kind AND id = r.id OFFSET 0) t
			WHERE t.shard <> $1)`, args...).scan(&misplaced)
		if err := tx.run(ctx); err != nil || misplaced {
			return cmp.Or(err, fmt.Errorf("%w in the shard of a state, timer or idempotency key", errMismatch))
		}
	}
	return nil
}

// verifyByKey loads the wanted records in chunks, and compares each.
func verifyByKey[M proto.Message, K any](ctx context.Context, want []M, key func(M) K, load func(context.Context, int64, []K) ([]M, error), compare func(got, want M) error) error {
	for len(want) > 0 {
		var keys []K
		for i, size := 0, 0; i < len(want) && size < chunkBytes; i++ {
			keys, size = append(keys, key(want[i])), size+chunkCost(want[i])
		}
		got, err := load(ctx, 0, keys)
		for i := 0; err == nil && i < len(keys); i++ {
			err = compare(got[i], want[i])
		}
		if err != nil {
			return err
		}
		want = want[len(keys):]
	}
	return nil
}

func verifyFeed(ctx context.Context, r shardstate.FeedReader, want []*durablepb.FeedEntry) error {
	return verifyPages("the feed", want, func(first *durablepb.FeedEntry) (shardstate.FeedPage, error) {
		return r.Entries(ctx, first.Number-1, math.MaxUint64)
	})
}

func verifyHistories(ctx context.Context, r shardstate.FeedReader, want []*durablepb.FeedEntry) error {
	slices.SortFunc(want, func(a, b *durablepb.FeedEntry) int {
		return cmp.Or(cmp.Compare(a.Kind, b.Kind), cmp.Compare(a.Id, b.Id), cmp.Compare(a.Number, b.Number))
	})
	return verifyPages("the histories", want, func(first *durablepb.FeedEntry) (shardstate.FeedPage, error) {
		return r.Histories(ctx, first.Kind, &durablepb.Backfill{Id: first.Id, Number: first.Number - 1}, math.MaxUint64)
	})
}

func verifyPages(what string, want []*durablepb.FeedEntry, pageFrom func(first *durablepb.FeedEntry) (shardstate.FeedPage, error)) error {
	for len(want) > 0 {
		page, err := pageFrom(want[0])
		n := min(len(page.Entries), len(want)) // the page may extend into the next part
		if err := cmp.Or(err, expect(n > 0 && slices.EqualFunc(page.Entries[:n], want[:n], sameEntry), what)); err != nil {
			return err
		}
		want = want[n:]
	}
	return nil
}

// sameEntry ignores the data of a mark, which readers fill with the entity's state.
func sameEntry(a, b *durablepb.FeedEntry) bool {
	return a.Number == b.Number && a.Kind == b.Kind && a.Id == b.Id && a.Name == b.Name && a.Time == b.Time && a.Purged == b.Purged &&
		(a.Name == "" || bytes.Equal(a.Data, b.Data))
}
