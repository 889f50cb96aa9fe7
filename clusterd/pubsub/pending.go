package pubsub

import (
	"context"
	"errors"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/pando-go/pando/clusterd"
	"github.com/pando-go/pando/clusterd/internal/node/barrier"
	"github.com/pando-go/pando/clusterd/internal/primitives/inbox"
)

// maxPending is how many publications a joining node buffers. Further ones become dead letters.
const maxPending = 1 << 14

var errNoSubscriptions = errors.New("pubsub: this node has not copied the subscriptions of the other nodes yet")

// pending buffers a joining node's publications until it knows the subscribers on other nodes.
type pending struct {
	releasedFor atomic.Uint64 // the latest UID that publishes directly; written under mu
	hadOutlet   atomic.Bool   // this node has opened one

	mu       sync.Mutex
	list     []publication
	accepted int // includes those being sent, so that a fast publisher cannot prolong the release forever
}

// publication is a message that this node's own subscribers have already received.
type publication struct {
	topic   string
	message any
	served  []string // the groups with a member on this node
	at      time.Time
}

// joining reports whether publications have to be buffered.
func (h *mediator) joining() bool { return h.pending.releasedFor.Load() != h.tables.Incarnation() }

// publishJoining serves the groups that have a member on this node, and buffers p for the other nodes.
func (h *mediator) publishJoining(p publication, groups []string, local dispatch) {
	for _, group := range groups {
		if h.pick("0", group, p.topic, nil) != nil {
			local(p.topic, delivery{message: p.message, group: group, mayForward: true})
			p.served = append(p.served, group)
		}
	}
	q := &h.pending
	q.mu.Lock()
	joining, full := h.joining(), q.accepted == maxPending
	if joining && !full {
		q.list = append(q.list, p)
		q.accepted++
	}
	q.mu.Unlock()
	if !joining {
		h.forward(p)
	} else if full {
		h.deadLetter(p.topic, p.message, errNoSubscriptions)
	}
}

// Loaded implements tables.LoadObserver.
func (h *mediator) Loaded(uid uint64, complete bool, highest int64) {
	h.mu.Lock()
	for _, t := range h.topics { // order: each by itself
		h.raiseMark(t, mark(highest))
	}
	h.mu.Unlock()
	h.pending.release(uid, func(p publication) {
		h.forward(p)
		if !complete {
			h.deadLetter(p.topic, p.message, errNoSubscriptions)
		}
	})
}

// Stopped implements tables.LoadObserver.
func (h *mediator) Stopped() {
	h.pending.release(h.tables.Incarnation(), func(p publication) { h.deadLetter(p.topic, p.message, clusterd.ErrStopped) })
	h.cancel()
	h.fanOut.stop()
}

// flush waits until no publication is buffered.
func (q *pending) flush(ctx context.Context) {
	ctx, cancel := context.WithTimeout(ctx, barrier.Timeout) // the buffer makes no progress until it is released
	defer cancel()
	inbox.Poll(ctx, func() bool {
		q.mu.Lock()
		defer q.mu.Unlock()
		return q.accepted == 0
	})
}

// release passes the publications to f in order, and then ends the buffering for an incarnation.
// f runs without the lock, because a handler of dead letters may publish.
func (q *pending) release(uid uint64, f func(publication)) {
	q.mu.Lock()
	for len(q.list) > 0 {
		list := q.list
		q.list = nil
		q.mu.Unlock()
		for _, p := range list {
			f(p)
		}
		q.mu.Lock()
	}
	q.accepted = 0
	q.releasedFor.Store(uid)
	q.mu.Unlock()
}

// forward sends a publication to the other nodes and the remaining groups.
func (h *mediator) forward(p publication) {
	all, groups := h.targets(p.topic)
	if h.pending.hadOutlet.Load() {
		// A client may have received this message or a later one here, and resumed elsewhere since. This node
		// knew no marks then, so only the clocks can tell which came first.
		all.mark = min(all.mark, mark(p.at.UnixNano())-1)
	}
	for _, node := range all.nodes {
		h.sys.Proto().Root.Send(broadcastPID(node.Address, p.topic, all.mark), p.message)
	}
	h.sendToGroups(slices.DeleteFunc(groups, func(g string) bool { return slices.Contains(p.served, g) }), p.topic, p.message, h.fanOut.post)
}
