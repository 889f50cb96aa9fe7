package router

import "sync/atomic"

// activity shows other goroutines whether an entity's goroutine is in a call of the actor, such as a
// handler. It counts the beginnings and ends of calls, above a flag in the lowest bit.
type activity struct{ word atomic.Uint32 }

const (
	seizedFlag = 1
	callStep   = 2 // this bit is set during a call
)

// sample returns the number of calls that have ended, modulo 2^30, and whether one is running.
func (a *activity) sample() (calls uint32, inCall bool) {
	word := a.word.Load()
	return word / (2 * callStep), word&callStep != 0
}

// seize reports whether the entity is in a call. If so, the caller may use the mailbox and
// entity.unhandled, which otherwise belong to the entity's goroutine. The caller must hold the slot's
// lock from before seize until it is done.
func (a *activity) seize() bool { return a.word.Or(seizedFlag)&callStep != 0 }

func (e *entity) beginCall() { e.activity.word.Add(callStep) }

// endCall waits for a goroutine that has seized the entity.
func (e *entity) endCall() {
	if e.activity.word.Add(callStep)&seizedFlag != 0 {
		e.queue.lock()
		e.activity.word.And(^uint32(seizedFlag))
		e.queue.unlock()
	}
}

// Discard takes the lock because the actor uses it during a call, when the mailbox may be seized.
func (e *entity) Discard(void func(any) bool) {
	e.queue.lock()
	defer e.queue.unlock()
	e.Box.Discard(void)
}
