package pubsub

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	pa "github.com/asynkron/protoactor-go/actor"

	"github.com/pando-go/pando/actor"
	"github.com/pando-go/pando/clusterd"
	"github.com/pando-go/pando/clusterd/internal/gossipstore/topics"
	"github.com/pando-go/pando/clusterd/internal/node/barrier"
	"github.com/pando-go/pando/clusterd/internal/primitives/inbox"
)

const (
	// pendingShare is the fraction of the memory limit that a joining node buffers. The send queue to one node
	// takes as much.
	pendingShare     = 8
	assumedMemory    = 4 << 30 // replaces the limit of a process that has none
	publicationBytes = 96      // the size of a publication without its message
)

var (
	errNoSubscriptions = errors.New("pubsub: this node has not copied the subscriptions of the other nodes yet")
	errPendingFull     = fmt.Errorf("%w: this node is still joining, and cannot buffer more publications", actor.ErrMailboxFull)
)

// pending buffers a joining node's publications until it knows the subscribers on other nodes.
type pending struct {
	releasedFor atomic.Uint64 // the latest UID that publishes directly; written under mu
	hadOutlet   atomic.Bool   // this node has opened one

	mu    sync.Mutex
	list  []publication
	bytes int64 // includes those being sent, so that a fast publisher cannot prolong the release forever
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
func (h *mediator) publishJoining(p publication, groups []string, local dispatch) error {
	for _, group := range groups {
		if h.pick("0", group, p.topic, nil) != nil {
			local(p.topic, delivery{message: p.message, group: group, mayForward: true})
			p.served = append(p.served, group)
		}
	}
	q, size := &h.pending, publicationBytes+topics.SizeOf(pa.UnwrapEnvelopeMessage(p.message))
	q.mu.Lock()
	joining, full := h.joining(), h.isPendingFull()
	if joining && !full {
		q.list = append(q.list, p)
		q.bytes += size
	}
	q.mu.Unlock()
	switch {
	case !joining:
		return h.forward(p)
	case full:
		h.fanOut.log.Warn("buffer of a joining node is full; dropping publications", "topic", p.topic,
			"remedy", "wait for Node.Ready before publishing, or give the node more memory")
		h.deadLetter(p.topic, p.message, errPendingFull)
		return errPendingFull
	}
	return nil
}

// isPendingFull reports whether the buffer has used up its share of the memory. Callers hold its lock.
func (h *mediator) isPendingFull() bool {
	memory := h.sys.ServiceHandle().Memory()
	_, limit := memory.Reading()
	return memory.Refuses(len(h.pending.list)) || h.pending.bytes >= int64(cmp.Or(limit, assumedMemory)/pendingShare)
}

// Loaded implements tables.LoadObserver.
func (h *mediator) Loaded(uid uint64, complete bool, highest int64) {
	h.mu.Lock()
	for _, t := range h.topics { // order: each by itself
		h.raiseMark(t, mark(highest))
	}
	h.mu.Unlock()
	h.pending.release(uid, func(p publication) {
		if err := h.forward(p); errors.Is(err, actor.ErrNotPortable) { // the message has changed since its check
			h.deadLetter(p.topic, p.message, err)
		}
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
		return q.bytes == 0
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
	q.bytes = 0
	q.releasedFor.Store(uid)
	q.mu.Unlock()
}

// forward sends a publication to the other nodes and the remaining groups.
func (h *mediator) forward(p publication) (err error) {
	all, groups := h.targets(p.topic)
	if h.pending.hadOutlet.Load() {
		// A client may have received this message or a later one here, and resumed elsewhere since. This node
		// knew no marks then, so only the clocks can tell which came first.
		all.mark = min(all.mark, mark(p.at.UnixNano())-1)
	}
	for _, node := range all.nodes {
		err = cmp.Or(err, h.send(broadcastPID(node.Address, p.topic, all.mark), p.message))
	}
	groups = slices.DeleteFunc(groups, func(g string) bool { return slices.Contains(p.served, g) })
	return cmp.Or(err, h.sendToGroups(groups, p.topic, p.message, h.fanOut.post))
}
