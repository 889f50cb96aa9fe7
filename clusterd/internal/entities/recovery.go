package entities

import (
	"context"
	"errors"
	"fmt"
	"hash/fnv"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/pando-go/pando/clusterd/internal/entities/durablepb"
	"github.com/pando-go/pando/clusterd/internal/entities/shardstate"
	"github.com/pando-go/pando/clusterd/internal/entities/suspects"
	"github.com/pando-go/pando/clusterd/internal/health"
)

const (
	// tidyInterval exceeds the time between two deliveries of a send, so that a move loses no evidence.
	tidyInterval = 30 * time.Second
	// maxCourtesy is how long work that has no crash of its own waits for an isolated suspect.
	maxCourtesy = 10 * time.Second
	// turnLead shortens the pause of a suspected turn.
	turnLead = time.Second
	// rejoinPause lets a node that has crashed rejoin before the same work can crash another one.
	rejoinPause = 5 * time.Second
	// abandonedIsolation is how long an abandoned suspect keeps its seats, since it may still crash.
	abandonedIsolation = 5 * time.Minute
)

// errFatal means that work must not run again.
var errFatal = errors.New("its process crashed each time it ran")

// workID identifies a piece of stored work within its shard, in all runs. It is never 0.
type workID uint64

func newWorkID(identity string) workID {
	h := fnv.New64a()
	h.Write([]byte(identity))
	return workID(h.Sum64() | 1)
}

// recovery admits the work that a run has inherited, by the rules of package suspects. It does not keep the run
// in memory, and is safe for concurrent use.
type recovery struct {
	rt     *Runtime
	ctx    context.Context // of the run
	began  time.Time
	notes  *notes
	posted *workQueue
	ready  chan struct{} // closed once the tracker and moved are set
	moved  bool          // another node was repeating work

	// The lock of the notes guards the following fields.
	tracker *suspects.Tracker
	tidying bool // a call of tidy is scheduled
}

func newRecovery(r *run, n *notes, posted *workQueue) *recovery {
	return &recovery{rt: r.rt, ctx: r.ctx, began: r.began, notes: n, posted: posted, ready: make(chan struct{})}
}

// takeOver continues from the previous primary's record, which may be nil.
func (r *recovery) takeOver(stored *durablepb.Recovery) {
	r.moved = stored.GetProcess() != nil && stored.Process.Address != r.rt.sys.Address()
	begin := func(crashed bool) {
		r.notes.update(func(*durablepb.Notes) bool {
			r.tracker = suspects.TakeOver(stored, crashed, r.rt.process.self(), r.rt.host.maxCrashes)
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
		begin(!r.rt.process.isAlive(r.ctx, stored.Process))
		// The answer must be stored, because that process may stop before the next primary asks.
		r.update(func(t *suspects.Tracker) bool { t.Announce(); return true })
	}()
}

// update calls change unless the record is still being loaded. See [notes.update].
func (r *recovery) update(change func(*suspects.Tracker) bool) (committed <-chan struct{}) {
	return r.notes.update(func(n *durablepb.Notes) bool {
		if r.tracker == nil {
			return false
		}
		changed := change(r.tracker)
		if handedOver := r.rt.attempts.isClosed() && r.tracker.HandOver(); !changed && !handedOver {
			return false
		}
		n.Recovery = r.tracker.Record()
		r.tidyLater()
		return true
	})
}

func (r *recovery) tidyLater() {
	if !r.tidying {
		r.tidying = true
		r.posted.after(tidyInterval, r.tidy)
	}
}

func (r *recovery) tidy() {
	r.notes.update(func(n *durablepb.Notes) bool {
		r.tidying = false
		changed, before := r.tracker.Tidy(r.rt.caller.Now(), r.isParked), n.Recovery
		if n.Recovery = r.tracker.Record(); n.Recovery != nil {
			r.tidyLater()
		}
		return changed || before.GetCareful() != n.Recovery.GetCareful()
	})
}

func (r *recovery) isParked(id string) (parked bool) {
	if state := r.rt.backend.State(r.notes.shard.index); state != nil && id != "" {
		_, _, parked = state.NextSends(shardstate.Key{ID: id}, 0, 1, 0)
	}
	return parked
}

func (r *recovery) enabled() bool {
	return r.rt.host.hosted && r.rt.host.maxCrashes > 0 && r.notes.writable()
}

// careful reports whether inherited work is recorded piece by piece, so that it should not be batched.
func (r *recovery) careful(ctx context.Context) (careful bool) {
	if r.enabled() && await(ctx, r.ready) == nil {
		r.update(func(t *suspects.Tracker) bool { careful = t.Careful(); return false })
	}
	return careful
}

// admit waits until an attempt of inherited work may begin. The work is 0 if it is not inherited. ctx must
// end with the run. The error is errFatal, or that of ctx.
func (r *recovery) admit(ctx context.Context, work workID) (*ticket, error) {
	return r.admitEarly(ctx, work, 0)
}

// admitTurn is like admit. A turn holds up its entity, so it asks for its seats before the tasks do.
func (r *recovery) admitTurn(ctx context.Context, work workID) (*ticket, error) {
	return r.admitEarly(ctx, work, turnLead)
}

func (r *recovery) admitEarly(ctx context.Context, work workID, lead time.Duration) (*ticket, error) {
	if work == 0 || !r.enabled() {
		return nil, nil
	}
	if err := await(ctx, r.ready); err != nil {
		return nil, err
	}
	var plan suspects.Plan
	r.update(func(t *suspects.Tracker) bool { plan = t.Plan(uint64(work), r.rt.caller.Now()); return false })
	if plan.Guilty {
		return nil, errFatal
	}
	if r.moved && plan.Seats > 0 {
		plan.Pause = max(plan.Pause, rejoinPause)
	}
	plan.Pause -= lead
	seats, err := r.takeSeats(ctx, plan)
	if err != nil {
		return nil, err
	}
	t := &ticket{recovery: r, work: work, seats: seats}
	if err := await(ctx, r.update(func(t *suspects.Tracker) bool { return t.Begin(uint64(work), r.rt.caller.Now()) })); err != nil {
		t.end(false)
		return nil, err
	}
	return t, nil
}

// takeSeats waits as the plan requires, and returns the number of seats that it has taken.
func (r *recovery) takeSeats(ctx context.Context, plan suspects.Plan) (int64, error) {
	if err := pause(ctx, time.Until(r.began.Add(plan.Pause))); err != nil || plan.Seats == 0 {
		return 0, err
	}
	patience := ctx
	if plan.Seats == 1 {
		var cancel context.CancelFunc
		patience, cancel = context.WithTimeout(ctx, maxCourtesy)
		defer cancel()
	}
	if r.rt.host.seats.Acquire(patience, plan.Seats) != nil {
		return 0, ctx.Err()
	}
	return plan.Seats, nil
}

// report tells the operator about work that admit has refused. parked is its id if it was parked.
func (r *recovery) report(work workID, what, parked string) {
	r.rt.log.Error("entity work was stopped because it crashes its process", "work", what)
	r.update(func(t *suspects.Tracker) bool { return t.Report(uint64(work), what, parked) })
}

// forgive lets work run again that admit has refused.
func (r *recovery) forgive(work workID) {
	r.update(func(t *suspects.Tracker) bool { return t.Forgive(uint64(work)) })
}

// ticket is the permission for one attempt of inherited work. A nil ticket is valid, and does nothing.
type ticket struct {
	recovery *recovery
	work     workID
	seats    int64
	vacated  sync.Once
}

// vacate lets other suspects run after some time, even if the attempt does not return.
func (t *ticket) vacate() {
	switch {
	case t == nil:
	case t.seats > 1:
		time.AfterFunc(abandonedIsolation, t.release)
	default: // it has no crash of its own
		t.release()
	}
}

func (t *ticket) release() { t.vacated.Do(func() { t.recovery.rt.host.seats.Release(t.seats) }) }

// end must be called once, when the attempt has returned. finished means that no other will follow.
func (t *ticket) end(finished bool) {
	if t == nil {
		return
	}
	committed := t.recovery.update(func(b *suspects.Tracker) bool { return b.End(uint64(t.work), finished) })
	if t.seats > 0 {
		go func() {
			defer t.release()
			_ = await(t.recovery.ctx, committed) // a move is no crash
		}()
	}
}

// fatalWorkFindings names the stopped work of the shards that this node serves.
func (rt *Runtime) fatalWorkFindings() (findings []health.Finding) {
	var ended, parked []string
	for r := range rt.recoveries {
		r.update(func(t *suspects.Tracker) bool {
			for _, s := range t.Record().GetSuspects() { // order: sorted below
				if r.isParked(s.Parked) {
					parked = append(parked, s.Report)
				} else if s.Report != "" && s.Parked == "" {
					ended = append(ended, s.Report)
				}
			}
			return false
		})
	}
	add := func(work []string, result, remedy string) {
		if len(work) > 0 {
			findings = append(findings, health.Finding{
				Condition: health.WorkFatal, Text: "work that crashed its process each time it ran " + result + ": " + firstFew(work),
				Remedy: "find the cause in the last output of the crashed processes, deploy a fix, and " + remedy,
			})
		}
	}
	add(ended, "has ended with an unknown outcome", "start the task again if it is still needed; this problem is listed for an hour")
	add(parked, "is parked", "run pandoctl retry ID with the ID that pandoctl parked shows; or drop the work with pandoctl discard ID")
	return findings
}

// recoveries yields the recovery of each run that has not ended.
func (rt *Runtime) recoveries(yield func(*recovery) bool) {
	for s := range rt.spawnedShards {
		if r := s.recovery.Load(); r != nil && r.ctx.Err() == nil && !yield(r) {
			return
		}
	}
}

// firstFew sorts a list, and returns a text of bounded length for it.
func firstFew(list []string) string {
	const few = 5
	if slices.Sort(list); len(list) > few {
		return fmt.Sprintf("%s and %d more", strings.Join(list[:few], ", "), len(list)-few)
	}
	return strings.Join(list, ", ")
}
