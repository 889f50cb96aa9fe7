package entities

import (
	"cmp"
	"context"
	"maps"
	"slices"
	"strconv"
	"strings"
	"sync"
	"time"

	"google.golang.org/protobuf/proto"

	"github.com/pando-go/pando/clusterd/internal/entities/durablepb"
	"github.com/pando-go/pando/clusterd/internal/entities/fieldguard"
	"github.com/pando-go/pando/clusterd/internal/entities/shardstate"
	"github.com/pando-go/pando/clusterd/internal/entities/typed"
	"github.com/pando-go/pando/clusterd/slots"
)

// newShardKind returns the handlers of typed.ShardKind.
func newShardKind(rt *Runtime) *typed.Kind {
	k := typed.NewKind(typed.ShardKind)
	k.Versions = []int{notesVersion}
	k.Add(pagedQuery(typed.ListQuery, listStates))
	k.Add(pagedQuery(typed.ParkedQuery, listParked))
	k.Add(pagedQuery(typed.NamesQuery, rt.listNames))
	k.Add(&typed.Method{Name: typed.RetryMethod, Role: typed.Write, Run: func(t *typed.Turn) *durablepb.Outcome { return t.Unpark(true) }})
	k.Add(&typed.Method{Name: typed.DiscardMethod, Role: typed.Write, Run: func(t *typed.Turn) *durablepb.Outcome { return t.Unpark(false) }})
	return k
}

// pagedQuery returns a query that answers a List with a Page.
func pagedQuery(name string, read func(*typed.Turn, *durablepb.List) (*durablepb.Page, error)) *typed.Method {
	return &typed.Method{Name: name, Role: typed.Query, Run: func(t *typed.Turn) *durablepb.Outcome {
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
			names[formatName(n)] = true
		}
	}
	for _, name := range slices.Sorted(maps.Keys(names)) {
		all = append(all, shardstate.Entry{ID: name})
	}
	return all
}

// IsBookkeeping reports whether a kind holds only the runtime's own records.
func IsBookkeeping(kind string) bool {
	return kind == typed.ShardKind || kind == fieldguard.CatalogKind
}

// formatName returns the text of a name. Nodes compare these texts, so they must not change.
func formatName(n shardstate.Name) string {
	switch {
	case n.Method != "":
		return typed.DeclaredName(n.Kind) + " method " + n.Method
	case n.Event != "":
		return typed.DeclaredName(n.Kind) + " event " + n.Event
	case n.Map != "":
		return typed.DeclaredName(n.Kind) + " map " + n.Map
	}
	return typed.DeclaredName(n.Kind) + " version " + strconv.Itoa(n.Version)
}

// declares reports whether the program has the name for which formatName returns this text.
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

// Waiting explains why this node is not ready for its typed kinds, or returns "".
func (rt *Runtime) Waiting() string {
	if why := rt.host.notReady.Load(); why != nil {
		return *why
	}
	return ""
}

const (
	namesTimeout     = 10 * time.Second // for all shards to list their names
	namesConcurrency = 64
	namesRecheck     = 10 * time.Second
)

// checkStoredNames keeps a starting node from being ready while any shard stores a name that the
// program lacks, or a field that it may have renamed. It asks the primaries, because a joining node has
// no data of its own.
func (rt *Runtime) checkStoredNames() {
	defer rt.host.notReady.Store(nil)
	passed := false // names that appear after that belong to a newer program, which must not get every shard
	for stored := map[string]bool{}; rt.ctx.Err() == nil; {
		found, complete := rt.storedNames()
		if complete { // otherwise the unavailable shards are checked when they return
			clear(stored)
		}
		maps.Copy(stored, found)
		missing := slices.DeleteFunc(slices.Sorted(maps.Keys(stored)), func(name string) bool { return passed || rt.host.declares(name) })
		passed = passed || complete && len(missing) == 0
		renamed, recorded := rt.host.fields.Record(rt.ctx, fieldguard.Stored{
			Has: func(n shardstate.Name) bool { return stored[formatName(n)] }, Complete: complete,
		})
		why := rt.reportStoredTypes(missing, renamed)
		if report := rt.cfg.TypesChecked; report != nil {
			report(why != "")
		}
		rt.host.notReady.Store(&why)
		if why == "" && complete {
			if recorded {
				return
			} else if rt.host.fields.AwaitProtocol(rt.ctx) {
				continue
			}
		}
		select {
		case <-time.After(namesRecheck):
		case <-rt.ctx.Done():
		}
	}
}

// reportStoredTypes logs the findings of a check, and returns why they keep the node from being ready, or "".
func (rt *Runtime) reportStoredTypes(missing, renamed []string) string {
	reasons := slices.Clone(renamed)
	if len(renamed) > 0 {
		rt.log.Error("stored entity type has lost and gained fields", "error", strings.Join(renamed, "; "))
	}
	if names := strings.Join(missing, ", "); names != "" {
		rt.log.Error("stored entity types are missing from this program", "types", names)
		reasons = append(reasons, "this program lacks stored entity types: "+names+"; declare them, or set entity.Config.IgnoreMissingTypes")
		if _, isDatabase := rt.backend.(Database); isDatabase {
			reasons = append(reasons, "if they belong to another program, give each program its own schema with Backend.Schema")
		}
	}
	if rt.host.IgnoreMissingTypes {
		return ""
	}
	return strings.Join(reasons, "; ")
}

// storedNames skips the shards that are unavailable: they may be waiting for this node to be ready.
func (rt *Runtime) storedNames() (stored map[string]bool, complete bool) {
	ctx, cancel := context.WithTimeout(rt.ctx, namesTimeout)
	defer cancel()
	var mu sync.Mutex
	var workers sync.WaitGroup
	stored, answered := map[string]bool{}, 0
	for first := range min(namesConcurrency, rt.cfg.Shards) {
		workers.Go(func() {
			for shard := first; shard < rt.cfg.Shards; shard += namesConcurrency {
				names, ok := rt.namesOf(ctx, shard)
				mu.Lock()
				maps.Copy(stored, names)
				if ok {
					answered++
				}
				mu.Unlock()
			}
		})
	}
	workers.Wait()
	return stored, answered == rt.cfg.Shards
}

func (rt *Runtime) namesOf(ctx context.Context, shard int) (names map[string]bool, ok bool) {
	names = map[string]bool{}
	for request := new(durablepb.List); ; {
		page, failure := rt.caller.Page(ctx, typed.NamesQuery, typed.ShardEntity(shard, rt.cfg.Shards), request)
		for _, e := range page.GetEntities() {
			names[e.Id], request.After = true, e.Id
		}
		if !page.GetMore() {
			return names, failure == nil
		}
	}
}
