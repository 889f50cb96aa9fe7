package contain

import (
	"context"
	"sync"
	"time"

	"github.com/pando-go/pando/clusterd/internal/entities/durablepb"
	"github.com/pando-go/pando/clusterd/internal/entities/suspects"
	"github.com/pando-go/pando/clusterd/internal/primitives/wait"
)

// tidyInterval exceeds the time between two deliveries of a send, so that a move loses no evidence.
const tidyInterval = 30 * time.Second

// Shard is what a [Recovery] needs from one run of a shard.
type Shard struct {
	// Created is when the shard's data was created or restored, in Unix nanoseconds. It is 0 if that is unknown.
	Created int64
	// Update calls change with exclusive access to the notes, and stores them if it returns true. The result
	// is closed when all changes so far are committed. It is nil if they already are.
	Update func(change func(*durablepb.Notes) bool) (committed <-chan struct{})
	// Writable reports whether notes can be stored. If not, all work is admitted immediately.
	Writable func() bool
	// IsParked reports whether a send is parked under an ID, which may be empty.
	IsParked func(id string) bool
	// After calls do after a delay, unless the run has ended.
	After func(delay time.Duration, do func())
}

// Recovery admits the work that a run has inherited.
type Recovery struct {
	node  *Node
	shard Shard
	ctx   context.Context // of the run
	began time.Time
	ready chan struct{} // closed once the tracker and moved are set
	moved bool          // another node was repeating work
	// courtesyEnd returns the time after which no bystander waits. Its first call starts that period.
	courtesyEnd func() time.Time

	// Shard.Update guards the following fields.
	tracker *suspects.Tracker
	tidying bool // a call of tidy is scheduled

	mu      sync.Mutex
	waiting map[WorkID]int // the calls of admit that have not returned
}

// NewRecovery returns the recovery of a run that begins now and ends with ctx. Inherited work waits for
// [Recovery.TakeOver].
func (n *Node) NewRecovery(ctx context.Context, s Shard) *Recovery {
	return &Recovery{
		node: n, shard: s, ctx: ctx, began: time.Now(), ready: make(chan struct{}), waiting: map[WorkID]int{},
		courtesyEnd: sync.OnceValue(func() time.Time { return time.Now().Add(maxCourtesy) }),
	}
}

// TakeOver continues from the previous primary's record, which may be nil.
func (r *Recovery) TakeOver(stored *durablepb.Recovery) {
	r.moved = stored.GetProcess() != nil && stored.Process.Address != r.node.cfg.Processes.Self().Address
	created := r.shard.Created
	if created > r.node.cfg.Now() { // it stems from a wrong clock, and would excuse every crash
		created = 0
	}
	begin := func(crashed bool) {
		r.shard.Update(func(*durablepb.Notes) bool {
			r.tracker = suspects.TakeOver(stored, crashed, created, r.node.cfg.Processes.Self(), r.node.cfg.MaxCrashes)
			if stored != nil {
				r.tidyLater()
			}
			return false
		})
		close(r.ready)
	}
	if stored.GetProcess() == nil {
		begin(false)
		return
	}
	go func() {
		begin(!r.node.cfg.Processes.IsAlive(r.ctx, stored.Process))
		// The answer must be stored, because that process may stop before the next primary asks.
		r.update(func(t *suspects.Tracker) bool { t.Announce(); return true })
	}()
}

// update calls change unless the record is still being loaded. See Shard.Update.
func (r *Recovery) update(change func(*suspects.Tracker) bool) (committed <-chan struct{}) {
	return r.shard.Update(func(n *durablepb.Notes) bool {
		if r.tracker == nil {
			return false
		}
		changed := change(r.tracker)
		handedOver := r.node.cfg.Stopping() && r.tracker.HandOver()
		if !changed && !handedOver {
			return false
		}
		n.Recovery = r.tracker.Record()
		r.tidyLater()
		return true
	})
}

func (r *Recovery) tidyLater() {
	if !r.tidying {
		r.tidying = true
		r.shard.After(tidyInterval, r.tidy)
	}
}

func (r *Recovery) tidy() {
	r.shard.Update(func(n *durablepb.Notes) bool {
		r.tidying = false
		isWaiting := func(id uint64) bool { return r.Waiting(WorkID(id)) }
		changed, before := r.tracker.Tidy(r.node.cfg.Now(), isWaiting, r.shard.IsParked), n.Recovery
		n.Recovery = r.tracker.Record()
		if n.Recovery != nil {
			r.tidyLater()
		}
		return changed || before.GetCareful() != n.Recovery.GetCareful()
	})
}

// Ended reports whether the run has ended.
func (r *Recovery) Ended() bool { return r.ctx.Err() != nil }

// Enabled reports whether inherited work needs admission.
func (r *Recovery) Enabled() bool { return r.node.cfg.MaxCrashes > 0 && r.shard.Writable() }

// Careful reports whether inherited work is recorded piece by piece, so that it should not be batched.
func (r *Recovery) Careful(ctx context.Context) (careful bool) {
	if r.Enabled() && wait.Closed(ctx, r.ready) == nil {
		r.update(func(t *suspects.Tracker) bool { careful = t.Careful(); return false })
	}
	return careful
}

// Report tells the operator about work that was refused with [ErrFatal]. parked is its id if it was parked.
func (r *Recovery) Report(work WorkID, what, parked string) {
	r.node.cfg.Log.Error("entity work was stopped because it crashes its process", "work", what,
		"remedy", "look for os.Exit, a stack overflow or a lack of memory in its handler, and then run pandoctl parked")
	r.update(func(t *suspects.Tracker) bool { return t.Report(uint64(work), what, parked, r.node.cfg.Now()) })
}

// Forgive lets work run again that was refused with [ErrFatal].
func (r *Recovery) Forgive(work WorkID) {
	r.update(func(t *suspects.Tracker) bool { return t.Forgive(uint64(work)) })
}

// HandOver records that the process is stopping gracefully. The result is that of Shard.Update.
func (r *Recovery) HandOver() (committed <-chan struct{}) {
	return r.update((*suspects.Tracker).HandOver)
}

// Stopped returns the texts of [Recovery.Report] for the work that has recently ended, and for the work that
// is still parked, in no order.
func (r *Recovery) Stopped() (ended, parked []string) {
	r.update(func(t *suspects.Tracker) bool {
		for _, s := range t.Record().GetSuspects() { // order: up to the caller
			if r.shard.IsParked(s.Parked) {
				parked = append(parked, s.Report)
			} else if s.Report != "" && s.Parked == "" {
				ended = append(ended, s.Report)
			}
		}
		return false
	})
	return ended, parked
}
