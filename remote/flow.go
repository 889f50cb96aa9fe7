package remote

import (
	"slices"

	"github.com/pando-go/pando/remote/internal/wire"
)

// A large message is sent in fragments, interleaved with batches for other receivers. Later messages to the
// same receiver must not overtake it, so they queue behind it in a flow.
//
// A flow starts sending only after the lane has taken all batches that were open when the flow was created,
// because they may hold earlier messages to the same receiver. Once the flow is empty it is removed, and
// the receiver's messages use the shared batches again. This preserves the order for each pair of sender
// and receiver.

// maxActiveFlows bounds the flows that the lane examines for each fragment. A burst of large replies has
// thousands.
const maxActiveFlows = 4 * wire.MaxTransfers

// flows holds the flows of one queue. The queue's lock guards it.
type flows struct {
	byReceiver   map[receiver]*flow
	roundRobin   []*flow   // at most maxActiveFlows; the first is served next
	waiting      []*flow   // the others; the first takes the place of the next flow that finishes an item
	partialBytes int       // total size of the partly sent transfers
	partialCount int       // number of partly sent transfers
	blocked      *transfer // the oldest transfer that waits for space at the peer; later ones wait behind it
	lastID       uint64
}

type flow struct {
	to    receiver
	after uint64     // the flow starts once the lane has taken this many shared batches
	items []flowItem // oldest first
}

// flowItem is a transfer or a batch.
type flowItem struct {
	t *transfer
	b *batch
}

// transfer is one large message, whose envelope is sent in fragments.
type transfer struct {
	id           uint64
	to           receiver
	head         []byte // the envelope up to its payload
	payload      []byte
	off          int // bytes of head and payload that the lane has taken
	cost         cost
	terminations []pendingTerminated
}

func (t *transfer) size() int { return len(t.head) + len(t.payload) }

// envelope returns the complete envelope.
func (t *transfer) envelope() []byte { return append(slices.Clip(t.head), t.payload...) }

func (t *transfer) nextFragment() []byte {
	part := t.payload
	if t.off < len(t.head) {
		part = t.head[t.off:]
	} else {
		part = part[t.off-len(t.head):]
	}
	part = part[:min(len(part), fragmentBytes)]
	t.off += len(part)
	return part
}

// fragmentBytes is the size of a fragment's data. The first and last fragments may be shorter.
const fragmentBytes = 64 << 10

func (fs *flows) add(to receiver, after uint64) *flow {
	if fs.byReceiver == nil {
		fs.byReceiver = make(map[receiver]*flow)
	}
	f := &flow{to: to, after: after}
	fs.byReceiver[to] = f
	fs.schedule(f)
	return f
}

func (fs *flows) schedule(f *flow) {
	if len(fs.roundRobin) < maxActiveFlows {
		fs.roundRobin = append(fs.roundRobin, f)
	} else {
		fs.waiting = append(fs.waiting, f)
	}
}

func (fs *flows) all() []*flow { return slices.Concat(fs.roundRobin, fs.waiting) }

func (fs *flows) newTransfer(e *wire.Outgoing, cost cost) *transfer {
	fs.lastID++
	return &transfer{id: fs.lastID, to: receiverOf(e.To.S), head: e.AppendHead(nil), payload: e.Payload, cost: cost}
}

// takeNext returns the next batch or fragment, serving the flows in round-robin order. It returns nil if no
// flow can send.
func (fs *flows) takeNext(q *userQueue) *batch {
	for range len(fs.roundRobin) {
		f := fs.roundRobin[0]
		fs.roundRobin = append(fs.roundRobin[1:], f)
		if f.items[0].isTooBig(q) { // the lane calls again while the flows are ready
			q.tooBig = append(q.tooBig, f.items[0].t)
			q.release(f.items[0].t.cost)
			fs.unblock(f.items[0].t)
			fs.pop(f)
			continue
		}
		if fs.canTake(f, q) {
			return fs.takeFrom(f)
		}
		if t := f.items[0].t; t != nil && t.off == 0 && !fs.hasRoom(t, q) && !fs.isBehindBlocked(t) {
			fs.blocked = t
		}
	}
	return nil
}

// ready reports whether takeNext would find something.
func (fs *flows) ready(q *userQueue) bool {
	for _, f := range fs.roundRobin {
		if fs.canTake(f, q) || f.items[0].isTooBig(q) {
			return true
		}
	}
	return false
}

// isTooBig reports whether the item exceeds the peer's size limit.
func (i flowItem) isTooBig(q *userQueue) bool {
	return i.t != nil && q.conn.c != nil && i.t.size() > q.conn.maxEnvelope
}

// canTake reports whether the first item of a flow can be taken.
func (fs *flows) canTake(f *flow, q *userQueue) bool {
	t := f.items[0].t
	switch {
	case q.opened-uint64(len(q.open)) < f.after:
		return false
	case t == nil:
		return true
	case q.window.fragments >= fragmentWindow:
		return false
	}
	return t.off > 0 || fs.hasRoom(t, q) && !fs.isBehindBlocked(t)
}

// hasRoom reports whether the peer can reassemble t in addition to the partly sent transfers.
func (fs *flows) hasRoom(t *transfer, q *userQueue) bool {
	return fs.partialCount == 0 || fs.partialCount < wire.MaxTransfers && fs.partialBytes+t.size() <= q.conn.maxPartial
}

// isBehindBlocked reports whether t must yield to an older transfer, which a stream of smaller ones would
// otherwise starve.
func (fs *flows) isBehindBlocked(t *transfer) bool { return fs.blocked != nil && fs.blocked.id < t.id }

// unblock is called when t begins or is dropped.
func (fs *flows) unblock(t *transfer) {
	if fs.blocked == t {
		fs.blocked = nil
	}
}

// takeFrom takes the first item of a flow, or the next part of it.
func (fs *flows) takeFrom(f *flow) *batch {
	t := f.items[0].t
	if t == nil {
		b := f.items[0].b
		fs.pop(f)
		return b
	}
	if t.off == 0 {
		fs.unblock(t)
		fs.partialCount++
		fs.partialBytes += t.size()
	}
	b := &batch{data: t.nextFragment(), transfer: t}
	if t.off == t.size() {
		b.count, b.cost, b.terminations = 1, t.cost, t.terminations
		fs.partialCount--
		fs.partialBytes -= t.size()
		fs.pop(f)
	}
	return b
}

// pop removes the first item of an active flow. The flow ends if it is then empty, and otherwise yields to a
// waiting one.
func (fs *flows) pop(f *flow) {
	f.items = dropFirst(f.items)
	if len(f.items) > 0 && len(fs.waiting) == 0 {
		return
	}
	fs.roundRobin = slices.DeleteFunc(fs.roundRobin, func(o *flow) bool { return o == f })
	if len(fs.waiting) > 0 {
		fs.roundRobin, fs.waiting = append(fs.roundRobin, fs.waiting[0]), dropFirst(fs.waiting)
	}
	if len(f.items) > 0 {
		fs.schedule(f)
	} else {
		delete(fs.byReceiver, f.to)
	}
}

// abandon drops the rest of a partly sent transfer, and reports whether any of it was left.
func (fs *flows) abandon(t *transfer) bool {
	f := fs.byReceiver[t.to]
	if f == nil || f.items[0].t != t {
		return false
	}
	fs.partialCount--
	fs.partialBytes -= t.size()
	fs.pop(f)
	return true
}

// drain removes all queued items, and returns them as batches from which to make dead letters.
func (fs *flows) drain() []*batch {
	var out []*batch
	for _, f := range fs.all() {
		for _, i := range f.items {
			if i.t != nil {
				out = append(out, &batch{transfer: i.t})
			} else {
				out = append(out, i.b)
			}
		}
	}
	*fs = flows{lastID: fs.lastID}
	return out
}
