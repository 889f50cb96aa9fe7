package pubsub

import (
	"context"
	"errors"
	"log/slog"
	"runtime/debug"
	"sync"
	"sync/atomic"
	"time"

	pa "github.com/asynkron/protoactor-go/actor"

	"github.com/pando-go/pando/actor"
	"github.com/pando-go/pando/clusterd"
	"github.com/pando-go/pando/clusterd/internal/gossipstore/topics"
	"github.com/pando-go/pando/clusterd/internal/primitives/inbox"
	"github.com/pando-go/pando/clusterd/internal/primitives/recent"
)

const (
	// maxQueuedBytes bounds all queues of a node together. A queue may hold as much as is still free,
	// so one topic gets half, and leaves room for the others.
	maxQueuedBytes = 256 << 20
	deliveryBytes  = 64 // the size of a delivery without its message

	// A queue is reported if it is long, and longer than it was growthInterval ago.
	longQueue      = 1000
	growthInterval = 10 * time.Second

	// See [fanOut.submit].
	shortQueue     = 32
	maxPublishWait = 100 * time.Millisecond

	maxStampBytes = 8 << 20
)

var errLate = errors.New("pubsub: a later publication of this client has arrived through another gateway")

// delivery is a publication on its way to subscribers on this node.
type delivery struct {
	message    any
	group      string // "" for the subscribers that get every message
	mark       mark   // of a broadcast
	mayForward bool   // to another node, if the group has no member here anymore

	size int64
	done chan struct{} // if not nil, closed after the delivery
}

// fanOut runs the deliveries of each topic in order, so that no reader of a connection has to. A topic
// has a queue and a goroutine only while it has deliveries.
type fanOut struct {
	deliver    func(topic string, d delivery)
	deadLetter func(topic string, msg any, reason error)
	log        *slog.Logger
	stopped    atomic.Bool

	mu        sync.RWMutex // guards what follows, and the fields of the queues
	queues    map[string]*queue
	bytes     int64
	failovers recent.Map[clientTopic, uint64] // the highest of each client's stamps
}

type clientTopic struct {
	client uint64
	topic  string
}

type queue struct {
	list     []delivery // the first one is in progress
	bytes    int64
	finished int           // the number of deliveries so far
	progress chan struct{} // unbuffered; each finished delivery releases one publisher

	checkedAt     time.Time
	checkedLength int // 0 before the first check
}

func newFanOut(h *mediator, log *slog.Logger) *fanOut {
	f := &fanOut{deliver: h.deliver, deadLetter: h.deadLetter, log: log, queues: map[string]*queue{}}
	f.failovers.MaxBytes = maxStampBytes
	return f
}

// post queues a delivery for the reader of a connection. It never waits.
func (f *fanOut) post(topic string, d delivery) { f.push(topic, d) }

// submit runs the delivery of a local publisher, or queues it if the topic has a queue: the publisher
// may have moved here, and its earlier messages may be in that queue.
//
// Behind a short queue it waits for its own delivery, so that the publisher's next tell does not
// overtake it. Behind a long one it waits for any delivery, which costs as much as delivering itself and
// keeps it from filling the queue. The wait is limited, because a handler of dead letters may publish
// on the queue's own goroutine.
func (f *fanOut) submit(topic string, d delivery) {
	f.mu.RLock()
	q := f.queues[topic]
	var progress chan struct{}
	if q != nil && len(q.list) > shortQueue {
		progress = q.progress
	}
	f.mu.RUnlock()
	if q == nil {
		f.deliver(topic, d)
		return
	}
	d.done = make(chan struct{})
	if f.push(topic, d) {
		select {
		case <-d.done:
		case <-progress:
		case <-time.After(maxPublishWait):
		}
	}
}

// push queues a delivery, or makes it a dead letter and returns false.
func (f *fanOut) push(topic string, d delivery) bool {
	d.size = deliveryBytes + topics.SizeOf(pa.UnwrapEnvelopeMessage(d.message))
	grownTo, err := f.enqueue(topic, d)
	if grownTo > 0 {
		f.log.Warn("queue of a topic keeps growing", "topic", topic, "messages", grownTo,
			"remedy", "publish less, or spread the subscribers over more nodes")
	}
	if err == actor.ErrMailboxFull {
		f.log.Warn("queue of a topic is full; dropping publications", "topic", topic,
			"remedy", "publish less, or spread the subscribers over more nodes")
	}
	if err != nil {
		f.deadLetter(topic, d.message, err)
	}
	return err == nil
}

// enqueue appends a delivery to its queue. It returns the queue's length if that is to be reported.
func (f *fanOut) enqueue(topic string, d delivery) (grownTo int, err error) {
	f.mu.Lock()
	defer f.mu.Unlock()
	q := f.queues[topic]
	switch free := maxQueuedBytes - f.bytes; {
	case f.stopped.Load():
		return 0, clusterd.ErrStopped
	case !f.admitStamp(topic, d.message):
		return 0, errLate
	case free <= 0 || q != nil && q.bytes >= free:
		return 0, actor.ErrMailboxFull
	case q == nil:
		q = &queue{progress: make(chan struct{}), checkedAt: time.Now()}
		f.queues[topic] = q
		go f.run(topic, q, d)
	}
	q.list = append(q.list, d)
	q.bytes += d.size
	f.bytes += d.size
	return q.checkGrowth(), nil
}

// admitStamp records the stamp of a client's publication. It returns false if a later one has overtaken it.
func (f *fanOut) admitStamp(topic string, msg any) bool {
	stamp, ok := topics.StampOf(msg)
	if !ok {
		return true
	}
	key := clientTopic{stamp.Client, topic}
	highest, _ := f.failovers.Get(key)
	if stamp.Failovers > highest {
		f.failovers.Put(key, stamp.Failovers, len(topic))
	}
	return stamp.Failovers >= highest
}

// checkGrowth returns the queue's length if a check is due and finds it growing, and otherwise 0.
func (q *queue) checkGrowth() int {
	if len(q.list) < longQueue || time.Since(q.checkedAt) < growthInterval {
		return 0
	}
	before := q.checkedLength
	q.checkedAt, q.checkedLength = time.Now(), len(q.list)
	if before == 0 || len(q.list) <= before {
		return 0
	}
	return len(q.list)
}

// run empties a queue whose first delivery is d.
func (f *fanOut) run(topic string, q *queue, d delivery) {
	for more := true; more; {
		f.runOne(topic, d)
		done := d.done
		d, more = f.advance(topic, q) // first, so that a released publisher finds an empty queue gone
		if done != nil {
			close(done)
		}
		select {
		case q.progress <- struct{}{}:
		default:
		}
	}
}

func (f *fanOut) runOne(topic string, d delivery) {
	defer func() { // a delivery may call the program's mailboxes and codecs
		if v := recover(); v != nil {
			f.log.Error("panic while handling a message", "topic", topic, "panic", v, "stack", string(debug.Stack()))
		}
	}()
	if f.stopped.Load() {
		f.deadLetter(topic, d.message, clusterd.ErrStopped)
		return
	}
	f.deliver(topic, d)
}

// advance removes the first delivery of a queue and returns the next one. It deletes an empty queue.
func (f *fanOut) advance(topic string, q *queue) (next delivery, ok bool) {
	f.mu.Lock()
	defer f.mu.Unlock()
	q.bytes -= q.list[0].size
	f.bytes -= q.list[0].size
	q.list[0] = delivery{}
	q.list = q.list[1:]
	q.finished++
	if len(q.list) == 0 {
		delete(f.queues, topic)
		return delivery{}, false
	}
	return q.list[0], true
}

// await waits for the deliveries that are in a topic's queue.
func (f *fanOut) await(ctx context.Context, topic string) {
	f.mu.RLock()
	q, last := f.queues[topic], 0
	if q != nil {
		last = q.finished + len(q.list)
	}
	f.mu.RUnlock()
	inbox.Poll(ctx, func() bool {
		f.mu.RLock()
		defer f.mu.RUnlock()
		return q == nil || q.finished >= last
	})
}

// drain waits until all queues are empty, for at most a second.
func (f *fanOut) drain(ctx context.Context) {
	ctx, cancel := context.WithTimeout(ctx, time.Second)
	defer cancel()
	inbox.Poll(ctx, func() bool {
		f.mu.RLock()
		defer f.mu.RUnlock()
		return len(f.queues) == 0
	})
}

// stop makes dead letters of the queued and all later deliveries.
func (f *fanOut) stop() {
	f.stopped.Store(true)
	f.drain(context.Background())
}
