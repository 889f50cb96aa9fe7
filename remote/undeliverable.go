package remote

import (
	"errors"
	"fmt"
	"slices"

	"github.com/pando-go/pando/actor"
)

// This file is what a userQueue does when its messages cannot go on: the
// connection broke, the other side could not read one of them or wants none,
// its node is gone, or this one stops.

// lost ends the connection. What was not acknowledged is sent again on the next.
func (q *userQueue) lost(err error) {
	q.mu.Lock()
	var bad *batch
	q.window.written = q.window.sent // what was acknowledged has been written
	q.reap()
	if refusedWith(err, CodeMalformed) && q.window.sent > 0 {
		bad = q.giveUp() // the one that the other side could not read
	}
	q.conn = connState{}
	q.goOn()
	q.window.sent, q.window.written = 0, 0
	q.mu.Unlock()
	if bad != nil {
		q.deadLetterBatch(bad, fmt.Errorf("%w: %w", actor.ErrNotPortable, err))
	}
	q.unreachable(err)
}

// giveUp returns the first frame of the window, whose place an empty one takes: its
// number may be waited for. If it is a part of a transfer, all of it is given
// up. q.mu is held.
func (q *userQueue) giveUp() *batch {
	bad := *q.window.frames[0]
	if bad.of == nil {
		q.hollow(q.window.frames[0])
		return &bad
	}
	for _, b := range q.window.frames {
		if b.of == bad.of {
			q.hollow(b)
		}
	}
	if q.flows.abandon(bad.of) {
		q.free(bad.of.cost)
		q.marked = append(q.marked, bad.of.marks...) // all before it has arrived
	}
	q.window.abandon(bad.of.id)
	return &bad
}

// hollow makes an empty batch of a frame of the window. q.mu is held.
func (q *userQueue) hollow(b *batch) {
	q.free(b.cost)
	q.window.hollow(b)
}

// unreachable makes dead letters of what waits when the other side refuses all of it.
func (q *userQueue) unreachable(err error) {
	switch {
	case refusedWith(err, CodeRemoved):
		q.drain(fmt.Errorf("%w: %w", actor.ErrNodeRemoved, err))()
	case errors.Is(err, errAway), refusedWith(err, CodeCluster, CodeVersion, CodeUID, CodeAddress):
		q.drain(err)()
		if q.l.p.isTunnelled() {
			q.l.p.askToRenew()
		}
	}
}

// drain takes out all messages; deadLetter makes dead letters of them and must be
// called without a lock. A connection that must not carry what comes next is
// closed before.
func (q *userQueue) drain(reason error) (deadLetter func()) {
	q.mu.Lock()
	defer q.mu.Unlock()
	batches := append(q.window.frames, q.open...)
	batches = append(batches, q.flows.drain()...)
	q.window.clear() // acknowledgements that are still on their way are no fault
	q.open, q.marked = nil, nil
	q.free(q.bytes)
	q.goOn()
	return func() {
		done := map[*transfer]bool{} // each may be here in several parts
		for _, b := range batches {
			if !done[b.of] {
				q.deadLetterBatch(b, reason)
			}
			done[b.of] = b.of != nil
		}
	}
}

// refuseAll refuses messages from now on, or accepts them if reason is nil; those that wait
// stay. A queue that is stopped or forgotten stays so.
func (q *userQueue) refuseAll(reason error) {
	q.mu.Lock()
	defer q.mu.Unlock()
	if q.refuse != errStopped && q.refuse != errForgotten {
		q.refuse = reason
	}
	q.quota.open()
}

// empty reports whether nothing waits to be sent or acknowledged.
func (q *userQueue) empty() bool {
	q.mu.Lock()
	defer q.mu.Unlock()
	return len(q.window.frames) == 0 && len(q.open) == 0 && len(q.flows.by) == 0
}

// refusedWith reports whether err is a refusal with one of the codes.
func refusedWith(err error, codes ...string) bool {
	r, ok := errors.AsType[*RefusedError](err)
	return ok && slices.Contains(codes, r.Code)
}
