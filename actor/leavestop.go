package actor

import (
	"context"
	"errors"
	"fmt"
	"sync"
)

// What an actor sends from Stopped can arrive only while its node is a member. So a leaving node stops the actors
// that have such a method early, together with their ancestors and those actors' descendants. The others keep
// running, and can pass the last messages on.

// errNoTime is not the error of the context, which would mean that the whole leave has timed out.
var errNoTime = errors.New("its time has run out")

// StopStoppers stops the spawned actors that have a Stopped method like [Stop], all at once, and reports whether
// there were any. It returns an error if they leave work unfinished, or ctx ends.
func (h ServiceHandle) StopStoppers(ctx context.Context) (found bool, err error) {
	stop := &leaveStop{ctx: ctx}
	for _, c := range h.sys.cells() {
		if root := c.spawnedRoot(); root != nil {
			stop.checks.add()
			c.postSystem(stopperCheck{stop, root})
		}
	}
	if err = stop.checks.wait(ctx); err != nil {
		err = fmt.Errorf("an actor has not finished its handler: %w", errNoTime)
	}
	for root, waiter := range stop.waiters.Range {
		found = true
		if failure := waiter.(*stopWaiter).await(); failure != nil && err == nil {
			err = stopError(h.sys, root.(*core).self, failure)
		}
	}
	return found, err
}

// leaveStop is the progress of StopStoppers. It is safe for concurrent use.
type leaveStop struct {
	ctx     context.Context
	checks  waitGroup
	waiters sync.Map // *stopWaiter by the *core that was asked to stop
}

// await returns the outcome of a stop.
func (t *stopWaiter) await() error {
	select {
	case <-t.done:
	case <-t.ctx.Done():
	}
	select {
	case <-t.done:
		if t.unfinished {
			return errUnfinished
		}
		return nil
	default:
		return errNoTime
	}
}

// spawnedRoot returns the actor's oldest ancestor, or itself. It returns nil for the actors of entities and shards,
// and for those below a plain protoactor actor.
func (c *core) spawnedRoot() *core {
	for c != nil && c.parent != c.sys.guardian.self {
		c = c.sys.coreOf(c.parent)
	}
	if c == nil || c.entity() != nil {
		return nil
	}
	if _, service := c.config.supervisor.(serviceSupervisor); service {
		return nil
	}
	return c
}

// stopperCheck is the system message that makes an actor stop its root if it is a [Stopper].
type stopperCheck struct {
	stop *leaveStop
	root *core
}

func (m stopperCheck) run(c *core) {
	defer m.stop.checks.done()
	if typed, ok := c.h.(interface{ stopsInLeave() bool }); c.phase == stopped || c.config.isRouter || ok && !typed.stopsInLeave() {
		return
	}
	waiter := &stopWaiter{ctx: m.stop.ctx, done: make(chan struct{}), settled: true}
	if _, asked := m.stop.waiters.LoadOrStore(m.root, waiter); !asked {
		m.root.postSystem(parentsRequest{waiter})
	}
}

// lastStopper marks a behavior of Pando's own that serves other actors, and whose Stopped needs no other node.
type lastStopper interface{ StopsLast() }

func (c *cell[M]) stopsInLeave() bool {
	_, stops := c.behavior.(Stopper[M])
	_, last := c.behavior.(lastStopper)
	return stops && !last
}
