package actorroutine

import (
	"context"
	"errors"
	"time"

	"github.com/pando-go/pando/actor"
)

// instance is an entity on one node. All behaviors of entities report their life cycle through it.
type instance struct {
	entity string
	sys    *actor.System
}

func (in instance) String() string { return in.entity + " on " + in.sys.Address() }

// start checks that no other instance is running, and that its background work has returned. Those of
// a paused node cannot know that they are replaced.
func (a *audit) start(in instance) {
	a.mu.Lock()
	defer a.mu.Unlock()
	if host := a.hosts[in.entity]; host != nil && host != a.exempt.failedNode {
		a.fail("second instances", "%s %v has started while it runs on %s", clock(time.Now()), in, host.Address())
	}
	for other := range a.working {
		if other.entity == in.entity && other.sys != in.sys && other.sys != a.exempt.failedNode {
			a.fail("second instances", "%s %v has started before the work of %v has returned", clock(time.Now()), in, other)
		}
	}
	a.hosts[in.entity] = in.sys
}

// checkRunning is called by handlers and callbacks.
func (a *audit) checkRunning(in instance) {
	a.mu.Lock()
	defer a.mu.Unlock()
	if a.hosts[in.entity] != in.sys {
		a.fail("second instances", "%s %v runs although it has stopped or is replaced", clock(time.Now()), in)
	}
}

// stop checks that a replaced instance gets ErrLeaseLost, and only if its node has failed.
func (a *audit) stop(in instance, cause error) {
	a.mu.Lock()
	defer a.mu.Unlock()
	replaced, told := a.hosts[in.entity] != in.sys, errors.Is(cause, actor.ErrLeaseLost)
	if replaced && !told || told && in.sys != a.exempt.failedNode {
		a.fail("wrong causes of stops", "%s %v, replaced: %t, cause: %v", clock(time.Now()), in, replaced, cause)
	}
	if !replaced {
		delete(a.hosts, in.entity)
	}
}

// track returns work for actor.Go that counts as running from now until it returns.
func (a *audit) track(in instance, work func(context.Context)) func(context.Context) (any, error) {
	a.countWork(in, 1)
	return func(ctx context.Context) (any, error) {
		defer a.countWork(in, -1)
		work(ctx)
		return nil, ctx.Err()
	}
}

func (a *audit) countWork(in instance, delta int) {
	a.mu.Lock()
	defer a.mu.Unlock()
	if a.working[in] += delta; a.working[in] == 0 {
		delete(a.working, in)
	}
}
