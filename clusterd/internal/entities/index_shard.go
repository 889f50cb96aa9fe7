package entities

import (
	"context"
	"errors"
	"fmt"
	"sync"

	"google.golang.org/protobuf/proto"

	"github.com/pando-go/pando/clusterd/internal/entities/durablepb"
	"github.com/pando-go/pando/clusterd/internal/entities/typed"
	"github.com/pando-go/pando/clusterd/internal/wait"
)

// indexer keeps track of how far a shard's entities are reflected in each index during one run, and starts
// the backfills that are needed. It is safe for concurrent use.
//
// A program that lacks an index, or declares it differently, records that in the shard's notes before any
// entity changes. The entities are therefore visited again after a rollback.
type indexer struct {
	run    *run
	host   *indexHost
	notes  *notes
	posted *workQueue
	// started is closed once the notes are loaded, and the program's declarations are recorded.
	started chan struct{}

	mu        sync.Mutex
	backfills map[string]*backfill // the latest of each index
}

func newIndexer(r *run, n *notes, posted *workQueue) *indexer {
	return &indexer{run: r, host: r.rt.indexes, notes: n, posted: posted, started: make(chan struct{}), backfills: map[string]*backfill{}}
}

// takeOver is called once the notes are loaded. Its goroutines end with the run.
func (x *indexer) takeOver() {
	var urgent bool
	var unfinished []string
	recorded := x.notes.update(func(n *durablepb.Notes) bool {
		if n.Indexes == nil {
			n.Indexes = indexNotes{}
		}
		urgent = adoptIndexes(n.Indexes, x.host.declared)
		for index, p := range n.Indexes { // order: indexes are independent
			if !typed.IsBackfilled(p) || typed.CountSkipped(p) > 0 {
				unfinished = append(unfinished, index)
			}
		}
		return urgent
	})
	for _, index := range unfinished {
		x.startBackfill(index, func(*durablepb.IndexProgress) {})
	}
	current := &x.host.indexers[x.run.shard.index]
	current.Store(x)
	context.AfterFunc(x.run.ctx, func() { current.CompareAndSwap(x, nil) })
	if !urgent {
		close(x.started)
		return
	}
	go func() {
		err := wait.Closed(x.run.ctx, recorded)
		if err == nil {
			close(x.started)
		}
	}()
}

// startBackfill cancels an index's backfill, if it has one, prepares its note, and starts another.
func (x *indexer) startBackfill(index string, prepare func(*durablepb.IndexProgress)) {
	x.mu.Lock()
	defer x.mu.Unlock()
	previous, b := x.backfills[index], newBackfill(x, index)
	if previous != nil {
		previous.cancel()
	}
	x.notes.update(func(n *durablepb.Notes) bool { prepare(n.Indexes[index]); return false })
	x.backfills[index] = b
	go b.runAfter(previous)
}

// commit stores the notes, and waits for that.
func (x *indexer) commit(ctx context.Context) error {
	return wait.Closed(ctx, x.notes.update(func(*durablepb.Notes) bool { return true }))
}

// awaitStart must be called before a turn that may change a state.
func (x *indexer) awaitStart(ctx context.Context) error {
	select {
	case <-x.started:
		return nil
	default:
	}
	if !x.run.rt.host.hosted {
		return nil
	}
	select {
	case <-x.started:
		return nil
	case <-ctx.Done():
		return fmt.Errorf("the entity's shard is still starting: %w", ctx.Err())
	}
}

// Progress implements typed.Indexer.
func (x *indexer) Progress(index string) (p *durablepb.IndexProgress) {
	x.notes.update(func(n *durablepb.Notes) bool { p = proto.CloneOf(n.Indexes[index]); return false })
	return p
}

// Built implements typed.Indexer.
func (x *indexer) Built(index string) bool {
	phase := x.Progress(index).GetPhase()
	return phase == durablepb.IndexProgress_BUILT || phase == durablepb.IndexProgress_READY
}

// CheckReady implements typed.Indexer.
func (x *indexer) CheckReady(index string) error {
	if x.Progress(index).GetPhase() == durablepb.IndexProgress_READY {
		return nil
	}
	if shard := int(x.host.survey(index, indexDeclared).confirmed.Load()); shard < x.run.rt.cfg.Shards {
		return fmt.Errorf("the index is built once all nodes declare it; waiting for the node of shard %d", shard)
	}
	return fmt.Errorf("the index is being built; at least %d of %d shards are complete", x.host.survey(index, indexBuilt).confirmed.Load(), x.run.rt.cfg.Shards)
}

// Refresh implements typed.Indexer.
func (x *indexer) Refresh(ctx context.Context, index string) error {
	if !x.notes.writable() {
		return errors.New("indexes need a writable store")
	}
	x.startBackfill(index, invalidateEntries)
	return x.commit(ctx)
}
