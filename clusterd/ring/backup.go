package ring

import (
	"context"
	"errors"
	"fmt"
	"iter"

	"google.golang.org/protobuf/proto"

	"github.com/pando-go/pando/clusterd/internal/storage/storeformat"
	"github.com/pando-go/pando/clusterd/ring/internal/replica"
	"github.com/pando-go/pando/clusterd/ring/internal/ringpb"
	"github.com/pando-go/pando/clusterd/store"
)

// Backup holds copies of one ring's stores, from which [Backup.Restore] makes a new ring. If Lost and
// Uncertain are 0, it has every write acknowledged at Quorum before the first copy began.
type Backup struct {
	// Lost is how many of the 512 ranges are in none of the copies.
	Lost int
	// Uncertain is how many other ranges may lack writes or deletions: fewer than half of
	// their nodes have an undamaged copy here.
	Uncertain int
	// AcceptLoss lets Restore proceed even if ranges are lost. Their keys are then missing.
	AcceptLoss bool

	copies []store.Store
	merger *replica.Backup
}

// ReadBackup reads and verifies copies of stores; datadir.OpenCopy opens one. They may have been made
// at different times, and must stay open and unchanged while the Backup is used. progress may be nil.
func ReadBackup(ctx context.Context, copies []store.Store, progress func(done, all int)) (*Backup, error) {
	var machines []*replica.Machine
	for i, s := range copies {
		m, err := loadCopy(ctx, s, progressMeter(progress, i, len(copies)))
		if err != nil {
			return nil, storeformat.CopyError(copies, i, err)
		}
		for k, other := range machines {
			if m.ID() != 0 && other.ID() != 0 && m.ID() != other.ID() {
				return nil, fmt.Errorf("ring: copies %s and %s are of different rings", storeformat.CopyName(copies, k), storeformat.CopyName(copies, i))
			}
		}
		machines = append(machines, m)
	}
	merger, err := replica.NewBackup(machines)
	if err != nil {
		return nil, fmt.Errorf("ring: %w", err)
	}
	b := &Backup{copies: copies, merger: merger}
	b.Lost, b.Uncertain = merger.Gaps()
	return b, nil
}

// IsStore reports whether a store, or a copy of one, belongs to a ring.
func IsStore(s store.Store) bool {
	name, _ := nameOf(s) // a later read gets the error
	return name != ""
}

func loadCopy(ctx context.Context, s store.Store, reached func(pos string)) (*replica.Machine, error) {
	name, err := nameOf(s)
	if err != nil {
		return nil, err
	}
	if name == "" {
		return nil, errors.New("ring: it is not the store of a ring")
	}
	m := replica.New(replica.Config{Self: name, Rand: newRand(), OnDisk: true}) // so that it keeps no entries
	return m, loadStore(s, func(rec replica.Record) error {
		if rec.Entry != nil {
			reached(rec.Position)
		}
		return errors.Join(context.Cause(ctx), m.Load(rec))
	})
}

// progressMeter reports the progress of one of several walks over all positions, which hashing spreads
// evenly.
func progressMeter(progress func(done, all int), walk, walks int) (reached func(pos string)) {
	last := byte(0)
	return func(pos string) {
		if progress != nil && pos[0] > last {
			last = pos[0]
			progress(walk*255+int(last), walks*255)
		}
	}
}

// Restore fills empty stores with the newest value of each key, or returns [ErrRangesLost]. Each store
// is for one node, at any address; further nodes join with empty ones. With more stores than
// Config.Replicas, each gets a part of the data; otherwise each gets all. The new ring has its own id, so
// it never mixes with the old one.
//
// The stores must be on their final disks: a copy gets [ErrCopiedStore]. It cannot tell whether another
// copy has run under its name, whose acknowledged writes and Paxos promises it would lack.
//
// progress is as for [ReadBackup]. Delete the stores after an error.
func (b *Backup) Restore(ctx context.Context, into []store.Store, progress func(done, all int)) error {
	if b.Lost > 0 && !b.AcceptLoss {
		return fmt.Errorf("%w: %d of %d", ErrRangesLost, b.Lost, replica.Ranges)
	}
	machines, err := beginRestore(into)
	if err != nil {
		return err
	}
	b.merger.Bootstrap(machines)
	var page []replica.Record
	size, reached := 0, progressMeter(progress, 0, 1)
	for rec, err := range b.merged() {
		if err := errors.Join(err, context.Cause(ctx)); err != nil {
			return err
		}
		reached(rec.Position)
		page, size = append(page, rec), size+len(rec.Position)+proto.Size(rec.Entry)
		if size >= restoreBytes {
			if err := writePage(into, machines, page); err != nil {
				return err
			}
			page, size = page[:0], 0
		}
	}
	if err := writePage(into, machines, page); err != nil {
		return err
	}
	return b.endRestore(into, machines)
}

// restoreBytes is about how much is written at a time.
const restoreBytes = 1 << 20

// beginRestore names empty stores, and marks them so that no node starts with a part of the data.
func beginRestore(into []store.Store) (machines []*replica.Machine, err error) {
	if len(into) == 0 {
		return nil, errors.New("ring: there is no store to restore into")
	}
	for i, s := range into {
		name := newStoreName()
		err := s.Range(nil, nil, func(_, _ []byte) error { return errors.New("it is not empty") })
		if err == nil {
			err = s.Apply([]store.Op{store.Put(keyFormat, []byte(restoring)), store.Put(keyName, []byte(name))}, true)
		}
		if err != nil {
			return nil, fmt.Errorf("ring: restore into store %d: %w", i+1, err)
		}
		machines = append(machines, replica.New(replica.Config{Self: name, Rand: newRand()}))
	}
	return machines, nil
}

// writePage gives each store the entries of its ranges.
func writePage(into []store.Store, machines []*replica.Machine, page []replica.Record) error {
	ops, err := opsOf(page)
	if err != nil {
		return err
	}
	for i, s := range into {
		var own []store.Op
		for k, rec := range page {
			if machines[i].IsCopyOf(rec.Position) {
				own = append(own, ops[k])
			}
		}
		if err := s.Apply(own, true); err != nil {
			return fmt.Errorf("ring: restore into store %d: %w", i+1, err)
		}
	}
	return nil
}

// endRestore makes the stores those of a ring.
func (b *Backup) endRestore(into []store.Store, machines []*replica.Machine) error {
	for i, s := range into {
		ops, err := opsOf(machines[i].Ready().Records)
		if err == nil {
			err = s.Apply(append(ops, store.Put(keyFormat, []byte(format))), true)
		}
		if err != nil {
			return fmt.Errorf("ring: restore into store %d: %w", i+1, err)
		}
	}
	return nil
}

// merged walks all copies side by side, and yields what stays in each position.
func (b *Backup) merged() iter.Seq2[replica.Record, error] {
	return func(yield func(replica.Record, error) bool) {
		n := len(b.copies)
		heads, entries := make([]replica.Record, n), make([]*ringpb.Entry, n)
		var nexts []func() (replica.Record, error, bool)
		for _, s := range b.copies {
			next, stop := iter.Pull2(intactEntries(s))
			defer stop()
			nexts = append(nexts, next)
		}
		for pos := ""; ; {
			first := replica.LastPosition
			for i, next := range nexts {
				var err error
				if heads[i].Position == pos {
					heads[i], err, _ = next()
				}
				if err != nil {
					yield(replica.Record{}, storeformat.CopyError(b.copies, i, err))
					return
				}
				first = min(first, heads[i].Position)
			}
			pos = first
			if pos == replica.LastPosition {
				return
			}
			clear(entries)
			for i, head := range heads {
				if head.Position == pos {
					entries[i] = head.Entry
				}
			}
			if e := b.merger.Merge(pos, entries); e != nil && !yield(replica.Record{Position: pos, Entry: e}, nil) {
				return
			}
		}
	}
}

// intactEntries yields the undamaged entries of a store in order, and then LastPosition.
func intactEntries(s store.Store) iter.Seq2[replica.Record, error] {
	return func(yield func(replica.Record, error) bool) {
		err := loadStore(s, func(rec replica.Record) error {
			if rec.Entry != nil && !yield(rec, nil) {
				return errStopScan
			}
			return nil
		})
		if !errors.Is(err, errStopScan) {
			yield(replica.Record{Position: replica.LastPosition}, err)
		}
	}
}
