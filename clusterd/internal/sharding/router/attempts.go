package router

import (
	"slices"
	"sync"
	"time"

	pa "github.com/asynkron/protoactor-go/actor"

	"github.com/pando-go/pando/clusterd/internal/entities/durablepb"
)

// The caller of a typed entity retries by itself, so an attempt is buffered only long enough to bridge a
// move. It is then refused, which tells the caller that it had no effect.
const (
	attemptWait = sweepInterval
	// maxAttemptBytes bounds the requests that a node buffers per attemptWait. The last may exceed it.
	maxAttemptBytes = 32 << 20
)

// attemptOf returns nil unless msg is an attempt to call a typed entity.
func attemptOf(msg any) *durablepb.Call {
	call, _ := pa.UnwrapEnvelopeMessage(msg).(*durablepb.Call)
	return call
}

// attemptWindow limits the rate at which attempts are buffered, and thereby their memory.
type attemptWindow struct {
	mu    sync.Mutex
	began time.Time
	bytes int
}

// admit reports whether a message may be buffered.
func (w *attemptWindow) admit(msg any) bool {
	call := attemptOf(msg)
	if call == nil {
		return true
	}
	w.mu.Lock()
	defer w.mu.Unlock()
	if time.Since(w.began) >= attemptWait {
		w.began, w.bytes = time.Now(), 0
	}
	if w.bytes >= maxAttemptBytes {
		return false
	}
	w.bytes += len(call.Request)
	return true
}

// takeLateAttempts removes and returns the attempts that have waited for attemptWait. Callers hold
// the lock.
func (q *queue) takeLateAttempts(now time.Time) (late []bufferedMessage) {
	if q.slot.kind != groupPrefix {
		return nil
	}
	take := func(h bufferedMessage) bool {
		if attemptOf(h.msg) == nil || now.Sub(h.arrivedAt) < attemptWait {
			return false
		}
		late = append(late, h)
		return true
	}
	q.inbound, q.local = slices.DeleteFunc(q.inbound, take), slices.DeleteFunc(q.local, take)
	return late
}
