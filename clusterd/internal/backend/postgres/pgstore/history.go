package pgstore

import (
	"slices"
	"sync"

	"github.com/pando-go/pando/clusterd/internal/entities/durablepb"
	"github.com/pando-go/pando/clusterd/internal/entities/shardstate"
	"github.com/pando-go/pando/clusterd/internal/entities/typed"
	"github.com/pando-go/pando/clusterd/internal/primitives/recent"
)

const (
	maxExtentBytes = 16 << 20 // of a node's historyExtents
	maxShifted     = 10_000   // the events that shiftHistory deletes from one history
)

var (
	putHistory = &write{"put_history", "kind, id, number, name, time, json_text, bytes", `INSERT INTO pando.history (shard, kind, id, number, name, time, json_text, bytes)
		SELECT shard, kind, id, number, name, time, nullif(json_text, ''), bytes FROM r`}

	// trimHistory keeps the newest events of a history, which it has to scan, and returns their extent. It
	// leaves the rest of a long history to [DB.Sweep].
	trimHistory = &write{"trim_history", "i, kind, id, keep", `, kept AS (SELECT * FROM r,
			LATERAL (SELECT coalesce(max(number), 0) AS erased FROM pando.erasures WHERE kind = r.kind AND id = r.id) e,
			LATERAL (SELECT count(*), min(number) AS oldest FROM (
				SELECT number FROM pando.history WHERE kind = r.kind AND id = r.id AND number > erased ORDER BY number DESC LIMIT r.keep) newest) n),
		excess AS (SELECT kind, id, found.* FROM kept k, LATERAL (
			SELECT ctid AS address, number, row_number() OVER (ORDER BY number DESC ROWS UNBOUNDED PRECEDING) > ` + maxDeleted + ` AS hidden
			FROM pando.history WHERE kind = k.kind AND id = k.id AND number > erased AND number <= coalesce(oldest - 1, 9223372036854775807)
			ORDER BY number DESC LIMIT ` + maxDeleted + ` + 1) found),
		hide AS (INSERT INTO pando.erasures (kind, id, number) SELECT kind, id, number FROM excess WHERE hidden ON CONFLICT DO NOTHING),
		remove AS (DELETE FROM pando.history WHERE ctid = ANY (ARRAY(SELECT address FROM excess WHERE NOT hidden)))
		SELECT i, count, coalesce(oldest, 0) FROM kept`}

	// shiftHistory has the same effect and result for a history whose extent is known. It reads only the
	// events that it deletes, and returns no row if some of those were missing.
	shiftHistory = &write{"shift_history", "i, kind, id, keep, length, start", `, excess AS (SELECT * FROM r, LATERAL (
			SELECT ctid AS address, number FROM pando.history WHERE kind = r.kind AND id = r.id AND number >= r.start
			ORDER BY number LIMIT r.length - r.keep) found),
		remove AS (DELETE FROM pando.history WHERE ctid = ANY (ARRAY(SELECT address FROM excess)))
		SELECT i, keep, max(number) + 1 FROM excess GROUP BY i, keep, length HAVING count(*) = length - keep`}
)

// historyChange is the combined effect of some commands on one history.
type historyChange struct {
	added   []*durablepb.FeedEntry
	trimmed bool  // stored events are removed,
	keep    int64 // except for this many of the newest
}

func (h historyChange) add(e *durablepb.FeedEntry) historyChange {
	h.added = append(h.added, e)
	if e.Keep < 0 {
		return h
	}
	h.added = h.added[max(int64(len(h.added))-e.Keep, 0):]
	if keep := e.Keep - int64(len(h.added)); !h.trimmed || keep < h.keep {
		h.trimmed, h.keep = true, keep
	}
	return h
}

// erase relies on an erasure to cover all stored events.
func (h historyChange) erase(upTo uint64) historyChange {
	return historyChange{added: slices.DeleteFunc(h.added, func(e *durablepb.FeedEntry) bool { return e.Number <= upTo }), trimmed: true}
}

func (b *Batch) addEvents(shard int, key shardstate.Key, events []*durablepb.FeedEntry) {
	for _, e := range events {
		text, data := "", e.Data
		if e.Json {
			text, data = splitJSON(data)
		}
		b.add(putHistory, shard, typed.DeclaredName(key.Kind), key.ID, e.Number, e.Name, e.Time, text, data)
	}
}

// historyWrite is the change of one history in a batch.
type historyWrite struct {
	historyChange
	fence Fence
	key   shardstate.Key
	kept  *extent // the stored events that remain; nil while that is unknown
}

// queueTrims queues the statements that shorten histories. They must run before the new events are inserted.
func (tx *transaction) queueTrims(r *Receipt, histories []*historyWrite) {
	var trims, shifts table
	for i, h := range histories {
		stored, known := tx.db.extents.take(h)
		switch kind := typed.DeclaredName(h.key.Kind); {
		case !h.trimmed:
		case !known || h.keep == 0 || stored.length-h.keep > maxShifted: // an erasure relies on no extent
			trims.add(h.fence.Shard, i, kind, h.key.ID, h.keep)
		case stored.length > h.keep:
			shifts.add(h.fence.Shard, i, kind, h.key.ID, h.keep, stored.length, stored.start)
		default:
			h.kept = &stored
		}
	}
	queue := func(w *write, rows table) {
		if rows != nil {
			var i int
			var length, start int64
			tx.queueWrite(r, w, rows).each([]any{&i, &length, &start}, func() { histories[i].kept = &extent{length, start} })
		}
	}
	queue(trimHistory, trims)
	queue(shiftHistory, shifts)
}

// extent says that a history consists of its entity's rows with number ≥ start, and how many there are. A
// scan from start avoids erased rows, and the index entries of deleted ones.
type extent struct{ length, start int64 }

// historyExtents remembers the extents of the bounded histories that this node has changed recently.
//
// An extent is valid only under the fencing token of its commit, since another node may have changed the
// history otherwise. A commit takes the extents that it changes, and puts them back only if it succeeds.
type historyExtents struct {
	mu    sync.Mutex
	known recent.Map[fencedKey, extent]
}

type fencedKey struct {
	token int64
	shardstate.Key
}

func newHistoryExtents() *historyExtents {
	return &historyExtents{known: recent.Map[fencedKey, extent]{MaxBytes: maxExtentBytes}}
}

func (x *historyExtents) take(h *historyWrite) (extent, bool) {
	x.mu.Lock()
	defer x.mu.Unlock()
	key := fencedKey{h.fence.Token, h.key}
	e, ok := x.known.Get(key)
	x.known.Delete(key)
	return e, ok
}

// put records the results of a commit in which the fences of the owned shards have held.
func (x *historyExtents) put(histories []*historyWrite, owned []int) {
	x.mu.Lock()
	defer x.mu.Unlock()
	for _, h := range histories {
		if h.kept == nil || len(h.added) == 0 || !slices.Contains(owned, h.fence.Shard) {
			continue
		}
		e := extent{h.kept.length + int64(len(h.added)), h.kept.start}
		if h.kept.length == 0 {
			e.start = int64(h.added[0].Number)
		}
		x.known.Put(fencedKey{h.fence.Token, h.key}, e, len(h.key.Kind)+len(h.key.ID))
	}
}
