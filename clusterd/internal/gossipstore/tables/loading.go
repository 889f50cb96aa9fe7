package tables

import (
	"sync/atomic"
	"time"

	"github.com/pando-go/pando/clusterd/internal/gossipstore"
)

// stallTimeout is how long a node waits for a copy of the tables that makes no progress. Unreachable
// members are removed sooner, so it matters only if a live member does not reply.
const stallTimeout = time.Minute

// loading tracks the first copy of the tables of each incarnation.
type loading struct {
	incarnation atomic.Uint64 // see Incarnation
	loadedFor   atomic.Uint64 // the latest UID that has stopped waiting
	mark        atomic.Int64  // see RaiseMark
	observer    LoadObserver  // nil = none; fixed once the node has started

	// The goroutine owns these.
	progress   copyProgress
	progressAt time.Time // when progress last changed
}

type copyProgress struct {
	uid     uint64
	replies int
}

// LoadObserver holds work back until the node has the tables. It is called without their lock.
type LoadObserver interface {
	// Loaded is called once per incarnation, before the node is ready. complete is false if copying
	// has stalled. mark is the highest that has reached the node; see [Tables.RaiseMark].
	Loaded(uid uint64, complete bool, mark int64)
	// Stopped is called when the node stops.
	Stopped()
}

// ObserveLoading sets the only observer. A service calls it during Install.
func (t *Tables) ObserveLoading(o LoadObserver) { t.observer = o }

// RaiseMark raises a number that accompanies all later packets. It thus reaches every node that receives a later
// write, or copies the tables from such a node, even after that row has been deleted.
func (t *Tables) RaiseMark(mark int64) {
	for old := t.mark.Load(); old < mark && !t.mark.CompareAndSwap(old, mark); {
		old = t.mark.Load()
	}
}

// Incarnation returns this node's UID in the latest view, or its first UID before any view. Unlike
// the node's own UID, it does not change while a removed node looks for its cluster.
func (t *Tables) Incarnation() uint64 { return t.incarnation.Load() }

// Loaded implements core.Loader.
func (t *Tables) Loaded(uid uint64) bool { return t.loadedFor.Load() == uid }

// Waiting implements clusterd.Starting.
func (t *Tables) Waiting() string {
	if t.filled.Load() && !t.Node.ServiceHandle().Loading() {
		return ""
	}
	return "this node has yet to copy replicated data and subscriptions from another member"
}

// checkLoaded notifies the observer and the node when the copy is complete or has stalled.
func (t *Tables) checkLoaded() {
	var progress copyProgress
	var complete bool
	t.Read(func(m *gossipstore.Machine) {
		progress, complete = copyProgress{m.Self(), m.CopyProgress()}, m.HasTables()
	})
	if t.Loaded(progress.uid) {
		return
	}
	if progress != t.progress {
		t.progress, t.progressAt = progress, t.Now()
	}
	if !complete {
		if t.Now().Sub(t.progressAt) < stallTimeout {
			return
		}
		t.Log.Error("cannot copy replicated data and subscriptions; continuing without them", "waited", stallTimeout,
			"remedy", "check the links to the other members; the node is unhealthy until the copy succeeds")
	}
	if t.observer != nil {
		t.observer.Loaded(progress.uid, complete, t.mark.Load())
	}
	t.loadedFor.Store(progress.uid)
	t.Node.ServiceHandle().Poke(serviceName)
}
