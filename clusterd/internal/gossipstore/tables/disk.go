package tables

import (
	"context"
	"encoding/binary"
	"errors"
	"fmt"
	"maps"
	"slices"
	"sync"
	"time"

	"google.golang.org/protobuf/proto"

	"github.com/pando-go/pando/clusterd/internal/gossipstore"
	"github.com/pando-go/pando/clusterd/internal/gossipstore/spreadpb"
	"github.com/pando-go/pando/clusterd/internal/operations/health/ioerrors"
	"github.com/pando-go/pando/clusterd/internal/primitives/inbox"
	"github.com/pando-go/pando/clusterd/internal/storage/storeformat"
	"github.com/pando-go/pando/clusterd/internal/storage/storewriter"
	"github.com/pando-go/pando/clusterd/store"
)

// disk keeps the tables in a store, for the next process of this node. Its own goroutine writes the changes
// periodically, or immediately if a write waits for it.
type disk struct {
	store   store.Store
	writer  *storewriter.Writer
	tables  *Tables
	flush   chan struct{} // unbuffered: each token begins a write
	urgent  chan struct{} // holds a token while a write waits for the store
	ended   chan struct{}
	savedAt time.Time // when it last wrote; owned by the writer's goroutine
}

const (
	writeEvery      = 100 * time.Millisecond
	checkpointEvery = 30 * time.Second // the interval while no row changes
	batchOps        = 4096
)

// The keys of a store: the format, the checkpoint, and a row for each entry. The last two have checksums.
var (
	formatKey     = []byte(storeformat.Replicated)
	checkpointKey = []byte("m")
	rowsEnd       = []byte("s")
)

const (
	rowByte = 'r'
	format  = "pando tables 1"
)

// ErrStore is returned for a store with foreign data or a later format.
var ErrStore = errors.New("the store has other data, or that of a later release: give it a directory of its own")

// UseStore loads the tables from a store and saves later changes there. The node closes the store when
// it stops. Services call it during Install.
func (t *Tables) UseStore(s store.Store) error {
	if t.disk != nil {
		return errors.New("there is a store already")
	}
	checkpoint, entries, err := load(s)
	if err != nil {
		return storeformat.NodeError(err)
	}
	if !storeformat.Replicated.Owns(s) { // claim it now, so that a service that is installed later refuses to share it
		if err := s.Apply([]store.Op{store.Put(formatKey, []byte(format))}, true); err != nil {
			return err
		}
	}
	t.do(func(now time.Time, m *gossipstore.Machine) { m.Restore(now, checkpoint, entries) })
	t.disk = &disk{
		store: s, writer: storewriter.New(storewriter.Config{Store: s, Errors: ioerrors.Watch(t.Node.System())}), tables: t,
		flush: make(chan struct{}), urgent: make(chan struct{}, 1), ended: make(chan struct{}),
	}
	return nil
}

// Republish implements core.Republisher.
func (t *Tables) Republish() string {
	if t.disk != nil {
		return storedMember
	}
	return memoryMember
}

// GivenUp implements core.Resuming.
func (t *Tables) GivenUp(func(service, id string) error) {
	t.Inbox.Put(func(_ time.Time, m *gossipstore.Machine) { m.GiveUpState() }, 0)
}

func (t *Tables) logMerge(e gossipstore.StoreMerged) {
	if e.Changed > 0 {
		t.Log.Info("merged stored replicated data", "entries", e.Changed)
	}
	if k := e.Uncertain; k.Count > 0 {
		t.Log.Warn("kept stored replicated data that may have been deleted; delete unwanted keys again", "entries", k.Count, "first", fmt.Sprintf("%q", k.First))
	}
	if k := e.Overwritten; k.Count > 0 {
		t.Log.Warn("stored replicated data was overwritten before this node started; check these keys", "entries", k.Count, "first", fmt.Sprintf("%q", k.First))
	}
}

// Flush waits until the store has what this node holds now, or until ctx or the node ends. Without tables
// or a store it does nothing. Any goroutine may call it.
func (t *Tables) Flush(ctx context.Context) {
	if t == nil || t.disk == nil {
		return
	}
	for range 2 { // the second token is taken when the write for the first has ended
		select {
		case t.disk.flush <- struct{}{}:
		case <-t.disk.ended:
		case <-ctx.Done():
		}
	}
}

func load(s store.Store) (checkpoint *spreadpb.Checkpoint, entries []*gossipstore.Entry, err error) {
	if err := storeformat.Replicated.Check(s); err != nil {
		return nil, nil, err
	}
	known := false
	err = s.Range(nil, nil, func(key, value []byte) error {
		if string(key) == string(formatKey) && string(value) == format {
			known = true
			return nil
		}
		if !known {
			return ErrStore
		}
		value, err := storeformat.Unseal(value, key)
		switch {
		case err != nil:
			return fmt.Errorf("record %.60q: %w", key, err)
		case string(key) == string(checkpointKey):
			checkpoint = &spreadpb.Checkpoint{}
			return proto.Unmarshal(value, checkpoint)
		case checkpoint != nil: // rows without a checkpoint belong to an unfinished copy
			row := &spreadpb.Row{}
			if err := proto.Unmarshal(value, row); err != nil {
				return fmt.Errorf("%w: %w", ErrStore, err)
			}
			e := gossipstore.EntryOf(row)
			if e == nil {
				return ErrStore
			}
			entries = append(entries, e)
		}
		return nil
	})
	return checkpoint, entries, err
}

// run writes until the tables have ended.
func (d *disk) run() {
	defer close(d.ended)
	d.writer.Start()
	var timer inbox.Timer
	writeAt := time.Now().Add(writeEvery)
	for last := false; !last; {
		select {
		case <-timer.After(time.Until(writeAt)):
			writeAt = time.Now().Add(writeEvery)
		case <-d.flush:
		case <-d.urgent:
		case <-d.tables.Ended:
			last = true
		}
		if !d.write(last) {
			break // a later checkpoint would claim rows that are missing
		}
	}
	if err := d.writer.Stop(context.Background()); err != nil {
		d.tables.Log.Error("replicated data cannot be stored", "error", err)
	}
}

// hurry asks for a write without waiting for it. Any goroutine may call it.
func (d *disk) hurry() {
	select {
	case d.urgent <- struct{}{}:
	default:
	}
}

// confirm tells the machine that its changes are stored, and has its replies sent.
func (d *disk) confirm() {
	t, replies := d.tables, false
	t.do(func(now time.Time, m *gossipstore.Machine) { m.Stored(now) })
	t.Read(func(*gossipstore.Machine) { replies = len(t.packets) > 0 })
	if replies {
		t.Inbox.Poke()
	}
}

// StoreFault returns why the current write has failed or counts as hung, or "". Any goroutine may call it.
func (t *Tables) StoreFault() string {
	if t.disk == nil {
		return ""
	}
	switch err := t.disk.writer.Fault(); {
	case err != nil:
		return err.Error()
	case t.disk.writer.Stuck(storewriter.HangTimeout):
		return fmt.Sprintf("a write has taken more than %v", storewriter.HangTimeout)
	}
	return ""
}

// write stores the changes and waits for that. It returns false if an attempt has failed and the node
// has stopped. Each attempt includes the newest changes, since their deletions may free the missing space.
func (d *disk) write(last bool) bool {
	b, stored := &backlog{rows: map[string]store.Op{}}, make(chan struct{})
	failed := make(chan struct{})
	noteFailure := sync.OnceFunc(func() { close(failed) })
	d.writer.Put(storewriter.Job{
		Write: func(s store.Store) error {
			d.collect(b, last)
			err := b.writeTo(s)
			if err != nil {
				d.tables.Log.Error("replicated data cannot be stored", "error", err)
				noteFailure()
			}
			return err
		},
		Done: func() {
			d.confirm()
			close(stored)
		},
	})
	select {
	case <-stored:
		return true
	case <-failed:
	}
	select {
	case <-stored:
		return true
	case <-d.tables.Ended:
		return false
	}
}

// backlog is what has yet to be stored.
type backlog struct {
	reset      bool                // delete all stored rows first
	rows       map[string]store.Op // by key
	checkpoint *spreadpb.Checkpoint
}

// collect moves the machine's changes into a backlog.
func (d *disk) collect(b *backlog, last bool) {
	var changes gossipstore.Unstored
	var checkpoint *spreadpb.Checkpoint
	d.tables.do(func(_ time.Time, m *gossipstore.Machine) { changes, checkpoint = m.TakeUnstored(), m.Checkpoint() })
	now := d.tables.Now()
	if !changes.Reset && !changes.Checkpoint && len(changes.Rows) == 0 && !last && now.Before(d.savedAt.Add(checkpointEvery)) {
		return
	}
	d.savedAt, b.checkpoint = now, checkpoint
	if changes.Reset {
		b.reset = true
		clear(b.rows)
	}
	for name, e := range changes.Rows {
		key := rowKey(name)
		switch _, waits := b.rows[string(key)]; {
		case e != nil:
			b.put(key, e)
		case waits && d.lacks(key): // the row was added and removed while writes were failing
			delete(b.rows, string(key))
		default:
			b.rows[string(key)] = store.Delete(key)
		}
	}
}

func rowKey(name gossipstore.Name) []byte {
	return append(binary.AppendUvarint([]byte{rowByte}, uint64(len(name.Table))), name.Table+name.Key...)
}

func (b *backlog) put(key []byte, e *gossipstore.Entry) {
	b.rows[string(key)] = store.Put(key, storeformat.Marshal(key, e.Row()))
}

// lacks reports whether a key is known not to be in the store.
func (d *disk) lacks(key []byte) bool {
	found := false
	err := d.store.Range(key, append(slices.Clip(key), 0), func(_, _ []byte) error { found = true; return nil })
	return err == nil && !found
}

// writeTo stores a backlog in batches, and removes those that succeed. The checkpoint comes last,
// after the rows that it covers.
func (b *backlog) writeTo(s store.Store) error {
	var ops []store.Op
	if b.reset {
		ops = append(ops, store.DeleteRange(checkpointKey, rowsEnd))
	}
	ops = slices.AppendSeq(ops, maps.Values(b.rows))
	if b.checkpoint != nil {
		ops = append(ops, store.Put(checkpointKey, storeformat.Marshal(checkpointKey, b.checkpoint)))
	}
	for batch := range slices.Chunk(ops, batchOps) {
		if err := s.Apply(batch, true); err != nil {
			return err
		}
		b.reset = false
		for _, op := range batch {
			delete(b.rows, string(op.Key))
		}
	}
	return nil
}
