package fieldguard

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"sync"
	"sync/atomic"

	"github.com/pando-go/pando/clusterd/internal/entities/caps"
	"github.com/pando-go/pando/clusterd/internal/entities/durablepb"
	"github.com/pando-go/pando/clusterd/internal/entities/shape"
	"github.com/pando-go/pando/clusterd/internal/entities/shardstate"
	"github.com/pando-go/pando/clusterd/internal/entities/typed"
)

// ErrUnchecked means that a node does not know yet whether its program fits the stored values.
var ErrUnchecked = errors.New("this node has not checked the stored entity types yet")

// Unwritable holds the names under which a program must store nothing, because the program that wrote the
// existing values could not read the new ones.
type Unwritable map[shardstate.Name]*shape.Problem

// Gate keeps a refused program from storing values that would fail after its rollback. Readiness alone cannot do
// that, because such a program gets shards if no other one runs, and their timers need no caller.
//
// The zero Gate is closed. It is safe for concurrent use.
type Gate struct {
	unwritable atomic.Pointer[Unwritable] // nil while the gate is closed

	mu      sync.Mutex
	waiters []func()
	changed chan struct{} // closed at the next change; may be nil
}

// Holds reports whether the writing turns of a kind must wait. The check of the types needs two kinds itself.
func (g *Gate) Holds(kind string) bool {
	return g.unwritable.Load() == nil && kind != CatalogKind && kind != typed.ShardKind
}

// HoldsTasks reports whether attempts of tasks and jobs must wait. Their calls could store a changed state, or be
// refused until the task is given up.
func (g *Gate) HoldsTasks() bool {
	names := g.unwritable.Load()
	return names == nil || len(*names) > 0
}

// HoldsProjections reports whether the handlers of projections must wait, because their calls could store a changed
// state. Other changes do not hold them: a projection never gives up, and the feed keeps old events until it advances.
func (g *Gate) HoldsProjections() bool {
	names := g.unwritable.Load()
	if names == nil {
		return true
	}
	for n := range *names { // order: any state will do
		if n.Method == "" && n.Event == "" && n.Map == "" {
			return true
		}
	}
	return false
}

// Await waits until holds, which is a method of the gate, returns false, or ctx ends.
func (g *Gate) Await(ctx context.Context, holds func() bool) {
	for ctx.Err() == nil {
		g.mu.Lock()
		if g.changed == nil {
			g.changed = make(chan struct{})
		}
		changed := g.changed
		g.mu.Unlock()
		if !holds() {
			return
		}
		select {
		case <-changed:
		case <-ctx.Done():
		}
	}
}

// WhenOpen calls f once the gate is open. f must not block.
func (g *Gate) WhenOpen(f func()) {
	g.mu.Lock()
	g.waiters = append(g.waiters, f)
	g.mu.Unlock()
	if g.unwritable.Load() != nil {
		g.notify()
	}
}

// Open admits all changes, unless OpenExcept has been called.
func (g *Gate) Open() {
	g.unwritable.CompareAndSwap(nil, new(Unwritable))
	g.notify()
}

// OpenExcept admits the changes that store nothing under the given names. It replaces earlier exceptions.
func (g *Gate) OpenExcept(names Unwritable) {
	g.unwritable.Store(&names)
	g.notify()
}

func (g *Gate) notify() {
	g.mu.Lock()
	waiters := g.waiters
	g.waiters = nil
	if g.changed != nil {
		close(g.changed)
		g.changed = nil
	}
	g.mu.Unlock()
	for _, f := range waiters {
		f()
	}
}

// Check returns an error unless a turn's change may be stored.
func (g *Gate) Check(t *typed.Turn, ch *durablepb.Change) error {
	if g.Holds(ch.Kind) {
		return ErrUnchecked
	}
	if names := g.unwritable.Load(); names != nil {
		for name, problem := range *names { // order: any problem will do
			if stores(t, ch, name) {
				return fmt.Errorf("the turn would store a changed type: %w", problem)
			}
		}
	}
	return nil
}

// stores reports whether a change stores a value under a name. Removals do not count, because they are a remedy.
func stores(t *typed.Turn, ch *durablepb.Change, n shardstate.Name) bool {
	isSent := slices.ContainsFunc(ch.Sends, func(s *durablepb.Send) bool {
		return s.Kind == n.Kind && (s.Type == n.Method || typed.IsGroupsKind(s.Kind) && !t.Deleted())
	})
	switch {
	case isSent || ch.Kind != n.Kind:
		return isSent
	case n.Method != "":
		return slices.ContainsFunc(ch.Timers, func(timer *durablepb.Timer) bool { return timer.Seq != 0 && timer.Type == n.Method })
	case n.Event != "":
		return slices.ContainsFunc(t.Events, func(e *durablepb.FeedEntry) bool { return e.Name == n.Event })
	case n.Map != "":
		return slices.ContainsFunc(ch.Maps, func(m *durablepb.MapChange) bool {
			return m.Map.GetName() == n.Map && slices.ContainsFunc(m.Items, func(i *durablepb.Item) bool { return !i.Deleted })
		})
	}
	// A state that cannot be decoded must not fail the calls of other entities. The program's own work makes no such
	// calls: see HoldsTasks and HoldsProjections.
	version, _ := shardstate.SplitState(ch.State)
	return version == n.Version && t.Origin.Source != caps.Call
}
