package entities

import (
	"context"
	"sync"

	"github.com/pando-go/pando/actor"
	"github.com/pando-go/pando/clusterd/internal/entities/durablepb"
	"github.com/pando-go/pando/clusterd/internal/entities/shardstate"
)

// The messages in a shard actor's mailbox. They carry no data.
type (
	wake         struct{} // there are updates, or work to continue
	callsWaiting struct{} // the callQueue is not empty
	gathered     struct{} // the batch has waited for the work that was ready
	alarm        struct{} // work may be due
	sweep        struct{} // behaviors may have become idle
	retryStarts  struct{} // see Alone.RetryStarts
)

var (
	_ actor.DeadLetterSuppression = wake{}
	_ actor.DeadLetterSuppression = callsWaiting{}
	_ actor.DeadLetterSuppression = gathered{}
)

// SuppressDeadLetter implements actor.DeadLetterSuppression.
func (wake) SuppressDeadLetter()         {}
func (callsWaiting) SuppressDeadLetter() {}
func (gathered) SuppressDeadLetter()     {}

// signals collects a backend's updates for a shard actor, and wakes it with one message for any number
// of them. It is safe for concurrent use.
type signals struct {
	mailbox actor.Ref[any]
	// nudge wakes a standIn, which cannot read the mailbox.
	nudge chan struct{}

	mu     sync.Mutex
	unread updates
	// woken is set while a wake is in the mailbox.
	woken bool
	// awaitsAccepted is set while Accepted must wake the actor. Only the actor writes it.
	awaitsAccepted bool
	// cancelRun cancels the context of the newest run. It is nil before the first.
	cancelRun context.CancelFunc
}

// updates is what the backend has reported.
type updates struct {
	runChanges []runChange // in order
	progress   Progress    // of the run after them
	serving    bool        // the backend has begun a run and not ended it
}

// runChange is the start or the end of a run.
type runChange struct {
	run   uint64            // the run that starts, or 0 if one ends
	state *shardstate.State // the state at the start
	store Store             // of the run that starts
	last  Progress          // the progress at the end
}

func (s *signals) changeRun(c runChange) { s.notify(func(u *updates) { u.changeRun(c) }) }

func (u *updates) changeRun(c runChange) {
	*u = updates{runChanges: append(u.runChanges, c), serving: c.run != 0}
}

// Advance implements [Shard].
func (s *signals) Advance(p Progress) { s.notify(func(u *updates) { u.progress = p }) }

// Accepted implements [Shard]. At Quorum the actor usually sleeps until the command is applied.
func (s *signals) Accepted(p Progress) {
	s.update(func(u *updates) bool {
		u.progress = p
		return s.awaitsAccepted
	})
}

// wake makes the actor look for work, after the messages that are already in its mailbox.
func (s *signals) wake() { s.notify(func(*updates) {}) }

// awaitAccepted wakes the actor once the backend accepts a command after seq. Only the actor calls it.
func (s *signals) awaitAccepted(seq uint64) {
	if !s.awaitsAccepted {
		s.update(func(u *updates) bool {
			s.awaitsAccepted = true
			return u.progress.Accepted > seq
		})
	}
}

// notify records an update and wakes the actor.
func (s *signals) notify(change func(*updates)) {
	s.update(func(u *updates) bool { change(u); return true })
}

// update records an update, and wakes the actor if it is urgent.
func (s *signals) update(change func(*updates) (urgent bool)) {
	s.mu.Lock()
	tell := change(&s.unread) && !s.woken
	s.woken = s.woken || tell
	s.cancelIfRunEnded()
	s.mu.Unlock()
	select {
	case s.nudge <- struct{}{}:
	default:
	}
	if tell {
		s.mailbox.Tell(wake{})
	}
}

// peek returns the updates without marking them as read.
func (s *signals) peek() updates {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.unread
}

// read returns the updates. The actor calls it for each wake.
func (s *signals) read() updates {
	s.mu.Lock()
	defer s.mu.Unlock()
	u := s.unread
	s.unread.runChanges, s.woken, s.awaitsAccepted = nil, false, false
	return u
}

// cancelAtEndOfRun calls cancel as soon as the backend ends the current run. That cannot be left to the
// actor, which may be inside a behavior that waits for the run's context.
func (s *signals) cancelAtEndOfRun(cancel context.CancelFunc) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.cancelRun = cancel
	s.cancelIfRunEnded()
}

// cancelIfRunEnded is called with the lock held.
func (s *signals) cancelIfRunEnded() {
	if len(s.unread.runChanges) > 0 && s.cancelRun != nil {
		s.cancelRun()
	}
}

// Package durablepb cannot import package actor, so its messages are checked here.
var (
	_ actor.DeadLetterSuppression = (*durablepb.Call)(nil)
	_ actor.DeadLetterSuppression = (*durablepb.Confirmed)(nil)
	_ actor.DeadLetterSuppression = (*durablepb.Delivery)(nil)
	_ actor.DeadLetterSuppression = (*durablepb.Process)(nil)
	_ actor.DeadLetterSuppression = (*durablepb.Reply)(nil)
)
