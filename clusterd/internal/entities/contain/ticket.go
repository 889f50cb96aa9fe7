package contain

import (
	"sync"
	"time"

	"github.com/pando-go/pando/clusterd/internal/entities/suspects"
)

// abandonedIsolation is how long an abandoned suspect keeps its seats, since it may still crash.
const abandonedIsolation = 5 * time.Minute

// ticket is the permission for one attempt of inherited work. A nil ticket is valid, and does nothing.
type ticket struct {
	recovery *Recovery
	work     WorkID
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

func (t *ticket) release() { t.vacated.Do(func() { t.recovery.node.seats.Release(t.seats) }) }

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
