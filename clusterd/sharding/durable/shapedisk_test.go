package durable_test

import (
	"errors"
	"sync/atomic"
	"time"

	"github.com/pando-go/pando/clusterd/store"
)

// diskFault is what is wrong with a disk for a while.
type diskFault string

var ailments = []diskFault{failsWrites, failsSyncs, failsReads, slowToWrite, slowToRead, saysFull, refusesAll, refusesSnapshots}

const (
	failsWrites      diskFault = "fails to write"
	failsSyncs       diskFault = "fails to sync" // the batch is there all the same
	failsReads       diskFault = "fails to read"
	slowToWrite      diskFault = "writes slowly"
	slowToRead       diskFault = "reads slowly"
	saysFull         diskFault = "says that it is full"
	refusesAll       diskFault = "has no room at all"
	refusesSnapshots diskFault = "has no room for snapshots"
)

var errDisk = errors.New("the disk fails")

// faultyDisk is the disk of one life of a node in TestRandomizedScenarios.
type faultyDisk struct {
	*store.Memory
	faultPeriod atomic.Pointer[faultPeriod]
}

type faultPeriod struct {
	diskFault
	until time.Time
	takes time.Duration // if it is slow
}

// now is what ails the disk at this moment.
func (f *faultyDisk) now() faultPeriod {
	if b := f.faultPeriod.Load(); b != nil && time.Now().Before(b.until) {
		return *b
	}
	return faultPeriod{}
}

func (f *faultyDisk) Apply(ops []store.Op, sync bool) error {
	switch b := f.now(); b.diskFault {
	case failsWrites:
		return errDisk
	case failsSyncs:
		return errors.Join(f.Memory.Apply(ops, false), errDisk)
	case slowToWrite:
		time.Sleep(b.takes)
	case refusesAll:
		return store.ErrFull
	case refusesSnapshots:
		for _, op := range ops {
			if op.To == nil && op.Key[0] == 'p' {
				return store.ErrFull
			}
		}
	}
	return f.Memory.Apply(ops, sync)
}

func (f *faultyDisk) Range(from, to []byte, each func(key, value []byte) error) error {
	switch b := f.now(); b.diskFault {
	case failsReads:
		return errDisk
	case slowToRead:
		time.Sleep(b.takes)
	}
	return f.Memory.Range(from, to, each)
}

func (f *faultyDisk) Space() (store.Space, error) {
	if f.now().diskFault == saysFull {
		return store.Space{Used: 1 << 30, Free: 1 << 20}, nil
	}
	return f.Memory.Space()
}
