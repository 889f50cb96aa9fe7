package index

import (
	"context"
	"errors"
	"fmt"
	"sync"

	"google.golang.org/protobuf/proto"

	"github.com/pando-go/pando/clusterd/internal/entities/delays"
	"github.com/pando-go/pando/clusterd/internal/entities/durablepb"
	"github.com/pando-go/pando/clusterd/internal/entities/shardstate"
	"github.com/pando-go/pando/clusterd/internal/entities/typed"
	"github.com/pando-go/pando/clusterd/internal/primitives/wait"
)

// Shard is what an [Indexer] needs of one run of a shard. Any goroutine may call its functions.
type Shard struct {
	Number int
	State  *shardstate.State // the committed one
	Delays *delays.Ledger
	// UpdateNotes calls change with exclusive access to the notes, and stores them if it returns true. The
	// result is closed when all changes so far are committed. It is nil if they already are.
	UpdateNotes func(change func(*durablepb.Notes) bool) (committed <-chan struct{})
	// Writable reports whether notes can be stored.
	Writable func() bool
	// ConfirmSends has the shard commit the confirmations of its sends soon.
	ConfirmSends func()
}

// Indexer keeps track of how far a shard's entities are reflected in each index during one run, and starts
// the backfills that are needed. It is safe for concurrent use.
//
// A program that lacks an index, or declares it differently, records that in the shard's notes before any
// entity changes. The entities are therefore visited again after a rollback.
type Indexer struct {
	host  *Host
	ctx   context.Context // ends with the run
	shard Shard
	// started is closed once the notes are loaded, and the program's declarations are recorded.
	started chan struct{}

	mu        sync.Mutex
	backfills map[string]*backfill // the latest of each index
}

// NewIndexer returns the indexer of a run, which ends with ctx.
func (h *Host) NewIndexer(ctx context.Context, shard Shard) *Indexer {
	return &Indexer{host: h, ctx: ctx, shard: shard, started: make(chan struct{}), backfills: map[string]*backfill{}}
}

// TakeOver is called once the notes are loaded. Its goroutines end with the run.
func (x *Indexer) TakeOver() {
	var urgent bool
	var unfinished []string
	recorded := x.shard.UpdateNotes(func(n *durablepb.Notes) bool {
		if n.Indexes == nil {
			n.Indexes = notesByIndex{}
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
	current := &x.host.indexers[x.shard.Number]
	current.Store(x)
	context.AfterFunc(x.ctx, func() { current.CompareAndSwap(x, nil) })
	if !urgent {
		close(x.started)
		return
	}
	go func() {
		err := wait.Closed(x.ctx, recorded)
		if err == nil {
			close(x.started)
		}
	}()
}

// startBackfill cancels an index's backfill, if it has one, prepares its note, and starts another.
func (x *Indexer) startBackfill(index string, prepare func(*durablepb.IndexProgress)) {
	x.mu.Lock()
	defer x.mu.Unlock()
	previous, b := x.backfills[index], newBackfill(x, index)
	if previous != nil {
		previous.cancel()
	}
	x.shard.UpdateNotes(func(n *durablepb.Notes) bool { prepare(n.Indexes[index]); return false })
	x.backfills[index] = b
	go b.runAfter(previous)
}

// commit stores the notes, and waits for that.
func (x *Indexer) commit(ctx context.Context) error {
	return wait.Closed(ctx, x.shard.UpdateNotes(func(*durablepb.Notes) bool { return true }))
}

// AwaitStart must be called before a turn that may change a state. It waits for [Indexer.TakeOver].
func (x *Indexer) AwaitStart(ctx context.Context) error {
	select {
	case <-x.started:
		return nil
	default:
	}
	select {
	case <-x.started:
		return nil
	case <-ctx.Done():
		return fmt.Errorf("the entity's shard is still starting: %w", ctx.Err())
	}
}

// Progress implements typed.Indexer.
func (x *Indexer) Progress(index string) (p *durablepb.IndexProgress) {
	x.shard.UpdateNotes(func(n *durablepb.Notes) bool { p = proto.CloneOf(n.Indexes[index]); return false })
	return p
}

// Built implements typed.Indexer.
func (x *Indexer) Built(index string) bool {
	phase := x.Progress(index).GetPhase()
	return phase == durablepb.IndexProgress_BUILT || phase == durablepb.IndexProgress_READY
}

// CheckReady implements typed.Indexer.
func (x *Indexer) CheckReady(index string) error {
	if x.Progress(index).GetPhase() == durablepb.IndexProgress_READY {
		return nil
	}
	if shard := int(x.host.survey(index, indexDeclared).confirmed.Load()); shard < x.host.cfg.Shards {
		return fmt.Errorf("the index is built once all nodes declare it; waiting for the node of shard %d", shard)
	}
	return fmt.Errorf("the index is being built; at least %d of %d shards are complete", x.host.survey(index, indexBuilt).confirmed.Load(), x.host.cfg.Shards)
}

// Refresh implements typed.Indexer.
func (x *Indexer) Refresh(ctx context.Context, index string) error {
	if !x.shard.Writable() {
		return errors.New("indexes need a writable store")
	}
	x.startBackfill(index, invalidateEntries)
	return x.commit(ctx)
}
