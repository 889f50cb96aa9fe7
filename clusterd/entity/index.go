package entity

import (
	"crypto/sha256"
	"encoding/json"
	"errors"
	"fmt"
	"reflect"
	"slices"

	"github.com/pando-go/pando/clusterd/internal/entities/typed"
)

// Index lists the entities of a kind in sorted groups, such as the open tickets of each tenant. It is
// eventually consistent: a turn that changes its entity's entry, or deletes the entity, updates the index
// with a send. Each group is one entity, which bounds the rate of its updates.
//
// Updates wait while their group is unavailable, and are never parked. A turn that leaves its entry
// unchanged sends nothing. Operators see the groups as entities of the kind "pando.index.KIND.NAME".
type Index[V, S any] struct {
	// List returns a page of the group with the given id, like [Map.Page]. Its keys are opaque text for
	// [Span].After, where "" means the first page. An entry whose order changes between two pages may be
	// missed or repeated. List is refused with [ErrRetryable] until a new index has visited all entities.
	List Query[Span[string], []Item[string, V], None]
	// Count returns the number of entries in the group with the given id, in constant time. It is refused
	// whenever List is.
	Count Query[None, int, None]

	_    [0]*S // prevents conversions between indexes of different types
	decl *indexDecl
}

// NewIndex declares an index of a kind. Give the type of the listed values; S is inferred. The name and V
// follow the rules of [NewMap], except that V must be stored as JSON.
//
// Once all nodes declare a new index, the existing entities are added in the background. The entries of an
// index that no node declares are deleted after an hour.
//
// If the kind's [Version] or V changes, the entries are computed again once all nodes run the same program.
// Meanwhile List returns both old and new entries.
//
// This background work skips an entity whose entry cannot be computed, or that is unavailable for 30 s. The
// entity keeps its former entry, if any. Its node reports the problem index_incomplete, and keeps trying.
func NewIndex[V, S any](k *Kind[S], name string) Index[V, S] {
	decl := declareIndex(k.decl, reflect.TypeFor[V](), reflect.TypeFor[[]Item[string, V]](), name)
	x := Index[V, S]{decl: decl}
	x.List.decl, x.Count.decl = decl.list, decl.count
	return x
}

// indexDecl is the part of an Index that does not depend on its types.
type indexDecl struct {
	name    string
	kind    *kindDecl // of the listed entities
	list    *methodDecl
	count   *methodDecl
	entries *mapDecl
}

func declareIndex(k *kindDecl, value, page reflect.Type, name string) *indexDecl {
	groups := declareKind(typed.GroupsKind(k.name, name), reflect.TypeFor[None](), nil)
	groups.builtIn, groups.drops = true, k.drops
	x := &indexDecl{name: name, kind: k}
	x.list = declareMethod(groups, reflect.TypeFor[Span[string]](), page, "list", nil)
	x.count = declareMethod(groups, reflect.TypeFor[None](), reflect.TypeFor[int](), "count", nil)
	x.entries = declareMap(groups, reflect.TypeFor[string](), value, typed.GroupMap)
	k.indexes = append(k.indexes, x)
	return x
}

// Handle returns the index's handler, for [Host]. f computes an entity's entry from a copy of its state,
// whenever that changes. An entity is not listed if its group is "", or if it has no stored state.
//
// A group is named like an entity. Its entries are sorted by the first 250 bytes of their order, and then
// by id. If f panics or returns an entry that cannot be stored, the turn fails.
//
// f must depend only on its arguments. A new executable may have changed f or a function of [ReadVersion], so
// after each deployment the nodes compute all entries again in the background, and update those that differ.
// Until then, List may return entries of the former function. pandoctl reindex does the same faster, and waits
// for the result.
func (x Index[V, S]) Handle(f func(id string, state *S) (group, order string, value V)) Handler {
	list := x.List.HandleView(func(v *View[None], span Span[string]) ([]Item[string, V], error) {
		return readPage[string, V](x.decl.entries, readyTurn(v), groupSpan(span)), nil
	})
	list.isNil = f == nil
	list.second = new(x.Count.HandleView(x.decl.countEntries))
	list.attach = x.decl.attach(f, func(id string, state any) (string, string, any) {
		group, order, value := f(id, state.(*S))
		return group, order, &value
	})
	return list
}

// entryFunc is the function of [Index.Handle], with pointers to the state and the value.
type entryFunc func(id string, state any) (group, order string, value any)

// attach returns the function that adds the index to a host. f wraps the user's function.
//
//go:noinline
func (x *indexDecl) attach(user any, f entryFunc) func(*host) error {
	return func(h *host) error {
		k, err := h.kind(x.kind)
		if err == nil {
			k.Indexes = append(k.Indexes, &typed.Index{
				Name: x.name, Groups: x.entries.kind.stored, Declaration: x.declaration(), Program: programOf(user), Entry: x.entry(f),
			})
		}
		return err
	}
}

// Allow returns a guard of List and Count, for [Host]. The view's ID is the group. If the listed kind has any
// guard, its indexes must have one too. See [Kind.Allow].
func (x Index[V, S]) Allow(guard func(*View[None]) error) Handler {
	return x.decl.allow(guard)
}

func (x *indexDecl) allow(guard func(*View[None]) error) Handler {
	groups := x.list.kind
	return guardHandler(groups, guardOf(groups, guard), guard == nil, []operation{{decl: x.list}, {decl: x.count}})
}

func (x *indexDecl) countEntries(v *View[None], _ None) (int, error) {
	return x.entries.Len(readyTurn(v)), nil
}

// readyTurn returns the turn of a group's query, and refuses that query unless the index is ready.
func readyTurn(v *View[None]) *typed.Turn {
	t := v.reading().turn
	if err := t.Indexer.CheckReady(t.Kind.Name); err != nil {
		t.Abort(typed.Refused("%v", err))
	}
	return t
}

// groupSpan returns the span to read from a group's map.
func groupSpan(span Span[string]) Span[string] {
	if span.After != nil && *span.After == "" {
		span.After = nil
	}
	return span
}

// declaration returns a digest of the declarations on which the entries depend.
func (x *indexDecl) declaration() []byte {
	row, _ := json.Marshal(x.entries.value.Encoding()) // it cannot fail for this type
	sum := sha256.Sum256(fmt.Appendf(row, " %d", x.kind.version))
	return sum[:8]
}

// entry adapts the function of Handle to stored data.
func (x *indexDecl) entry(f entryFunc) func(*typed.Turn, []byte) (string, string, []byte) {
	return func(t *typed.Turn, stored []byte) (string, string, []byte) {
		state := x.kind.state.New()
		if _, failure := x.kind.read(t, stored, state, false); failure != nil {
			t.Abort(failure)
			return "", "", nil
		}
		group, order, value := f(t.ID, state)
		data, err := x.entries.value.Encode(value)
		if err != nil && group != "" {
			t.Fail(fmt.Errorf("index %s: %w", x.name, err))
		}
		return group, order, data
	}
}

// finishIndexes reports the mistakes in the declarations of a kind's indexes.
func finishIndexes(h *host, k *kindDecl) (faults error) {
	for i, x := range k.indexes {
		err := checkName(x.name)
		if slices.ContainsFunc(k.indexes[:i], func(other *indexDecl) bool { return other.name == x.name }) {
			err = errors.New("it is declared twice")
		} else if h.method(x.list) == nil {
			err = errors.New("it has no handler")
		} else if h.app.Kinds[k.stored].Guarded && h.method(x.list).Guard == nil {
			err = errors.New("the kind has guards, so the index needs one too: add the handler of its Allow")
		}
		if err != nil {
			faults = errors.Join(faults, fmt.Errorf("index %.60s: %w", x.name, err))
		}
	}
	return faults
}
