package entities

import (
	"context"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"github.com/pando-go/pando/clusterd/internal/entities/fieldguard"
	"github.com/pando-go/pando/clusterd/internal/entities/shardstate"
	"github.com/pando-go/pando/clusterd/internal/entities/typecheck"
)

// recheckInterval is the pause between two rounds of the check.
const recheckInterval = 10 * time.Second

// typeChecker runs a node's [typecheck.Check]. It is safe for concurrent use. Its goroutines end with the runtime.
type typeChecker struct {
	rt      *Runtime
	fields  *fieldguard.Host
	verdict atomic.Pointer[typecheck.Verdict]

	startComparing, startRounds func() // only their first calls have an effect

	mu        sync.Mutex
	check     *typecheck.Check
	changed   chan struct{} // closed and replaced with each verdict
	onDecided []func()
}

func newTypeChecker(rt *Runtime) *typeChecker {
	cfg := typecheck.Config{
		Declares: rt.host.declares, IgnoreFindings: !rt.host.hosted || rt.host.IgnoreMissingTypes, RunIfRefused: rt.host.RunIfRefused,
		IgnoreMissing: rt.host.Development,
		MissingRemedy: "declare them, retire them as in docs/entities/data.md, or set entity.Config.IgnoreMissingTypes",
	}
	if _, isDatabase := rt.backend.(Database); isDatabase {
		cfg.MissingRemedy += "; if they belong to another program, give each program its own schema with Backend.Schema (Database.Schema in package app)"
	}
	c := &typeChecker{rt: rt, check: typecheck.New(cfg), changed: make(chan struct{})}
	c.fields = fieldguard.NewHost(rt.sys, rt.backend, rt.cfg.Shards, rt.host.Kinds)
	c.startComparing = sync.OnceFunc(func() { go c.compare() })
	c.startRounds = sync.OnceFunc(func() { go c.runRounds() })
	c.verdict.Store(new(c.check.Verdict()))
	return c
}

// CheckStoredNames starts the check that [Runtime.Waiting] reports, unless it has started already.
func (rt *Runtime) CheckStoredNames() {
	if rt.host.hosted {
		rt.host.types.startRounds()
	}
}

// Waiting explains why this node is not ready for its typed kinds, or returns "".
func (rt *Runtime) Waiting() string { return rt.host.types.verdict.Load().NotReady }

// whenDecided calls f once writes are allowed or refused. f must not block.
func (c *typeChecker) whenDecided(f func()) {
	c.startComparing()
	c.update(func() { c.onDecided = append(c.onDecided, f) })
}

func (c *typeChecker) mayWrite() bool { return c.verdict.Load().MayWrite() }

// awaitWritable waits until the program may write, or ctx ends.
func (c *typeChecker) awaitWritable(ctx context.Context) {
	if !c.mayWrite() {
		c.startComparing()
		c.await(ctx, c.mayWrite)
	}
}

// awaitAccepted waits until the node has passed a round, or ctx ends.
func (c *typeChecker) awaitAccepted(ctx context.Context) {
	c.rt.CheckStoredNames()
	c.await(ctx, func() bool { return c.verdict.Load().Accepted })
}

func (c *typeChecker) await(ctx context.Context, done func() bool) {
	for {
		c.mu.Lock()
		changed := c.changed
		c.mu.Unlock()
		if done() || await(ctx, changed) != nil {
			return
		}
	}
}

// update calls f under the lock, and publishes the verdict. A stopping node's findings are incomplete, so it
// publishes none.
func (c *typeChecker) update(f func()) {
	var waiters []func()
	c.mu.Lock()
	f()
	if v := c.check.Verdict(); v.Decided() && c.rt.ctx.Err() == nil {
		c.verdict.Store(&v)
		close(c.changed)
		c.changed = make(chan struct{})
		waiters, c.onDecided = c.onDecided, nil
	}
	c.mu.Unlock()
	for _, waiter := range waiters {
		waiter()
	}
}

// compare reaches a decision for waiting work, without a round if possible.
func (c *typeChecker) compare() {
	if c.fields.MayConflict(c.rt.ctx) {
		c.startRounds()
	} else {
		c.update(c.check.Matched)
	}
}

func (c *typeChecker) runRounds() {
	for ctx := c.rt.ctx; ctx.Err() == nil; {
		switch next := c.runRound(); {
		case next == typecheck.Stop:
			return
		case next == typecheck.Record && c.fields.AwaitProtocol(ctx):
		default:
			_ = pause(ctx, recheckInterval)
		}
	}
}

func (c *typeChecker) runRound() (next typecheck.Next) {
	names, complete := c.rt.storedNames()
	c.mu.Lock()
	stored, missing := c.check.Listed(names, complete)
	c.mu.Unlock()
	conflicts, recorded := c.fields.Record(c.rt.ctx, fieldguard.Stored{
		Has: func(n shardstate.Name) bool { return stored[formatName(n)] }, Complete: complete,
	})
	c.logFindings(missing, conflicts)
	c.update(func() { next = c.check.Reviewed(conflicts, recorded) })
	if report := c.rt.cfg.TypesChecked; report != nil && c.rt.ctx.Err() == nil {
		report(!c.verdict.Load().Accepted)
	}
	return next
}

func (c *typeChecker) logFindings(missing []string, conflicts typecheck.Conflicts) {
	if len(conflicts.Changed) > 0 {
		c.rt.log.Error("stored entity type has changed", "error", strings.Join(conflicts.Changed, "; "))
	}
	if len(conflicts.Renamed) > 0 {
		c.rt.log.Error("stored entity type has lost and gained fields", "error", strings.Join(conflicts.Renamed, "; "))
	}
	if len(missing) > 0 {
		c.rt.log.Error("stored entity types are missing from this program", "types", strings.Join(missing, ", "))
	}
}
