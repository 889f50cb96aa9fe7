package durable_test

import (
	"errors"
	"sync/atomic"
	"time"

	"github.com/pando-go/pando/clusterd/sharding/store"
)

// ailment is what is wrong with a disk for a while.
type ailment string

var ailments = []ailment{failsWrites, failsSyncs, failsReads, slowToWrite, slowToRead, saysFull, refusesAll, refusesSnapshots}

const (
	failsWrites      ailment = "fails to write"
	failsSyncs       ailment = "fails to sync" // the batch is there all the same
	failsReads       ailment = "fails to read"
	slowToWrite      ailment = "writes slowly"
	slowToRead       ailment = "reads slowly"
	saysFull         ailment = "says that it is full"
	refusesAll       ailment = "has no room at all"
	refusesSnapshots ailment = "has no room for snapshots"
)

var errDisk = errors.New("the disk fails")

// frail is the disk of one life of a node in TestShapes.
type frail struct {
	*store.Memory
	bout atomic.Pointer[bout]
}

type bout struct {
	ailment
	until time.Time
	takes time.Duration // if it is slow
}

// now is what ails the disk at this moment.
func (f *frail) now() bout {
	if b := f.bout.Load(); b != nil && time.Now().Before(b.until) {
		return *b
	}
	return bout{}
}

func (f *frail) Apply(ops []store.Op, sync bool) error {
	switch b := f.now(); b.ailment {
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

func (f *frail) Range(from, to []byte, each func(key, value []byte) error) error {
	switch b := f.now(); b.ailment {
	case failsReads:
		return errDisk
	case slowToRead:
		time.Sleep(b.takes)
	}
	return f.Memory.Range(from, to, each)
}

func (f *frail) Space() (store.Space, error) {
	if f.now().ailment == saysFull {
		return store.Space{Used: 1 << 30, Free: 1 << 20}, nil
	}
	return f.Memory.Space()
}
