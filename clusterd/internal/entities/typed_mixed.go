package entities

import (
	"time"

	pa "github.com/asynkron/protoactor-go/actor"

	"github.com/pando-go/pando/actor"
	"github.com/pando-go/pando/clusterd/internal/entities/durablepb"
)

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

// confirmTo returns the address to which a receiver confirms its sends. The shard actor does not read its
// mailbox during a behavior, so on a node with both APIs a second actor takes the typed confirmations.
func (s *scheduler) confirmTo(kind string) *pa.PID {
	if len(s.rt.kinds) == 0 || !s.rt.isTyped(kind) {
		return s.sa.self.PID()
	}
	if s.confirmer == nil {
		ref, err := actor.Spawn(s.rt.sys, "", actor.Func(func(_ *actor.Context[any], m any) error {
			if confirmed, ok := m.(*durablepb.Confirmed); ok {
				s.post(anyRun, func() { s.sa.handleConfirmed(confirmed) })
			}
			return nil
		}))
		if err != nil { // the node is stopping
			return s.sa.self.PID()
		}
		s.confirmer = ref.PID()
	}
	return s.confirmer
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
