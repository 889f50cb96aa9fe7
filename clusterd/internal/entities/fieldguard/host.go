package fieldguard

import (
	"context"
	"slices"
	"strconv"
	"sync"
	"time"

	"github.com/pando-go/pando/actor"
	"github.com/pando-go/pando/clusterd/internal/entities/shape"
	"github.com/pando-go/pando/clusterd/internal/entities/shardstate"
	"github.com/pando-go/pando/clusterd/internal/entities/typed"
	"github.com/pando-go/pando/clusterd/internal/health"
)

// Backend is the part of a backend that a [Host] needs.
type Backend interface {
	Protocol() uint32
	Upgrading() bool
}

// Host records the types of a node's program. One goroutine at a time may call its methods.
type Host struct {
	guard       *Guard
	backend     Backend
	subjects    map[*shape.Subject]bool
	taskResults map[*shape.Subject]bool // the results that are stored
	alerts      alerts

	pending  []*pendingKind
	deferred bool // the latest call of Record came before protocol 4
	upgraded bool // the node has run under a protocol that records no types
}

// pendingKind is a kind that is not recorded yet, or that has conflicts.
type pendingKind struct {
	*typed.Kind
	conflicts []string
	done      bool
}

// NewHost makes the system's guard that of a host. It must be called while the node installs its services.
func NewHost(sys *actor.System, backend Backend, kinds map[string]*typed.Kind) *Host {
	h := &Host{guard: Of(sys), backend: backend, subjects: map[*shape.Subject]bool{}, taskResults: map[*shape.Subject]bool{}}
	h.alerts.latest = map[*shape.Subject]verdict{}
	for _, k := range kinds { // order: kinds are independent
		for _, s := range k.Subjects {
			h.subjects[s], h.taskResults[s] = true, s.Role == shape.Result && k.Methods[s.Names[0]].Task != nil
		}
		if slices.ContainsFunc(k.Subjects, func(s *shape.Subject) bool { return !s.Shape.Empty() }) {
			h.pending = append(h.pending, &pendingKind{Kind: k})
		}
	}
	h.guard.host.Store(h)
	health.Register(sys, h.alerts.findings)
	return h
}

// Stored tells which names the cluster stores.
type Stored struct {
	Has      func(shardstate.Name) bool
	Complete bool // every shard has answered
}

// Record records the program's types, and describes the possible renames in those that are in use. It
// must be called again unless it reports that it is done.
func (h *Host) Record(ctx context.Context, stored Stored) (conflicts []string, done bool) {
	h.deferred = !h.mayRecord()
	if h.deferred {
		return nil, len(h.pending) == 0
	}
	var calls sync.WaitGroup
	for _, k := range h.pending {
		calls.Go(func() { h.recordKind(ctx, k, stored) })
	}
	calls.Wait()
	h.pending = slices.DeleteFunc(h.pending, func(k *pendingKind) bool { return k.done })
	for _, k := range h.pending {
		conflicts = append(conflicts, k.conflicts...)
	}
	slices.Sort(conflicts)
	return conflicts, len(h.pending) == 0
}

func (h *Host) mayRecord() bool {
	protocol := h.backend.Protocol()
	h.upgraded = h.upgraded || protocol == typed.Protocol
	return protocol >= typed.Protocol4
}

// AwaitProtocol waits until types may be recorded or ctx ends. It reports whether the latest call of
// Record was too early.
func (h *Host) AwaitProtocol(ctx context.Context) bool {
	const minPause, maxPause = 10 * time.Millisecond, time.Second
	for pause := minPause; !h.mayRecord() && ctx.Err() == nil; pause = min(2*pause, maxPause) {
		select {
		case <-time.After(pause):
		case <-ctx.Done():
		}
	}
	return h.deferred
}

func (h *Host) recordKind(ctx context.Context, k *pendingKind, stored Stored) {
	isStored := func(s *shape.Subject) bool { return slices.ContainsFunc(k.storedNames(s), stored.Has) }
	upgrading := h.backend.Upgrading() // the other program can write any value at any time
	request := recordRequest{Partial: h.upgraded || !stored.Complete || slices.ContainsFunc(k.Subjects, isStored)}
	for _, s := range k.Subjects {
		request.Subjects = append(request.Subjects, usage{s, upgrading || isStored(s) || !stored.Complete})
	}
	problems, err := h.guard.record(ctx, typed.DeclaredName(k.Name), request)
	if err != nil {
		if ctx.Err() == nil {
			h.guard.log.Warn("cannot record the fields of entity types", "kind", typed.DeclaredName(k.Name), "error", err)
		}
		return
	}
	k.conflicts, k.done = nil, true
	for i, p := range problems {
		switch {
		case p == nil:
		case upgrading || isStored(k.Subjects[i]):
			k.conflicts, k.done = append(k.conflicts, p.Error()), false
		case !stored.Complete:
			k.done = false
		default:
			h.guard.log.Warn("entity type has lost and gained fields, but is not stored", "error", p)
		}
	}
}

// storedNames returns the names under which a shard lists the values of a subject.
func (k *pendingKind) storedNames(s *shape.Subject) (all []shardstate.Name) {
	for _, name := range s.Names {
		n := shardstate.Name{Kind: k.Name}
		switch {
		case s.Role == shape.State:
			n.Version, _ = strconv.Atoi(name)
		case s.Role == shape.Event:
			n.Event = name
		case s.Role == shape.Map:
			n.Map = name
		case s.Role == shape.Request || k.Methods[name].Task != nil:
			n.Method = name
		default:
			continue
		}
		all = append(all, n)
	}
	return all
}
