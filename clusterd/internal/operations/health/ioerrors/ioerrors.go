// Package ioerrors finds out whether a node's disk keeps failing. The services record the outcomes of their
// reads and writes, and package admin stops the node if that is safe.
package ioerrors

import (
	"errors"
	"sync/atomic"
	"syscall"
	"time"

	"github.com/asynkron/protoactor-go/extensions"

	"github.com/pando-go/pando/actor"
	"github.com/pando-go/pando/clusterd/store"
)

// limit is how long all attempts must fail before a disk counts as failing.
const limit = time.Minute

// Series follows the consecutive errors of either the reads or the writes of one store. Its user must retry
// after an error, so that a recovery is noticed. It is safe for concurrent use, and a nil Series records nothing.
type Series struct {
	current atomic.Pointer[failures] // nil after a success
}

type failures struct {
	first, last time.Time
	err         error // the last one
}

// Watch returns a new series of a node. It may be called only while the node installs its services.
func Watch(sys *actor.System) *Series {
	s := new(Series)
	sys.Proto().Extensions.Register(append(seriesOf(sys), s))
	return s
}

// Record notes the outcome of an attempt. A success ends the series. So does a lack of space or of file
// descriptors, which a restart does not cure, and which often affects all nodes.
func (s *Series) Record(err error) {
	if s == nil {
		return
	}
	previous := s.current.Load()
	if err == nil || isShortage(err) {
		if previous != nil {
			s.current.Store(nil)
		}
		return
	}
	now := time.Now()
	next := &failures{first: now, last: now, err: err}
	if previous != nil {
		next.first = previous.first
	}
	s.current.CompareAndSwap(previous, next) // a concurrent outcome is as good as this one
}

func isShortage(err error) bool {
	for _, shortage := range []error{store.ErrFull, syscall.ENOSPC, syscall.EDQUOT, syscall.EMFILE, syscall.ENFILE} {
		if errors.Is(err, shortage) {
			return true
		}
	}
	return false
}

// Persistent returns the latest error of a series that has lasted for a minute, or nil if the node has none.
func Persistent(sys *actor.System) error {
	for _, s := range seriesOf(sys) {
		if f := s.current.Load(); f != nil && f.last.Sub(f.first) >= limit {
			return f.err
		}
	}
	return nil
}

// registry is the extension in which an actor system keeps its series.
type registry []*Series

var extensionID = extensions.NextExtensionID()

// ExtensionID implements extensions.Extension.
func (registry) ExtensionID() extensions.ExtensionID { return extensionID }

func seriesOf(sys *actor.System) registry {
	r, _ := sys.Proto().Extensions.Get(extensionID).(registry)
	return r
}
