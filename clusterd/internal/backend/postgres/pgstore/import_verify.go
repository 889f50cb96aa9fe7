package pgstore

import (
	"bytes"
	"cmp"
	"context"
	"errors"
	"fmt"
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
	states, err := db.LoadShards(ctx, []int{shard})
	if err != nil {
		return err
	}
	got := states[shard]
	return cmp.Or(
		verifyMetadata(got, want),
		db.verifyEntities(ctx, want.Kinds),
		db.verifyKeys(ctx, want.Ledger.GetKeys()),
		verifyFeed(ctx, got.FeedReader(), want.Feed),
		verifyHistories(ctx, got.FeedReader(), want.History),
	)
}

func verifyMetadata(state *shardstate.State, want *durablepb.Shard) error {
	got, ledger := state.Freeze().Message(), state.Ledger()
	lacksCall := func(w *durablepb.Receipt) bool {
		return !proto.Equal(ledger.Session(w.Session), &durablepb.Receipt{Session: w.Session, Number: w.Number, Expiry: w.Expiry, Outcome: w.Outcome})
	}
	lacksReceived := func(from *durablepb.Received) bool {
		floor := max(from.Low, 1) - 1
		return state.LastTaken(from.Shard, shardstate.Key{}) != floor || slices.ContainsFunc(from.Last, func(w *durablepb.Confirmed) bool {
			return state.LastTaken(from.Shard, shardstate.Key{Kind: w.Kind, ID: w.Id}) != max(w.Number, floor)
		})
	}
	return cmp.Or(
		expect(got.Sent >= want.Sent && sameSet(got.Sends, want.Sends, (*durablepb.Send).GetNumber), "the outbox"),
		expect(!slices.ContainsFunc(want.Received, lacksReceived), "the received sends"),
		expect(ledger.Floor == want.Ledger.GetFloor() && !slices.ContainsFunc(want.Ledger.GetSessions(), lacksCall), "the request IDs"),
		expect(proto.Equal(state.Feed(), cmp.Or(want.FeedState, new(durablepb.FeedState))), "the projection offsets"),
	)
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
			if bytes.Equal(got.GetState(), want.State) && sameSet(got.GetTimers(), want.Timers, (*durablepb.Timer).GetName) {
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

// verifyByKey loads the wanted records in chunks, and compares each.
func verifyByKey[M proto.Message, K any](ctx context.Context, want []M, key func(M) K, load func(context.Context, []K) ([]M, error), compare func(got, want M) error) error {
	for len(want) > 0 {
		var keys []K
		for i, size := 0, 0; i < len(want) && size < chunkBytes; i++ {
			keys, size = append(keys, key(want[i])), size+chunkCost(want[i])
		}
		got, err := load(ctx, keys)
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
		n := min(len(page.Entries), len(want))
		if err := cmp.Or(err, expect(n > 0 && slices.EqualFunc(page.Entries, want[:n], sameEntry), what)); err != nil {
			return err
		}
		want = want[n:]
	}
	return nil
}

// sameEntry ignores the data of a mark, which readers fill with the entity's state.
func sameEntry(a, b *durablepb.FeedEntry) bool {
	return a.Number == b.Number && a.Kind == b.Kind && a.Id == b.Id && a.Name == b.Name && a.Time == b.Time &&
		(a.Name == "" || bytes.Equal(a.Data, b.Data))
}
