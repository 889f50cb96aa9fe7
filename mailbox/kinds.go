package mailbox

import (
	"sync"

	pa "github.com/asynkron/protoactor-go/actor"
)

// Producer makes one mailbox for one actor. There is no way to give an actor a
// mailbox that exists already, so two can never share one.
type Producer = pa.MailboxProducer

// newProducer returns a Producer. own adds the state of each single mailbox; it is nil if there
// is none.
func newProducer(own func(*wiring)) Producer {
	c := new(chunkPool)
	if own == nil {
		plain := &wiring{chunks: c}
		return func() pa.Mailbox { return newPaddedBox(plain) }
	}
	return func() pa.Mailbox {
		w := &wiring{chunks: c}
		own(w)
		return newPaddedBox(w)
	}
}

func newPaddedBox(w *wiring) *Box { return &(&paddedBox{Box: Box{wiring: w}}).Box }

// Unbounded makes FIFO mailboxes without a limit. An idle one owns no buffer.
func Unbounded() Producer { return newProducer(nil) }

// Bounded makes FIFO mailboxes in which at most n messages wait, not counting the one being
// handled; less than 1 means 1. p decides what becomes of more. The limit does not apply to
// system messages and those that are [Exempt].
func Bounded(n int, p Policy) Producer {
	capacity := int32(min(max(1, n), 1<<30))
	return newProducer(func(w *wiring) { w.limit = &limit{capacity: capacity, policy: p} })
}

// StablePriority makes mailboxes that hand out, of what waits, the message of the
// lowest level, and within a level the one that came first. level gives a message,
// without its envelope, a level from 0, the most urgent, to levels-1; what is
// beyond counts as the nearest. It is called on the actor's goroutine, once a
// message or not at all, and fails the actor if it panics. A panic at a message that
// is [Exempt], such as an order to stop, a timer's or an answer, puts that last.
//
// protoactor's PoisonPill, the order to stop, overtakes what has a later level. So level
// should give the last one to messages that it does not know. With more than 1024 levels
// it is called as the less of [StablePriorityFunc] is.
func StablePriority(levelCount int, level func(msg any) int) Producer {
	if levelCount > maxLevels {
		of := func(msg any) int { return min(max(0, level(msg)), levelCount-1) }
		return StablePriorityFunc(func(a, b any) bool { return of(a) < of(b) })
	}
	return newProducer(func(w *wiring) {
		w.priority = &levelQueues{wiring: w, rank: level, queues: make([]fifo, max(1, levelCount))}
	})
}

// StablePriorityFunc is StablePriority with more levels than can be counted: less
// tells whether a must be handled before b, and must be a strict weak order. Taking
// a message costs about 2·log₂ n calls when n wait.
func StablePriorityFunc(less func(a, b any) bool) Producer {
	cache := new(sync.Pool)
	return newProducer(func(w *wiring) { w.priority = &heap{less: less, cache: cache} })
}

// Control is a message that overtakes all others in a ControlAware mailbox.
type Control interface {
	// ControlMessage does nothing but mark the type.
	ControlMessage()
}

// ControlAware makes mailboxes in which control messages overtake the others and
// keep their order among themselves. isControl tells them; nil means those that
// are [Control]. It is called as a level of [StablePriority] is.
func ControlAware(isControl func(msg any) bool) Producer {
	if isControl == nil {
		isControl = func(msg any) bool { _, ok := msg.(Control); return ok }
	}
	return StablePriority(2, func(msg any) int {
		if isControl(msg) {
			return 0
		}
		return 1
	})
}
