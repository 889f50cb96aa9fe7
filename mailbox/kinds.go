package mailbox

import (
	"sync"

	pa "github.com/asynkron/protoactor-go/actor"
)

// Producer makes a new mailbox for each actor, so two actors never share one.
type Producer = pa.MailboxProducer

// newProducer returns a Producer. If own is not nil, it initializes a separate wiring for each mailbox.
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

func newPaddedBox(w *wiring) *Box { return &(&paddedBox{wiring: w}).Box }

// Unbounded makes FIFO mailboxes without a limit. An idle mailbox holds no buffer.
func Unbounded() Producer { return newProducer(nil) }

// Bounded makes FIFO mailboxes that hold at most n messages, not counting the one being handled. An
// n below 1 means 1. p handles overflow. The limit does not apply to system messages and [Exempt]
// messages.
func Bounded(n int, p Policy) Producer {
	capacity := int32(min(max(1, n), 1<<30))
	return newProducer(func(w *wiring) { w.limit = &limit{capacity: capacity, policy: p} })
}

// StablePriority makes mailboxes that deliver the lowest level first, in FIFO order within a level.
// level maps a message, without its envelope, to a level from 0 (most urgent) to levelCount-1;
// other results are clamped. It runs on the actor's goroutine, at most once per message, and a
// panic in it fails the actor. If it panics on an [Exempt] message, such as a timer's message or a
// reply, that message gets the last level. With more than 1024 levels it is called at each
// comparison, as in [StablePriorityFunc].
//
// The stop request, protoactor's PoisonPill, ranks last without a call of level. So does the notice
// that a watched actor has terminated.
func StablePriority(levelCount int, level func(msg any) int) Producer {
	if levelCount > maxLevels {
		of := func(msg any) int { return min(max(0, level(msg)), levelCount-1) }
		return StablePriorityFunc(func(a, b any) bool { return of(a) < of(b) })
	}
	return newProducer(func(w *wiring) {
		w.priority = &levelQueues{wiring: w, rank: level, queues: make([]fifo, max(1, levelCount))}
	})
}

// StablePriorityFunc is like StablePriority, but orders by comparison. less reports whether a must
// be handled before b, and must be a strict weak order. Taking one of n queued messages costs about
// 2·log₂ n calls.
func StablePriorityFunc(less func(a, b any) bool) Producer {
	cache := new(sync.Pool)
	return newProducer(func(w *wiring) { w.priority = &heap{less: less, cache: cache} })
}

// Control is a message that overtakes all others in a ControlAware mailbox.
type Control interface {
	// ControlMessage is a marker method.
	ControlMessage()
}

// ControlAware makes mailboxes in which control messages overtake the others and keep their order
// among themselves. isControl identifies them; nil selects those that implement [Control]. It is
// called like the level function of [StablePriority].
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
