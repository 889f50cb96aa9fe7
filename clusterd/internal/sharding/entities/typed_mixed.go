package entities

import "time"

// A behavior of package durable occupies its shard actor. If it takes longer than slowBehavior, the
// actor serves typed entities while it waits, and checks their timers every mixedPollInterval.
const (
	slowBehavior      = time.Millisecond
	mixedPollInterval = 50 * time.Millisecond
)

// serveDuring calls a behavior on a new goroutine and waits for it. The methods of Context touch
// nothing that the work for typed entities changes.
func (s *scheduler) serveDuring(behavior func()) {
	done := make(chan struct{})
	go func() {
		defer close(done)
		behavior()
	}()
	select {
	case <-done:
		return
	case <-time.After(slowBehavior):
	}
	sa := s.sa
	sa.inBehavior = true
	defer func() { sa.inBehavior = false; sa.resumeLater() }()
	for s.serveOnce() {
		select {
		case <-done:
			return
		case <-s.nudge:
		case <-time.After(mixedPollInterval):
		}
	}
	s.endRun()
	sa.loan.offer()
	defer sa.loan.reclaim()
	<-done
}

// serveOnce does the part of the actor's work that calls no behavior. It returns false if the run has ended.
func (s *scheduler) serveOnce() bool {
	sa := s.sa
	sa.mu.Lock()
	progress, ended := sa.updates.progress, sa.ctx.Err() != nil
	sa.mu.Unlock()
	if ended {
		return false
	}
	sa.advance(progress)
	s.work()
	sa.fireDueTimers(sa.actorContext)
	sa.deliverDue(sa.actorContext)
	sa.forgetReceipts(sa.actorContext)
	if sa.batch.Command != nil {
		sa.submit()
	}
	return true
}
