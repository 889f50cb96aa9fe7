package contain

import (
	"sync"
	"time"

	"github.com/pando-go/pando/clusterd/internal/entities/suspects"
	"github.com/pando-go/pando/clusterd/internal/primitives/wait"
)

// abandonedIsolation is how long an abandoned suspect without a probation keeps its seats, since it may
// still crash.
const abandonedIsolation = 5 * time.Minute

// ticket is the permission for one attempt of inherited work. A nil ticket is valid, and does nothing.
type ticket struct {
	recovery  *Recovery
	work      WorkID
	seats     int64
	probation time.Duration // see suspects.Plan
	ended     chan struct{}
	released  sync.Once
}

// watch records how long the attempt survives, to within a quarter, and acquits it after its probation.
func (t *ticket) watch() {
	r, began := t.recovery, time.Now()
	var acquittal <-chan time.Time
	if t.probation > 0 {
		acquittal = time.After(t.probation)
	}
	for {
		// Waking at whole seconds lets all attempts of the shard share a commit.
		next := time.Now().Add(time.Since(began) / 4).Truncate(time.Second).Add(time.Second)
		select {
		case <-t.ended:
			return
		case <-acquittal:
			t.releaseAfter(r.update(func(s *suspects.Tracker) bool { return s.Acquit(uint64(t.work)) }))
		case <-time.After(time.Until(next)):
			r.update(func(s *suspects.Tracker) bool { return s.Survived(uint64(t.work), time.Since(began)) })
		}
	}
}

// vacate makes sure that other suspects get to run, even if the attempt never returns.
func (t *ticket) vacate() {
	if t != nil && t.seats > 0 && t.probation == 0 {
		time.AfterFunc(abandonedIsolation, t.release)
	}
}

// end must be called once, when the attempt has returned. finished means that no other will follow.
func (t *ticket) end(finished bool) {
	if t == nil {
		return
	}
	close(t.ended)
	r := t.recovery
	committed := r.update(func(s *suspects.Tracker) bool { return s.End(uint64(t.work), finished, r.node.cfg.Now()) })
	if t.seats > 0 {
		go t.releaseAfter(committed)
	}
}

func (t *ticket) releaseAfter(committed <-chan struct{}) {
	_ = wait.Closed(t.recovery.ctx, committed) // a move is no crash
	t.release()
}

func (t *ticket) release() { t.released.Do(func() { t.recovery.node.seats.release(t.seats) }) }
