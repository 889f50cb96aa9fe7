package entities

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"math"
	"math/rand/v2"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"google.golang.org/protobuf/proto"

	"github.com/pando-go/pando/clusterd/internal/entities/commitlog"
	"github.com/pando-go/pando/clusterd/internal/entities/contain"
	"github.com/pando-go/pando/clusterd/internal/entities/durablepb"
	"github.com/pando-go/pando/clusterd/internal/entities/shardstate"
	"github.com/pando-go/pando/clusterd/internal/entities/typed"
)

// feedRun is a shard's feed during one run. It numbers the entries, stores the cursors, and owns the
// workers of the projections.
type feedRun struct {
	run    *run
	rt     *Runtime
	posted *workQueue
	state  *shardstate.State
	damage error // see shardstate.State.FeedDamage

	recovery  *contain.Recovery
	inherited *durablepb.FeedState // as the previous run has left it
	lastPurge atomic.Uint64        // no mark of a purge has a higher number; it may be uncommitted

	// The actor owns the following fields.

	pending  *durablepb.FeedState         // includes the changes that are not committed yet
	dirty    bool                         // pending has changes that are not proposed, other than Last
	hasEpoch bool                         // this run has numbered an entry
	reserved bool                         // a build or a deletion has taken the number pending.Last, and no entry has it yet
	retrying bool                         // a call of flush is scheduled
	newest   map[shardstate.Source]uint64 // the highest number that this run has given to an entry of each source

	// mu guards the following fields, and the progress of the workers.
	mu                sync.Mutex
	proposed, applied uint64 // the newest command that changes the feed, and the newest that is applied
	trimmed           uint64 // as proposed
	workers           map[string]*projector
	confirm           *time.Timer   // stores the offsets; nil unless that is pending
	changed           chan struct{} // closed at the next change; nil while nobody waits
}

// newFeedRun subscribes the program's projections before the run's first turn.
func newFeedRun(r *run, posted *workQueue) *feedRun {
	f := &feedRun{run: r, rt: r.rt, posted: posted, state: r.state, pending: proto.CloneOf(r.state.Feed()), workers: map[string]*projector{}}
	f.recovery, f.inherited = r.shard.recovery.Load(), r.state.Feed()
	f.lastPurge.Store(f.inherited.Last)
	f.newest = map[shardstate.Source]uint64{}
	f.trimmed, f.damage = f.pending.Trimmed, f.state.FeedDamage()
	for _, name := range slices.Sorted(maps.Keys(f.rt.host.Projections)) {
		f.subscribe(name, f.rt.host.Projections[name].Sources)
	}
	if declared := f.rt.feeds.declared; len(f.pending.Cursors) > 0 && !slices.Equal(f.pending.Declared, declared) {
		f.pending.Declared, f.dirty = declared, true
	}
	current := &f.rt.feeds.runs[r.shard.index]
	current.Store(f)
	context.AfterFunc(r.ctx, func() { current.CompareAndSwap(f, nil) })
	if len(f.pending.Cursors) > 0 {
		posted.post(f.flush)
	}
	return f
}

func (f *feedRun) subscribe(name string, sources []string) {
	c := shardstate.CursorOf(f.pending, name)
	if c == nil {
		c = &durablepb.Cursor{Name: name}
		f.beginBuild(c, rand.Uint64()|1)
		f.pending.Cursors = append(f.pending.Cursors, c)
	} else {
		f.updateCoverage(c)
	}
	if f.rt.backend.Upgrading() { // the other version may have more sources
		sources = slices.Compact(slices.Sorted(slices.Values(slices.Concat(sources, c.Sources))))
	}
	if !slices.Equal(c.Sources, sources) {
		c.Sources, f.dirty = sources, true
	}
	f.checkGeneration(c)
}

// updateCoverage records the inputs that a projection has gained. The cursor still has its former sources.
func (f *feedRun) updateCoverage(c *durablepb.Cursor) {
	previous := previousProgram{f.inherited.Declared, f.state.Total}
	if next := previous.nextCoverage(c, f.rt.host.Projections[c.Name].Inputs, f.rt.caller.Now()); !proto.Equal(next, c.Coverage) {
		c.Coverage, f.dirty = next, true
	}
}

// checkGeneration warns once after a restore about a projection whose results cannot be checked. It does
// not stop the projection, because results that are entities were restored together with its offsets.
func (f *feedRun) checkGeneration(c *durablepb.Cursor) {
	rt := f.rt
	generation := rt.backend.Generation()
	if generation == 0 || generation == c.Generation {
		return
	}
	if c.Generation != 0 && c.Mode == durablepb.Cursor_RUNNING && rt.host.Projections[c.Name].Sink == nil {
		rt.log.Warn("projection continues after a restore, and its results may include lost writes", "projection", c.Name, "shard", f.run.shard.index,
			"remedy", "rebuild it, unless its results were restored to the same moment")
	}
	c.Generation, f.dirty = generation, true
}

// beginBuild makes a cursor start over: with the histories and states, and then with the later entries.
// The states get a new number, because they may have changed while no projection was subscribed.
func (f *feedRun) beginBuild(c *durablepb.Cursor, build uint64) {
	if slices.ContainsFunc(f.rt.host.Projections[c.Name].Sources, func(s string) bool { return shardstate.ParseSource(s).States }) {
		f.nextNumber()
		f.reserved = true
	}
	c.Offset = &durablepb.Offset{Build: build, Number: f.pending.Last, Backfill: new(durablepb.Backfill)}
	c.Since, c.Skips = f.rt.caller.Now(), nil
	c.Coverage = fullCoverage(build, f.rt.host.Projections[c.Name].Inputs)
}

// nextNumber assigns a number. The first of a run begins an epoch.
func (f *feedRun) nextNumber() uint64 {
	if !f.hasEpoch {
		shardstate.BeginEpoch(f.pending, rand.Uint64()|1, f.rt.caller.Wall(time.Now()))
		f.hasEpoch, f.dirty = true, true
	}
	f.pending.Last, f.reserved = f.pending.Last+1, false
	return f.pending.Last
}

// lastAfter returns the highest number once the results of prepare are added. A new epoch begins with a
// number that cannot be predicted, so lastAfter reserves that one.
func (f *feedRun) lastAfter(entries []*durablepb.FeedEntry) uint64 {
	if len(entries) > 0 && !f.hasEpoch {
		f.nextNumber()
		f.reserved = true
	}
	return f.pending.Last + uint64(len(entries))
}

// prepare returns the entries of a turn and the space that they need in its command, or why the shard
// cannot take them now.
func (f *feedRun) prepare(a *activation, t *typed.Turn, ch *durablepb.Change) (entries []*durablepb.FeedEntry, size int, err error) {
	grows := false // a deletion is never refused
	if len(t.Events) > 0 {
		if t.Kind.History == shardstate.KeepAll && f.run.traits.Capped {
			return nil, 0, errHistoryCapped
		}
		grows = shardstate.Subscribed(f.pending, shardstate.Source{Kind: ch.Kind})
		for _, e := range t.Events {
			e.Projected = grows
			if grows || e.Keep != 0 || f.rt.host.CommitAllEvents {
				entries = append(entries, e)
			}
		}
		if err := f.run.shard.capacity().growthError(); err != nil && len(entries) > 0 {
			return nil, 0, err
		}
	}
	changesState := ch.Replace || ch.Delete && len(t.Record.State) > 0 || t.Purged() // a projection may skip an earlier deletion
	if changesState && shardstate.Subscribed(f.pending, shardstate.Source{Kind: ch.Kind, States: true}) {
		entries = append(entries, &durablepb.FeedEntry{Kind: ch.Kind, Id: ch.Id, Projected: true, Purged: t.Purged()})
		grows = grows || len(ch.State) > 0
	}
	if grows && f.full() {
		return nil, 0, fmt.Errorf("the shard's event feed is full until projection %q catches up or is dropped", shardstate.Slowest(f.state.Feed()).GetName())
	}
	for _, e := range entries {
		size += shardstate.EntrySize(e)
	}
	if t.ErasesHistory {
		size += commitlog.CommandOverhead + len(ch.Kind) + len(ch.Id)
	}
	if f.tracksHistory(a) {
		size += shardstate.HistoryChangeSize(a.key, a.cached.History, t.ErasesHistory, entries)
	}
	if size > 0 && (f.dirty || !f.hasEpoch || t.ErasesHistory) || t.EditCursors != nil {
		size += f.pendingSize()
	}
	if t.EditCursors != nil {
		size += len(t.In.Request) // it may add a skip
	}
	if f.damage != nil && (size > 0 || len(t.Events) > 0) {
		return nil, 0, f.damage
	}
	return entries, size, nil
}

var errHistoryCapped = errors.New("KeepFullHistory needs a backend with a store, and the shard is kept in memory")

// tracksHistory reports whether commands must carry the bounds of an entity's history.
func (f *feedRun) tracksHistory(a *activation) bool { return f.state.InRows() && a.cached != nil }

// maxBytes returns the limit of the feed. Any goroutine may call it.
func (f *feedRun) maxBytes() int {
	if f.run.traits.Capped {
		return cmp.Or(f.rt.host.MaxFeedBytes, max(totalFeedBytes/f.rt.cfg.Shards, minFeedBytes))
	}
	return cmp.Or(f.rt.host.MaxFeedBytes, math.MaxInt)
}

func (f *feedRun) full() bool { return f.state.FeedBytes() >= f.maxBytes() }

// pendingSize bounds the encoded size of the pending state after one more turn.
func (f *feedRun) pendingSize() int { return proto.Size(f.pending) + 4*commitlog.CommandOverhead }

// add adds the results of prepare to the command that has just taken the turn's change. Entries get their
// numbers here, so number order is commit order however long a handler has taken. They are kept apart
// from the changes, so that the states of a busy entity still supersede each other.
func (f *feedRun) add(a *activation, t *typed.Turn, entries []*durablepb.FeedEntry, size int) {
	if size == 0 {
		return
	}
	change := f.change()
	if t.ErasesHistory {
		change.Erasures = append(change.Erasures, &durablepb.Erasure{Kind: t.Kind.Name, Id: t.ID, Number: f.pending.Last})
		f.dirty = true // it may remove the entry with the highest number
	}
	now := f.rt.caller.Wall(time.Now()).Truncate(time.Microsecond).UnixNano() // the precision of every backend
	for _, e := range entries {
		e.Number, e.Time = f.nextNumber(), now
		f.newest[shardstate.Source{Kind: e.Kind, States: e.Name == ""}] = e.Number
		if e.Purged {
			f.lastPurge.Store(e.Number)
		}
	}
	change.Entries = append(change.Entries, entries...)
	if f.tracksHistory(a) {
		a.cached.History = shardstate.ChangeHistory(change, a.key, a.cached.History, t.ErasesHistory, entries)
	}
	if t.EditCursors != nil {
		t.EditCursors(f.pending)
		f.dirty = true
	}
	if f.dirty {
		f.proposePending()
	}
}

// change returns the feed's part of the pending command.
func (f *feedRun) change() *durablepb.FeedChange {
	if seq := f.run.log.Seq(); f.proposed != seq { // no other goroutine writes it
		f.mu.Lock()
		f.proposed = seq
		f.mu.Unlock()
	}
	return f.run.log.Feed()
}

// flush proposes the pending state if it has changed, and starts the missing workers.
func (f *feedRun) flush() {
	switch {
	case !f.dirty, f.damage != nil:
		f.updateWorkers()
	case f.run.shard.MayAct() && !f.run.shard.capacity().Unwritable:
		f.run.log.Reserve(Quorum, f.pendingSize())
		f.proposePending()
	case !f.retrying:
		f.retrying = true
		f.posted.after(pollInterval, func() { f.retrying = false; f.flush() })
	}
}

// proposePending adds the pending state to the next command.
func (f *feedRun) proposePending() {
	shardstate.Trim(f.pending)
	change := f.change()
	if f.reserved { // replicas take the highest number from the entries
		change.Entries, f.reserved = append(change.Entries, &durablepb.FeedEntry{Number: f.pending.Last}), false
	}
	change.State, f.dirty = proto.CloneOf(f.pending), false
	f.updateWorkers()
}

// updateWorkers gives each proposed cursor a worker for its current build and mode, and replaces the
// workers that were cancelled.
func (f *feedRun) updateWorkers() {
	f.update(func() {
		f.trimmed = f.pending.Trimmed
		for _, c := range f.pending.Cursors {
			if old := f.workers[c.Name]; old == nil || old.ctx.Err() != nil || old.cursor.Mode != c.Mode || old.cursor.Offset.GetBuild() != c.Offset.GetBuild() {
				f.workers[c.Name] = startProjector(f, proto.CloneOf(c), old)
			}
		}
	})
}

// advance records that the commands up to seq are applied. Only the actor calls it.
func (f *feedRun) advance(seq uint64) {
	if f.applied < f.proposed { // no other goroutine writes these
		f.update(func() {
			f.applied = seq
			f.wakeWorkers()
		})
	}
}

// update calls change with the lock held, and wakes the goroutines in waitFor.
func (f *feedRun) update(change func()) {
	f.mu.Lock()
	defer f.mu.Unlock()
	change()
	if f.changed != nil {
		close(f.changed)
		f.changed = nil
	}
}

// waitFor waits until done, which it calls with the lock held, returns true.
func (f *feedRun) waitFor(ctx context.Context, done func() bool) error {
	for {
		f.mu.Lock()
		if done() {
			f.mu.Unlock()
			return nil
		}
		if f.changed == nil {
			f.changed = make(chan struct{})
		}
		changed := f.changed
		f.mu.Unlock()
		select {
		case <-changed:
		case <-ctx.Done():
			return ctx.Err()
		}
	}
}

// sync waits until the committed state has all changes of the feed that were proposed before the call.
func (f *feedRun) sync(ctx context.Context) error {
	f.mu.Lock()
	proposed := f.proposed
	f.mu.Unlock()
	return f.waitFor(ctx, func() bool { return f.applied >= proposed })
}
