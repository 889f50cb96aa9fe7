package pgstore

import (
	"context"
	"fmt"
	"slices"

	"google.golang.org/protobuf/proto"

	"github.com/pando-go/pando/clusterd/internal/backend/postgres/connpool"
	"github.com/pando-go/pando/clusterd/internal/entities"
	"github.com/pando-go/pando/clusterd/internal/entities/durablepb"
	"github.com/pando-go/pando/clusterd/internal/entities/shardstate"
	"github.com/pando-go/pando/clusterd/internal/entities/typed"
)

// LoadEntities returns the state, timers and maps for each of one or more keys, or nil if there are none.
// Nobody may be changing these entities.
func (db *DB) LoadEntities(ctx context.Context, epoch int64, keys []shardstate.Key) ([]*durablepb.Entity, error) {
	var wanted table
	for i, k := range keys {
		wanted.add(i, typed.DeclaredName(k.Kind), k.ID)
	}
	unnest, args := wanted.unnest(nil)
	from := func(table string) string {
		return ` FROM ` + unnest + ` r (i, kind, id), LATERAL (SELECT * FROM ` + table + ` WHERE kind = r.kind AND id = r.id OFFSET 0) t`
	}
	found := make([]*durablepb.Entity, len(keys))
	entity := func(i int) *durablepb.Entity {
		if found[i] == nil {
			found[i] = &durablepb.Entity{Id: keys[i].ID}
		}
		return found[i]
	}
	var i, version int
	var data []byte
	var internal bool
	var t durablepb.Timer
	var run, seq int64 // signed, so that a damaged row does not fail the batch
	tx := db.beginAs(connpool.Load).inEpoch(epoch)
	tx.queue(`SELECT i, `+stateColumns+from("pando.entities"), args...).each([]any{&i, &version, &data}, func() {
		entity(i).State = joinState(version, data)
	})
	if slices.ContainsFunc(keys, func(k shardstate.Key) bool { return entities.IsBookkeeping(k.Kind) }) {
		tx.queue(`SELECT i, state`+from("pando.bookkeeping"), args...).each([]any{&i, &data}, func() {
			entity(i).State = data
		})
	}
	tx.queue(`SELECT i, internal, name, due, run, seq, method, data`+from("pando.timers"), args...).
		each([]any{&i, &internal, &t.Name, &t.Due, &run, &seq, &t.Type, &data}, func() {
			if internal {
				t.Name = internalPrefix + t.Name
			}
			entity(i).Timers = append(entity(i).Timers, &durablepb.Timer{Name: t.Name, Due: t.Due, Run: uint64(run), Seq: uint64(seq), Type: t.Type, Data: data})
		})
	var m durablepb.MapInfo
	tx.queue(`SELECT i, name, map_id, count, size, int_keys, highest_key`+from("pando.maps")+` ORDER BY name`, args...).
		each([]any{&i, &m.Name, &m.Id, &m.Count, &m.Bytes, &m.IntKeys, &m.HighestKey}, func() {
			entity(i).Maps = append(entity(i).Maps, proto.CloneOf(&m))
		})
	return found, tx.run(ctx)
}

// IdempotencyKey is a caller's key for one entity.
type IdempotencyKey struct {
	Entity shardstate.Key
	Key    string
}

// LoadKeys returns the receipt for each of one or more keys, or nil if there is none.
func (db *DB) LoadKeys(ctx context.Context, epoch int64, keys []IdempotencyKey) ([]*durablepb.Receipt, error) {
	var wanted table
	for i, k := range keys {
		wanted.add(i, typed.DeclaredName(k.Entity.Kind), k.Entity.ID, k.Key)
	}
	unnest, args := wanted.unnest(nil)
	found := make([]*durablepb.Receipt, len(keys))
	var i int
	var method string
	var expiry int64
	var fingerprint, outcome []byte
	tx := db.beginAs(connpool.Load).inEpoch(epoch)
	tx.queue(`SELECT i, method, expiry, fingerprint, outcome FROM `+unnest+` r (i, kind, id, key),
		LATERAL (SELECT * FROM pando.idempotency_keys WHERE kind = r.kind AND id = r.id AND key = r.key OFFSET 0) t`, args...).
		each([]any{&i, &method, &expiry, &fingerprint, &outcome}, func() {
			target := &durablepb.Target{Kind: keys[i].Entity.Kind, Id: keys[i].Entity.ID, Method: method}
			found[i] = &durablepb.Receipt{Key: keys[i].Key, Target: target, KeyExpiry: expiry, Fingerprint: fingerprint, Outcome: decodeOutcome(outcome)}
		})
	return found, tx.run(ctx)
}

// NextTimers implements part of [entities.Store].
func (db *DB) NextTimers(ctx context.Context, epoch int64, shard int, after entities.TimerPosition, limit int) (page []entities.TimerPosition, err error) {
	var at entities.TimerPosition
	tx := db.beginRead().inEpoch(epoch)
	tx.queue(`SELECT due, kind, id FROM pando.timers WHERE shard >= 0 AND shard = $1 AND (due, kind, id) > ($2, $3, $4) ORDER BY due, kind, id LIMIT $5`,
		shard, after.Due, typed.DeclaredName(after.Entity.Kind), after.Entity.ID, limit).
		each([]any{&at.Due, &at.Entity.Kind, &at.Entity.ID}, func() {
			at.Entity.Kind = storedKind(at.Entity.Kind)
			page = append(page, at)
		})
	if err := tx.run(ctx); err != nil {
		return nil, err
	}
	return page, nil
}

// distinctSQL lists the distinct pairs of a column and the kind, with one index lookup for each. Its
// arguments are the column, the table and the predicate of the index.
const distinctSQL = `WITH RECURSIVE found AS (
		(SELECT %[1]s, kind FROM %[2]s WHERE %[3]s ORDER BY 1, 2 LIMIT 1)
		UNION ALL SELECT n.* FROM found f, LATERAL (
			SELECT %[1]s, kind FROM %[2]s WHERE %[3]s AND (%[1]s, kind) > (f.%[1]s, f.kind) ORDER BY 1, 2 LIMIT 1) n)
	SELECT * FROM found`

// Names implements part of [entities.Store].
func (db *DB) Names(ctx context.Context, epoch int64) (names []shardstate.Name, err error) {
	var kind, method, event, mapName string
	var version int
	tx := db.beginRead().inEpoch(epoch)
	tx.queue(fmt.Sprintf(distinctSQL, "version", "pando.entities", "version > 0")).each([]any{&version, &kind}, func() {
		names = append(names, shardstate.Name{Kind: storedKind(kind), Version: version})
	})
	tx.queue(fmt.Sprintf(distinctSQL, "method", "pando.timers", "method <> ''")).each([]any{&method, &kind}, func() {
		names = append(names, shardstate.Name{Kind: storedKind(kind), Method: method})
	})
	for _, table := range []string{"pando.feed", "pando.history"} {
		tx.queue(fmt.Sprintf(distinctSQL, "name", table, "length(name) > 0")).each([]any{&event, &kind}, func() {
			names = append(names, shardstate.Name{Kind: storedKind(kind), Event: event})
		})
	}
	tx.queue(fmt.Sprintf(distinctSQL, "name", "pando.maps", "length(name) > 0")).each([]any{&mapName, &kind}, func() {
		names = append(names, shardstate.Name{Kind: storedKind(kind), Map: mapName})
	})
	err = tx.run(ctx)
	return names, err
}
