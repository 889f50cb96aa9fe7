package flow

import (
	"cmp"
	"container/heap"
	"container/list"
	"slices"
	"time"

	"github.com/pando-go/pando/remote/reliable/internal/reliablepb"
)

// Pool distributes one backlog to many consumers, its workers. Messages go round-robin to workers
// with demand. A removed worker's unconfirmed messages go to the others, before newer messages.
// Each worker has its own stream, so its numbers have no gaps.
type Pool struct {
	// Buffer is how many messages the caller lets be unconfirmed; 0 = any number.
	Buffer int

	id             string
	epoch          uint64
	timing         Timing
	lastStream     uint64 // the stream of the most recently added worker
	workers        byWake
	byKey          map[string]*workerState
	byStream       map[uint64]*workerState
	withDemand     list.List           // the workers that have demand, in round-robin order
	sending        []*workerState      // the workers that may have letters for Ready
	backlog        []entry             // waiting for a worker; oldest first, unless unsorted
	unsorted       bool                // the messages of removed workers were appended to backlog
	next           uint64              // number of the next message
	done           uint64              // all up to it are confirmed
	unconfirmed    map[uint64]struct{} // the numbers that are not confirmed
	newlyConfirmed int                 // confirmed since the last Ready
	single         bool                // the one worker has the whole backlog: see NewSingle
}

// entry is a message with its number in the pool.
type entry struct {
	seq     uint64
	payload []byte
}

// workerState is what a pool knows of one worker.
type workerState struct {
	key        string
	p          *Producer
	seqs       []uint64      // the pool's sequence numbers of p's unconfirmed messages
	heapIndex  int           // its index in Pool.workers
	demandElem *list.Element // its place in Pool.withDemand; nil without demand
}

// byWake is a [heap.Interface] of all workers: the one whose Tick is due next comes first.
type byWake []*workerState

func (h byWake) Len() int { return len(h) }

func (h byWake) Less(i, j int) bool {
	a, b := h[i].p.wake, h[j].p.wake
	return !a.IsZero() && (b.IsZero() || a.Before(b))
}

func (h byWake) Swap(i, j int) {
	h[i], h[j] = h[j], h[i]
	h[i].heapIndex, h[j].heapIndex = i, j
}

func (h *byWake) Push(w any) { *h = append(*h, w.(*workerState)) }

func (h *byWake) Pop() any {
	*h = slices.Delete(*h, len(*h)-1, len(*h))
	return nil
}

// Delivery is a letter and the worker that it is for.
type Delivery struct {
	Worker string
	Letter *reliablepb.Letter
}

// NewPool returns a pool without workers, whose first message gets the number base.
// Streams are numbered from epoch on, which grows with each incarnation.
func NewPool(id string, epoch, base uint64, t Timing) *Pool {
	return &Pool{
		id: id, epoch: epoch, lastStream: epoch, timing: t, next: base, done: base - 1,
		byKey: make(map[string]*workerState), byStream: make(map[uint64]*workerState), unconfirmed: make(map[uint64]struct{}),
	}
}

// NewSingle returns a pool with one permanent worker. It continues the stream of the producer's
// former incarnation, whose messages the worker may know. So the backlog is assigned at once,
// regardless of demand.
func NewSingle(id, worker string, stream, epoch, base uint64, t Timing) *Pool {
	p := NewPool(id, epoch, base, t)
	p.single = true
	p.addWorker(worker, stream, base)
	return p
}

// MarkAllSent is [Producer.MarkAllSent] for all workers.
func (p *Pool) MarkAllSent() {
	for _, w := range p.workers {
		w.p.MarkAllSent()
	}
}

// ConfirmedUpTo is the highest number up to which all are confirmed.
func (p *Pool) ConfirmedUpTo() uint64 { return p.done }

// Next is the number of the next message.
func (p *Pool) Next() uint64 { return p.next }

// Offer takes a message and returns its number. The caller bounds how many are
// unconfirmed.
func (p *Pool) Offer(now time.Time, payload []byte) uint64 {
	p.backlog = append(p.backlog, entry{p.next, payload})
	p.unconfirmed[p.next] = struct{}{}
	p.next++
	p.assign(now)
	return p.next - 1
}

// Add adds a worker. It returns false if the worker is already present.
func (p *Pool) Add(now time.Time, worker string) bool {
	if p.byKey[worker] != nil {
		return false
	}
	p.lastStream++
	p.addWorker(worker, p.lastStream, 1)
	p.assign(now)
	return true
}

func (p *Pool) addWorker(worker string, stream, base uint64) {
	w := &workerState{key: worker, p: NewProducer(p.id, stream, p.epoch, base, p.timing), heapIndex: len(p.workers)}
	p.byKey[worker], p.byStream[stream] = w, w
	heap.Push(&p.workers, w)
	p.updateWorker(w)
}

// Remove removes a worker. Others get its unconfirmed messages, which it may already have handled.
func (p *Pool) Remove(now time.Time, worker string) {
	w := p.byKey[worker]
	if w == nil {
		return
	}
	w.p.out = nil
	delete(p.byKey, worker)
	delete(p.byStream, w.p.stream)
	heap.Remove(&p.workers, w.heapIndex)
	if w.demandElem != nil {
		p.withDemand.Remove(w.demandElem)
	}
	for i, seq := range w.seqs {
		p.backlog, p.unsorted = append(p.backlog, entry{seq, w.p.unconfirmed[i]}), true
	}
	p.assign(now)
}

// assign gives messages from the backlog to the workers that have demand.
func (p *Pool) assign(now time.Time) {
	for len(p.backlog) > 0 && p.withDemand.Len() > 0 {
		w := p.withDemand.Front().Value.(*workerState)
		p.withDemand.MoveToBack(w.demandElem)
		if p.unsorted { // not sorted in Remove, since all workers of a node go at once
			slices.SortFunc(p.backlog, func(a, b entry) int { return cmp.Compare(a.seq, b.seq) })
			p.unsorted = false
		}
		e := p.backlog[0]
		p.backlog[0] = entry{}
		p.backlog = p.backlog[1:]
		w.seqs = append(w.seqs, e.seq)
		w.p.Offer(now, e.payload)
		p.updateWorker(w)
	}
}

// updateWorker is called after each input to a worker. It records the worker's letters, timer and
// demand, so that no input has to scan the others: there may be thousands.
func (p *Pool) updateWorker(w *workerState) {
	if len(w.p.out) > 0 {
		p.sending = append(p.sending, w)
	}
	heap.Fix(&p.workers, w.heapIndex)
	switch wants := w.p.Demand() > 0 && !p.hasItsShare(w) || p.single; {
	case wants && w.demandElem == nil:
		w.demandElem = p.withDemand.PushBack(w)
	case !wants && w.demandElem != nil:
		p.withDemand.Remove(w.demandElem)
		w.demandElem = nil
	}
}

// hasItsShare reports whether a worker must leave the rest of the buffer to others. Acks confirm only a
// prefix, so a worker that holds one message would otherwise take up the whole buffer.
func (p *Pool) hasItsShare(w *workerState) bool {
	return p.Buffer > 0 && len(w.seqs)*len(p.workers) >= p.Buffer && uint64(len(w.seqs)) > w.p.window
}

// Ack handles a worker's ack; see [Producer.Ack].
func (p *Pool) Ack(now time.Time, a *reliablepb.Ack) error {
	w := p.byStream[a.Stream]
	if w == nil {
		return ErrStale // the worker was removed
	}
	base := w.p.base
	if err := w.p.Ack(now, a); err != nil {
		return err
	}
	n := w.p.base - base
	for _, seq := range w.seqs[:n] {
		p.confirm(seq)
	}
	w.seqs = w.seqs[n:]
	p.updateWorker(w)
	p.assign(now)
	return nil
}

// confirm counts a message as confirmed.
func (p *Pool) confirm(seq uint64) {
	p.newlyConfirmed++
	delete(p.unconfirmed, seq)
	for ; p.done+1 < p.next; p.done++ {
		if _, ok := p.unconfirmed[p.done+1]; ok {
			return
		}
	}
}

// Tick resends the messages that are due.
func (p *Pool) Tick(now time.Time) {
	for at := p.wake(); !at.IsZero() && !now.Before(at); at = p.wake() {
		p.workers[0].p.Tick(now)
		p.updateWorker(p.workers[0])
	}
}

func (p *Pool) wake() time.Time {
	if len(p.workers) == 0 {
		return time.Time{}
	}
	return p.workers[0].p.wake
}

// Ready returns and clears the letters to send, how many messages were confirmed since the last
// call, and when Tick is due; zero is never.
func (p *Pool) Ready() (out []Delivery, confirmed int, wake time.Time) {
	for _, w := range p.sending {
		letters, _ := w.p.Ready()
		for _, letter := range letters {
			out = append(out, Delivery{w.key, letter})
		}
	}
	clear(p.sending)
	confirmed, p.newlyConfirmed, p.sending = p.newlyConfirmed, 0, p.sending[:0]
	return out, confirmed, p.wake()
}
