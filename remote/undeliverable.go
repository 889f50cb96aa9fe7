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

// disconnected ends the connection. What was not acknowledged is sent again on the next.
func (q *userQueue) disconnected(err error) {
	q.mu.Lock()
	var bad *batch
	q.window.written = q.window.sent // what was acknowledged has been written
	q.releaseAcked()
	if refusedWith(err, CodeMalformed) && q.window.sent > 0 {
		bad = q.abandonFirstFrame() // the one that the other side could not read
	}
	q.conn = connState{}
	q.endBackpressure()
	q.quota.broadcast() // for waitForFlow
	q.window.sent, q.window.written = 0, 0
	q.mu.Unlock()
	if bad != nil {
		q.deadLetterBatch(bad, fmt.Errorf("%w: %w", actor.ErrNotPortable, err))
	}
	q.connectFailed(err)
}

// abandonFirstFrame returns the first frame of the window and leaves an empty one in its place,
// since a Terminated may wait for its number. If the frame is a fragment, the whole transfer is
// abandoned. q.mu is held.
func (q *userQueue) abandonFirstFrame() *batch {
	bad := *q.window.frames[0]
	if bad.transfer == nil {
		q.blankFrame(q.window.frames[0])
		return &bad
	}
	for _, b := range q.window.frames {
		if b.transfer == bad.transfer {
			q.blankFrame(b)
		}
	}
	if q.flows.abandon(bad.transfer) {
		q.release(bad.transfer.cost)
		q.terminations = append(q.terminations, bad.transfer.terminations...) // all before it has arrived
	}
	q.window.abandon(bad.transfer.id)
	return &bad
}

// blankFrame makes an empty batch of a frame of the window. q.mu is held.
func (q *userQueue) blankFrame(b *batch) {
	q.release(b.cost)
	q.window.blankFrame(b)
}

// connectFailed makes dead letters of what waits when the other side refuses all of it.
func (q *userQueue) connectFailed(err error) {
	switch {
	case refusedWith(err, CodeRemoved):
		q.drain(fmt.Errorf("%w: %w", actor.ErrNodeRemoved, err))()
	case errors.Is(err, errDisconnectedTooLong), refusedWith(err, CodeCluster, CodeVersion, CodeUID, CodeAddress), q.l.p.refusesNewClient(err):
		q.drain(err)()
		if q.l.p.isTunnelled() {
			q.l.p.requestWatchRenewal()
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
	q.open, q.terminations = nil, nil
	q.release(q.bytes)
	q.endBackpressure()
	return func() { q.deadLetterDrained(batches, reason) }
}

// refuseAll refuses messages from now on, or accepts them if reason is nil; those that wait
// stay. A queue that is stopped or forgotten stays so.
func (q *userQueue) refuseAll(reason error) {
	q.mu.Lock()
	defer q.mu.Unlock()
	if q.refuseErr != errStopped && q.refuseErr != errForgotten {
		q.refuseErr = reason
	}
	q.quota.broadcast()
}

// empty reports whether nothing waits to be sent or acknowledged.
func (q *userQueue) empty() bool {
	q.mu.Lock()
	defer q.mu.Unlock()
	return len(q.window.frames) == 0 && len(q.open) == 0 && len(q.flows.byReceiver) == 0
}

// refusedWith reports whether err is a refusal with one of the codes.
func refusedWith(err error, codes ...string) bool {
	r, ok := errors.AsType[*RefusedError](err)
	return ok && slices.Contains(codes, r.Code)
}
