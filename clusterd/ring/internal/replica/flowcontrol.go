package replica

import (
	"maps"
	"slices"
	"time"

	"github.com/pando-go/pando/clusterd/ring/internal/ringpb"
)

// A read learns its size only from the digests, so admission control cannot limit it. Instead the
// coordinator has a window for each replica, for the entries that reads fetch from it or repair at it.

// windowDigests is the size of a window in units of digestThreshold: 4 MiB. The transport's queue has
// 16, of which writes take 8.
const windowDigests = 256

// keepIdle is how long an unused window is kept for its latency: until each read was due once more.
const keepIdle = resendAfter << maxDoublings

// window has the transfers with one replica. As in TCP, one timer runs for the oldest.
type window struct {
	inflight []transfer
	bytes    int
	lostAt   time.Time     // when all of inflight count as lost
	latency  time.Duration // of the last transfer
	waiting  []uint64      // the IDs of reads, in order; some may have ended
}

// transfer is a fetch or a read repair. It outlasts a read that ends, since its bytes do too.
type transfer struct {
	id      uint64
	round   uint32
	size    int
	sentAt  time.Time
	timeout time.Duration
}

func (w *window) indexOf(id uint64, round uint32) int {
	if w == nil {
		return -1
	}
	return slices.IndexFunc(w.inflight, func(t transfer) bool { return t.id == id && t.round == round })
}

func (co *coordinator) hasRoom(w *window) bool { return w.bytes < windowDigests*co.cfg.digestThreshold }

func (co *coordinator) isTransferring(op *operation, store string) bool {
	return co.windows[store].indexOf(op.ID, op.round) >= 0
}

// awaitsFetch reports whether a read has a fetch under way, and should not begin one from a store. It
// does hedge once that fetch has taken twice as long as the store's last transfer.
func (co *coordinator) awaitsFetch(op *operation, store string) bool {
	other := co.windows[store]
	mayHedge := other != nil && other.latency > 0 && co.hasRoom(other)
	return slices.ContainsFunc(op.r.copies(), func(c string) bool {
		w := co.windows[c]
		i := w.indexOf(op.ID, op.round)
		if i < 0 || op.replies[c] != nil {
			return false
		}
		return !mayHedge || co.now.Sub(w.inflight[i].sentAt) < max(resendAfter, 2*other.latency)
	})
}

// beginTransfer reports whether a read may move size bytes now. If the window is full, the read is
// resumed in its turn.
func (co *coordinator) beginTransfer(op *operation, store string, size int) bool {
	w := co.windows[store]
	switch {
	case w == nil:
		w = &window{}
		co.windows[store] = w
	case co.isTransferring(op, store):
		return false
	case !co.hasRoom(w):
		w.waiting = append(w.waiting, op.ID)
		return false
	}
	t := transfer{op.ID, op.round, size, co.now, op.backoff() + time.Duration(size)*slowLink}
	if len(w.inflight) == 0 {
		w.lostAt = co.now.Add(t.timeout)
	}
	w.inflight, w.bytes = append(w.inflight, t), w.bytes+size
	return true
}

// endTransfer frees the room of the transfer that a packet completes, if any.
func (co *coordinator) endTransfer(p *ringpb.Packet) {
	w := co.windows[p.From]
	i := w.indexOf(p.Id, p.Round)
	if i < 0 {
		return
	}
	w.bytes, w.latency = w.bytes-w.inflight[i].size, co.now.Sub(w.inflight[i].sentAt)
	w.inflight = slices.Delete(w.inflight, i, i+1)
	if i == 0 && len(w.inflight) > 0 {
		w.lostAt = co.now.Add(w.inflight[0].timeout)
	}
	co.resumeWaiting(w)
}

// resumeWaiting fills a window. It skips reads that would end before their transfer does: under
// overload each would else start just before its deadline.
func (co *coordinator) resumeWaiting(w *window) {
	for len(w.waiting) > 0 && co.hasRoom(w) {
		op := co.ops[w.waiting[0]]
		w.waiting = w.waiting[1:]
		if op != nil && op.Deadline.Sub(co.now) > 2*w.latency {
			co.sendTransfers(op)
		}
	}
}

// tickWindows gives up overdue transfers, whose reads then try another replica or the same one again.
func (co *coordinator) tickWindows() {
	for _, store := range slices.Sorted(maps.Keys(co.windows)) {
		w := co.windows[store]
		if co.now.Before(w.lostAt) {
			continue
		}
		lost := w.inflight
		w.inflight, w.bytes = nil, 0
		for _, t := range lost {
			if op := co.ops[t.id]; op != nil {
				co.sendTransfers(op)
			}
		}
		co.resumeWaiting(w)
		if len(w.inflight) == 0 && co.now.Sub(w.lostAt) > keepIdle {
			delete(co.windows, store)
		}
	}
}

// lastReply is the request that a replica has answered last, and when.
type lastReply struct {
	id uint64
	at time.Time
}

// isBacklogged reports whether a replica is still answering earlier requests. A repeat would then only
// lengthen its queue.
func (co *coordinator) isBacklogged(store string, op *operation) bool {
	last := co.lastReplies[store]
	return last.id < op.ID && co.now.Sub(last.at) < resendAfter
}
