package router

import (
	"cmp"
	"maps"
	"slices"
	"time"

	"github.com/pando-go/pando/clusterd/internal/operations/inspect"
	"github.com/pando-go/pando/clusterd/internal/sharding/meter"
)

// maxWatched bounds the running calls in a watchlist.
const maxWatched = 1000

// watchlist holds the entities with the oldest calls and the deepest queues at the watchdog's last
// scan. Readers check only these again, so their cost is bounded and they see a recovery immediately.
// It is immutable.
type watchlist struct {
	samples     map[*entity]sample
	otherQueued int // messages of all other entities
}

func newWatchlist(samples map[*entity]sample, queued int) *watchlist {
	w := &watchlist{map[*entity]sample{}, queued}
	all := slices.Collect(maps.Keys(samples))
	keep := func(n int, order func(a, b sample) int) {
		slices.SortFunc(all, func(a, b *entity) int { return order(samples[a], samples[b]) })
		for _, e := range all[:min(n, len(all))] {
			w.samples[e] = samples[e]
		}
	}
	keep(inspect.MaxRows, func(a, b sample) int { return cmp.Compare(b.Queued, a.Queued) })
	keep(maxWatched, func(a, b sample) int { return a.callSeenAt.Compare(b.callSeenAt) })
	for _, s := range w.samples { // order: a sum
		w.otherQueued -= s.Queued
	}
	return w
}

// Backlog returns the stuck handlers and deepest queues of this node's plain entities.
func (r *Router) Backlog() (b inspect.Backlog) {
	if r.tokens == nil {
		return b
	}
	w := r.tokens.watchdog.watchlist.Load()
	b.Queued = w.otherQueued
	for e := range w.samples { // order: Backlog sorts
		h, _ := w.check(e)
		b.AddHandler(h)
		b.AddQueue(inspect.Queue{Ref: h.Ref, Messages: h.Queued})
	}
	return b
}

// check describes an entity as it is now. The duration of its call is zero unless a scan has seen it.
func (w *watchlist) check(e *entity) (h inspect.Handler, inCall bool) {
	q := e.queue
	h.Ref, h.Marker = inspect.Ref{Kind: q.slot.kind, ID: q.id, Node: e.tokens.self}, meter.Marker(e)
	q.slot.shard.RLock()
	h.Queued = q.depth()
	q.slot.shard.RUnlock()
	calls, inCall := e.activity.sample()
	if s := w.samples[e]; inCall && s.inCall && s.Calls == calls {
		h.Seconds = time.Since(s.callSeenAt).Seconds()
	}
	return h, inCall
}

// depth returns about how many messages wait for an entity. Callers hold the lock.
func (q *queue) depth() int {
	if q.state <= starting {
		return q.length()
	}
	if q.isBounded() {
		// MaxQueue does not count messages to the actor itself. Each that it counts has up to two markers.
		return max(q.length(), q.entity.UserMessageCount()-2*int(q.inMailbox.Load()))
	}
	return q.length() + q.entity.UserMessageCount()
}
