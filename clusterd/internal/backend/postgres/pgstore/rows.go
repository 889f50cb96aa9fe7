package pgstore

import (
	"cmp"
	"strings"

	"github.com/pando-go/pando/clusterd/internal/entities"
	"github.com/pando-go/pando/clusterd/internal/entities/durablepb"
	"github.com/pando-go/pando/clusterd/internal/entities/shardstate"
	"github.com/pando-go/pando/clusterd/internal/entities/typed"
)

// Add adds the combined effect of a shard's next commands. state is the shard before them, and must hold
// the entities that they change. A batch takes each shard once.
func (b *Batch) Add(f Fence, state *shardstate.State, commands []*durablepb.Command) {
	b.fences.add(f.Shard, f.Token)
	b.addEntities(f.Shard, state, commands)
	b.addItems(f.Shard, commands)
	b.addSends(f.Shard, state, commands)
	b.addReceived(f.Shard, state, commands)
	b.addCalls(f.Shard, state, commands)
	b.addKeys(f.Shard, commands)
	b.addFeed(f, commands)
}

var (
	putEntity = &write{"put_entity", "kind, id, version, json_text, bytes", `INSERT INTO pando.entities (shard, kind, id, version, json_text, bytes)
		SELECT shard, kind, id, version, nullif(json_text, ''), bytes FROM r
		ON CONFLICT (kind, id) DO UPDATE SET version = excluded.version, json_text = excluded.json_text, bytes = excluded.bytes`}
	deleteEntity = &write{"delete_entity", "kind, id", deleteWhere("pando.entities", `(t.kind, t.id) = (r.kind, r.id)`)}

	putBookkeeping = &write{"put_bookkeeping", "kind, id, state", `INSERT INTO pando.bookkeeping (kind, id, state) SELECT kind, id, state FROM r
		ON CONFLICT (kind, id) DO UPDATE SET state = excluded.state`}
	deleteBookkeeping = &write{"delete_bookkeeping", "kind, id", deleteWhere("pando.bookkeeping", `(t.kind, t.id) = (r.kind, r.id)`)}

	putTimer = &write{"put_timer", "kind, id, internal, name, due, run, seq, method, data",
		`INSERT INTO pando.timers (shard, kind, id, internal, name, due, run, seq, method, data) SELECT * FROM r
		ON CONFLICT (kind, id, internal, name) DO UPDATE
		SET due = excluded.due, run = excluded.run, seq = excluded.seq, method = excluded.method, data = excluded.data`}
	deleteTimer = &write{"delete_timer", "kind, id, internal, name",
		deleteWhere("pando.timers", `(t.kind, t.id, t.internal, t.name) = (r.kind, r.id, r.internal, r.name)`)}
)

// internalPrefix begins the names of the runtime's own timers. A text column cannot hold it.
const internalPrefix = "\x00"

func (b *Batch) addEntities(shard int, state *shardstate.State, commands []*durablepb.Command) {
	records := map[shardstate.Key]*shardstate.Record{}
	for _, cmd := range commands {
		for _, ch := range cmd.Changes {
			key := shardstate.Key{Kind: ch.Kind, ID: ch.Id}
			rec, ok := records[key]
			if !ok {
				rec = state.Get(key).Clone()
			}
			records[key] = rec.ApplyInPlace(ch)
		}
	}
	var absent shardstate.Record
	for key, after := range records {
		b.addEntity(shard, key, cmp.Or(state.Get(key), &absent), cmp.Or(after, &absent))
	}
}

// addEntity adds the difference between two records.
func (b *Batch) addEntity(shard int, key shardstate.Key, before, after *shardstate.Record) {
	kind := typed.DeclaredName(key.Kind)
	switch {
	case string(before.State) == string(after.State):
	case entities.IsBookkeeping(key.Kind) && len(after.State) == 0:
		b.add(deleteBookkeeping, shard, kind, key.ID)
	case entities.IsBookkeeping(key.Kind):
		b.add(putBookkeeping, shard, kind, key.ID, after.State)
	case len(after.State) == 0:
		b.add(deleteEntity, shard, kind, key.ID)
	default:
		version, data := shardstate.SplitState(after.State)
		text, data := splitJSON(data)
		b.add(putEntity, shard, kind, key.ID, version, text, data)
	}
	b.addMaps(shard, key, before, after)
	for _, t := range before.Timers {
		if _, kept := after.Timer(t.Name); !kept {
			name, internal := strings.CutPrefix(t.Name, internalPrefix)
			b.add(deleteTimer, shard, kind, key.ID, internal, name)
		}
	}
	for _, t := range after.Timers {
		if old, _ := before.Timer(t.Name); old != t {
			name, internal := strings.CutPrefix(t.Name, internalPrefix)
			b.add(putTimer, shard, kind, key.ID, internal, name, t.Due, t.Run, t.Seq, t.Msg.Type, t.Msg.Data)
		}
	}
}

// The names of marks.
const (
	sentMark  = "sent"  // no send of the shard has had a higher number
	floorMark = "floor" // calls that expired by this time may have been forgotten
)

var (
	raiseMark = &write{"raise_mark", "name, value", `INSERT INTO pando.marks AS t (shard, name, value) SELECT shard, name, max(value) FROM r GROUP BY 1, 2
		ON CONFLICT (shard, name) DO UPDATE SET value = greatest(t.value, excluded.value)`}

	putSend    = &write{"put_send", "number, kind, id, method, since, data", `INSERT INTO pando.outbox (shard, number, kind, id, method, since, data) SELECT * FROM r`}
	deleteSend = &write{"delete_send", "number", deleteWhere("pando.outbox", `(t.shard, t.number) = (r.shard, r.number)`)}
)

// sendBlock rounds the number of a send up to the end of its block.
const sendBlock = 1<<24 - 1

// addSends relies on the runtime to confirm only committed sends. It reserves their numbers in blocks.
// Numbers follow the clock in microseconds, so a shard writes its mark about once in 17 s.
func (b *Batch) addSends(shard int, state *shardstate.State, commands []*durablepb.Command) {
	reserved := state.LastSent()
	if reserved != 0 {
		reserved |= sendBlock
	}
	for _, cmd := range commands {
		for _, ch := range cmd.Changes {
			for _, s := range ch.Sends {
				b.add(putSend, shard, s.Number, typed.DeclaredName(s.Kind), s.Id, s.Type, s.Since, s.Data)
				if s.Number > reserved {
					reserved = s.Number | sendBlock
					b.add(raiseMark, shard, sentMark, reserved)
				}
			}
		}
		for _, confirmed := range cmd.Confirmed {
			for _, number := range state.SendsUpTo(confirmed) {
				b.add(deleteSend, shard, number)
			}
		}
	}
}

var (
	putReceived   = &write{"put_received", "sender, number, low, kind, id", `INSERT INTO pando.received (shard, sender, number, low, kind, id) SELECT * FROM r`}
	pruneReceived = &write{"prune_received", "sender, pruned, low",
		deleteWhere("pando.received", `(t.shard, t.sender) = (r.shard, r.sender) AND t.number >= r.pruned AND t.number < r.low`)}
)

// addReceived keeps the rows at or above each sender's low watermark. The row that carries the highest
// watermark is always among them.
func (b *Batch) addReceived(shard int, state *shardstate.State, commands []*durablepb.Command) {
	var taken []*durablepb.Change
	lows := map[uint32]uint64{}
	for _, cmd := range commands {
		for _, ch := range cmd.Changes {
			if t := ch.Taken; t != nil {
				taken, lows[t.Shard] = append(taken, ch), max(lows[t.Shard], t.Low)
			}
		}
	}
	for _, ch := range taken {
		if t := ch.Taken; t.Number >= lows[t.Shard] {
			b.add(putReceived, shard, int(t.Shard), t.Number, t.Low, typed.DeclaredName(ch.Kind), ch.Id)
		}
	}
	for sender, low := range lows {
		b.add(pruneReceived, shard, int(sender), state.LastTaken(sender, shardstate.Key{}), low)
	}
}

var (
	putCall = &write{"put_call", "session, number, handled, expiry, outcome", `INSERT INTO pando.calls (shard, session, number, handled, expiry, outcome) SELECT * FROM r
		ON CONFLICT (shard, session) DO UPDATE SET number = excluded.number, handled = excluded.handled, expiry = excluded.expiry, outcome = excluded.outcome`}
	deleteCall = &write{"delete_call", "session", deleteWhere("pando.calls", `(t.shard, t.session) = (r.shard, r.session)`)}
)

// addCalls may store a receipt that a later one of the commands forgets. The next owner forgets it again.
func (b *Batch) addCalls(shard int, state *shardstate.State, commands []*durablepb.Command) {
	var now, forget int64
	latest := map[uint64]*durablepb.Receipt{}
	for _, cmd := range commands {
		now, forget = max(now, cmd.Ledger.GetTime()), max(forget, cmd.Ledger.GetForget())
		for _, r := range cmd.Ledger.GetReceipts() {
			if r.Session != 0 {
				latest[r.Session] = r
			}
		}
	}
	for _, r := range latest {
		b.add(putCall, shard, r.Session, r.Number, now, r.Expiry, shardstate.Marshal(r.Outcome))
	}
	if forget == 0 {
		return
	}
	b.add(raiseMark, shard, floorMark, forget)
	for _, session := range state.ExpiredSessions(forget) {
		if latest[session] == nil {
			b.add(deleteCall, shard, session)
		}
	}
}

var putKey = &write{"put_key", "kind, id, key, method, expiry, fingerprint, outcome",
	`INSERT INTO pando.idempotency_keys (shard, kind, id, key, method, expiry, fingerprint, outcome) SELECT * FROM r
	ON CONFLICT (kind, id, key) DO UPDATE SET method = excluded.method, expiry = excluded.expiry, fingerprint = excluded.fingerprint, outcome = excluded.outcome`}

func (b *Batch) addKeys(shard int, commands []*durablepb.Command) {
	latest := map[IdempotencyKey]*durablepb.Receipt{}
	for _, cmd := range commands {
		for _, r := range cmd.Ledger.GetReceipts() {
			if r.Key != "" {
				latest[IdempotencyKey{shardstate.Key{Kind: r.Target.Kind, ID: r.Target.Id}, r.Key}] = r
			}
		}
	}
	for _, r := range latest {
		b.add(putKey, shard, typed.DeclaredName(r.Target.Kind), r.Target.Id, r.Key, r.Target.Method, r.KeyExpiry, r.Fingerprint, shardstate.Marshal(r.Outcome))
	}
}
