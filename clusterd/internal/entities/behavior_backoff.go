package entities

import (
	"maps"
	"slices"
	"time"

	"github.com/pando-go/pando/clusterd/internal/entities/durablepb"
	"github.com/pando-go/pando/clusterd/internal/entities/shardstate"
)

// A message that fails starts its entity again, and Started may cause that message anew: by a
// timer that is due at once, or by a send. Without a pause the two would take turns for ever,
// each time with a write.

// backoff has the recent failures of an entity.
type backoff struct {
	sendFailedAt time.Time            // when a send to it failed last
	timers       map[string]time.Time // by name: when each failed last

	ownSends    []uint64  // numbers of the sends that Started has addressed to the entity itself, ascending
	pausedUntil time.Time // one of these has failed, and the next waits until then
}

func (e *liveEntity) ensureBackoff() *backoff {
	if e.backoff == nil {
		e.backoff = &backoff{timers: map[string]time.Time{}}
	}
	return e.backoff
}

// timerFailed notes that, and forgets failures whose pause is over.
func (b *backoff) timerFailed(name string, now time.Time) {
	maps.DeleteFunc(b.timers, func(_ string, at time.Time) bool { return now.Sub(at) >= retryDelay })
	b.timers[name] = now
}

// due returns when a timer is due that Started sets for t. Only one that has just failed, and would
// come at once, is put off. To put off the start would not do: any other timer starts the entity too.
func (b *backoff) due(name string, t time.Time) time.Time {
	if now, end := time.Now(), b.timers[name].Add(retryDelay); !t.After(now) && end.After(now) {
		return end
	}
	return t
}

// noteOwnSends remembers which of the sends of Started are for the entity itself.
func (e *liveEntity) noteOwnSends(sends []*durablepb.Send) {
	for _, s := range sends {
		if (shardstate.Key{Kind: s.GetKind(), ID: s.GetId()}) == e.key {
			b := e.ensureBackoff()
			b.ownSends = append(b.ownSends, s.GetNumber())
		}
	}
}

// isOwnSend reports whether an entity's own start has sent it a message. Sends arrive in order,
// so it forgets the earlier ones.
func (e *liveEntity) isOwnSend(t *durablepb.Taken, ownShard int) bool {
	if e.backoff == nil || int(t.GetShard()) != ownShard {
		return false
	}
	i, own := slices.BinarySearch(e.backoff.ownSends, t.GetNumber())
	e.backoff.ownSends = e.backoff.ownSends[i:]
	return own
}
