package remote

import (
	"slices"

	"github.com/pando-go/pando/remote/internal/wire"
)

// A large message goes in fragments, between which batches for other receivers
// find their place. What is sent to its receiver meanwhile must not overtake
// it: it waits in the same flow. A flow begins when all batches that were open
// at its beginning have been taken, for one of them may hold a message to the
// same receiver, and it ends when all of it has been taken, after which its
// receiver's messages go with the others again. So the order of each pair holds.

// flows are those of one queue, whose lock guards them.
type flows struct {
	byReceiver   map[string]*flow // by receiverOf
	roundRobin   []*flow          // the first is served next
	partialBytes int              // bytes of the envelopes that have begun
	partialCount int              // how many these are
	blocked      *transfer        // the oldest that has found no room to begin; later ones wait for it
	lastID       uint64
}

type flow struct {
	to    string
	after uint64     // how many open batches must have been taken before
	items []flowItem // what waits, oldest first
}

// flowItem is a transfer or a batch.
type flowItem struct {
	t *transfer
	b *batch
}

// transfer is one large message: an envelope that is taken in parts.
type transfer struct {
	id           uint64
	to           string
	head         []byte // the envelope up to its payload
	payload      []byte
	off          int // how much of both has been taken
	cost         cost
	terminations []pendingTerminated
}

func (t *transfer) size() int { return len(t.head) + len(t.payload) }

// envelope returns all of it.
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

// fragmentBytes is the length of a fragment's data but for the first and last.
const fragmentBytes = 64 << 10

func (fs *flows) add(to string, after uint64) *flow {
	if fs.byReceiver == nil {
		fs.byReceiver = make(map[string]*flow)
	}
	f := &flow{to: to, after: after}
	fs.byReceiver[to] = f
	fs.roundRobin = append(fs.roundRobin, f)
	return f
}

func (fs *flows) newTransfer(e *wire.Outgoing, cost cost) *transfer {
	fs.lastID++
	return &transfer{id: fs.lastID, to: receiverOf(e.To.S), head: e.AppendHead(nil), payload: e.Payload, cost: cost}
}

// takeNext returns what goes next of the flow whose turn it is; nil: none may.
func (fs *flows) takeNext(q *userQueue) *batch {
	for range len(fs.roundRobin) {
		f := fs.roundRobin[0]
		fs.roundRobin = append(fs.roundRobin[1:], f)
		for len(f.items) > 0 && f.items[0].isTooBig(q) {
			q.tooBig = append(q.tooBig, f.items[0].t)
			q.release(f.items[0].t.cost)
			fs.unblock(f.items[0].t)
			fs.pop(f)
		}
		if len(f.items) == 0 {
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

// isTooBig reports whether the other side would not take the item.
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

// hasRoom reports whether the other side would gather t beside the transfers that have begun.
func (fs *flows) hasRoom(t *transfer, q *userQueue) bool {
	return fs.partialCount == 0 || fs.partialCount < wire.MaxTransfers && fs.partialBytes+t.size() <= q.conn.maxPartial
}

// isBehindBlocked reports whether t must leave the room to an older transfer, which a stream of
// smaller ones would otherwise starve.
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

// pop drops the first item of a flow, and the flow with its last.
func (fs *flows) pop(f *flow) {
	f.items = slices.Delete(f.items, 0, 1)
	if len(f.items) == 0 {
		delete(fs.byReceiver, f.to)
		fs.roundRobin = slices.DeleteFunc(fs.roundRobin, func(o *flow) bool { return o == f })
	}
}

// abandon drops a transfer that has begun, if not all of it has been taken.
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

// drain takes out all that waits, as batches for dead letters.
func (fs *flows) drain() []*batch {
	var out []*batch
	for _, f := range fs.roundRobin {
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
