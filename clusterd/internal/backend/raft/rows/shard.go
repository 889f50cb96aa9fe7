package rows

import (
	"errors"
	"fmt"
	"slices"
	"sync"
	"sync/atomic"

	"github.com/pando-go/pando/clusterd/internal/entities/durablepb"
	"github.com/pando-go/pando/clusterd/internal/entities/nocopy"
	"github.com/pando-go/pando/clusterd/internal/entities/shardstate"
	"github.com/pando-go/pando/clusterd/internal/storage/storeformat"
	"github.com/pando-go/pando/clusterd/store"
)

// Config says where the rows of a replica are.
type Config struct {
	// Store holds the rows. If it is nil, they all stay in memory, and there are no checkpoints.
	Store      store.Store
	Shard      uint32
	Generation uint64
	// The shard has Slots slots, starting at FirstSlot.
	FirstSlot uint16
	Slots     int
}

func (c Config) stored() storedRows {
	return storedRows{generation{c.Shard, c.Generation}, reversible{c.Store}}
}

// Shard is one replica's state. Any goroutine may call its methods, but commands and checkpoints must
// come from one at a time. Only the reads and Sweep wait for the store.
type Shard struct {
	reader
	sweeper
	cfg   Config
	state *shardstate.State

	closed      atomic.Bool
	checkpoints atomic.Uint64 // how many have begun

	mu      sync.Mutex // acquired before the lock of state
	overlay overlay
	encoder encoder
	margins marginTable
	base    source      // what lies below the overlay
	onStore bool        // base is the store
	pins    []*Snapshot // open snapshots that need the store to stay as it is
	freed   int64
}

// Batch is a set of changes that the caller writes to the store atomically.
type Batch struct {
	Ops  []store.Op
	done func()
}

// Done reports that the batch is written. Any goroutine may call it.
func (b *Batch) Done() { b.done() }

// New returns an empty shard. Its generation must have no rows.
func New(cfg Config) *Shard {
	s := newShard(cfg)
	s.state = shardstate.NewInRows(cfg.FirstSlot, cfg.Slots, &s.encoder)
	s.state.SetFeedReader(s)
	return s
}

// newShard returns a shard without a state.
func newShard(cfg Config) *Shard {
	s := &Shard{cfg: cfg, base: noRows{}, overlay: overlay{active: newLayer(), complete: cfg.Store == nil}}
	s.reader, s.sweeper.stored, s.sweeper.unconfirmed = reader{s}, cfg.stored(), s.inCheckpoint
	s.margins.known.MaxBytes = cfg.Slots * marginBytesPerSlot
	s.encoder = encoder{rows: &s.overlay, margins: &s.margins, firstEvent: map[shardstate.Key]uint64{}}
	if cfg.Store != nil {
		s.base, s.onStore = cfg.stored(), true
	}
	return s
}

// Open returns a shard as of its stored checkpoint. It reads only the resident rows.
func Open(cfg Config) (*Shard, error) {
	var resident residentDecoder
	if err := scanLive(cfg.stored(), span{from: metaTable, to: endOfResident}, resident.add); err != nil {
		return nil, fmt.Errorf("read shard %d: %w", cfg.Shard, err)
	}
	s, err := restore(cfg, &resident)
	if err == nil {
		s.noteGarbage()
	}
	return s, err
}

func restore(cfg Config, resident *residentDecoder) (*Shard, error) {
	s := newShard(cfg)
	meta, err := resident.finish()
	if err != nil {
		return nil, fmt.Errorf("read shard %d: %w", cfg.Shard, err)
	}
	if s.state, err = shardstate.RestoreInRows(cfg.FirstSlot, cfg.Slots, meta, &s.encoder); err != nil {
		return nil, fmt.Errorf("read shard %d: %w: %w", cfg.Shard, storeformat.ErrDamaged, err)
	}
	s.encoder.firstEvent, s.encoder.nextEvent, s.encoder.counts = resident.firstEvent, meta.NextEvent, storedCounts(meta)
	s.state.SetFeedReader(s)
	return s, nil
}

// State returns the shard's resident data. Commands must be passed to the shard, not to this state.
func (s *Shard) State() *shardstate.State { return s.state }

// Generation returns the generation that holds the shard's rows.
func (s *Shard) Generation() uint64 { return s.cfg.Generation }

// Bytes returns the approximate size of the whole shard, without its garbage.
func (s *Shard) Bytes() int64 { return s.state.StoredBytes() }

// Apply decodes a command, which it may keep, and commits it.
func (s *Shard) Apply(data []byte) (run, seq uint64, ok bool, err error) {
	var cmd durablepb.Command
	if err := nocopy.Unmarshal(data, &cmd, len(data)); err != nil {
		return 0, 0, false, fmt.Errorf("command: %w", err)
	}
	ok, err = s.Commit(&cmd)
	return cmd.Run, cmd.Seq, ok, err
}

// Commit applies a command, and keeps parts of it. A command has no effect if it is out of sequence, or
// if [Check] returns an error.
func (s *Shard) Commit(cmd *durablepb.Command) (ok bool, err error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if !s.state.IsNext(cmd) {
		return false, nil
	}
	if err := Check(cmd); err != nil {
		return false, err
	}
	before := s.Bytes()
	ok = s.state.Commit(cmd)
	s.freed += max(before-s.Bytes(), 0) + purgedBytes(cmd)
	return ok, nil
}

// Check returns an error if a command lacks what a replica needs to apply it without reading rows.
func Check(cmd *durablepb.Command) error {
	badID := func(m *durablepb.MapChange) bool {
		return len(m.Items) > 0 && len(m.Map.GetId()) != shardstate.MapIDBytes || m.Dropped != nil && len(m.Dropped.Id) != shardstate.MapIDBytes
	}
	for _, ch := range cmd.Changes {
		if shardstate.IsTyped(ch.Kind) && ch.Prior == nil && shardstate.ChangesRecord(ch) || slices.ContainsFunc(ch.Maps, badID) {
			return fmt.Errorf("the change of %s %q does not describe the rows that it replaces", ch.Kind, ch.Id)
		}
	}
	if len(cmd.Feed.GetHistories()) == 0 && slices.ContainsFunc(cmd.Feed.GetEntries(), func(e *durablepb.FeedEntry) bool { return e.Keep != 0 }) {
		return errors.New("the command does not describe the histories that it extends")
	}
	return nil
}

// OverlayBytes returns the memory of the rows that await a checkpoint, or are part of one in flight.
func (s *Shard) OverlayBytes() int {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.overlay.size()
}

// ChangedRows returns about how many rows have changed since the last checkpoint began.
func (s *Shard) ChangedRows() int {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.overlay.active.rows.Len() + len(s.encoder.sessions)
}

// FreedBytes estimates what the commands since the last checkpoint have deleted. That space comes back
// only after another checkpoint.
func (s *Shard) FreedBytes() int64 {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.freed
}

// CanCheckpoint is false without a store, and while a snapshot is open that the store cannot keep fixed.
func (s *Shard) CanCheckpoint() bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.canCheckpoint()
}

func (s *Shard) canCheckpoint() bool { return s.onStore && len(s.pins) == 0 && !s.closed.Load() }

// Checkpoint returns the batch that brings the store up to the last command, or nil unless
// [Shard.CanCheckpoint]. It includes earlier checkpoints that are not done, so those may be abandoned, but
// must not be written after it.
func (s *Shard) Checkpoint() *Batch {
	s.mu.Lock()
	defer s.mu.Unlock()
	if !s.canCheckpoint() {
		return nil
	}
	s.checkpoints.Add(1)
	s.freed = 0
	s.encoder.flushSessions()
	frozen := s.overlay.freeze()
	ops, hasGarbage := make([]store.Op, 0, frozen.rows.Len()+1), false
	ops = append(ops, s.stored.write(metaTable, s.meta()))
	frozen.rows.Scan(func(k key, value []byte) bool {
		ops, hasGarbage = append(ops, s.stored.write(k, value)), hasGarbage || k.table() == garbageTable
		return true
	})
	return &Batch{Ops: ops, done: func() {
		s.mu.Lock()
		defer s.mu.Unlock()
		if s.overlay.frozen == frozen {
			s.overlay.frozen = nil
		}
		if hasGarbage {
			s.noteGarbage()
		}
	}}
}

// inCheckpoint reports whether a checkpoint that is not done changes a row.
func (s *Shard) inCheckpoint(k key) (found bool) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if frozen := s.overlay.frozen; frozen != nil {
		_, found = frozen.rows.Get(k)
	}
	return found
}

// meta encodes the meta row. Every command changes it, so it is not kept in the overlay.
func (s *Shard) meta() []byte {
	meta, counts := s.state.Meta(), s.counts()
	meta.NextEvent, meta.RowCounts = s.encoder.nextEvent, counts[:]
	return shardstate.Marshal(meta)
}

func (s *Shard) counts() rowCounts { return s.encoder.counts.with(s.state.RowCounts()) }

// Snapshot returns the shard as of its last command. It copies no rows. The caller must close it.
func (s *Shard) Snapshot() *Snapshot {
	s.mu.Lock()
	defer s.mu.Unlock()
	snap, base := &Snapshot{shard: s, bytes: s.Bytes(), counts: s.counts(), release: func() {}}, s.base
	if s.onStore {
		// A checkpoint in flight may or may not be in the store. The overlay hides the difference.
		if fixed, err := store.OpenView(s.cfg.Store); err == nil {
			base, snap.release = storedRows{generation: s.stored.generation, pairs: fixed}, func() { _ = fixed.Close() }
		} else {
			s.pins = append(s.pins, snap)
			snap.release, snap.pinned = func() { s.unpin(snap) }, true
		}
	}
	s.encoder.flushSessions()
	meta := newLayer()
	meta.set(metaTable, s.meta())
	snap.rows = stacked{copyRows(meta.rows), s.overlay.over(base)}
	if s.closed.Load() {
		snap.pinned = true // the rows may be deleted already
	}
	return snap
}

func (s *Shard) unpin(snap *Snapshot) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.pins = slices.DeleteFunc(s.pins, func(open *Snapshot) bool { return open == snap })
}

// Close makes current and later reads fail. Call it before the deletion of the generation can begin.
func (s *Shard) Close() { s.closed.Store(true) }

// read calls f with rows that include every command applied so far.
//
// The store may advance while f runs, and lose rows that the captured overlay still refers to. A missing
// row is therefore damage only if no checkpoint has begun meanwhile. Otherwise f is called again.
func (s *Shard) read(f func(rows source, contents shardstate.Contents) error) error {
	for !s.closed.Load() {
		s.mu.Lock()
		rows, contents, checkpoints := s.overlay.over(s.base), s.state.Contents(), s.checkpoints.Load()
		s.mu.Unlock()
		if err := f(rows, contents); !errors.Is(err, errMissing) || s.checkpoints.Load() == checkpoints {
			return s.readError(err)
		}
	}
	return ErrClosed
}

// lookup is like read, for a few point reads. It does not capture the overlay, which would make the next
// command copy a part of that. So commands may remove rows while f runs, and read decides if one is missing.
func (s *Shard) lookup(f func(rows source, contents shardstate.Contents) error) error {
	if s.closed.Load() {
		return ErrClosed
	}
	if err := f(currentRows{s}, s.state.Contents()); !errors.Is(err, errMissing) {
		return s.readError(err)
	}
	return s.read(f)
}

// currentRows is a source whose every call sees the commands that were applied before it.
type currentRows struct{ shard *Shard }

func (c currentRows) get(k key, f rowFunc) error {
	s := c.shard
	s.mu.Lock()
	value, found := s.overlay.get(k)
	base := s.base
	s.mu.Unlock()
	switch {
	case !found:
		return base.get(k, f)
	case value != nil:
		return f(k, value)
	}
	return nil
}

func (c currentRows) scan(keys span, f rowFunc) error {
	s := c.shard
	s.mu.Lock()
	rows := s.overlay.over(s.base)
	s.mu.Unlock()
	return rows.scan(keys, f)
}

// readError returns the result of a read that has ended with err.
func (s *Shard) readError(err error) error {
	if s.closed.Load() {
		return ErrClosed
	}
	if ignoreStop(err) != nil {
		return fmt.Errorf("read shard %d: %w", s.cfg.Shard, err)
	}
	return nil
}
