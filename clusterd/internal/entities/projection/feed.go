package projection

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

	"github.com/pando-go/pando/clusterd/internal/entities/cache"
	"github.com/pando-go/pando/clusterd/internal/entities/commitlog"
	"github.com/pando-go/pando/clusterd/internal/entities/contain"
	"github.com/pando-go/pando/clusterd/internal/entities/durablepb"
	"github.com/pando-go/pando/clusterd/internal/entities/shardstate"
	"github.com/pando-go/pando/clusterd/internal/entities/typed"
)

const (
	// By default the feeds of capped shards may take this much together, or minFeedBytes each.
	totalFeedBytes = 512 << 20
	minFeedBytes   = 2 << 20
	// flushRetryDelay is the pause while the shard cannot store the cursors.
	flushRetryDelay = 250 * time.Millisecond
)

// Shard is what a [Feed] needs of one run of a shard.
type Shard struct {
	Number int
	State  *shardstate.State // the committed one
	Capped bool              // the whole shard is in memory
	Log    Log
	// Recovery admits the records at which an earlier run may have crashed.
	Recovery *contain.Recovery
	// Writable reports whether the shard can commit now.
	Writable func() bool
	// GrowthError returns the reason why the state must not grow, or nil.
	GrowthError func() error
	// Post has the shard actor call a function, unless the run has ended. After does so after a delay.
	Post  func(func())
	After func(time.Duration, func())
}

// Log is the part of a commitlog.Log that a feed uses, on the shard actor.
type Log interface {
	Seq() uint64
	Reserve(level commitlog.Level, size int)
	Feed() *durablepb.FeedChange
}

// Feed is a shard's feed during one run. It numbers the entries, stores the cursors, and owns the
// workers of the projections. Only the shard actor calls its exported methods, unless they say otherwise.
type Feed struct {
	host   *Host
	ctx    context.Context // ends with the run
	shard  Shard
	damage error // see shardstate.State.FeedDamage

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

// NewFeed returns the feed of a run, which ends with ctx. It subscribes the program's projections, so it must
// be called before the run's first turn.
func (h *Host) NewFeed(ctx context.Context, shard Shard) *Feed {
	f := &Feed{host: h, ctx: ctx, shard: shard, pending: proto.CloneOf(shard.State.Feed()), inherited: shard.State.Feed(), workers: map[string]*projector{}}
	f.lastPurge.Store(f.inherited.Last)
	f.newest = map[shardstate.Source]uint64{}
	f.trimmed, f.damage = f.pending.Trimmed, f.shard.State.FeedDamage()
	for _, name := range slices.Sorted(maps.Keys(f.host.cfg.App.Projections)) {
		f.subscribe(name, f.host.cfg.App.Projections[name].Sources)
	}
	if declared := f.host.declared; len(f.pending.Cursors) > 0 && !slices.Equal(f.pending.Declared, declared) {
		f.pending.Declared, f.dirty = declared, true
	}
	current := &h.feeds[shard.Number]
	current.Store(f)
	context.AfterFunc(ctx, func() { current.CompareAndSwap(f, nil) })
	if len(f.pending.Cursors) > 0 {
		shard.Post(f.flush)
	}
	return f
}

func (f *Feed) subscribe(name string, sources []string) {
	c := shardstate.CursorOf(f.pending, name)
	if c == nil {
		c = &durablepb.Cursor{Name: name}
		f.beginBuild(c, rand.Uint64()|1)
		f.pending.Cursors = append(f.pending.Cursors, c)
	} else {
		f.updateCoverage(c)
	}
	if f.host.cfg.Backend.Upgrading() { // the other version may have more sources
		sources = slices.Compact(slices.Sorted(slices.Values(slices.Concat(sources, c.Sources))))
	}
	if !slices.Equal(c.Sources, sources) {
		c.Sources, f.dirty = sources, true
	}
	f.checkGeneration(c)
}

// updateCoverage records the inputs that a projection has gained. The cursor still has its former sources.
func (f *Feed) updateCoverage(c *durablepb.Cursor) {
	previous := previousProgram{f.inherited.Declared, f.shard.State.Total}
	if next := previous.nextCoverage(c, f.host.cfg.App.Projections[c.Name].Inputs, f.host.clock.Now()); !proto.Equal(next, c.Coverage) {
		c.Coverage, f.dirty = next, true
	}
}

// checkGeneration warns once after a restore about a projection whose results cannot be checked. It does
// not stop the projection, because results that are entities were restored together with its offsets.
func (f *Feed) checkGeneration(c *durablepb.Cursor) {
	generation := f.host.cfg.Backend.Generation()
	if generation == 0 || generation == c.Generation {
		return
	}
	if c.Generation != 0 && c.Mode == durablepb.Cursor_RUNNING && f.host.cfg.App.Projections[c.Name].Sink == nil {
		f.host.cfg.Log.Warn("projection continues after a restore, and its results may include lost writes", "projection", c.Name, "shard", f.shard.Number,
			"remedy", "rebuild it, unless its results were restored to the same moment")
	}
	c.Generation, f.dirty = generation, true
}

// beginBuild makes a cursor start over: with the histories and states, and then with the later entries.
// The states get a new number, because they may have changed while no projection was subscribed.
func (f *Feed) beginBuild(c *durablepb.Cursor, build uint64) {
	if slices.ContainsFunc(f.host.cfg.App.Projections[c.Name].Sources, func(s string) bool { return shardstate.ParseSource(s).States }) {
		f.nextNumber()
		f.reserved = true
	}
	c.Offset = &durablepb.Offset{Build: build, Number: f.pending.Last, Backfill: new(durablepb.Backfill)}
	c.Since, c.Skips = f.host.clock.Now(), nil
	c.Coverage = fullCoverage(build, f.host.cfg.App.Projections[c.Name].Inputs)
}

// nextNumber assigns a number. The first of a run begins an epoch.
func (f *Feed) nextNumber() uint64 {
	if !f.hasEpoch {
		shardstate.BeginEpoch(f.pending, rand.Uint64()|1, f.host.clock.Wall(time.Now()))
		f.hasEpoch, f.dirty = true, true
	}
	f.pending.Last, f.reserved = f.pending.Last+1, false
	return f.pending.Last
}

// LastAfter returns the highest number once the results of Prepare are added. A new epoch begins with a
// number that cannot be predicted, so LastAfter reserves that one.
func (f *Feed) LastAfter(entries []*durablepb.FeedEntry) uint64 {
	if len(entries) > 0 && !f.hasEpoch {
		f.nextNumber()
		f.reserved = true
	}
	return f.pending.Last + uint64(len(entries))
}

// Prepare returns the entries of a turn and the space that they need in its command, or why the shard
// cannot take them now. cached is the entry of the turn's entity, or nil.
func (f *Feed) Prepare(t *typed.Turn, cached *cache.Entry, ch *durablepb.Change) (entries []*durablepb.FeedEntry, size int, err error) {
	grows := false // a deletion is never refused
	if len(t.Events) > 0 {
		if t.Kind.History == shardstate.KeepAll && f.shard.Capped {
			return nil, 0, errHistoryCapped
		}
		grows = shardstate.Subscribed(f.pending, shardstate.Source{Kind: ch.Kind})
		for _, e := range t.Events {
			e.Projected = grows
			if grows || e.Keep != 0 || f.host.cfg.App.CommitAllEvents {
				entries = append(entries, e)
			}
		}
		if err := f.shard.GrowthError(); err != nil && len(entries) > 0 {
			return nil, 0, err
		}
	}
	changesState := ch.Replace || ch.Delete && len(t.Record.State) > 0 || t.Purged() // a projection may skip an earlier deletion
	if changesState && shardstate.Subscribed(f.pending, shardstate.Source{Kind: ch.Kind, States: true}) {
		entries = append(entries, &durablepb.FeedEntry{Kind: ch.Kind, Id: ch.Id, Projected: true, Purged: t.Purged()})
		grows = grows || len(ch.State) > 0
	}
	if grows && f.full() {
		return nil, 0, fmt.Errorf("the shard's event feed is full until projection %q catches up or is dropped", shardstate.Slowest(f.shard.State.Feed()).GetName())
	}
	for _, e := range entries {
		size += shardstate.EntrySize(e)
	}
	if t.ErasesHistory {
		size += commitlog.CommandOverhead + len(ch.Kind) + len(ch.Id)
	}
	if f.tracksHistory(cached) {
		size += shardstate.HistoryChangeSize(shardstate.Key{Kind: t.Kind.Name, ID: t.ID}, cached.History, t.ErasesHistory, entries)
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
func (f *Feed) tracksHistory(cached *cache.Entry) bool {
	return f.shard.State.InRows() && cached != nil
}

// maxBytes returns the limit of the feed. Any goroutine may call it.
func (f *Feed) maxBytes() int {
	if f.shard.Capped {
		return cmp.Or(f.host.cfg.App.MaxFeedBytes, max(totalFeedBytes/f.host.cfg.Shards, minFeedBytes))
	}
	return cmp.Or(f.host.cfg.App.MaxFeedBytes, math.MaxInt)
}

func (f *Feed) full() bool { return f.shard.State.FeedBytes() >= f.maxBytes() }

// pendingSize bounds the encoded size of the pending state after one more turn.
func (f *Feed) pendingSize() int { return proto.Size(f.pending) + 4*commitlog.CommandOverhead }

// Add adds the results of Prepare to the command that has just taken the turn's change. Entries get their
// numbers here, so number order is commit order however long a handler has taken. They are kept apart
// from the changes, so that the states of a busy entity still supersede each other.
func (f *Feed) Add(t *typed.Turn, cached *cache.Entry, entries []*durablepb.FeedEntry, size int) {
	if size == 0 {
		return
	}
	change := f.change()
	if t.ErasesHistory {
		change.Erasures = append(change.Erasures, &durablepb.Erasure{Kind: t.Kind.Name, Id: t.ID, Number: f.pending.Last})
		f.dirty = true // it may remove the entry with the highest number
	}
	now := f.host.clock.Wall(time.Now()).Truncate(time.Microsecond).UnixNano() // the precision of every backend
	for _, e := range entries {
		e.Number, e.Time = f.nextNumber(), now
		f.newest[shardstate.Source{Kind: e.Kind, States: e.Name == ""}] = e.Number
		if e.Purged {
			f.lastPurge.Store(e.Number)
		}
	}
	change.Entries = append(change.Entries, entries...)
	if f.tracksHistory(cached) {
		cached.History = shardstate.ChangeHistory(change, shardstate.Key{Kind: t.Kind.Name, ID: t.ID}, cached.History, t.ErasesHistory, entries)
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
func (f *Feed) change() *durablepb.FeedChange {
	if seq := f.shard.Log.Seq(); f.proposed != seq { // no other goroutine writes it
		f.mu.Lock()
		f.proposed = seq
		f.mu.Unlock()
	}
	return f.shard.Log.Feed()
}

// flush proposes the pending state if it has changed, and starts the missing workers.
func (f *Feed) flush() {
	switch {
	case !f.dirty, f.damage != nil:
		f.updateWorkers()
	case f.shard.Writable():
		f.shard.Log.Reserve(commitlog.Quorum, f.pendingSize())
		f.proposePending()
	case !f.retrying:
		f.retrying = true
		f.shard.After(flushRetryDelay, func() { f.retrying = false; f.flush() })
	}
}

// proposePending adds the pending state to the next command.
func (f *Feed) proposePending() {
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
func (f *Feed) updateWorkers() {
	f.update(func() {
		f.trimmed = f.pending.Trimmed
		for _, c := range f.pending.Cursors {
			if old := f.workers[c.Name]; old == nil || old.ctx.Err() != nil || old.cursor.Mode != c.Mode || old.cursor.Offset.GetBuild() != c.Offset.GetBuild() {
				f.workers[c.Name] = startProjector(f, proto.CloneOf(c), old)
			}
		}
	})
}

// Advance records that the commands up to seq are applied.
func (f *Feed) Advance(seq uint64) {
	if f.applied < f.proposed { // no other goroutine writes these
		f.update(func() {
			f.applied = seq
			f.wakeWorkers()
		})
	}
}

// update calls change with the lock held, and wakes the goroutines in waitFor.
func (f *Feed) update(change func()) {
	f.mu.Lock()
	defer f.mu.Unlock()
	change()
	if f.changed != nil {
		close(f.changed)
		f.changed = nil
	}
}

// waitFor waits until done, which it calls with the lock held, returns true.
func (f *Feed) waitFor(ctx context.Context, done func() bool) error {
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

// Sync waits until the committed state has all changes of the feed that were proposed before the call. Any
// goroutine may call it.
func (f *Feed) Sync(ctx context.Context) error {
	f.mu.Lock()
	proposed := f.proposed
	f.mu.Unlock()
	return f.waitFor(ctx, func() bool { return f.applied >= proposed })
}

// Proposed returns the highest number that is taken, and the newest command that changes the feed.
func (f *Feed) Proposed() (last, command uint64) { return f.pending.Last, f.proposed }

// Reader returns the reader of the committed entries. Any goroutine may call it.
func (f *Feed) Reader() shardstate.FeedReader { return f.shard.State.FeedReader() }
