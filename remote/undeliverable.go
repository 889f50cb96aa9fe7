package remote

import (
	"errors"
	"fmt"
	"slices"

	"github.com/pando-go/pando/actor"
)

// This file handles the messages of a userQueue that cannot be delivered: the connection broke, the peer
// could not parse a frame or refuses all messages, its node is gone, or this node is stopping.

// disconnected resets the state of the connection. Unacknowledged frames are resent on the next one.
func (q *userQueue) disconnected(err error) {
	q.mu.Lock()
	var bad *batch
	q.window.written = q.window.sent // an acknowledged frame was written, even if writeDone was not called
	q.releaseAcked()
	if refusedWith(err, CodeMalformed) && q.window.sent > 0 {
		bad = q.abandonFirstFrame() // the frame that the peer could not parse
	}
	q.conn = connState{}
	q.endBackpressure()
	q.quota.broadcast() // wakes waitForFlow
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
		q.terminations = append(q.terminations, bad.transfer.terminations...) // all earlier messages have arrived
	}
	q.window.abandon(bad.transfer.id)
	return &bad
}

// blankFrame releases the quota of a frame in the window, and replaces it with an empty batch. q.mu is
// held.
func (q *userQueue) blankFrame(b *batch) {
	q.release(b.cost)
	q.window.blankFrame(b)
}

// connectFailed makes dead letters of all queued messages if err shows that retrying is pointless.
func (q *userQueue) connectFailed(err error) {
	if q.l.down.Load() {
		q.mu.Lock()
		q.abandonMarkers()
		q.mu.Unlock()
	}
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

// drain removes all messages. The returned function makes dead letters of them, and must be called without
// holding a lock. If later messages must not use the current connection, close it first.
func (q *userQueue) drain(reason error) (deadLetter func()) {
	q.mu.Lock()
	defer q.mu.Unlock()
	batches := append(q.window.frames, q.open...)
	batches = append(batches, q.flows.drain()...)
	q.window.clear() // acks that are still in transit remain valid
	q.open, q.terminations, q.growth = nil, nil, growthProbe{}
	q.abandonMarkers()
	q.release(q.bytes)
	q.endBackpressure()
	return func() { q.deadLetterDrained(batches, reason) }
}

// refuseAll refuses messages from now on, or accepts them if reason is nil. Queued messages are kept. A
// queue that is stopped or forgotten stays so.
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
