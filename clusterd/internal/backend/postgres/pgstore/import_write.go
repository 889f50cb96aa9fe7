package pgstore

import (
	"context"

	"google.golang.org/protobuf/proto"

	"github.com/pando-go/pando/clusterd/internal/entities/durablepb"
	"github.com/pando-go/pando/clusterd/internal/entities/shardstate"
	"github.com/pando-go/pando/clusterd/internal/entities/typed"
)

// chunkBytes is about how much an import writes or reads in one statement.
const chunkBytes = 1 << 20

func chunkCost(m proto.Message) int { return 256 + proto.Size(m) }

// snapshotWriter writes the rows of a shard that nobody has claimed.
type snapshotWriter struct {
	db    *DB
	shard int
	batch Batch
	bytes int
	err   error // the first one; later rows are discarded
}

var putRun = &write{"put_run", "run", `UPDATE pando.shards s SET run = r.run FROM r WHERE s.shard = r.shard`}

func (db *DB) writeSnapshot(ctx context.Context, shard int, s *durablepb.Shard) error {
	w := &snapshotWriter{db: db, shard: shard}
	w.batch.add(putRun, shard, s.Run) // timers are identified by their runs, so those must not repeat
	w.batch.addFeed(Fence{Shard: shard}, []*durablepb.Command{{Feed: &durablepb.FeedChange{State: s.FeedState}}})
	w.writeSends(ctx, s)
	w.writeLedger(ctx, s.Ledger)
	return w.finish(ctx, partOf(s))
}

func (db *DB) writePart(ctx context.Context, shard int, p Part) error {
	return (&snapshotWriter{db: db, shard: shard}).finish(ctx, p)
}

// finish writes a part, and whatever is in the batch already.
func (w *snapshotWriter) finish(ctx context.Context, p Part) error {
	w.writeEntities(ctx, p.Kinds)
	w.writeKeys(ctx, p.Keys)
	w.writeFeed(ctx, p)
	w.writeItems(ctx, p.Maps)
	w.flush(ctx)
	return w.err
}

// added notes that the batch has the rows of m, and writes it if it is full.
func (w *snapshotWriter) added(ctx context.Context, m proto.Message) {
	w.bytes += chunkCost(m)
	if w.bytes >= chunkBytes {
		w.flush(ctx)
	}
}

func (w *snapshotWriter) flush(ctx context.Context) {
	if w.err == nil {
		w.batch.fences.add(w.shard, 0)
		_, w.err = w.db.Commit(ctx, new(Chain).Next(), &w.batch)
	}
	w.batch, w.bytes = Batch{}, 0
}

func (w *snapshotWriter) writeEntities(ctx context.Context, kinds []*durablepb.Kind) {
	empty := shardstate.New(0, 0)
	for _, kind := range kinds {
		for _, e := range kind.Entities {
			change := &durablepb.Change{Kind: kind.Name, Id: e.Id, Replace: true, State: e.State, Timers: e.Timers}
			for _, m := range e.Maps {
				change.Maps = append(change.Maps, &durablepb.MapChange{Map: m})
			}
			w.batch.addEntities(w.shard, empty, []*durablepb.Command{{Changes: []*durablepb.Change{change}}})
			w.added(ctx, e)
		}
	}
}

func (w *snapshotWriter) writeSends(ctx context.Context, s *durablepb.Shard) {
	w.batch.add(raiseMark, w.shard, sentMark, s.Sent|sendBlock)
	for _, send := range s.Sends {
		w.batch.add(putSend, w.shard, send.Number, typed.DeclaredName(send.Kind), send.Id, send.Type, send.Since, send.Data)
		w.added(ctx, send)
	}
	for _, from := range s.Received {
		if from.Low > 0 { // this row carries the watermark even if there is no other
			w.batch.add(putReceived, w.shard, int(from.Shard), from.Low-1, from.Low, "", "")
		}
		for _, last := range from.Last {
			if last.Number >= from.Low {
				w.batch.add(putReceived, w.shard, int(from.Shard), last.Number, from.Low, typed.DeclaredName(last.Kind), last.Id)
				w.added(ctx, last)
			}
		}
	}
}

func (w *snapshotWriter) writeLedger(ctx context.Context, l *durablepb.Ledger) {
	w.batch.add(raiseMark, w.shard, floorMark, l.GetFloor())
	for _, r := range l.GetSessions() {
		w.batch.add(putCall, w.shard, r.Session, r.Number, l.Time, r.Expiry, shardstate.Marshal(r.Outcome))
		w.added(ctx, r)
	}
}

func (w *snapshotWriter) writeKeys(ctx context.Context, keys []*durablepb.Receipt) {
	for _, r := range keys {
		w.batch.addKeys(w.shard, []*durablepb.Command{{Ledger: &durablepb.LedgerChange{Receipts: []*durablepb.Receipt{r}}}})
		w.added(ctx, r)
	}
}

func (w *snapshotWriter) writeFeed(ctx context.Context, p Part) {
	for _, e := range p.Feed {
		w.batch.addFeedEntry(w.shard, e)
		w.added(ctx, e)
	}
	for _, e := range p.History {
		w.batch.addEvents(w.shard, shardstate.Key{Kind: e.Kind, ID: e.Id}, []*durablepb.FeedEntry{e})
		w.added(ctx, e)
	}
}

func (w *snapshotWriter) writeItems(ctx context.Context, all []MapItems) {
	for _, m := range all {
		for _, item := range m.Items {
			w.batch.addItem(w.shard, m.ID, item)
			w.added(ctx, item)
		}
	}
}
