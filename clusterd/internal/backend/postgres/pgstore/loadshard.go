package pgstore

import (
	"context"
	"math"

	"google.golang.org/protobuf/proto"

	"github.com/pando-go/pando/clusterd/internal/backend/postgres/connpool"
	"github.com/pando-go/pando/clusterd/internal/entities/durablepb"
	"github.com/pando-go/pando/clusterd/internal/entities/shardstate"
	"github.com/pando-go/pando/clusterd/internal/entities/typed"
	"github.com/pando-go/pando/clusterd/slots"
)

// shardLoad is what a shard needs before its first entity.
type shardLoad struct {
	durablepb.Shard
	tasks    int
	lastSend int64 // the highest number in the outbox, or 0
}

// LoadShards returns the partial states of shards that the caller has claimed in an epoch.
func (db *DB) LoadShards(ctx context.Context, epoch int64, shards []int) (map[int]*shardstate.State, error) {
	loads := map[int]*shardLoad{}
	for _, shard := range shards {
		loads[shard] = &shardLoad{Ledger: new(durablepb.Ledger)}
	}
	tx := db.beginAs(connpool.Load).inEpoch(epoch)
	tx.loadCounters(shards, loads)
	tx.loadCalls(shards, loads)
	tx.loadReceived(shards, loads)
	if err := tx.run(ctx); err != nil {
		return nil, err
	}
	if err := db.loadOutboxes(ctx, epoch, loads); err != nil {
		return nil, err
	}
	states, span := map[int]*shardstate.State{}, slots.Count/db.Shards
	for shard, l := range loads {
		states[shard] = shardstate.NewPartial(uint16(shard*span), span, &l.Shard, l.tasks)
		states[shard].SetEpoch(epoch)
	}
	if err := db.loadFeeds(ctx, epoch, shards, states); err != nil {
		return nil, err
	}
	return states, nil
}

// loadCounters finds tasks by their due times, which are the lowest and the highest.
func (tx *transaction) loadCounters(shards []int, loads map[int]*shardLoad) {
	var shard, tasks int
	var sent, floor, lastSend int64
	tx.queue(`SELECT s, coalesce((SELECT value FROM pando.marks WHERE shard = s AND name = $2), 0),
			coalesce((SELECT value FROM pando.marks WHERE shard = s AND name = $3), 0),
			(SELECT count(*) FROM pando.timers WHERE shard >= 0 AND shard = s AND due IN (0, $4::bigint) AND internal AND name LIKE 'task %'),
			coalesce((SELECT max(number) FROM pando.outbox WHERE shard = s), 0)
		FROM unnest($1::int[]) s`, shards, sentMark, floorMark, int64(math.MaxInt64)).
		each([]any{&shard, &sent, &floor, &tasks, &lastSend}, func() {
			l := loads[shard]
			l.Sent, l.Ledger.Floor, l.Ledger.Time, l.tasks, l.lastSend = uint64(sent), floor, floor, tasks, lastSend
		})
}

func (tx *transaction) loadCalls(shards []int, loads map[int]*shardLoad) {
	var shard int
	var session, number, handled, expiry int64
	var outcome []byte
	tx.queue(`SELECT shard, session, number, handled, expiry, outcome FROM pando.calls WHERE shard = ANY ($1::int[])`, shards).
		each([]any{&shard, &session, &number, &handled, &expiry, &outcome}, func() {
			l := loads[shard].Ledger
			l.Time = max(l.Time, handled)
			l.Sessions = append(l.Sessions, &durablepb.Receipt{Session: uint64(session), Number: uint64(number), Expiry: expiry, Outcome: decodeOutcome(outcome)})
		})
}

// decodeOutcome lets a damaged outcome affect only the call that it belongs to.
func decodeOutcome(data []byte) *durablepb.Outcome {
	outcome := new(durablepb.Outcome)
	if err := proto.Unmarshal(data, outcome); err != nil {
		return typed.Errorf(durablepb.Outcome_UNKNOWN, "the stored outcome is damaged: %v", err)
	}
	return outcome
}

// loadReceived ignores negative numbers, so that a damaged row does not fail the load.
func (tx *transaction) loadReceived(shards []int, loads map[int]*shardLoad) {
	var shard, sender int
	var number, low uint64
	var kind, id string
	tx.queue(`SELECT shard, sender, kind, id, greatest(max(number), 0), greatest(max(low), 0) FROM pando.received WHERE shard = ANY ($1::int[])
		GROUP BY 1, 2, 3, 4 ORDER BY 1, 2`, shards).
		each([]any{&shard, &sender, &kind, &id, &number, &low}, func() {
			l := loads[shard]
			if n := len(l.Received); n == 0 || l.Received[n-1].Shard != uint32(sender) {
				l.Received = append(l.Received, &durablepb.Received{Shard: uint32(sender)})
			}
			r := l.Received[len(l.Received)-1]
			r.Low, r.Last = max(r.Low, low), append(r.Last, &durablepb.Confirmed{Kind: storedKind(kind), Id: id, Number: number})
		})
}

// loadOutboxes reads pages of about 5,000 sends and 4 MiB, of which each unfinished shard gets an equal share.
func (db *DB) loadOutboxes(ctx context.Context, epoch int64, loads map[int]*shardLoad) error {
	const pageSends, pageBytes = 5000, 4 << 20
	after := map[int]int64{} // the position of each unfinished shard
	for shard, l := range loads {
		if l.lastSend > 0 {
			after[shard] = 0
		}
	}
	var shard int
	var number, since int64
	var kind, id, method string
	var data []byte
	for len(after) > 0 {
		var wanted table
		for shard, number := range after {
			wanted.add(shard, number)
		}
		unnest, args := wanted.unnest([]any{1 + pageSends/len(after), pageBytes / len(after)})
		clear(after)
		tx := db.beginAs(connpool.Load).inEpoch(epoch)
		tx.queue(`SELECT r.shard, number, kind, id, method, since, data FROM `+unnest+` r (shard, after), LATERAL (
				SELECT *, sum(octet_length(data)) OVER (ORDER BY number ROWS BETWEEN UNBOUNDED PRECEDING AND 1 PRECEDING) AS before
				FROM pando.outbox WHERE shard = r.shard AND number > r.after ORDER BY number LIMIT $1) page
			WHERE coalesce(before, 0) < $2 ORDER BY number`, args...).
			each([]any{&shard, &number, &kind, &id, &method, &since, &data}, func() {
				l := loads[shard]
				l.Sends = append(l.Sends, &durablepb.Send{Number: uint64(number), Kind: storedKind(kind), Id: id, Type: method, Since: since, Data: data})
				after[shard] = number
				if number >= l.lastSend {
					delete(after, shard)
				}
			})
		if err := tx.run(ctx); err != nil {
			return err
		}
	}
	return nil
}
