package flow

import (
	"cmp"
	"container/heap"
	"container/list"
	"slices"
	"time"

	"github.com/pando-go/pando/remote/reliable/internal/reliablepb"
)

// Pool hands one backlog to many consumers, its workers. A message goes to one that
// has asked for more than it has, the next in turn; what a removed worker had not
// confirmed goes to the others, before everything younger. Each worker has a stream
// of its own, so the numbers that it sees have no gaps.
type Pool struct {
	id       string
	epoch    uint64
	timing   Timing
	streams  uint64 // of the last worker
	lanes    byWake
	byKey    map[string]*lane
	byStream map[uint64]*lane
	willing  list.List           // of the lanes that have demand, the next in turn first
	sending  []*lane             // that may have letters for Ready
	backlog  []entry             // waiting for a worker; oldest first, unless mixed
	mixed    bool                // what removed workers had is at the end of the backlog
	next     uint64              // number of the next message
	done     uint64              // all up to it are confirmed
	open     map[uint64]struct{} // the numbers that are not confirmed
	finished int                 // confirmed since the last Ready
	single   bool                // the one worker has the whole backlog: see NewSingle
}

// entry is a message with its number in the pool.
type entry struct {
	seq     uint64
	payload []byte
}

// lane is one worker.
type lane struct {
	key  string
	p    *Producer
	seqs []uint64      // the pool's numbers of what p has unconfirmed
	at   int           // its index in Pool.lanes
	turn *list.Element // its place in Pool.willing; nil without demand
}

// byWake is a [heap.Interface] of all lanes: the one whose Tick is due next comes first.
type byWake []*lane

func (h byWake) Len() int { return len(h) }

func (h byWake) Less(i, j int) bool {
	a, b := h[i].p.wake, h[j].p.wake
	return !a.IsZero() && (b.IsZero() || a.Before(b))
}

func (h byWake) Swap(i, j int) {
	h[i], h[j] = h[j], h[i]
	h[i].at, h[j].at = i, j
}

func (h *byWake) Push(l any) { *h = append(*h, l.(*lane)) }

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
		id: id, epoch: epoch, streams: epoch, timing: t, next: base, done: base - 1,
		byKey: make(map[string]*lane), byStream: make(map[uint64]*lane), open: make(map[uint64]struct{}),
	}
}

// NewSingle returns a pool that has one worker for good. Its stream is that of the former
// incarnation of the producer, and the worker may know messages of that one: so the backlog
// is the worker's at once, whatever it has asked for.
func NewSingle(id, worker string, stream, epoch, base uint64, t Timing) *Pool {
	p := NewPool(id, epoch, base, t)
	p.single = true
	p.enter(worker, stream, base)
	return p
}

// Restored is [Producer.Restored] for all workers.
func (p *Pool) Restored() {
	for _, l := range p.lanes {
		l.p.Restored()
	}
}

// Done is the highest number up to which all are confirmed.
func (p *Pool) Done() uint64 { return p.done }

// Next is the number of the next message.
func (p *Pool) Next() uint64 { return p.next }

// Offer takes a message and returns its number. The caller bounds how many are
// unconfirmed.
func (p *Pool) Offer(now time.Time, payload []byte) uint64 {
	p.backlog = append(p.backlog, entry{p.next, payload})
	p.open[p.next] = struct{}{}
	p.next++
	p.assign(now)
	return p.next - 1
}

// Add takes a worker in, and reports false for one that is in already.
func (p *Pool) Add(now time.Time, worker string) bool {
	if p.byKey[worker] != nil {
		return false
	}
	p.streams++
	p.enter(worker, p.streams, 1)
	p.assign(now)
	return true
}

func (p *Pool) enter(worker string, stream, base uint64) {
	l := &lane{key: worker, p: NewProducer(p.id, stream, p.epoch, base, p.timing), at: len(p.lanes)}
	p.byKey[worker], p.byStream[stream] = l, l
	heap.Push(&p.lanes, l)
	p.changed(l)
}

// Remove takes a worker out. What it had not confirmed it may have done
// nevertheless, and another will do it again.
func (p *Pool) Remove(now time.Time, worker string) {
	l := p.byKey[worker]
	if l == nil {
		return
	}
	l.p.out = nil
	delete(p.byKey, worker)
	delete(p.byStream, l.p.stream)
	heap.Remove(&p.lanes, l.at)
	if l.turn != nil {
		p.willing.Remove(l.turn)
	}
	for i, seq := range l.seqs {
		p.backlog, p.mixed = append(p.backlog, entry{seq, l.p.waiting[i]}), true
	}
	p.assign(now)
}

// assign hands out what there is demand for.
func (p *Pool) assign(now time.Time) {
	for len(p.backlog) > 0 && p.willing.Len() > 0 {
		l := p.willing.Front().Value.(*lane)
		p.willing.MoveToBack(l.turn)
		if p.mixed { // not sorted in Remove, since all workers of a node go at once
			slices.SortFunc(p.backlog, func(a, b entry) int { return cmp.Compare(a.seq, b.seq) })
			p.mixed = false
		}
		e := p.backlog[0]
		p.backlog[0] = entry{}
		p.backlog = p.backlog[1:]
		l.seqs = append(l.seqs, e.seq)
		l.p.Offer(now, e.payload)
		p.changed(l)
	}
}

// changed follows each input to a lane. It notes its letters, its timer and its demand, so that
// no input looks at the other lanes: there may be thousands.
func (p *Pool) changed(l *lane) {
	if len(l.p.out) > 0 {
		p.sending = append(p.sending, l)
	}
	heap.Fix(&p.lanes, l.at)
	switch wants := l.p.Demand() > 0 || p.single; {
	case wants && l.turn == nil:
		l.turn = p.willing.PushBack(l)
	case !wants && l.turn != nil:
		p.willing.Remove(l.turn)
		l.turn = nil
	}
}

// Ack takes what a worker says; see [Producer.Ack].
func (p *Pool) Ack(now time.Time, a *reliablepb.Ack) error {
	l := p.byStream[a.Stream]
	if l == nil {
		return ErrStale // of a worker that was removed
	}
	base := l.p.base
	if err := l.p.Ack(now, a); err != nil {
		return err
	}
	n := l.p.base - base
	for _, seq := range l.seqs[:n] {
		p.finish(seq)
	}
	l.seqs = l.seqs[n:]
	p.changed(l)
	p.assign(now)
	return nil
}

// finish counts a message as confirmed.
func (p *Pool) finish(seq uint64) {
	p.finished++
	delete(p.open, seq)
	for ; p.done+1 < p.next; p.done++ {
		if _, ok := p.open[p.done+1]; ok {
			return
		}
	}
}

// Tick tells that time has passed.
func (p *Pool) Tick(now time.Time) {
	for at := p.wake(); !at.IsZero() && !now.Before(at); at = p.wake() {
		p.lanes[0].p.Tick(now)
		p.changed(p.lanes[0])
	}
}

func (p *Pool) wake() time.Time {
	if len(p.lanes) == 0 {
		return time.Time{}
	}
	return p.lanes[0].p.wake
}

// Ready hands over the letters to send, how many messages were confirmed since the
// last call, and when Tick is due; zero is never.
func (p *Pool) Ready() (out []Delivery, confirmed int, wake time.Time) {
	for _, l := range p.sending {
		letters, _ := l.p.Ready()
		for _, letter := range letters {
			out = append(out, Delivery{l.key, letter})
		}
	}
	clear(p.sending)
	confirmed, p.finished, p.sending = p.finished, 0, p.sending[:0]
	return out, confirmed, p.wake()
}
