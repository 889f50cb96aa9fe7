package router

import (
	"context"
	"errors"
	"fmt"
	"time"

	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/types/known/wrapperspb"

	"github.com/pando-go/pando/clusterd/internal/node/leavetime"
	"github.com/pando-go/pando/clusterd/internal/sharding/shardpb"
)

// This file saves an entity whose behavior or run ends.

// discardAfterPanic makes the next behavior load the copy, because a panic may leave the state half changed.
func (s *saver) discardAfterPanic() {
	q := s.entity.queue
	s.entity.tokens.log.Warn("saved entity returns to its last save after a panic", "kind", q.slot.kind, "id", q.id,
		"remedy", "fix the panic; a handler that returns an error keeps the state")
	s.abandon()
}

// freeze encodes the state of a behavior that ends. An entity that stops itself drops its timers. s may be nil.
func (s *saver) freeze() {
	if s == nil || s.state == nil {
		return
	}
	c, e := s.current(), s.entity
	s.state, s.frozen = nil, c
	e.queue.lock()
	dropsTimers := e.stopping && e.has(stopsItself) && !e.queue.dropped
	e.queue.unlock()
	if dropsTimers {
		c.Timers, c.sums.timers = nil, sumOf(nil)
	}
}

// snapshot returns the state of the behavior m, which has ended, for its successor. It prefers the encoding of the
// copy, which has the fields that this program lacks. The snapshot of a state that was abandoned still carries
// watches and subscriptions, and serves a node that does not save the kind.
func (s *saver) snapshot(m mover) (state *shardpb.Entity, err error) {
	id := s.entity.queue.id
	if c := s.frozen; c != nil && c.State != nil {
		data, _ := proto.Marshal(wrapperspb.Bytes(c.State)) // bytes are always valid
		state = &shardpb.Entity{Id: id, Type: movableType, State: data, Saved: &shardpb.Saved{Version: uint32(c.Version)}}
		if e := s.entity; e.failed || e.tokens.movesLinks() {
			state, _ = e.withLinks(m, state, nil) // it returns only the error that it is given
		}
	} else if state, err = s.entity.snapshot(m); state == nil {
		return nil, err
	} else {
		state.Saved = new(shardpb.Saved)
		if c != nil {
			state.Saved.Version, state.Saved.Unstorable = uint32(c.Version), true
		}
	}
	state.Saved.Tokens = s.ledger.tokens()
	return state, nil
}

// end begins the last write of the run, and completes the snapshot for the next one. It precedes
// [entity.finalizeState], and may be called twice. s may be nil.
//
// A successor that gets the snapshot can start at once. Any other loads the copy, so [saver.awaitLastWrite] holds
// it up until the changes are committed.
func (s *saver) end() {
	if s == nil || s.ended {
		return
	}
	s.ended = true
	if s.timer != nil {
		s.timer.Stop()
	}
	e, c := s.entity, s.frozen
	handsOver := e.state.GetType() != "" && (c == nil || e.fault != nil || e.isMoving() && !e.tokens.isLastHost(e.queue.slot.kind))
	changed := c != nil && (c.err != nil || c.sums != s.ledger.sums)
	if !changed || c.err != nil {
		s.kind.unsaved.reset(s, time.Time{})
	}
	switch {
	case c == nil:
	case c.err != nil:
		if !handsOver {
			s.reportLoss(c.err)
		} else if e.tokens.isStopping() {
			s.kind.movedWrites.begin(e.queue.id)(true) // only the snapshot has the changes
		}
	case changed || !handsOver && s.hasOptionalWrite(c):
		w := s.begin(c)
		if w.Last = !handsOver; w.Last {
			w.WakeIn -= s.grace() // no instance remains that could fire the timer first
		}
		if done := s.writeLast(w, changed, handsOver && e.fault == nil); changed && !handsOver {
			s.lastWrite = done
		}
	}
	if e.state.GetType() != "" && s.ledger.Token != 0 {
		s.completeSnapshot(handsOver, changed)
	}
}

// hasOptionalWrite reports whether an entity that stops without changes has a wake to make punctual, or a token to
// remove. A stopping node leaves the wakes, which are late only by the grace.
func (s *saver) hasOptionalWrite(c *encoded) bool {
	if c.Timers != nil {
		return !s.entity.tokens.isStopping()
	}
	return !s.ledger.stored
}

func (s *saver) completeSnapshot(handsOver, changed bool) {
	snapshot, old := s.entity.state, s.entity.state.GetSaved()
	if s.frozen == nil { // no behavior has started with the snapshot, but Started may have written
		changed = !old.GetUnchanged() || s.ledger.Seq > 0
	}
	if handsOver && !mustLoad(snapshot) {
		snapshot.Saved = &shardpb.Saved{
			Tokens: s.ledger.tokens(), Unchanged: !changed, Stored: s.ledger.stored, Version: old.GetVersion(), Unstorable: old.GetUnstorable(),
		}
	} else {
		snapshot.Saved = new(shardpb.Saved)
	}
}

// writeLast makes a write in the background, which counts as a running entity so that a leave waits for it. If the
// write has changes, it is repeated until it is committed or cannot be. The changes of an entity that has moved
// are not lost even then, as long as another host stays.
func (s *saver) writeLast(w Write, hasChanges, moved bool) (done chan struct{}) {
	t, done := s.entity.tokens, make(chan struct{})
	ctx := t.waits.Load().ctx
	t.Running.Add(1)
	end := func(bool) {}
	if hasChanges && !w.Last {
		end = s.kind.movedWrites.begin(s.entity.queue.id)
	}
	go func() {
		defer t.countEnded()
		defer close(done)
		if !hasChanges {
			s.writeOptional(ctx, w)
			return
		}
		err := s.writeUntilCommitted(ctx, w)
		end(err != nil && !errors.Is(err, ErrReplaced) && t.isStopping())
		switch {
		case errors.Is(err, ErrReplaced):
			if w.Last { // otherwise the successor has written
				s.logReplaced()
			}
		case err != nil && (!moved || t.View().Shutdown || t.isLastHost(s.entity.queue.slot.kind)):
			s.reportLoss(err)
		}
		s.kind.unsaved.reset(s, time.Time{})
	}()
	return done
}

// Any number of idle entities may stop at once. Their optional writes must not crowd out the writes of changes.
const (
	maxOptionalWrites = 64          // of a kind at a time
	optionalWriteWait = time.Second // after which a stopping node omits one
)

func (s *saver) writeOptional(ctx context.Context, w Write) {
	began := time.Now()
	s.kind.optionalWrites <- struct{}{}
	defer func() { <-s.kind.optionalWrites }()
	if waited := time.Since(began); waited < optionalWriteWait || !s.entity.tokens.isStopping() {
		w.WakeIn = max(w.WakeIn-waited, 0)
		_ = s.write(ctx, w)
	}
}

// writeUntilCommitted gives up when the node ends. One that is stopping gives up once the store has committed
// nothing of the kind for storeTimeout.
func (s *saver) writeUntilCommitted(ctx context.Context, w Write) error {
	for began := time.Now(); ; {
		err := s.write(ctx, w)
		stalled := min(time.Since(began), time.Since(s.kind.unsaved.lastCommit())) >= storeTimeout
		if err == nil || errors.Is(err, ErrReplaced) || errors.Is(err, ErrUnstorable) || ctx.Err() != nil || stalled && s.entity.tokens.isStopping() {
			return err
		}
		s.noteFailure(err)
		select {
		case <-time.After(writeRetryPause / 10):
		case <-ctx.Done():
		}
	}
}

// isStopping reports whether the node leaves or stops.
func (t *Tokens) isStopping() bool { return t.stopped.Load() || t.waits.Load().leaving }

// reportLoss logs that the last save has failed, and makes a leave fail. Any goroutine may call it.
func (s *saver) reportLoss(err error) {
	t, q := s.entity.tokens, s.entity.queue
	remedy := "its latest changes may be lost; to stop a whole cluster, use pandoctl shutdown"
	if errors.Is(err, ErrUnstorable) {
		remedy = "its latest changes are lost; make the handlers refuse such values"
	}
	t.log.Error("last save of an entity failed", "kind", q.slot.kind, "id", q.id, "error", err, "remedy", remedy)
	if t.isStopping() && !s.kind.lostSave.Swap(true) {
		leavetime.Of(t.sys).ReportLoss(fmt.Errorf("saved: the last save of entity %q of kind %q failed, and the log names any others: %w", q.id, q.slot.kind, err))
	}
}

// maxAwaitingWrite bounds the entities that wait for their last write. Each blocks a worker of the dispatcher, which
// has 10,000 spares, and the store needs one too.
const maxAwaitingWrite = 5000

// awaitLastWrite runs when the actor has ended. No successor follows on a node that has halted. s may be nil.
func (s *saver) awaitLastWrite() {
	if s == nil || s.lastWrite == nil || s.entity.tokens.stopped.Load() {
		return
	}
	waiting := &s.entity.tokens.awaitingWrite
	defer waiting.Add(-1)
	if waiting.Add(1) <= maxAwaitingWrite {
		<-s.lastWrite
	}
}
