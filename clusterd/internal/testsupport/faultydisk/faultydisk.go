// Package faultydisk provides a store in memory that fails, is slow or is full for a while.
package faultydisk

import (
	"errors"
	"sync/atomic"
	"time"

	"github.com/pando-go/pando/clusterd/store"
)

// Kind is what is wrong with a disk. Its value completes the sentence "the disk ...".
type Kind string

// The kinds of faults.
const (
	FailsWrites      Kind = "fails to write"
	FailsSyncs       Kind = "fails to sync" // the batch is stored, but not durably
	FailsReads       Kind = "fails to read"
	SlowToWrite      Kind = "writes slowly"
	SlowToRead       Kind = "reads slowly"
	SaysFull         Kind = "says that it is full" // but accepts all writes
	RefusesAll       Kind = "has no room at all"
	RefusesSnapshots Kind = "has no room for snapshots"
)

// Kinds lists all kinds of faults. Seeded tests draw from it, so its order decides what a seed does.
var Kinds = []Kind{FailsWrites, FailsSyncs, FailsReads, SlowToWrite, SlowToRead, SaysFull, RefusesAll, RefusesSnapshots}

var errDisk = errors.New("the disk fails")

// Fault is a period in which a disk is faulty.
type Fault struct {
	Kind Kind
	// Until is when the disk is healthy again.
	Until time.Time
	// Delay is how long each write or read of a slow disk takes.
	Delay time.Duration
	// HasReserve makes a disk that says it is full report most of its reserve as free. Otherwise it is critical.
	HasReserve bool
}

// Disk is a store that is healthy until [Disk.Inject] is called. It is safe for concurrent use.
type Disk struct {
	*store.Memory
	fault atomic.Pointer[Fault]
}

// New returns a healthy disk that keeps its data in m.
func New(m *store.Memory) *Disk { return &Disk{Memory: m} }

// Inject replaces the disk's fault. The zero Fault makes the disk healthy.
func (d *Disk) Inject(f Fault) { d.fault.Store(&f) }

// current returns the zero Fault if the disk is healthy.
func (d *Disk) current() Fault {
	if f := d.fault.Load(); f != nil && time.Now().Before(f.Until) {
		return *f
	}
	return Fault{}
}

// Apply implements [store.Store].
func (d *Disk) Apply(ops []store.Op, sync bool) error {
	switch f := d.current(); f.Kind {
	case FailsWrites:
		return errDisk
	case FailsSyncs:
		return errors.Join(d.Memory.Apply(ops, false), errDisk)
	case SlowToWrite:
		time.Sleep(f.Delay)
	case RefusesAll:
		return store.ErrFull
	case RefusesSnapshots:
		for _, op := range ops {
			if op.To == nil && op.Key[0] == 'p' {
				return store.ErrFull
			}
		}
	}
	return d.Memory.Apply(ops, sync)
}

// Range implements [store.Store].
func (d *Disk) Range(from, to []byte, each func(key, value []byte) error) error {
	if err := d.beginRead(); err != nil {
		return err
	}
	return d.Memory.Range(from, to, each)
}

func (d *Disk) beginRead() error {
	switch f := d.current(); f.Kind {
	case FailsReads:
		return errDisk
	case SlowToRead:
		time.Sleep(f.Delay)
	}
	return nil
}

// Space reports how full the disk is.
func (d *Disk) Space() (store.Space, error) {
	switch f := d.current(); {
	case f.Kind == SaysFull && f.HasReserve:
		return store.Space{Used: 1 << 30, Free: 80 << 20}, nil
	case f.Kind == SaysFull:
		return store.Space{Used: 1 << 30, Free: 1 << 20}, nil
	}
	return d.Memory.Space()
}
