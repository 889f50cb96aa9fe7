package entities

import (
	"cmp"
	"context"
	"fmt"
	"math"
	"runtime/debug"
	"sync/atomic"
	"time"

	pa "github.com/asynkron/protoactor-go/actor"
	"go.opentelemetry.io/otel/trace"

	"github.com/pando-go/pando/actor"
	"github.com/pando-go/pando/clusterd/internal/entities/contain"
	"github.com/pando-go/pando/clusterd/internal/entities/durablepb"
	"github.com/pando-go/pando/clusterd/internal/entities/shardstate"
	"github.com/pando-go/pando/clusterd/internal/entities/typecheck"
	"github.com/pando-go/pando/clusterd/internal/entities/typed"
)

// typedHost is what the typed entities of all shards of a node share.
type typedHost struct {
	*typed.Application
	hosted bool // the program has typed kinds
	stats  map[*typed.Method]*methodCounters
	pools  map[*typed.Method]*taskPool

	// These are the application's settings, with their defaults. A duration that is switched off is forever.
	turnTimeout, abandonAfter time.Duration
	maxCrashes                int

	largeQueries largeQueries

	handlers    budget        // that are running
	queuedBytes budget        // of the calls and sends that wait or run
	heldReads   atomic.Int64  // see Application.MaxHeldReads
	expired     atomic.Uint64 // calls that were dropped at their deadline
	refused     atomic.Uint64 // attempts that were refused for any other reason

	types *typecheck.Checker
}

// Defaults of entity.Config.
const (
	defaultMaxHandlers   = 10_000
	defaultMaxQueueBytes = 128 << 20
	defaultMaxCrashes    = 5
	defaultTurnTimeout   = time.Minute
	defaultAbandonAfter  = 10 * time.Second
)

// forever stands for a limit that is switched off.
const forever = time.Duration(math.MaxInt64)

func durationSetting(d, byDefault time.Duration) time.Duration {
	if d < 0 {
		return forever
	}
	return cmp.Or(d, byDefault)
}

// init prepares the host. A node without typed kinds still answers their calls and returns their sends.
func (h *typedHost) init(app *typed.Application, shardKind *typed.Kind) {
	h.hosted, h.Application = app != nil, cmp.Or(app, &typed.Application{Kinds: map[string]*typed.Kind{}})
	h.handlers.limit = int64(cmp.Or(h.MaxHandlers, defaultMaxHandlers))
	h.queuedBytes.limit = int64(cmp.Or(h.MaxQueueBytes, defaultMaxQueueBytes))
	h.turnTimeout, h.abandonAfter = durationSetting(h.TurnTimeout, defaultTurnTimeout), durationSetting(h.AbandonAfter, defaultAbandonAfter)
	h.maxCrashes = cmp.Or(h.MaxCrashes, defaultMaxCrashes)
	h.largeQueries = newLargeQueries()
	h.stats, h.pools = map[*typed.Method]*methodCounters{}, map[*typed.Method]*taskPool{}
	for _, k := range h.Kinds { // order: into maps
		for _, m := range k.Methods {
			h.stats[m] = &methodCounters{kind: typed.DeclaredName(k.Name)}
			if m.Task != nil {
				h.pools[m] = &taskPool{limit: m.Task.MaxConcurrent}
			}
		}
	}
	h.Kinds[typed.ShardKind] = shardKind
	h.Kinds[typecheck.CatalogKind] = typecheck.NewCatalogKind()
}

// kind returns a typed kind, even if the program lacks it.
func (h *typedHost) kind(name string) *typed.Kind {
	if k := h.Kinds[name]; k != nil {
		return k
	}
	return typed.UnhostedKind(name)
}

// refuseAttempt answers an attempt that has not reached a running shard. Other messages are dropped:
// their senders repeat them.
func (rt *Runtime) refuseAttempt(msg any, from *pa.PID, reason string) {
	if _, ok := msg.(*durablepb.Call); ok && from != nil {
		rt.host.refused.Add(1)
		rt.answer(from, &durablepb.Reply{Outcome: typed.Refused("%s", reason)})
	}
}

// userCall is one call of a handler, or one attempt of a task.
type userCall struct {
	contain.Call
	key       shardstate.Key
	method    *typed.Method
	isAttempt bool
	hasCaller bool              // false for sends, timers and tasks
	header    map[string]string // carries the trace
}

// HandlerName identifies the handler for operators.
func (c *userCall) HandlerName() string {
	if c.isAttempt {
		return "task " + methodName(c.key, c.method.Name)
	}
	return methodName(c.key, c.method.Name)
}

func methodName(key shardstate.Key, method string) string {
	return typed.DeclaredName(key.Kind) + "." + method
}

// describeWork names a task, timer or send for operators.
func describeWork(class string, key shardstate.Key, method string) string {
	return fmt.Sprintf("%s %s of %.80q", class, methodName(key, method), key.ID)
}

// observe calls f in a span, counts its outcome, and passes that to done. It also calls done if f
// panics or ends the goroutine. f gets the header with which the trace continues, or nil.
func (rt *Runtime) observe(ctx context.Context, c *userCall, f func(context.Context, map[string]string) *durablepb.Outcome, done func(*durablepb.Outcome)) {
	contain.GrowStack()
	kind, began := typed.DeclaredName(c.key.Kind), time.Now()
	var span trace.Span
	var header map[string]string
	if parent, traced := rt.sys.ServiceHandle().TraceOf(ctx, c.header); traced {
		ctx, span = rt.startTypedSpan(parent, c)
		header = actor.TraceHeader(ctx, nil)
	}
	var outcome *durablepb.Outcome
	defer func() {
		rt.host.stats[c.method].record(c.isAttempt, outcome.Status, time.Since(began))
		if outcome.Status == durablepb.Outcome_FAILED && !c.isAttempt && !c.method.IsBuiltIn() {
			rt.measurements.failures.Add(time.Now(), rt.refOf(c.key), c.method.Name, outcome.Text)
		}
		if span != nil {
			if code, text := outcome.TraceFailure(); code != "" {
				actor.TraceError(span, &actor.Failure{Code: code, Text: text})
			}
			span.End()
		}
		done(outcome)
	}()
	run := func() *durablepb.Outcome { return f(ctx, header) }
	contain.Guard(func() { outcome = rt.measurements.runTyped(c, began, run) }, func(reason any) {
		rt.log.Error("entity handler panicked", "kind", kind, "id", c.key.ID, "method", c.method.Name, "panic", fmt.Sprint(reason), "stack", string(debug.Stack()))
		outcome = typed.Errorf(durablepb.Outcome_FAILED, "panic: %v", reason)
	})
}
