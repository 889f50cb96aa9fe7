package mailbox

import (
	"container/list"
	"context"
	"sync/atomic"
)

// Policy determines what a full bounded mailbox does with a new message. An undelivered message is
// passed to the [Refuser] with ErrFull, unless its sender gets the error.
type Policy uint8

const (
	// DropNewest refuses the message. PostWait returns nil.
	DropNewest Policy = iota
	// DropOldest evicts the oldest message to make space for the new one.
	DropOldest
	// Fail refuses the message, and PostWait returns ErrFull.
	Fail
	// BackPressure makes PostWait block until there is space. Senders are admitted in arrival
	// order. A non-blocking post is refused, which includes every message from another node.
	BackPressure
)

// String returns the policy's name.
func (p Policy) String() string {
	switch p {
	case DropNewest:
		return "drop newest"
	case DropOldest:
		return "drop oldest"
	case Fail:
		return "fail"
	case BackPressure:
		return "back-pressure"
	}
	return "unknown policy"
}

// Waiter is a mailbox whose senders can detect that it is full, and wait. Every mailbox of this
// package implements it.
type Waiter interface {
	// PostWait is like PostUserMessage, but waits for space in a BackPressure mailbox. It returns
	// ErrFull (policy Fail), ErrClosed, ErrSelfSend or ctx's error. The message is then neither
	// queued nor reported elsewhere. In a batch, the members before the failed one are queued.
	PostWait(ctx context.Context, msg any) error
}

// Exempt marks a message, bare or in an envelope, that does not count toward the limit and is never
// evicted. protoactor's PoisonPill is exempt too, so that an actor with a full mailbox can be
// stopped.
type Exempt interface {
	// ExemptFromLimit is a marker method.
	ExemptFromLimit()
}

// limit is the state of a bounded mailbox. Box.mu guards all fields except runner.
type limit struct {
	capacity int32
	used     int32 // queued messages that are not exempt
	policy   Policy
	waiters  list.List     // a *waiter for each blocked sender, oldest first
	exempt   fifo          // skipped by evictOldest; older than all in Box.user, and counted in its n
	runner   atomic.Uint64 // the goroutine that runs the mailbox, 0 if none does
}

// waiter is a sender that waits for space.
type waiter struct {
	msg  any
	done chan error // gets one value: nil when the message was queued
}

// postOrRefuse posts to a bounded or closed mailbox. It is called with mu held and releases it.
func (b *Box) postOrRefuse(msg any) {
	if b.state&closed != 0 {
		b.mu.Unlock()
		b.refuse(msg, ErrClosed)
		return
	}
	if b.hasRoom(msg) {
		b.pushAndUnlock(msg)
		return
	}
	if oldest, ok := b.evictOldest(); ok {
		b.pushAndUnlock(msg)
		b.refuse(oldest, errEvicted)
		return
	}
	b.mu.Unlock()
	b.refuse(msg, ErrFull)
}

// evictOldest removes the oldest message that is not exempt, if the policy is DropOldest. Exempt
// messages before it move to limit.exempt, so that each is examined only once.
func (b *Box) evictOldest() (oldest any, ok bool) {
	l := b.wiring.limit
	for l.policy == DropOldest && b.user.n > l.exempt.n {
		oldest = b.user.pop(b.wiring.chunks)
		if !isExempt(oldest) {
			l.used--
			return oldest, true
		}
		l.exempt.push(b.wiring.chunks, oldest)
		b.user.n++
	}
	return nil, false
}

func (b *Box) hasRoom(msg any) bool {
	l := b.wiring.limit
	return l.used < l.capacity || isExempt(msg)
}

// count records that a message enters (delta 1) or leaves (delta -1) the queue.
func (l *limit) count(msg any, delta int32) {
	if l != nil && !isExempt(msg) {
		l.used += delta
	}
}

func (b *Box) pushAndUnlock(msg any) {
	b.wiring.limit.count(msg, 1)
	b.user.push(b.wiring.chunks, msg)
	b.checkBacklog(b.user.n)
	b.unlockAndDispatchIf(b.state.is(0, suspended))
}

// BackPressures reports whether PostWait blocks when this mailbox is full.
func (b *Box) BackPressures() bool {
	l := b.wiring.limit
	return l != nil && l.policy == BackPressure
}

var _ Waiter = (*Box)(nil)

// PostWait implements [Waiter].
func (b *Box) PostWait(ctx context.Context, msg any) error {
	if err := ctx.Err(); err != nil {
		return err
	}
	batch, ok := batchOf(msg)
	if !ok {
		return b.postWait(ctx, msg)
	}
	for _, m := range flatten(nil, batch) {
		if err := b.postWait(ctx, m); err != nil {
			return err
		}
	}
	return nil
}

func (b *Box) postWait(ctx context.Context, msg any) error {
	b.mu.Lock()
	l := b.wiring.limit
	switch {
	case b.state&closed != 0:
		b.mu.Unlock()
		return ErrClosed
	case l == nil || b.hasRoom(msg):
		b.pushAndUnlock(msg)
		return nil
	case l.policy == Fail:
		b.mu.Unlock()
		return ErrFull
	case l.policy == BackPressure:
		b.mu.Unlock()
		return b.waitForRoom(ctx, msg)
	}
	b.postOrRefuse(msg)
	return nil
}

// waitForRoom queues msg once there is space. It is called without mu, because goroutineID takes a
// microsecond.
func (b *Box) waitForRoom(ctx context.Context, msg any) error {
	l, self := b.wiring.limit, goroutineID()
	b.mu.Lock()
	switch {
	case b.state&closed != 0:
		b.mu.Unlock()
		return ErrClosed
	case b.hasRoom(msg):
		b.pushAndUnlock(msg)
		return nil
	case l.runner.Load() == self:
		b.mu.Unlock()
		return ErrSelfSend
	}
	w := &waiter{msg: msg, done: make(chan error, 1)}
	elem := l.waiters.PushBack(w)
	b.mu.Unlock()
	select {
	case err := <-w.done:
		return err
	case <-ctx.Done():
		return b.cancelWait(elem, w, ctx)
	}
}

// cancelWait removes a waiter. If the waiter already has a result, it returns that instead of ctx's error.
func (b *Box) cancelWait(elem *list.Element, w *waiter, ctx context.Context) error {
	b.mu.Lock()
	defer b.mu.Unlock()
	select {
	case err := <-w.done:
		return err
	default:
		b.wiring.limit.waiters.Remove(elem)
		return ctx.Err()
	}
}

// takeOne removes the oldest message, and admits the sender that has waited longest. A bounded mailbox
// dequeues one message at a time, so that its limit is exact and the oldest message can always be evicted.
// mu is held.
func (b *Box) takeOne() any {
	l := b.wiring.limit
	if l.exempt.n > 0 { // only with DropOldest, which has no waiters
		b.user.n--
		return l.exempt.pop(b.wiring.chunks)
	}
	msg := b.user.pop(b.wiring.chunks)
	l.count(msg, -1)
	b.admitWaiters(l)
	return msg
}

// admitWaiters queues the messages of blocked senders, oldest first, while there is space. mu is held.
func (b *Box) admitWaiters(l *limit) {
	for l.waiters.Len() > 0 && l.used < l.capacity {
		l.used++
		w := l.waiters.Remove(l.waiters.Front()).(*waiter)
		b.user.push(b.wiring.chunks, w.msg)
		w.done <- nil
	}
}

// setRunner records which goroutine runs the mailbox. Only BackPressure needs it, for ErrSelfSend.
func (l *limit) setRunner(w *worker) {
	if l.policy == BackPressure {
		l.runner.Store(w.goroutine())
	}
}

func (l *limit) clearRunner() {
	if l.policy == BackPressure {
		l.runner.Store(0)
	}
}

// drain removes and returns the waiters and the exempt messages.
func (l *limit) drain() (all []*waiter, exempt fifo) {
	if l == nil {
		return nil, fifo{}
	}
	exempt, l.exempt = l.exempt, fifo{}
	for l.waiters.Len() > 0 {
		all = append(all, l.waiters.Remove(l.waiters.Front()).(*waiter))
	}
	return all, exempt
}
