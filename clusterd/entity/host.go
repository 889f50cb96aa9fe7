package entity

import (
	"errors"
	"fmt"
	"log/slog"
	"maps"
	"math"
	"slices"
	"strings"
	"time"

	"github.com/pando-go/pando/actor/proclimit"
	"github.com/pando-go/pando/clusterd"
	"github.com/pando-go/pando/clusterd/internal/entities/durablepb"
	"github.com/pando-go/pando/clusterd/internal/entities/suspects"
	"github.com/pando-go/pando/clusterd/internal/entities/typed"
	"github.com/pando-go/pando/clusterd/internal/operations/health"
)

// Backend stores entities. See packages embedded and postgres. It cannot be implemented outside Pando.
type Backend interface{ typed.Installer }

// Handler is the implementation of one declaration. It may hold dependencies in closures, so nodes in
// one process can have different ones.
type Handler struct {
	decl  *methodDecl
	role  typed.Role
	isNil bool                                        // the user's function is nil
	run   func(*typed.Turn, *host) *durablepb.Outcome // nil in a fake task
	views bool                                        // the query gets a View
	task  *typed.Task
	job   *job // if set, nothing else is

	second *Handler          // is bound with this one, because an index has two queries
	attach func(*host) error // adds a projection, a guard or an index once the methods are bound
}

// Host returns a service for clusterd.Config.Services that stores and runs entities. All hosts need the
// same handlers. clusterd.Start fails unless every declaration of their kinds has exactly one.
func Host(backend Backend, handlers ...Handler) clusterd.Service {
	return Config{}.Host(backend, handlers...)
}

// Config holds the limits of a node. A call that exceeds one is refused, and its caller retries.
//
// Three classes of work share each limit: calls, queries from handlers, and timers and sends. Each may
// always use an eighth of it, so the total can exceed the limit by a quarter.
type Config struct {
	// MaxHandlers is the number of handlers that may run concurrently. Zero: 10,000.
	MaxHandlers int
	// MaxQueueBytes bounds the calls and sends that wait or run. A call counts as its request plus
	// 1 KiB. One entity may have 8 MiB of calls and 8 MiB of sends. Zero: 128 MiB.
	MaxQueueBytes int
	// MaxFeedBytes bounds the events that one shard of the embedded backend keeps for projections. An event
	// counts as its value plus about 200 bytes. Zero: no limit but the disk. For a shard that is kept in memory,
	// on a node without a store, zero means 512 MiB divided by the shards, and at least 2 MiB.
	MaxFeedBytes int
	// CacheBytes bounds the entities that this node keeps in memory, and refuses nothing: the others are loaded
	// on demand. An entity counts as its state and timers plus about 450 bytes. Entities that have work stay in
	// memory regardless. Zero: 64 MiB on the embedded backend, and postgres.Config.CacheBytes on PostgreSQL.
	CacheBytes int64
	// MaxCrashes is the number of crashes after which the work that was running in each of them is stopped.
	// A task ends with [ErrUnknownOutcome], a timer or send is parked, and a projection stops. Work that runs
	// twice as long as it did before those crashes is no longer suspected. The limit must be at
	// least 3. Zero: 5. Negative: no limit.
	MaxCrashes int
	// TurnTimeout is the deadline for the handler of a timer, a send or a task's outcome. A turn that misses
	// it is discarded, and retried with twice the time. Zero: a minute. Negative: no deadline.
	TurnTimeout time.Duration
	// AbandonAfter is how long a handler or an attempt may ignore its deadline. It then counts as failed, and
	// no longer occupies its entity or its slot. Zero: 10 s. Negative: it is never abandoned.
	AbandonAfter time.Duration
	// IgnoreMissingTypes lets the node become healthy and serve shards although the cluster stores kinds,
	// versions, methods, events or maps that this program lacks, fields that it may have renamed, or values that
	// a changed type cannot decode. They are logged either way, and values with such fields are still refused: see
	// [DropFields]. On PostgreSQL, it also admits a program that shares no kind with the running hosts.
	//
	// Without it, a node with such a field or value runs no handler that can write, and no task, job, projection or
	// expiry. Calls other than queries, deletions and repairs fail with [ErrRetryable], and stored work waits.
	IgnoreMissingTypes bool
	// MaxHeldReads bounds the calls of [Query.Watch], [Query.Wait] and [Kind.Follow] that wait for the
	// entities of this node. Each counts once more for every 4 KiB of its request and identity. Zero: 100,000.
	MaxHeldReads int
}

// Host is like the function [Host], with these settings.
func (c Config) Host(backend Backend, handlers ...Handler) clusterd.Service {
	return &service{c, backend, slices.Clone(handlers)}
}

type service struct {
	cfg      Config
	backend  Backend
	handlers []Handler
}

// host is one installation of a service.
type host struct {
	app   *typed.Application
	kinds []*kindDecl
	node  *clusterd.Node // nil in a test kit
	log   *slog.Logger   // nil in a test kit
}

// Install implements clusterd.Service.
func (s *service) Install(n *clusterd.Node) error {
	if s.backend == nil || s.cfg.MaxHandlers < 0 || s.cfg.MaxQueueBytes < 0 || s.cfg.MaxFeedBytes < 0 || s.cfg.CacheBytes < 0 || s.cfg.MaxHeldReads < 0 {
		return errors.New("entity: Host needs a backend, and its limits must not be negative")
	}
	if s.cfg.MaxCrashes > 0 && s.cfg.MaxCrashes < suspects.MinCrashes {
		return fmt.Errorf("entity: MaxCrashes is %d; want at least %d, or a negative number for no limit", s.cfg.MaxCrashes, suspects.MinCrashes)
	}
	h := &host{node: n, app: &typed.Application{
		Kinds:       map[string]*typed.Kind{},
		Projections: map[string]*typed.Projection{}, MaxFeedBytes: s.cfg.MaxFeedBytes, CacheBytes: s.cfg.CacheBytes, MaxHeldReads: s.cfg.MaxHeldReads,
		MaxCrashes: s.cfg.MaxCrashes, TurnTimeout: s.cfg.TurnTimeout, AbandonAfter: s.cfg.AbandonAfter,
		MaxHandlers: s.cfg.MaxHandlers, MaxQueueBytes: s.cfg.MaxQueueBytes, IgnoreMissingTypes: s.cfg.IgnoreMissingTypes,
	}}
	if n != nil {
		h.log = proclimit.Logger(n.System().Log())
		h.app.Development = n.Description().Meta[health.DevelopmentKey] != ""
	}
	if err := h.bindAll(s.handlers); err != nil {
		return fmt.Errorf("entity: %w", err)
	}
	h.app.NoHandlers = len(s.handlers) == 0
	return s.backend.InstallTyped(n, h.app)
}

// bindAll fills the application, and reports all mistakes together.
func (h *host) bindAll(handlers []Handler) error {
	var faults []error
	var fakes, attachments []Handler
	table := jobTable{}
	for _, handler := range handlers {
		if handler.attach != nil {
			attachments = append(attachments, handler)
		}
		switch {
		case handler.job != nil:
			faults = append(faults, table.add(handler.job))
		case handler.attach != nil && handler.decl == nil:
		case handler.decl == nil:
			faults = append(faults, errors.New("a handler is the zero Handler"))
		case handler.isNil:
			faults = append(faults, fmt.Errorf("%v: the handler's function is nil", handler.decl))
		case handler.run == nil:
			fakes = append(fakes, handler)
		default:
			faults = append(faults, h.bind(handler))
		}
		if handler.second != nil {
			faults = append(faults, h.bind(*handler.second))
		}
	}
	for _, handler := range append(table.handlers(), limitHandlers()...) {
		faults = append(faults, h.bind(handler))
	}
	h.app.Kinds[typed.LimitKind].Subjects = nil // no program can change its fields, so they need no record
	k := h.app.Kinds[jobs.decl.stored]
	k.Init, k.Always = &typed.Method{Name: "schedule", Run: table.schedule}, slices.Collect(maps.Keys(table))
	for _, fake := range fakes {
		if m := h.method(fake.decl); m != nil && m.Task != nil {
			m.Task.Attempt = fake.task.Attempt
		} else {
			faults = append(faults, fmt.Errorf("%v: a fake needs the task's own handler too", fake.decl))
		}
	}
	for _, handler := range attachments {
		faults = append(faults, handler.attach(h))
	}
	for _, decl := range h.kinds {
		faults = append(faults, h.checkKind(decl))
	}
	return errors.Join(faults...)
}

func (h *host) method(d *methodDecl) *typed.Method {
	if k := h.app.Kinds[d.kind.stored]; k != nil {
		return k.Methods[d.name]
	}
	return nil
}

func (h *host) bind(handler Handler) error {
	d := handler.decl
	k, err := h.kind(d.kind)
	if err != nil {
		return err
	}
	m := &typed.Method{Name: d.name, Role: handler.role, SeesIdentity: handler.views, Run: func(t *typed.Turn) *durablepb.Outcome { return handler.run(t, h) }}
	if handler.task != nil {
		m.Task, err = new(*handler.task), checkTask(d, handler.task)
	}
	for _, name := range append([]string{d.name}, d.aliases...) {
		if k.Methods[name] != nil {
			err = errors.Join(err, fmt.Errorf("the name %q has two handlers", name))
		}
		k.Methods[name], err = m, errors.Join(err, checkName(name))
	}
	if err = errors.Join(err, d.request.Check(), d.result.Check()); err != nil {
		return fmt.Errorf("%v: %w", d, err)
	}
	return nil
}

// kind returns the application's kind for a declaration, and adds it if necessary.
func (h *host) kind(d *kindDecl) (*typed.Kind, error) {
	if k := h.app.Kinds[d.stored]; slices.Contains(h.kinds, d) {
		return k, nil
	} else if k != nil {
		return nil, fmt.Errorf("two kinds are named %q", d.name)
	}
	k := typed.NewKind(d.stored)
	k.Add(typed.NewRewriteMethod(d.rewrite))
	k.DecodeState, k.DecodeEvent = d.decodeState, d.eventValue
	k.History, k.Events = d.history, slices.Collect(maps.Keys(d.events))
	k.KeyTTL, k.ExpireAfter, k.Versions = d.keyTTL, d.expireAfter, []int{d.version}
	k.Editors, k.Maps, k.PurgeOnDelete = d.editors, d.maps, d.purgeOnDelete
	for _, r := range d.otherVersions {
		k.Versions = append(k.Versions, r.version)
	}
	for _, t := range d.types {
		k.Subjects = append(k.Subjects, t.subject())
	}
	h.app.Kinds[d.stored], h.kinds = k, append(h.kinds, d)
	if !d.builtIn {
		h.app.UserKinds = append(h.app.UserKinds, d.stored)
	}
	return k, nil
}

// reservedPrefix begins the names of Pando's own kinds.
const reservedPrefix = "pando."

// builtIn is the option of those kinds.
func builtIn(k *kindDecl) { k.builtIn = true }

func (h *host) checkKind(d *kindDecl) error {
	err := errors.Join(checkName(d.name), runChecks(d.checks), finishIndexes(h, d))
	if strings.HasPrefix(d.name, reservedPrefix) && !d.builtIn {
		err = errors.Join(err, fmt.Errorf("names that begin with %q are reserved", reservedPrefix))
	}
	if versions := h.app.Kinds[d.stored].Versions; slices.Min(versions) < 1 || slices.Max(versions) > math.MaxInt32 {
		err = errors.Join(err, fmt.Errorf("versions must be between 1 and %d", math.MaxInt32))
	}
	if d.keyTTL < 0 || d.expireAfter < 0 {
		err = errors.Join(err, errors.New("KeyTTL and ExpireAfter must not be negative"))
	}
	for _, m := range d.methods {
		if h.method(m) == nil {
			err = errors.Join(err, fmt.Errorf("%v has no handler", m))
		}
	}
	if err != nil {
		return fmt.Errorf("kind %s: %w", d.name, err)
	}
	return nil
}

func checkTask(d *methodDecl, t *typed.Task) error {
	if t.MaxConcurrent < 1 || t.AttemptTimeout <= 0 || t.GiveUpAfter < 0 {
		return errors.New("MaxConcurrent and AttemptTimeout must be positive, and GiveUpAfter must not be negative")
	}
	return checkLimit(d, t)
}

func runChecks(checks []func() error) (err error) {
	for _, check := range checks {
		err = errors.Join(err, check())
	}
	return err
}
