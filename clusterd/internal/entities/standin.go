package entities

import "time"

const (
	// slowBehavior is the time after which a standIn takes over.
	slowBehavior = time.Millisecond
	// standInPollInterval replaces the shard actor's alarm meanwhile.
	standInPollInterval = 50 * time.Millisecond
)

// standIn serves the typed entities of a shard while its actor waits for a slow behavior. It runs on
// the actor's goroutine. The methods of Context use only what is safe for concurrent use.
type standIn struct {
	run     *run
	turns   *turnExecutor
	courier *courier
}

// serveUntil returns true when done is closed, or false if the run ends first.
func (s standIn) serveUntil(done <-chan struct{}) bool {
	select {
	case <-done:
		return true
	case <-time.After(slowBehavior):
	}
	defer s.run.shard.wake() // the actor fires the deferred timers, and sets its alarm
	for s.serveOnce() {
		select {
		case <-done:
			return true
		case <-s.run.shard.nudge:
		case <-time.After(standInPollInterval):
		}
	}
	s.turns.endRun()
	return false
}

// serveOnce does the part of the actor's work that calls no behavior. It returns false if the run has ended.
func (s standIn) serveOnce() bool {
	progress := s.run.shard.peek().progress
	if s.run.ended() { // checked second, so that progress cannot be that of a later run
		return false
	}
	s.run.advance(progress)
	s.turns.work()
	fireDueTimers(s.run, s.turns, nil)
	s.courier.deliverDue()
	forgetReceipts(s.run)
	s.turns.maintainCache()
	s.run.log.Submit()
	return true
}
