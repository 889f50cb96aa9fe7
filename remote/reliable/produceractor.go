package reliable

import (
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"
	"sync/atomic"
	"time"

	pa "github.com/asynkron/protoactor-go/actor"
	"google.golang.org/protobuf/proto"

	"github.com/pando-go/pando/actor"
	"github.com/pando-go/pando/remote/reliable/internal/flow"
	"github.com/pando-go/pando/remote/reliable/internal/reliablepb"
)

// These are the messages of a Producer's actor. It replies to each request with an outcome.
type (
	offer struct {
		payload []byte
		// claimed decides who releases the permit: the actor that took the message, or the sender
		// that gave up before. Whoever sets it first does.
		claimed atomic.Bool
	}
	flush        struct{ cancelled <-chan struct{} }
	addWorker    struct{ who actor.Addressable }
	removeWorker struct{ who actor.Addressable }
	tick         struct{}
)

// ExemptFromLimit makes it a mailbox.Exempt: its permit already bounds the offers.
func (*offer) ExemptFromLimit() {}

// toldOffer is the offer of TrySend. Nobody waits for its outcome, so its loss is a dead letter.
type toldOffer struct {
	offer
	producer *pa.PID
}

var (
	_ actor.WrappedMessage = (*toldOffer)(nil)
	_ actor.Starter[any]   = (*producer)(nil)
	_ actor.Stopper[any]   = (*producer)(nil)
	_ actor.Watcher[any]   = (*producer)(nil)
)

// UnwrapMessage implements actor.WrappedMessage.
func (o *toldOffer) UnwrapMessage() (to, from *pa.PID, msg any) {
	if m, err := unpack[proto.Message](o.payload); err == nil {
		return o.producer, nil, m
	}
	return o.producer, nil, o.payload // its type is not registered
}

type outcome struct{ err error }

// errRestarts tells a call of Flush to ask the next incarnation.
var errRestarts = errors.New("reliable: the producer is restarting")

// maxFlushes is how many calls of Flush may wait at a time.
const maxFlushes = 1024

// pendingFlush is a call of Flush that waits.
type pendingFlush struct {
	seq       uint64 // the call waits until all messages up to seq are confirmed
	done      actor.Replier
	cancelled <-chan struct{} // closed when the caller stops waiting
}

func (f pendingFlush) abandoned() bool {
	select {
	case <-f.cancelled:
		return true
	default:
		return false
	}
}

// maxWorkers is how many workers a pool has at most.
const maxWorkers = 4096

// producer is the actor around a flow.Pool and its queue.
type producer struct {
	id      string
	cfg     Config
	permits *semaphore
	unlock  func()                    // releases the lock of a FileQueue
	state   *State                    // the queue's state for the first incarnation; if nil, Started opens the queue
	refs    map[string]actor.Ref[any] // the consumers, by worker key; shared by all incarnations
	isPool  bool                      // if false, there is one permanent consumer

	core            *flow.Pool
	self            string         // the text of the actor's ref, for acks
	storedConfirmed uint64         // the highest confirmation that the queue has stored
	loggedBehind    bool           // flow.ErrQueueBehind was logged
	flushes         []pendingFlush // by seq
	timer           actor.Timer
	firesAt         time.Time // when the timer fires; zero: it does not run
}

// Started resends the messages that the previous incarnation left unconfirmed.
func (b *producer) Started(c *actor.Context[any]) error {
	if b.state == nil {
		s, err := b.cfg.Queue.Open()
		if err != nil {
			return fmt.Errorf("reliable: open the queue: %w", err)
		}
		b.state = &s
	}
	if b.state.Dropped > 0 {
		c.Log().Warn("dropped an incomplete record at the end of the queue", "producer", b.id, "bytes", b.state.Dropped, "after", b.state.last(),
			"remedy", "this is normal after a crash; otherwise the file is damaged, so restart the consumer")
	}
	b.self = c.Self().String()
	b.initCore(c, b.state)
	b.storedConfirmed = b.state.Confirmed
	// After a restart the queue may hold more than was unconfirmed: what workers had
	// confirmed out of order.
	b.permits.release(b.permits.stored - len(b.state.Unconfirmed))
	b.permits.stored = len(b.state.Unconfirmed)
	for _, m := range b.state.Unconfirmed {
		b.core.Offer(time.Now(), m)
	}
	b.core.MarkAllSent()
	b.state = nil
	b.handleReady(c)
	return nil
}

// initCore creates the state machine. A pool keeps the workers of the previous incarnation, but gives them
// new, higher stream numbers.
func (b *producer) initCore(c *actor.Context[any], s *State) {
	const streams = 20 // bits of the stream number that count the workers added in one incarnation
	t := flow.Timing{Resend: b.cfg.Resend, ResendMax: b.cfg.ResendMax}
	if !b.isPool {
		b.core = flow.NewSingle(b.id, "", s.Stream, s.Epoch, s.Confirmed+1, t)
		return
	}
	b.core = flow.NewPool(b.id, s.Stream+s.Epoch<<streams, s.Confirmed+1, t)
	b.core.Buffer = b.cfg.Buffer
	for _, key := range slices.Sorted(maps.Keys(b.refs)) {
		b.core.Add(time.Now(), key)
		c.Watch(b.refs[key])
	}
}

// Receive handles the Producer's requests, acks and timer ticks.
func (b *producer) Receive(c *actor.Context[any], m any) error {
	switch m := m.(type) {
	case *offer:
		c.Reply(outcome{b.handleOffer(c, m)})
	case *toldOffer:
		if err := b.handleOffer(c, &m.offer); err != nil {
			c.System().ServiceHandle().DeadLetter(m.producer, nil, m, err)
		}
	case *reliablepb.Ack:
		if err := b.core.Ack(time.Now(), m); errors.Is(err, flow.ErrQueueBehind) && !b.loggedBehind {
			b.loggedBehind = true
			c.Log().Error("queue is behind its consumer", "producer", b.id, "err", err,
				"remedy", "it was replaced with an older copy; restart the consumer, but not the producer")
		} else if err != nil {
			c.Log().Debug("ack ignored", "reason", err)
		}
	case flush:
		b.handleFlush(c, m)
	case addWorker:
		c.Reply(outcome{b.addWorker(c, m.who)})
	case removeWorker:
		c.Reply(outcome{b.removeWorker(c, m.who)})
	case tick:
		b.firesAt = time.Time{}
		b.core.Tick(time.Now())
	}
	b.handleReady(c)
	return nil
}

// handleOffer stores a message and has it sent. The sender has acquired a permit for it.
func (b *producer) handleOffer(c *actor.Context[any], m *offer) (err error) {
	if m.claimed.Swap(true) {
		return nil // the sender has given up
	}
	stored := false
	defer func() {
		if !stored { // also when the queue panics
			b.permits.release(1)
		}
	}()
	if err := b.cfg.Queue.Append(b.core.Next(), m.payload); err != nil {
		c.Log().Error("the queue cannot store a message", "err", err,
			"remedy", "repair the queue's storage, and send the message again")
		return fmt.Errorf("store: %w", err)
	}
	stored = true
	b.permits.stored++
	b.core.Offer(time.Now(), m.payload)
	return nil
}

// Package actor finds this method by type assertion.
var _ interface{ StopsLast() } = (*producer)(nil)

// StopsLast keeps the producer running in a leave, for what other actors send from Stopped.
func (*producer) StopsLast() {}

// Stopped ends the calls that wait.
func (b *producer) Stopped(_ *actor.Context[any], cause error) {
	err := errRestarts
	if cause == nil {
		err = ErrClosed
		b.permits.close()
		b.unlock()
	}
	for _, f := range b.flushes {
		f.done.Reply(outcome{err})
	}
	b.flushes = nil
}

func (b *producer) handleFlush(c *actor.Context[any], m flush) {
	if len(b.flushes) >= maxFlushes {
		b.flushes = slices.DeleteFunc(b.flushes, pendingFlush.abandoned)
	}
	switch seq := b.core.Next() - 1; {
	case b.core.ConfirmedUpTo() >= seq:
		c.Reply(outcome{})
	case len(b.flushes) >= maxFlushes:
		c.Reply(outcome{ErrFull})
	default:
		b.flushes = append(b.flushes, pendingFlush{seq, c.Replier(), m.cancelled})
	}
}

func (b *producer) addWorker(c *actor.Context[any], who actor.Addressable) error {
	ref := actor.RefOf[any](c.System(), who.PID())
	key := workerKey(ref.String())
	switch former, in := b.refs[key]; {
	case !b.isPool:
		return ErrNotPool
	case !in && len(b.refs) >= maxWorkers:
		return ErrFull
	case in && former.String() != ref.String():
		c.Unwatch(former)
	}
	b.refs[key] = ref
	b.core.Add(time.Now(), key)
	c.Watch(who)
	return nil
}

// workerKey is the text of a ref without the UID. An actor has one watch for all such refs, and a
// consumer one stream for each producer, so a second stream would never be served.
func workerKey(ref string) string {
	key, _, _ := strings.Cut(ref, "#")
	return key
}

func (b *producer) removeWorker(c *actor.Context[any], who actor.Addressable) error {
	if !b.isPool {
		return ErrNotPool
	}
	if ref, ok := b.remove(actor.RefOf[any](c.System(), who.PID()).String()); ok {
		c.Unwatch(ref)
	}
	return nil
}

// remove removes a worker, and returns the ref under which it was added. It returns false for an unknown
// worker.
func (b *producer) remove(text string) (actor.Ref[any], bool) {
	key := workerKey(text)
	ref, ok := b.refs[key]
	delete(b.refs, key)
	b.core.Remove(time.Now(), key)
	return ref, ok
}

// Terminated removes a worker that has stopped.
func (b *producer) Terminated(c *actor.Context[any], who actor.Gone) error {
	if errors.Is(who.Why, actor.ErrRejoined) {
		c.Watch(actor.RefOf[any](c.System(), who.PID))
		return nil
	}
	if _, ok := b.remove(who.Ref); ok {
		c.Log().Warn("worker terminated; reassigning its messages", "worker", who.Ref,
			"remedy", "add the worker again once it is running")
	}
	b.handleReady(c)
	return nil
}

// handleReady sends the state machine's letters, handles its confirmations and sets its timer.
func (b *producer) handleReady(c *actor.Context[any]) {
	out, confirmed, wake := b.core.Ready()
	for _, d := range out {
		b.send(c, b.refs[d.Worker], d.Letter)
	}
	if confirmed > 0 {
		b.releaseConfirmed(c, confirmed)
	}
	b.arm(c, wake)
}

// send sets a letter's reply address and sends it. A client is reached only through its gateway, which
// rewrites the sender of a message, but not a ref inside it.
func (b *producer) send(c *actor.Context[any], to actor.Ref[any], l *reliablepb.Letter) {
	l.ReplyTo = b.self
	if sys := c.System(); actor.IsTunnelAddress(sys.Address()) {
		l.ReplyToSender = true
		sys.Proto().Root.RequestWithCustomSender(to.PID(), l, c.Self().PID())
		return
	}
	to.Tell(l)
}

// releaseConfirmed releases the permits of n confirmed messages. It answers Flush only afterwards,
// since the caller may check Unconfirmed at once.
func (b *producer) releaseConfirmed(c *actor.Context[any], n int) {
	if done := b.core.ConfirmedUpTo(); done > b.storedConfirmed {
		if err := b.cfg.Queue.Confirm(done); err != nil {
			c.Log().Error("the queue cannot store a confirmation", "seq", done, "err", err,
				"remedy", "repair the queue's storage; confirmed messages may be delivered again after a restart")
		} else {
			b.storedConfirmed = done
		}
	}
	b.permits.stored -= n
	b.permits.release(n)
	for len(b.flushes) > 0 && b.flushes[0].seq <= b.core.ConfirmedUpTo() {
		b.flushes[0].done.Reply(outcome{})
		b.flushes = b.flushes[1:]
	}
}

// arm makes the timer fire no later than wake. An earlier timer is left alone, and is rearmed when it
// fires, so most acks need not reset it.
func (b *producer) arm(c *actor.Context[any], wake time.Time) {
	if wake.IsZero() || !b.firesAt.IsZero() && !b.firesAt.After(wake) {
		return
	}
	b.timer.Stop()
	b.firesAt = wake
	b.timer = c.After(max(0, time.Until(wake)), tick{})
}
