package actor

import (
	"errors"
	"fmt"
	"log/slog"
	"runtime"
	"runtime/debug"
	"sync"
	"sync/atomic"
	"time"

	pa "github.com/asynkron/protoactor-go/actor"
)

// DeadLetter is published on Proto().EventStream for each message that could not
// be delivered. Subscribers are called on the sender's goroutine and must not block.
type DeadLetter struct {
	To      *pa.PID // the receiver; nil for a reply that no caller requested
	From    *pa.PID // the reply address, or nil
	Message any     // the message, without its envelope
	Reason  error   // matches one of this package's sentinel errors

	// MaybeDelivered is set if the message was written to a connection, but the other node never
	// acknowledged it. It may have been handled, so resending it is safe only if it is idempotent.
	MaybeDelivered bool
}

// unacknowledgedError is how package remote wraps the reason of a dead letter to set MaybeDelivered.
type unacknowledgedError interface {
	Unacknowledged()
	Unwrap() error
}

// DeadLetterCounts holds the number of undelivered messages since the system was created, by
// reason.
type DeadLetterCounts struct {
	NoActor     uint64 // ErrNoActor
	Stopped     uint64 // ErrStopped
	MailboxFull uint64 // ErrMailboxFull
	NodeRemoved uint64 // ErrNodeRemoved
	MessageType uint64 // ErrMessageType
	NotPortable uint64 // ErrNotPortable
	NoAsker     uint64 // ErrNoAsker: late or duplicate replies
	NotExposed  uint64 // ErrNotExposed: rejected messages from other nodes
	Other       uint64 // any other reason
}

func (c *DeadLetterCounts) counterFor(reason error) *uint64 {
	for _, k := range [...]struct {
		reason error
		count  *uint64
	}{
		{ErrNoActor, &c.NoActor}, {ErrStopped, &c.Stopped}, {ErrMailboxFull, &c.MailboxFull},
		{ErrNodeRemoved, &c.NodeRemoved}, {ErrMessageType, &c.MessageType}, {ErrNotPortable, &c.NotPortable},
		{ErrNoAsker, &c.NoAsker}, {ErrNotExposed, &c.NotExposed},
	} {
		if errors.Is(reason, k.reason) {
			return k.count
		}
	}
	return &c.Other
}

// DeadLetters returns the counts of undelivered messages.
func (s *System) DeadLetters() DeadLetterCounts {
	s.deadLetters.mu.Lock()
	defer s.deadLetters.mu.Unlock()
	return s.deadLetters.counts
}

// DeadLetter counts an undeliverable message and publishes it, both as a *[DeadLetter] and as a
// *pa.DeadLetterEvent. If the message is an ask, or a reply that cannot be sent, the ask fails with an
// *AskError that matches reason. DeadLetter is safe for concurrent use.
func (h ServiceHandle) DeadLetter(to, from *pa.PID, msg any, reason error) {
	s := h.sys
	if l := s.recordDeadLetter(to, from, msg, reason); l != nil {
		e := &pa.DeadLetterEvent{PID: l.To, Message: l.Message, Sender: l.From}
		s.ownEvents.Store(e, nil)
		defer s.ownEvents.Delete(e)
		s.publishEvent(e)
	}
}

// recordDeadLetter is DeadLetter without protoactor's event. It returns nil if the message does
// not count as a dead letter.
func (s *System) recordDeadLetter(to, from *pa.PID, msg any, reason error) *DeadLetter {
	if w, ok := msg.(WrappedMessage); ok {
		to, from, msg = w.UnwrapMessage()
	}
	unacknowledged, maybeDelivered := reason.(unacknowledgedError)
	if maybeDelivered {
		reason = unacknowledged.Unwrap()
	}
	if s.ServiceHandle().SuppressesDeadLetter(to, msg) {
		return nil
	}
	if _, m, sender := pa.UnwrapEnvelope(msg); sender != nil {
		msg, from = m, sender
	} else if headerOf(msg)[traceParent] != "" { // tracing must not change what subscribers see
		msg = m
	}
	if s.reportLostAnswer(to, msg, reason) {
		return nil
	}
	s.notifyAsker(to, s.localizeAsker(from), reason)
	l := &DeadLetter{To: s.addressee(to), From: from, Message: msg, Reason: reason, MaybeDelivered: maybeDelivered}
	s.publishDeadLetter(l)
	return l
}

// notifyAsker fails the sender's ask at once. A protoactor actor gets a DeadLetterResponse.
func (s *System) notifyAsker(to, from *pa.PID, reason error) {
	switch {
	case from == nil:
	case isAsker(from):
		s.send(from, refusal(reason))
	case s.owned: // else protoactor's own subscriber does it
		s.send(from, &pa.DeadLetterResponse{Target: to})
	}
}

func (s *System) publishDeadLetter(l *DeadLetter) {
	count := s.deadLetters.counts.counterFor(l.Reason)
	s.deadLetters.mu.Lock()
	*count++
	s.deadLetters.mu.Unlock()
	if s.owned || l.From != nil && !s.proto.Config.DeadLetterRequestLogging { // else protoactor logs it
		s.logDeadLetter(l)
	}
	s.publishEvent(l)
}

// logDeadLetter logs a few dead letters, and how many it has left out. Those that no retry can cure are
// warnings, which the others cannot crowd out. They omit the receiver, so that each cause takes one line.
func (s *System) logDeadLetter(l *DeadLetter) {
	if errors.Is(l.Reason, ErrNotPortable) || errors.Is(l.Reason, ErrMessageType) {
		s.throttled.Warn("dead letter", "type", typeOf(l.Message), "reason", l.Reason)
		return
	}
	ok, suppressed := s.deadLetterLog.allow(time.Now())
	if !ok {
		return
	}
	attrs := []any{
		slog.String("to", s.format(l.To)), slog.String("type", typeOf(l.Message)),
		slog.Any("reason", l.Reason),
	}
	if suppressed > 0 {
		attrs = append(attrs, slog.Uint64("left_out", suppressed))
	}
	s.throttled.Info("dead letter", attrs...)
}

// undecodedMessage is package remote's substitute for a message that it has not decoded.
type undecodedMessage interface{ WireType() string }

// typeOf names a message's type for the log. An undecoded message reports its wire type.
func typeOf(msg any) string {
	if m, ok := msg.(undecodedMessage); ok {
		return m.WireType()
	}
	return fmt.Sprintf("%T", msg)
}

// At most logBurst dead letters are logged in each logWindow.
const (
	logBurst  = 10
	logWindow = 10 * time.Second
)

// deadLetterLog limits the rate at which dead letters are logged. It has no timer: the next line
// reports how many were suppressed.
type deadLetterLog struct {
	mu          sync.Mutex
	windowStart time.Time
	lines       int
	suppressed  uint64
}

func (l *deadLetterLog) allow(now time.Time) (ok bool, suppressed uint64) {
	l.mu.Lock()
	defer l.mu.Unlock()
	if now.Sub(l.windowStart) >= logWindow {
		l.windowStart, l.lines = now, 0
	}
	if l.lines == logBurst {
		l.suppressed++
		return false, 0
	}
	l.lines++
	suppressed, l.suppressed = l.suppressed, 0
	return true, suppressed
}

// Subscribe calls f for each event on Proto().EventStream, such as *[DeadLetter] and *[Fault],
// until cancel is called. f runs on the publisher's goroutine and must not block. A panic in f is
// logged and affects neither the publisher nor other subscribers. Handlers subscribed directly to
// the EventStream have no such isolation.
//
// f may forward events to an actor. If that causes a dead letter, f gets that event too. It does
// not get further nested ones, which prevents endless recursion.
func (s *System) Subscribe(f func(event any)) (cancel func()) {
	var calls atomic.Int32 // on all goroutines; it spares most calls a look at their stack
	sub := s.proto.EventStream.Subscribe(func(event any) {
		defer calls.Add(-1)
		if calls.Add(1) <= maxRecursionDepth || recursionDepth() <= maxRecursionDepth {
			s.callSubscriber(f, event)
		}
	})
	return func() { s.proto.EventStream.Unsubscribe(sub) }
}

// maxRecursionDepth is how many calls of a subscriber may be on one stack.
const maxRecursionDepth = 2

// recursionDepth counts how often its caller is on the stack.
func recursionDepth() int {
	var pcs [512]uintptr
	frames := runtime.CallersFrames(pcs[:runtime.Callers(2, pcs[:])])
	caller, more := frames.Next()
	n := 1
	for more {
		var f runtime.Frame
		f, more = frames.Next()
		if f.Function == caller.Function {
			n++
		}
	}
	return n
}

// publishEvent publishes an event of this package.
func (s *System) publishEvent(event any) { s.callSubscriber(s.proto.EventStream.Publish, event) }

// callSubscriber calls f, and logs its panic.
func (s *System) callSubscriber(f func(any), event any) {
	defer func() {
		if r := recover(); r != nil {
			s.throttled.Error("event handler panicked", "event", fmt.Sprintf("%T", event), "panic", fmt.Sprint(r), "stack", string(debug.Stack()))
		}
	}()
	f(event)
}

// onDeadLetter turns protoactor's dead letters into ours.
func (s *System) onDeadLetter(event any) {
	l, ok := event.(*pa.DeadLetterEvent)
	if !ok {
		return
	}
	if _, ours := s.ownEvents.Load(l); ours {
		return
	}
	if w, ok := l.Message.(*pa.Watch); ok && s.owned {
		s.sendSystem(w.Watcher, &pa.Terminated{Who: l.PID, Why: pa.TerminatedReason_NotFound})
	}
	switch {
	case !isUserMessage(l.Message):
	case s.owned:
		s.recordDeadLetter(l.PID, l.Sender, l.Message, s.deadLetterReason(l.PID))
	default: // protoactor has told the sender
		s.publishDeadLetter(&DeadLetter{To: l.PID, From: l.Sender, Message: l.Message, Reason: s.deadLetterReason(l.PID)})
	}
}

func (s *System) deadLetterReason(to *pa.PID) error {
	if to == nil {
		return ErrNoAsker // protoactor's Respond to nobody
	}
	return s.notFoundReason(to)
}

// isUserMessage reports whether msg is the user's, and not one that the system sends itself.
func isUserMessage(msg any) bool {
	switch msg.(type) {
	case pa.SystemMessage, pa.MailboxMessage, *pa.PoisonPill, *signal, *askContinuation, *queuedTerminated, *queueEnd:
		return false
	}
	return !IsRefusal(msg)
}
