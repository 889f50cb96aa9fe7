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
	To      *pa.PID // whom it was for; nil for an answer to nobody
	From    *pa.PID // who waits for an answer, nil if nobody does
	Message any     // without an envelope
	Reason  error   // matches one of the package's sentinels
}

// DeadLetterCounts says how many messages were not delivered, by reason, since
// the system was made.
type DeadLetterCounts struct {
	NoActor     uint64 // ErrNoActor
	Stopped     uint64 // ErrStopped
	MailboxFull uint64 // ErrMailboxFull
	NodeRemoved uint64 // ErrNodeRemoved
	MessageType uint64 // ErrMessageType
	NotPortable uint64 // ErrNotPortable
	NoAsker     uint64 // ErrNoAsker: answers that came late or twice
	NotExposed  uint64 // ErrNotExposed: from other nodes
	Other       uint64 // any other reason
}

// of is the count of a reason.
func (c *DeadLetterCounts) of(reason error) *uint64 {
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

// DeadLetters counts what could not be delivered.
func (s *System) DeadLetters() DeadLetterCounts {
	s.letters.mu.Lock()
	defer s.letters.mu.Unlock()
	return s.letters.counts
}

// DeadLetter reports a message that could not be delivered: it is counted and
// published, and who asked, if from is somebody who did, gets the *AskError that
// matches reason. So does who waits for an answer that cannot be sent. Programs that
// count protoactor's *pa.DeadLetterEvent get one as well. For remote and services; any
// goroutine may call it.
func (s *System) DeadLetter(to, from *pa.PID, msg any, reason error) {
	if l := s.lose(to, from, msg, reason); l != nil {
		e := &pa.DeadLetterEvent{PID: l.To, Message: l.Message, Sender: l.From}
		s.echoes.Store(e, nil)
		defer s.echoes.Delete(e)
		s.announce(e)
	}
}

// lose is DeadLetter without protoactor's event; nil if the message is none.
func (s *System) lose(to, from *pa.PID, msg any, reason error) *DeadLetter {
	if s.Repeated(to, msg) {
		return nil
	}
	if _, m, sender := pa.UnwrapEnvelope(msg); sender != nil {
		msg, from = m, sender
	}
	if s.answerAnyway(to, msg, reason) {
		return nil
	}
	s.tellAsker(to, s.comeHome(from), reason)
	l := &DeadLetter{To: s.addressee(to), From: from, Message: msg, Reason: reason}
	s.publish(l)
	return l
}

// tellAsker spares the asker the wait. A protoactor actor is told in its own way.
func (s *System) tellAsker(to, from *pa.PID, reason error) {
	switch {
	case from == nil:
	case isAsker(from):
		s.send(from, refusal(reason))
	case s.owned: // else protoactor's own subscriber does it
		s.send(from, &pa.DeadLetterResponse{Target: to})
	}
}

func (s *System) publish(l *DeadLetter) {
	count := s.letters.counts.of(l.Reason)
	s.letters.mu.Lock()
	*count++
	s.letters.mu.Unlock()
	if s.owned || l.From != nil && !s.proto.Config.DeadLetterRequestLogging { // else protoactor logs it
		s.logLetter(l)
	}
	s.announce(l)
}

// logLetter logs a few dead letters, and how many it has left out.
func (s *System) logLetter(l *DeadLetter) {
	ok, left := s.letterLog.admit(time.Now())
	if !ok {
		return
	}
	attrs := []any{
		slog.String("to", s.format(l.To)), slog.String("type", typeOf(l.Message)),
		slog.Any("reason", l.Reason),
	}
	if left > 0 {
		attrs = append(attrs, slog.Uint64("left_out", left))
	}
	s.letterLog.out.Info("dead letter", attrs...)
}

// typeOf is for people. A message that was not decoded says of what type it is.
func typeOf(msg any) string {
	if m, ok := msg.(interface{ WireType() string }); ok {
		return m.WireType()
	}
	return fmt.Sprintf("%T", msg)
}

// At most logBurst dead letters are logged in each logWindow.
const (
	logBurst  = 10
	logWindow = 10 * time.Second
)

// letterLog limits a log's rate. It has no timer: what was left out is told with
// the next line.
type letterLog struct {
	out *slog.Logger // waits for no stuck log: a node's own goroutines lose messages, too

	mu    sync.Mutex
	begun time.Time
	lines int
	left  uint64
}

func (l *letterLog) admit(now time.Time) (ok bool, left uint64) {
	l.mu.Lock()
	defer l.mu.Unlock()
	if now.Sub(l.begun) >= logWindow {
		l.begun, l.lines = now, 0
	}
	if l.lines == logBurst {
		l.left++
		return false, 0
	}
	l.lines++
	left, l.left = l.left, 0
	return true, left
}

// Subscribe calls f for each event on Proto().EventStream, such as *[DeadLetter]
// and *[Fault], on the goroutine that publishes it, until cancel. f must not block;
// if it panics, that is logged, and harms neither the publisher nor the others. A
// handler that is subscribed to the EventStream itself has no such protection from
// the others, nor they from it.
//
// f may pass events on to an actor. If that makes a dead letter, f hears of it, but not
// of one that it makes in turn: else the calls would never end.
func (s *System) Subscribe(f func(event any)) (cancel func()) {
	var calls atomic.Int32 // on all goroutines; it spares most calls a look at their stack
	sub := s.proto.EventStream.Subscribe(func(event any) {
		defer calls.Add(-1)
		if calls.Add(1) <= maxNested || nested() <= maxNested {
			s.guard(f, event)
		}
	})
	return func() { s.proto.EventStream.Unsubscribe(sub) }
}

// maxNested is how many calls of a subscriber may be on one stack.
const maxNested = 2

// nested counts how often its caller is on the stack.
func nested() int {
	var pcs [512]uintptr
	frames := runtime.CallersFrames(pcs[:runtime.Callers(2, pcs[:])])
	caller, more := frames.Next()
	n := 1
	for more {
		var f runtime.Frame
		if f, more = frames.Next(); f.Function == caller.Function {
			n++
		}
	}
	return n
}

// announce publishes an event of this package.
func (s *System) announce(event any) { s.guard(s.proto.EventStream.Publish, event) }

// guard calls a handler, whose panic is its own affair.
func (s *System) guard(f func(any), event any) {
	defer func() {
		if r := recover(); r != nil {
			s.log.Error("event handler panicked", "event", fmt.Sprintf("%T", event), "panic", fmt.Sprint(r), "stack", string(debug.Stack()))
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
	if _, ours := s.echoes.Load(l); ours {
		return
	}
	if w, ok := l.Message.(*pa.Watch); ok && s.owned {
		s.sendSystem(w.Watcher, &pa.Terminated{Who: l.PID, Why: pa.TerminatedReason_NotFound})
	}
	switch {
	case !isLetter(l.Message):
	case s.owned:
		s.lose(l.PID, l.Sender, l.Message, s.lostReason(l.PID))
	default: // protoactor has told the sender
		s.publish(&DeadLetter{To: l.PID, From: l.Sender, Message: l.Message, Reason: s.lostReason(l.PID)})
	}
}

func (s *System) lostReason(to *pa.PID) error {
	if to == nil {
		return ErrNoAsker // protoactor's Respond to nobody
	}
	return s.absentAt(to)
}

// isLetter tells a user's message from what the system sends itself.
func isLetter(msg any) bool {
	switch msg.(type) {
	case pa.SystemMessage, pa.MailboxMessage, *pa.PoisonPill, *signal, *asking:
		return false
	}
	return !IsRefusal(msg)
}
