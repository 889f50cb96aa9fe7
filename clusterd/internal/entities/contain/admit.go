package contain

import (
	"context"
	"time"

	"github.com/pando-go/pando/clusterd/internal/entities/suspects"
	"github.com/pando-go/pando/clusterd/internal/primitives/wait"
)

const (
	// maxCourtesy is how long all bystanders of a run together wait for suspects.
	maxCourtesy = 10 * time.Second
	// turnLead shortens the pause of a suspected turn.
	turnLead = time.Second
	// rejoinPause lets a node that has crashed rejoin before the same work can crash another one.
	rejoinPause = 5 * time.Second
)

// Waiting reports whether a piece of work is waiting for admission.
func (r *Recovery) Waiting(work WorkID) bool {
	r.mu.Lock()
	defer r.mu.Unlock()
	return r.waiting[work] > 0
}

func (r *Recovery) countWaiting(work WorkID, delta int) {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.waiting[work] += delta
	if r.waiting[work] == 0 {
		delete(r.waiting, work)
	}
}

// admit waits until an attempt may begin. If the work is 0, r may be nil.
func (r *Recovery) admit(ctx context.Context, work WorkID, turn bool) (*ticket, error) {
	if work == 0 || !r.Enabled() {
		return nil, nil
	}
	r.countWaiting(work, 1)
	defer r.countWaiting(work, -1)
	if err := wait.Closed(ctx, r.ready); err != nil {
		return nil, err
	}
	var plan suspects.Plan
	r.update(func(t *suspects.Tracker) bool { plan = t.Plan(uint64(work), r.node.cfg.Now()); return false })
	if plan.Guilty {
		return nil, ErrFatal
	}
	if r.moved && plan.Isolation != suspects.None {
		plan.Pause = max(plan.Pause, rejoinPause)
	}
	if turn {
		plan.Pause -= turnLead
	}
	seats, err := r.takeSeats(ctx, plan, turn)
	if err != nil {
		return nil, err
	}
	t := &ticket{recovery: r, work: work, seats: seats, probation: plan.Probation, ended: make(chan struct{})}
	if err := wait.Closed(ctx, r.update(func(t *suspects.Tracker) bool { return t.Begin(uint64(work), r.node.cfg.Now()) })); err != nil {
		t.end(false)
		return nil, err
	}
	if plan.Isolation != suspects.None {
		go t.watch()
	}
	return t, nil
}

// takeSeats waits as the plan requires, and returns the number of seats that it has taken.
func (r *Recovery) takeSeats(ctx context.Context, plan suspects.Plan, turn bool) (int64, error) {
	if err := wait.For(ctx, time.Until(r.began.Add(plan.Pause))); err != nil || plan.Isolation == suspects.None {
		return 0, err
	}
	if plan.Isolation == suspects.Bystander {
		return r.node.seats.takeOrSkip(ctx, r.courtesyEnd), nil
	}
	return r.node.seats.take(ctx, plan.Isolation, turn)
}
