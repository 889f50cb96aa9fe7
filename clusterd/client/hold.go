package client

import (
	"context"
	"sync"
	"sync/atomic"
	"time"

	pa "github.com/asynkron/protoactor-go/actor"

	"github.com/pando-go/pando/actor"
	"github.com/pando-go/pando/clusterd/internal/gossipstore/topics"
	"github.com/pando-go/pando/clusterd/internal/primitives/inbox"
)

// hold buffers a client's messages while those that it has sent through a leaving gateway are in transit.
type hold struct {
	maxBytes int64
	active   atomic.Bool  // cleared under mu
	sending  atomic.Int64 // the callers between enter and exit

	mu       sync.Mutex
	list     []outgoing
	bytes    int64
	released <-chan struct{} // not nil while the list is being sent
}

// outgoing is a message for whichever member is the gateway; see [viaGateway].
type outgoing struct {
	what, to string
	message  any
}

// enter reports whether the caller may send now. If so, it must call exit afterwards.
func (h *hold) enter() bool {
	h.sending.Add(1)
	if h.active.Load() {
		h.exit()
		return false
	}
	return true
}

func (h *hold) exit() { h.sending.Add(-1) }

// begin starts buffering, and waits for the sends that are in progress.
func (h *hold) begin(ctx context.Context) {
	h.active.Store(true)
	inbox.Poll(ctx, func() bool { return h.sending.Load() == 0 })
}

// add buffers a message. It returns false and no error if the hold has ended.
func (h *hold) add(m outgoing) (bool, error) {
	size := topics.SizeOf(pa.UnwrapEnvelopeMessage(m.message))
	h.mu.Lock()
	defer h.mu.Unlock()
	if released := h.released; released != nil { // appending is faster than encoding, and would fill the buffer
		h.mu.Unlock()
		<-released
		h.mu.Lock()
	}
	switch {
	case !h.active.Load():
		return false, nil
	case h.bytes >= h.maxBytes:
		return false, actor.ErrMailboxFull
	}
	h.list, h.bytes = append(h.list, m), h.bytes+size
	return true, nil
}

// release sends the buffered messages in order and ends the hold. Other senders wait meanwhile, but
// only for a limited time, because send may call a handler of dead letters that is one of them.
func (h *hold) release(send func(outgoing)) {
	ctx, cancel := context.WithTimeout(context.Background(), time.Second)
	defer cancel()
	h.mu.Lock()
	defer h.mu.Unlock()
	h.released = ctx.Done()
	for len(h.list) > 0 {
		list := h.list
		h.list = nil
		h.mu.Unlock()
		for _, m := range list {
			send(m)
		}
		h.mu.Lock()
	}
	h.bytes, h.released = 0, nil
	h.active.Store(false)
}
