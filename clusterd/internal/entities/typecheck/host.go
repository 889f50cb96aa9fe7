package typecheck

import (
	"context"
	"maps"
	"slices"
	"sync"
	"sync/atomic"

	"github.com/pando-go/pando/actor"
	"github.com/pando-go/pando/clusterd/internal/entities/shardstate"
	"github.com/pando-go/pando/clusterd/internal/entities/typecheck/shape"
	"github.com/pando-go/pando/clusterd/internal/entities/typecheck/verdict"
	"github.com/pando-go/pando/clusterd/internal/entities/typed"
	"github.com/pando-go/pando/clusterd/internal/operations/health"
)

// Backend is the part of a backend that a [Checker] needs.
type Backend interface {
	Upgrading() bool
}

// host records the types of a node's program. One goroutine at a time may call Record.
type host struct {
	guard       *Guard
	backend     Backend
	shards      int
	subjects    map[*shape.Subject]bool
	taskResults map[*shape.Subject]bool // the results that are stored
	alerts      alerts

	pending []*pendingKind
}

// pendingKind is a kind that is not recorded yet, or that has conflicts.
type pendingKind struct {
	name      string // as declared
	reviews   []*review
	mixed     bool // another program has run during the reviews
	conflicts verdict.Conflicts
	done      bool
}

// newHost makes the system's guard that of a host. It must be called while the node installs its services.
func newHost(sys *actor.System, backend Backend, shards int, kinds map[string]*typed.Kind) *host {
	h := &host{guard: Of(sys), backend: backend, shards: shards, subjects: map[*shape.Subject]bool{}, taskResults: map[*shape.Subject]bool{}}
	h.alerts.latest = map[*shape.Subject]judgment{}
	for _, k := range kinds { // order: kinds are independent
		pending := &pendingKind{name: typed.DeclaredName(k.Name)}
		pending.conflicts.Unchecked = []string{pending.name}
		for _, s := range k.Subjects {
			h.subjects[s], h.taskResults[s] = true, s.Role == shape.Result && k.Methods[s.Names[0]].Task != nil
			if names := StoredNames(k, s); len(names) > 0 || !s.Shape.Empty() {
				pending.reviews = append(pending.reviews, &review{host: h, subject: s, names: names})
			}
		}
		if len(pending.reviews) > 0 {
			h.pending = append(h.pending, pending)
		}
	}
	h.guard.host.Store(h)
	health.Register(sys, h.alerts.findings)
	return h
}

// storedNames tells which names the cluster stores.
type storedNames struct {
	Has      func(shardstate.Name) bool
	Complete bool // every shard has answered
}

// Record records the program's types, and returns their conflicts. It must be called again unless it reports
// that it is done.
func (h *host) Record(ctx context.Context, stored storedNames) (conflicts verdict.Conflicts, done bool) {
	var calls sync.WaitGroup
	for _, k := range h.pending {
		calls.Go(func() {
			err := h.recordKind(ctx, k, stored)
			if err != nil && ctx.Err() == nil {
				h.guard.log.Warn("cannot record the fields of entity types", "kind", k.name, "error", err,
					"remedy", "the node retries; start the nodes that hold the shard of that record, or set entity.Config.IgnoreMissingTypes if they are lost")
			}
		})
	}
	calls.Wait()
	h.pending = slices.DeleteFunc(h.pending, func(k *pendingKind) bool { return k.done })
	for _, k := range h.pending {
		conflicts.Indexes = append(conflicts.Indexes, k.conflicts.Indexes...)
		conflicts.Renamed = append(conflicts.Renamed, k.conflicts.Renamed...)
		conflicts.Changed = append(conflicts.Changed, k.conflicts.Changed...)
		conflicts.Unchecked = append(conflicts.Unchecked, k.conflicts.Unchecked...)
	}
	slices.Sort(conflicts.Renamed)
	slices.Sort(conflicts.Changed)
	slices.Sort(conflicts.Unchecked)
	if conflicts.Confirmed() && ctx.Err() == nil {
		select {
		case h.guard.conflict <- conflicts.Reason():
		default:
		}
	}
	return conflicts, len(h.pending) == 0
}

// MayConflict reports whether Record may find a conflict. It reads no stored values.
func (h *host) MayConflict(ctx context.Context) bool {
	byKind := map[string][]*shape.Subject{}
	for s := range h.subjects { // order: into a map
		byKind[s.Kind] = append(byKind[s.Kind], s)
	}
	var found atomic.Bool
	var calls sync.WaitGroup
	for kind, subjects := range byKind { // order: kinds are independent
		calls.Go(func() {
			catalog, err := h.guard.read(ctx, kind)
			if err != nil || slices.ContainsFunc(subjects, catalog.MayConflict) {
				found.Store(true)
			}
		})
	}
	calls.Wait()
	return found.Load()
}

// recordKind updates the conflicts of a kind. If the catalog is unavailable, they stay as they are.
func (h *host) recordKind(ctx context.Context, k *pendingKind, stored storedNames) error {
	catalog, err := h.guard.read(ctx, k.name)
	if err != nil {
		return err
	}
	upgrading := h.backend.Upgrading()
	request := recordRequest{Partial: !stored.Complete}
	var conflicts verdict.Conflicts
	done := true
	for _, r := range k.reviews {
		p, passed := r.checkTypes(ctx, catalog, stored)
		if p != nil {
			conflicts.Changed = append(conflicts.Changed, p.Error())
		} else if !passed {
			conflicts.Unchecked = []string{k.name}
		}
		if p != nil && r.change.Compatibility == shape.ReadsNone && typed.IsGroupsKind(k.name) {
			conflicts.Indexes = append(conflicts.Indexes, k.name)
		}
		k.mixed = k.mixed || upgrading || h.backend.Upgrading()
		request.Subjects = append(request.Subjects, usage{
			Subject: r.subject, InUse: r.lostFieldsInUse(ctx, catalog, stored, upgrading),
			Accepted: passed && len(r.names) > 0, Verified: r.decode != nil && !k.mixed,
		})
		request.Partial, done = request.Partial || r.isStored(stored), done && passed
	}
	renames, err := h.guard.record(ctx, k.name, request)
	if err != nil && catalog != nil { // a rename must be refused even if the catalog cannot be written
		renames = request.addTo(maps.Clone(catalog), false)
	}
	for i, p := range renames {
		switch {
		case p == nil:
		case !request.Subjects[i].InUse:
			h.guard.log.Warn("entity type has lost and gained fields, but no stored value has them", "error", p)
		case upgrading || k.reviews[i].isStored(stored):
			conflicts.Renamed, done = append(conflicts.Renamed, p.Error()), false
		case !stored.Complete && len(k.reviews[i].names) > 0:
			conflicts.Unchecked, done = []string{k.name}, false
		default:
			done = false
		}
	}
	k.conflicts = conflicts
	if err != nil {
		return err
	}
	_, err = h.guard.read(ctx, k.name) // refreshes the guard's copy
	k.done = done && err == nil
	return err
}
