package typecheck

import (
	"context"
	"fmt"
	"hash/maphash"
	"log/slog"
	"sync"
	"sync/atomic"
	"time"

	"github.com/pando-go/pando/actor"
	"github.com/pando-go/pando/actor/proclimit"
	"github.com/pando-go/pando/clusterd/internal/entities/durablepb"
	"github.com/pando-go/pando/clusterd/internal/entities/typecheck/shape"
	"github.com/pando-go/pando/clusterd/internal/entities/typed"
	"github.com/pando-go/pando/clusterd/internal/primitives/inbox"
)

// Guard checks the values that one node or client reads. It is safe for concurrent use.
type Guard struct {
	sys      *actor.System
	log      *slog.Logger
	host     atomic.Pointer[host]    // nil in a client
	checker  atomic.Pointer[Checker] // nil in a client
	conflict chan string

	mu        sync.Mutex
	judgments map[question]judgment
	catalogs  map[string]shape.Catalog // the latest that were read, by kind
}

// question stands for all values of a subject that differ from its type in the same way.
type question struct {
	subject  *shape.Subject
	mismatch uint64
}

type judgment struct {
	problem *shape.Problem // nil if the values may be read
	expiry  time.Time
}

const (
	judgmentTTL  = 10 * time.Second
	maxJudgments = 1024
)

// Of returns the system's guard.
func Of(sys *actor.System) *Guard {
	return inbox.Shared(sys.Proto(), "$entity.fields", func() *Guard {
		return &Guard{
			sys: sys, log: proclimit.Logger(sys.Log()), conflict: make(chan string, 1),
			judgments: map[question]judgment{}, catalogs: map[string]shape.Catalog{},
		}
	})
}

// Log returns the throttled log for findings about values.
func (g *Guard) Log() *slog.Logger { return g.log }

// Conflict yields the reason once the host finds stored values that its program cannot read, even if the node
// ignores such findings. It is meant for one receiver.
func (g *Guard) Conflict() <-chan string { return g.conflict }

// Check returns nil if a value may be read although it does not match its type, and otherwise a refusal.
func (g *Guard) Check(ctx context.Context, s *shape.Subject, m *shape.Mismatch) *durablepb.Outcome {
	h := g.host.Load()
	isHost, complete := h != nil && h.subjects[s], len(m.Missing)+len(m.Omitted) == 0
	if complete && (!isHost || m.Writer != nil) { // in a stored value, the new field may be zero or behind nil
		return nil
	}
	q := question{s, hash(m)}
	v, known, fresh := g.lookUp(q)
	if !fresh {
		catalog, err := g.read(ctx, s.Kind)
		// Without the catalog, a client only warns, because the nodes may be too old to answer. So does
		// the reader of a reply that lacks only optional fields, because its call has taken effect.
		isReply := s.Role == shape.Result && !(isHost && h.taskResults[s])
		if err != nil && !complete && (isHost || ctx.Err() != nil) && (!isReply || len(m.Missing) > 0) {
			return typed.Refused("cannot check whether %v has renamed %s: %v", s, shape.Quote(m.Unknown), err)
		}
		v.problem = catalog.Judge(s, isHost, m)
		if ctx.Err() == nil {
			g.remember(q, v.problem)
		}
		if c := m.Apparent(); !known && v.problem == nil && c.Exists() {
			g.log.Warn("entity field may have been renamed, and reads as zero", "type", s.String(), "change", c.String(),
				"remedy", "restore the stored name of the field, or declare it as dropped")
		}
	}
	switch {
	case v.problem == nil:
		return nil
	case !isHost:
		return typed.Refused("%v", v.problem)
	}
	refusal := g.Refuse(s, v.problem)
	if m.Writer != nil && !h.backend.Upgrading() { // no other node would accept the call
		refusal.Status = durablepb.Outcome_INVALID
	}
	return refusal
}

// Refuse reports a problem to the operator, and returns it as a refusal.
func (g *Guard) Refuse(s *shape.Subject, p *shape.Problem) *durablepb.Outcome {
	if h := g.host.Load(); h != nil && h.alerts.raise(s, p) {
		g.log.Error("entity work is refused because of unknown fields", "error", p)
	}
	return typed.Refused("%v", p)
}

// AdmitProgram waits until this node's program is allowed to write, and returns an error if it is refused. A client
// has no check, and is admitted.
func (g *Guard) AdmitProgram(ctx context.Context) error {
	c := g.checker.Load()
	if c == nil || c.MayWrite() {
		return nil
	}
	c.startComparing()
	c.await(ctx, func() bool { return c.Verdict().Decided() })
	switch v := c.Verdict(); {
	case v.MayWrite():
		return nil
	case v.Decided():
		return fmt.Errorf("this node cannot read the stored types: %s", v.Conflicts.Reason())
	}
	return fmt.Errorf("check the stored types: %w", ctx.Err())
}

// HostsOneVersion reports whether this node hosts entities, and all nodes run the same program.
func (g *Guard) HostsOneVersion() bool {
	h := g.host.Load()
	return h != nil && !h.backend.Upgrading()
}

// lookUp reports an expired judgment as such to only one caller, so that the others need not wait.
func (g *Guard) lookUp(q question) (v judgment, known, fresh bool) {
	g.mu.Lock()
	defer g.mu.Unlock()
	v, known = g.judgments[q]
	fresh = time.Now().Before(v.expiry)
	if known && !fresh {
		g.judgments[q] = judgment{v.problem, time.Now().Add(judgmentTTL)}
	}
	return v, known, fresh
}

func (g *Guard) remember(q question, p *shape.Problem) {
	g.mu.Lock()
	defer g.mu.Unlock()
	if len(g.judgments) >= maxJudgments {
		clear(g.judgments)
	}
	g.judgments[q] = judgment{p, time.Now().Add(judgmentTTL)}
}

var seed = maphash.MakeSeed()

// hash covers everything on which the judgment about a mismatch depends.
func hash(m *shape.Mismatch) uint64 {
	return maphash.String(seed, fmt.Sprintf("%q %q %t %t", m.Unknown, m.Apparent().Gained, m.Writer == nil, len(m.Omitted) == 0))
}
