package entities

import (
	"cmp"
	"maps"
	"slices"
	"strconv"
	"strings"

	"google.golang.org/protobuf/proto"

	"github.com/pando-go/pando/clusterd/internal/entities/durablepb"
	"github.com/pando-go/pando/clusterd/internal/entities/shardstate"
	"github.com/pando-go/pando/clusterd/internal/entities/typecheck"
	"github.com/pando-go/pando/clusterd/internal/entities/typecheck/valuescan"
	"github.com/pando-go/pando/clusterd/internal/entities/typed"
	"github.com/pando-go/pando/clusterd/slots"
)

// newShardKind returns the handlers of typed.ShardKind.
func newShardKind(rt *Runtime) *typed.Kind {
	k := typed.NewKind(typed.ShardKind)
	k.Versions = []int{notesVersion}
	k.Add(pagedQuery(typed.ListQuery, listStates))
	k.Add(typed.NewIDsQuery())
	k.Add(pagedQuery(typed.ParkedQuery, listParked))
	k.Add(pagedQuery(typed.NamesQuery, rt.listNames))
	k.Add(rt.valuesQuery())
	k.Add(typed.NewUpgradingQuery(rt.backend.Upgrading))
	k.Add(&typed.Method{Name: typed.RetryMethod, Role: typed.Write, Run: func(t *typed.Turn) *durablepb.Outcome { return t.Unpark(true) }})
	k.Add(&typed.Method{Name: typed.DiscardMethod, Role: typed.Write, Run: func(t *typed.Turn) *durablepb.Outcome { return t.Unpark(false) }})
	return k
}

// valuesQuery returns the method of typed.ShardKind with which starting nodes read stored values.
func (rt *Runtime) valuesQuery() *typed.Method {
	return &typed.Method{Name: valuescan.Query, Role: typed.Query, ReadsShard: true, Run: func(t *typed.Turn) *durablepb.Outcome {
		var want durablepb.ValueRange
		if err := proto.Unmarshal(t.In.Request, &want); err != nil {
			return typed.Failed(err)
		}
		run := rt.shards[rt.ShardOf(slots.Of(t.ID))].Load().current.Load()
		if run == nil {
			return refusal(ErrNoPrimary)
		}
		page, err := valuescan.Shard{State: run.state, Store: run.store}.Read(t.Context, &want)
		if err != nil {
			return refusal(err)
		}
		return typed.OK(shardstate.Marshal(page))
	}}
}

// pagedQuery returns a query that answers a List with a Page.
func pagedQuery(name string, read func(*typed.Turn, *durablepb.List) (*durablepb.Page, error)) *typed.Method {
	return &typed.Method{Name: name, Role: typed.Query, ReadsShard: true, Run: func(t *typed.Turn) *durablepb.Outcome {
		var request durablepb.List
		if err := proto.Unmarshal(t.In.Request, &request); err != nil {
			return typed.Failed(err)
		}
		page, err := read(t, &request)
		if err != nil {
			return refusal(err)
		}
		return typed.OK(shardstate.Marshal(page))
	}}
}

func listStates(t *typed.Turn, r *durablepb.List) (*durablepb.Page, error) {
	// A malformed name would fail the reads that share its round trip.
	if err := cmp.Or(typed.CheckText("kind", r.Kind), typed.CheckText("entity id", cmp.Or(r.After, "-"))); err != nil {
		return nil, err
	}
	states, err := t.Shard.FeedReader().States(t.Context, r.Kind, r.After)
	page := &durablepb.Page{More: states.More}
	for _, e := range states.Entries {
		page.Entities = append(page.Entities, &durablepb.Entity{Id: e.Id, State: e.Data})
	}
	return page, err
}

func listParked(t *typed.Turn, r *durablepb.List) (*durablepb.Page, error) {
	l := listing{all: t.Shard.Parked()}
	return l.page(r.After), nil
}

func (rt *Runtime) listNames(t *typed.Turn, r *durablepb.List) (*durablepb.Page, error) {
	run := rt.shards[rt.ShardOf(slots.Of(t.ID))].Load().current.Load()
	if run == nil {
		return nil, ErrNoPrimary
	}
	stored, err := run.store.Names(t.Context)
	l := listing{all: nameEntries(append(stored, run.state.Names()...))}
	return l.page(r.After), err
}

func nameEntries(stored []shardstate.Name) (all []shardstate.Entry) {
	names := map[string]bool{}
	for _, n := range stored {
		if !IsBookkeeping(n.Kind) {
			names[typecheck.FormatName(n)] = true
		}
	}
	for _, name := range slices.Sorted(maps.Keys(names)) {
		all = append(all, shardstate.Entry{ID: name})
	}
	return all
}

// IsBookkeeping reports whether a kind holds only the runtime's own records.
func IsBookkeeping(kind string) bool {
	return kind == typed.ShardKind || kind == typecheck.CatalogKind
}

// declares reports whether the program has the name for which typecheck.FormatName returns this text.
func (h *typedHost) declares(text string) bool {
	kind, rest, _ := strings.Cut(text, " ")
	k := h.Kinds[shardstate.TypedPrefix+kind]
	switch class, name, _ := strings.Cut(rest, " "); {
	case typed.IsIndexData(shardstate.Name{Kind: kind, Map: name}):
		return true
	case k == nil:
		return false
	case class == "method":
		return k.Methods[name] != nil
	case class == "map":
		return k.Maps[name] != nil
	case class == "event":
		return slices.Contains(k.Events, name)
	default:
		return slices.ContainsFunc(k.Versions, func(v int) bool { return name == strconv.Itoa(v) })
	}
}
