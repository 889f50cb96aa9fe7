package entities

import (
	"time"

	"github.com/pando-go/pando/clusterd/internal/entities/shardstate"
	"github.com/pando-go/pando/clusterd/internal/entities/timerqueue"
)

// fireDueTimers passes due timers to their executors for one time slice, and returns when to call it
// again. behaviors is nil while one of them occupies the actor; their timers are then deferred.
func fireDueTimers(r *run, turns *turnExecutor, behaviors *behaviorExecutor) time.Time {
	if r.timers.Idle() {
		return time.Time{}
	}
	now := time.Now()
	for slice := (timeSlice{}); !r.log.Busy(Quorum); { // otherwise the backend wakes the actor
		if !slice.next() {
			r.shard.wake()
			break
		}
		if !r.shard.MayAct() {
			return now.Add(leasePollInterval)
		}
		switch t, next := r.timers.Due(now, behaviors != nil && !r.log.Busy(All)); {
		case t == nil:
			return next
		case shardstate.IsTyped(t.Key.Kind):
			turns.fire(t)
		case behaviors == nil:
			r.timers.Defer(t)
		default:
			behaviors.fire(t, now)
		}
	}
	return time.Time{}
}

// isArmed reports whether an entity still has a committed timer.
func (rt *Runtime) isArmed(e *entity, t *shardstate.Timer) bool {
	return timerqueue.Armed(e.rec, t) || rt.cfg.without.arming
}
