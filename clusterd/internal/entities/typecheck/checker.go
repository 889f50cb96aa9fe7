package typecheck

import (
	"context"
	"log/slog"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"github.com/pando-go/pando/actor"
	"github.com/pando-go/pando/clusterd/internal/entities/caller"
	"github.com/pando-go/pando/clusterd/internal/entities/shardstate"
	"github.com/pando-go/pando/clusterd/internal/entities/typecheck/verdict"
	"github.com/pando-go/pando/clusterd/internal/entities/typed"
	"github.com/pando-go/pando/clusterd/internal/primitives/wait"
)

// The pauses between two rounds of the check.
const (
	recheckInterval = 10 * time.Second
	outageInterval  = time.Second // while only unavailable shards keep the node from writing
)

// Config describes a node and its program.
type Config struct {
	System  *actor.System
	Log     *slog.Logger
	Backend Backend
	Shards  int
	Kinds   map[string]*typed.Kind
	Rules   verdict.Config
	// Report, if not nil, is called after each round, with whether the node is unready.
	Report func(unready bool)
}

// Checker runs a node's [verdict.Check]. It is safe for concurrent use.
type Checker struct {
	ctx     context.Context // ends the goroutines
	cfg     Config
	caller  *caller.Caller
	fields  *host
	verdict atomic.Pointer[verdict.Verdict]

	startComparing, startRounds func() // only their first calls have an effect

	mu        sync.Mutex
	check     *verdict.Check
	changed   chan struct{} // closed and replaced with each verdict
	onDecided []func()
}

// NewChecker returns a checker that has not started, and that stops with ctx. It must be called while the node
// installs its services.
func NewChecker(ctx context.Context, cfg Config) *Checker {
	c := &Checker{ctx: ctx, cfg: cfg, caller: caller.Of(cfg.System), check: verdict.New(cfg.Rules), changed: make(chan struct{})}
	c.fields = newHost(cfg.System, cfg.Backend, cfg.Shards, cfg.Kinds)
	c.startComparing = sync.OnceFunc(func() { go c.compare() })
	c.startRounds = sync.OnceFunc(func() { go c.runRounds() })
	c.verdict.Store(new(c.check.Verdict()))
	Of(cfg.System).checker.Store(c)
	return c
}

// Start starts the rounds, unless they have started already.
func (c *Checker) Start() { c.startRounds() }

// Verdict returns the latest verdict, which the caller must not modify.
func (c *Checker) Verdict() *verdict.Verdict { return c.verdict.Load() }

// WhenDecided calls f once writes are allowed or refused. f must not block.
func (c *Checker) WhenDecided(f func()) {
	c.startComparing()
	c.update(func() { c.onDecided = append(c.onDecided, f) })
}

// MayWrite reports whether the program may write.
func (c *Checker) MayWrite() bool { return c.verdict.Load().MayWrite() }

// AwaitWritable waits until the program may write, or ctx ends.
func (c *Checker) AwaitWritable(ctx context.Context) {
	if !c.MayWrite() {
		c.startComparing()
		c.await(ctx, c.MayWrite)
	}
}

// AwaitAccepted waits until the node has passed a round, or ctx ends.
func (c *Checker) AwaitAccepted(ctx context.Context) {
	c.Start()
	c.await(ctx, func() bool { return c.verdict.Load().Accepted })
}

func (c *Checker) await(ctx context.Context, done func() bool) {
	for {
		c.mu.Lock()
		changed := c.changed
		c.mu.Unlock()
		if done() || wait.Closed(ctx, changed) != nil {
			return
		}
	}
}

// update calls f under the lock, and publishes the verdict. A stopping node's findings are incomplete, so it
// publishes none.
func (c *Checker) update(f func()) {
	var waiters []func()
	c.mu.Lock()
	f()
	if v := c.check.Verdict(); v.Decided() && c.ctx.Err() == nil {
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
func (c *Checker) compare() {
	if c.fields.MayConflict(c.ctx) {
		c.startRounds()
	} else {
		c.update(c.check.Matched)
	}
}

func (c *Checker) runRounds() {
	for c.ctx.Err() == nil && c.runRound() != verdict.Stop {
		pause := recheckInterval
		if v := c.Verdict(); !v.MayWrite() && !v.Conflicts.Confirmed() {
			pause = outageInterval
		}
		_ = wait.For(c.ctx, pause)
	}
}

func (c *Checker) runRound() (next verdict.Next) {
	names, complete := c.listNames()
	c.mu.Lock()
	stored, missing := c.check.Listed(names, complete)
	c.mu.Unlock()
	conflicts, recorded := c.fields.Record(c.ctx, storedNames{
		Has: func(n shardstate.Name) bool { return stored[FormatName(n)] }, Complete: complete,
	})
	c.logFindings(missing, conflicts)
	c.update(func() { next = c.check.Reviewed(conflicts, recorded) })
	if report := c.cfg.Report; report != nil && c.ctx.Err() == nil {
		report(!c.verdict.Load().Accepted)
	}
	return next
}

func (c *Checker) logFindings(missing []string, conflicts verdict.Conflicts) {
	if len(conflicts.Changed) > 0 {
		c.cfg.Log.Error("stored entity type has changed", "error", strings.Join(conflicts.Changed, "; "))
	}
	if len(conflicts.Renamed) > 0 {
		c.cfg.Log.Error("stored entity type has lost and gained fields", "error", strings.Join(conflicts.Renamed, "; "))
	}
	if len(missing) > 0 {
		c.cfg.Log.Error("stored entity types are missing from this program", "types", strings.Join(missing, ", "),
			"remedy", "see docs/operations/troubleshooting.md#stored-types-are-missing")
	}
}
