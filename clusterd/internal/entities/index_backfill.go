package entities

import (
	"context"
	"fmt"
	"slices"
	"time"

	"golang.org/x/sync/errgroup"
	"google.golang.org/protobuf/proto"

	"github.com/pando-go/pando/clusterd/internal/entities/delays"
	"github.com/pando-go/pando/clusterd/internal/entities/durablepb"
	"github.com/pando-go/pando/clusterd/internal/entities/shardstate"
	"github.com/pando-go/pando/clusterd/internal/entities/typed"
)

const (
	// removedIndexGrace is how long a run keeps the entries of an index that its program lacks.
	removedIndexGrace = time.Hour
	// A shard visits backfillCalls entities concurrently, and waits up to backfillTimeout for each.
	backfillCalls   = 32
	backfillTimeout = 10 * time.Second
)

// indexer adds the existing entities of a shard to new indexes, and removes them from former ones, during
// one run. It stores its progress in the shard's notes. It is safe for concurrent use.
//
// A program without an index does not maintain it. Its indexer records that before any entity changes,
// so the shard is visited again if the index returns, as after a rollback.
type indexer struct {
	run    *run
	host   *indexHost
	notes  *notes
	posted *workQueue
	// started is closed once the notes are loaded, and the undeclared indexes are recorded as such.
	started chan struct{}
}

func newIndexer(r *run, n *notes, posted *workQueue) *indexer {
	return &indexer{run: r, host: r.rt.indexes, notes: n, posted: posted, started: make(chan struct{})}
}

// takeOver is called once the notes are loaded. Its goroutines end with the run.
func (x *indexer) takeOver(stored map[string]*durablepb.IndexProgress) {
	var recorded <-chan struct{}
	for index, p := range stored { // order: indexes are independent
		if x.host.declared[index] != "" {
			continue
		}
		if p.Phase != durablepb.IndexProgress_UNDECLARED {
			recorded = x.record(index, &durablepb.IndexProgress{Phase: durablepb.IndexProgress_UNDECLARED, Kind: p.Kind})
		}
		go x.remove(index)
	}
	for index, kind := range x.host.declared { // order: the same
		if stored[index].GetPhase() != durablepb.IndexProgress_READY {
			go x.build(index, kind)
		}
	}
	if recorded == nil {
		close(x.started)
		return
	}
	go func() {
		if x.await(recorded) {
			close(x.started)
		}
	}()
}

// awaitStart must be called before a turn that may change a state.
func (x *indexer) awaitStart(ctx context.Context) error {
	select {
	case <-x.started:
		return nil
	default:
	}
	if !x.run.rt.host.hosted || !x.run.traits.Maps {
		return nil
	}
	select {
	case <-x.started:
		return nil
	case <-ctx.Done():
		return fmt.Errorf("the entity's shard is still starting: %w", ctx.Err())
	}
}

// Built implements typed.Indexer.
func (x *indexer) Built(index string) bool {
	phase := x.progress(index).GetPhase()
	return phase == durablepb.IndexProgress_BUILT || phase == durablepb.IndexProgress_READY
}

// CheckReady implements typed.Indexer.
func (x *indexer) CheckReady(index string) error {
	if x.progress(index).GetPhase() == durablepb.IndexProgress_READY {
		return nil
	}
	if err := (itemStore{x.run}).require(shardstate.Key{Kind: index}); err != nil {
		return err
	}
	if shard := int(x.host.survey(index, indexDeclared).confirmed.Load()); shard < x.run.rt.cfg.Shards {
		return fmt.Errorf("the index is built once all nodes declare it; waiting for the node of shard %d", shard)
	}
	return fmt.Errorf("the index is being built; at least %d of %d shards are complete", x.host.survey(index, indexBuilt).confirmed.Load(), x.run.rt.cfg.Shards)
}

func (x *indexer) build(index, kind string) {
	ctx, p := x.run.ctx, x.progress(index)
	if p == nil || p.Phase == durablepb.IndexProgress_UNDECLARED {
		p = &durablepb.IndexProgress{Kind: kind}
	}
	x.run.delays.Wait(x.delayKey(index), delays.Wait{For: "the shard to accept indexes, which needs a finalized upgrade and a writable store"}, time.Now())
	// The first commit follows those of all turns that could not maintain the index yet.
	if !pollUntil(ctx, itemStore{x.run}.writable) || !x.await(x.record(index, p)) {
		return
	}
	x.run.delays.Wait(x.delayKey(index), delays.Wait{For: "all nodes to declare the index"}, time.Now())
	if !x.host.awaitAllShards(ctx, index, indexDeclared) {
		return
	}
	x.run.delays.Forget(x.delayKey(index))
	if !x.Built(index) && x.visitAll(index) {
		x.record(index, &durablepb.IndexProgress{Phase: durablepb.IndexProgress_BUILT, Kind: kind})
	}
	if x.host.awaitAllShards(ctx, index, indexBuilt) {
		x.record(index, &durablepb.IndexProgress{Phase: durablepb.IndexProgress_READY, Kind: kind})
	}
}

func (x *indexer) remove(index string) {
	select {
	case <-x.run.ctx.Done():
	case <-time.After(removedIndexGrace):
		if x.host.awaitAllShards(x.run.ctx, index, indexUndeclared) && x.visitAll(index) {
			x.record(index, nil)
		}
	}
}

// visitAll updates the entries of the remaining entities. It returns false if the run ends first.
func (x *indexer) visitAll(index string) bool {
	ctx, p := x.run.ctx, x.progress(index)
	for {
		var ids, groups []string
		visited := pollUntil(ctx, func() bool {
			err := x.host.slots.do(ctx, func() (err error) {
				if ids, err = x.nextIDs(p); err == nil {
					groups, err = x.visit(index, p.Kind, ids)
				}
				return err
			})
			if err != nil && ctx.Err() == nil {
				x.run.rt.log.Warn("index backfill is delayed", "index", typed.DeclaredName(index), "shard", x.run.shard.index, "error", err)
				x.run.delays.Fail(x.delayKey(index), delays.Failure{Error: err.Error()}, time.Now())
			}
			return err == nil
		})
		x.run.delays.Forget(x.delayKey(index))
		if !visited || len(ids) == 0 || !x.awaitDelivery(index, groups) {
			return ctx.Err() == nil
		}
		p.After = ids[len(ids)-1]
		x.record(index, p)
	}
}

func (x *indexer) delayKey(index string) delays.Key {
	return delays.Key{Entity: shardstate.Key{Kind: index}, Class: delays.Backfill, Name: fmt.Sprint("of shard ", x.run.shard.index)}
}

func (x *indexer) nextIDs(p *durablepb.IndexProgress) (ids []string, err error) {
	page, err := x.run.state.FeedReader().States(x.run.ctx, p.Kind, p.After)
	for _, e := range page.Entries {
		ids = append(ids, e.Id)
	}
	return ids, err
}

// visit updates the entries of some entities, and returns their groups. It skips an entity whose entry
// cannot be computed, which the failed turn has logged.
func (x *indexer) visit(index, kind string, ids []string) (groups []string, err error) {
	groups = make([]string, len(ids))
	calls, ctx := errgroup.WithContext(x.run.ctx)
	calls.SetLimit(backfillCalls)
	for i, id := range ids {
		calls.Go(func() error {
			ctx, cancel := context.WithTimeout(ctx, backfillTimeout)
			defer cancel()
			outcome := x.run.rt.caller.Call(ctx, typed.Request{Kind: kind, ID: id, Method: typed.ReindexMethod, Data: []byte(index)})
			if outcome.Status != durablepb.Outcome_OK && outcome.Status != durablepb.Outcome_FAILED {
				return fmt.Errorf("entity %.80q: %s", id, outcome.Text)
			}
			groups[i] = string(outcome.Result)
			return nil
		})
	}
	return groups, calls.Wait()
}

// awaitDelivery waits until the groups have confirmed everything that the shard has sent them so far.
func (x *indexer) awaitDelivery(index string, groups []string) bool {
	last := x.run.state.LastSent()
	return pollUntil(x.run.ctx, func() bool {
		groups = slices.DeleteFunc(groups, func(group string) bool {
			first, _, _ := x.run.state.NextSends(shardstate.Key{Kind: index, ID: group}, 0, 1, 0)
			return len(first) == 0 || first[0].Number > last
		})
		if len(groups) > 0 { // an idle shard has no command that would carry their confirmations
			x.posted.post(x.run.log.ConfirmDeferred)
		}
		return len(groups) == 0
	})
}

// progress returns a copy of an index's note, or nil.
func (x *indexer) progress(index string) (p *durablepb.IndexProgress) {
	x.notes.update(func(n *durablepb.Notes) bool { p = proto.CloneOf(n.Indexes[index]); return false })
	return p
}

// record stores an index's note, or removes it if p is nil. The result is closed once that is committed.
func (x *indexer) record(index string, p *durablepb.IndexProgress) <-chan struct{} {
	return x.notes.update(func(n *durablepb.Notes) bool {
		if n.Indexes == nil {
			n.Indexes = map[string]*durablepb.IndexProgress{}
		}
		n.Indexes[index] = proto.CloneOf(p)
		if p == nil {
			delete(n.Indexes, index)
		}
		return true
	})
}

func (x *indexer) await(committed <-chan struct{}) bool {
	select {
	case <-committed:
		return true
	case <-x.run.ctx.Done():
		return false
	}
}
