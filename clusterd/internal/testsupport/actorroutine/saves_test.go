package actorroutine

import (
	"context"
	"errors"
	"time"

	"github.com/pando-go/pando/actor"
	"github.com/pando-go/pando/clusterd"
	"github.com/pando-go/pando/clusterd/entity"
)

const (
	saveTimeout = 3 * time.Second // well within LeaveTimeout, as the manual requires
	loadTimeout = askTimeout      // outlasts the failover of a shard
)

// A record is a typed entity with the count of a match.
var (
	records    = entity.Define[int64]("record")
	saveRecord = entity.NewCommand[int64](records, "save")
	loadRecord = entity.NewQuery[entity.None, int64](records, "load")
)

func setCount(c *entity.Context[int64], count int64) error {
	*c.State = count
	return nil
}

func getCount(count *int64, _ entity.None) (int64, error) { return *count, nil }

// match is not a Mover. It saves its state in Stopped, and loads it in Started.
type match struct {
	counter
	loaded bool
}

func (b *match) Started(c *actor.Context[note]) (err error) {
	b.audit.start(b.on(c.System()))
	ctx, cancel := context.WithTimeout(c.Context(), loadTimeout) // a removed node cannot rejoin until this returns
	defer cancel()
	b.count, err = loadRecord.Call(ctx, clusterd.NodeOf(c.System()), b.name, entity.None{})
	b.audit.checkLoad(b.on(c.System()), b.count, err, c.Context().Err() != nil)
	b.loaded = err == nil
	return err
}

func (b *match) Stopped(c *actor.Context[note], cause error) {
	defer b.stopped(c.System(), cause)
	if !b.loaded {
		return
	}
	b.audit.discard(b.on(c.System()))
	if errors.Is(cause, actor.ErrLeaseLost) || b.audit.hasCrashed(c.System()) {
		return
	}
	ctx, cancel := context.WithTimeout(context.Background(), saveTimeout)
	defer cancel()
	b.audit.beginSave(b.name, b.count)
	b.audit.endSave(b.on(c.System()), b.count, saveRecord.Call(ctx, clusterd.NodeOf(c.System()), b.name, b.count))
}

// savedCount is what a record may contain. The bounds differ while the outcome of a save is unknown.
type savedCount struct{ least, most int64 }

func (a *audit) beginSave(entity string, count int64) {
	a.mu.Lock()
	defer a.mu.Unlock()
	a.saved[entity] = savedCount{a.saved[entity].least, max(a.saved[entity].most, count)}
}

func (a *audit) endSave(in instance, count int64, err error) {
	a.mu.Lock()
	defer a.mu.Unlock()
	switch {
	case err == nil:
		a.saved[in.entity] = savedCount{count, count}
	case !a.exempt.hasFailure() && !a.exempt.noMajority: // a failover may pause the shard for longer than saveTimeout
		a.fail("failed saves", "%s %v: %v", clock(time.Now()), in, err)
	}
}

func (a *audit) checkLoad(in instance, count int64, err error, canceled bool) {
	a.mu.Lock()
	defer a.mu.Unlock()
	switch want := a.saved[in.entity]; {
	case in.sys == a.exempt.failedNode:
	case err != nil && canceled && a.exempt.hasFailure(): // the leader's failure may interrupt any lease; Started runs again
	case err != nil:
		a.fail("failed loads", "%s %v: %v", clock(time.Now()), in, err)
	case count < want.least || count > want.most:
		a.fail("lost saves", "%s %v has loaded %d, want %d to %d", clock(time.Now()), in, count, want.least, want.most)
	}
}

// checkAllStopped is called once all nodes have stopped. An entity that has missed Stopped has not saved.
func (a *audit) checkAllStopped() {
	a.mu.Lock()
	defer a.mu.Unlock()
	for entity, sys := range a.hosts {
		a.fail("entities that have not stopped", "%v", instance{entity, sys})
	}
}
