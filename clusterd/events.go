package clusterd

import (
	"context"
	"iter"
	"slices"
	"sync"

	"github.com/pando-go/pando/clusterd/engine"
	"github.com/pando-go/pando/seedjoin/member"
)

// eventLimit is how many events may be queued for one subscriber. A subscriber that falls further
// behind gets a new Snapshot instead.
const eventLimit = 256

// eventHub keeps the newest snapshot and delivers events to every subscriber.
type eventHub struct {
	mu          sync.Mutex
	latest      engine.Snapshot
	subscribers map[*subscriber]struct{}
	closed      bool
}

// subscriber is one running loop over Events.
type subscriber struct {
	queue []engine.Event // under the hub's mu
	wake  chan struct{}  // signalled when events are queued or the hub closes
}

func newEventHub(first engine.Snapshot) *eventHub {
	return &eventHub{latest: first, subscribers: map[*subscriber]struct{}{}}
}

// snapshot returns the newest snapshot.
func (h *eventHub) snapshot() engine.Snapshot {
	h.mu.Lock()
	defer h.mu.Unlock()
	return h.latest
}

// setIdentity sets the cluster identity early, since services read it before the view is published.
func (h *eventHub) setIdentity(id member.Identity) {
	h.mu.Lock()
	defer h.mu.Unlock()
	h.latest.Identity = id
}

// publish stores the snapshot that follows the events, and queues the events for all subscribers.
func (h *eventHub) publish(events []engine.Event, after engine.Snapshot) {
	h.mu.Lock()
	defer h.mu.Unlock()
	h.latest = after
	if len(events) == 0 {
		return
	}
	for r := range h.subscribers {
		if len(r.queue)+len(events) > eventLimit {
			r.queue = append(r.queue[:0], after)
		} else {
			r.queue = append(r.queue, events...)
		}
		r.notify()
	}
}

// close ends every subscription once its queued events are delivered.
func (h *eventHub) close() {
	h.mu.Lock()
	defer h.mu.Unlock()
	h.closed = true
	for r := range h.subscribers {
		r.notify()
	}
}

func (r *subscriber) notify() {
	select {
	case r.wake <- struct{}{}:
	default:
	}
}

func (h *eventHub) subscribe() *subscriber {
	h.mu.Lock()
	defer h.mu.Unlock()
	r := &subscriber{queue: []engine.Event{h.latest}, wake: make(chan struct{}, 1)}
	h.subscribers[r] = struct{}{}
	return r
}

func (h *eventHub) unsubscribe(r *subscriber) {
	h.mu.Lock()
	defer h.mu.Unlock()
	delete(h.subscribers, r)
}

// dequeue returns r's queued events and whether they are the last.
func (h *eventHub) dequeue(r *subscriber) (events []engine.Event, last bool) {
	h.mu.Lock()
	defer h.mu.Unlock()
	events = r.queue
	r.queue = nil
	return events, h.closed
}

// events is the iterator behind Node.Events.
func (h *eventHub) events(ctx context.Context) iter.Seq[engine.Event] {
	return func(yield func(engine.Event) bool) {
		r := h.subscribe()
		defer h.unsubscribe(r)
		for {
			events, last := h.dequeue(r)
			for _, e := range events {
				if ctx.Err() != nil || !yield(cloneEvent(e)) {
					return
				}
			}
			if last {
				return
			}
			select {
			case <-r.wake:
			case <-ctx.Done():
				return
			}
		}
	}
}

// cloneEvent copies an event's list of members, which the engine and the services still use.
func cloneEvent(e engine.Event) engine.Event {
	switch e := e.(type) {
	case Snapshot:
		e.Members = slices.Clone(e.Members)
		return e
	case ViewActive:
		e.Members = slices.Clone(e.Members)
		return e
	}
	return e
}
