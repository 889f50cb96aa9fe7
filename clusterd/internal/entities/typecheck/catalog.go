package typecheck

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/pando-go/pando/clusterd/internal/entities/caller"
	"github.com/pando-go/pando/clusterd/internal/entities/durablepb"
	"github.com/pando-go/pando/clusterd/internal/entities/shardstate"
	"github.com/pando-go/pando/clusterd/internal/entities/typecheck/shape"
	"github.com/pando-go/pando/clusterd/internal/entities/typed"
)

// CatalogKind is a built-in kind whose ids are the names of other kinds, and whose state is their
// [shape.Catalog].
const CatalogKind = shardstate.TypedPrefix + "pando.fields"

const (
	recordMethod = "record" // takes a recordRequest, and returns a problem or null for each subject
	readQuery    = "read"   // returns the stored state

	catalogVersion = 1
	catalogTimeout = 3 * time.Second
)

type recordRequest struct {
	Subjects []usage
	Partial  bool
}

type usage struct {
	*shape.Subject
	InUse bool // see shape.History.Add
	// Accepted has the subject's encoding recorded. That of a refused program is not, so it cannot stop the rollback.
	Accepted bool
	Verified bool // see shape.Catalog.AddEncoding
}

// NewCatalogKind returns the handlers of [CatalogKind].
func NewCatalogKind() *typed.Kind {
	k := typed.NewKind(CatalogKind)
	k.Versions = []int{catalogVersion}
	k.Add(&typed.Method{Name: recordMethod, Role: typed.Write, Run: handleRecord})
	k.Add(&typed.Method{Name: readQuery, Role: typed.Query, Run: func(t *typed.Turn) *durablepb.Outcome { return typed.OK(t.Record.State) }})
	return k
}

func handleRecord(t *typed.Turn) *durablepb.Outcome {
	var request recordRequest
	catalog, err := decodeCatalog(t.Record.State)
	if err = errors.Join(err, json.Unmarshal(t.In.Request, &request)); err != nil {
		return typed.Failed(err)
	}
	if slices.ContainsFunc(request.Subjects, func(u usage) bool { return u.Subject == nil || len(u.Names) == 0 }) {
		return typed.Failed(errors.New("malformed request"))
	}
	problems := request.addTo(catalog, len(t.Record.State) == 0)
	_, before := shardstate.SplitState(t.Record.State)
	if after := marshal(catalog); !bytes.Equal(before, after) {
		t.SetState(catalogVersion, after)
	}
	return typed.OK(marshal(problems))
}

// addTo changes a catalog, and returns a possible rename or nil for each subject.
func (r recordRequest) addTo(catalog shape.Catalog, isNew bool) (problems []*shape.Problem) {
	for _, u := range r.Subjects {
		// A subject that is added later has no values that predate the catalog.
		problems = append(problems, catalog.Add(u.Subject, u.InUse, r.Partial && isNew))
		if u.Accepted {
			catalog.AddEncoding(u.Subject, u.Verified)
		}
	}
	return problems
}

func decodeCatalog(state []byte) (shape.Catalog, error) {
	catalog := shape.Catalog{}
	if _, data := shardstate.SplitState(state); len(state) > 0 {
		if err := json.Unmarshal(data, &catalog); err != nil {
			return nil, fmt.Errorf("decode the recorded fields: %w", err)
		}
	}
	return catalog, nil
}

func marshal[T recordRequest | shape.Catalog | []*shape.Problem](v T) []byte {
	data, _ := json.Marshal(v) // it cannot fail for these types
	return data
}

// record adds the subjects of a kind to its catalog.
func (g *Guard) record(ctx context.Context, kind string, request recordRequest) (problems []*shape.Problem, err error) {
	outcome := g.call(ctx, caller.Request{ID: kind, Method: recordMethod, Data: marshal(request)})
	if outcome.Status != durablepb.Outcome_OK {
		return nil, errors.New(outcome.Text)
	}
	if json.Unmarshal(outcome.Result, &problems) != nil || len(problems) != len(request.Subjects) {
		return nil, errors.New("malformed reply")
	}
	return problems, nil
}

// read returns the catalog of a kind, which is empty if the cluster records none. If its shard is
// unavailable, an earlier copy will do.
func (g *Guard) read(ctx context.Context, kind string) (shape.Catalog, error) {
	outcome := g.call(ctx, caller.Request{ID: kind, Method: readQuery, Query: true, FromTurn: true})
	catalog, err := decodeCatalog(outcome.Result)
	if outcome.Status != durablepb.Outcome_OK {
		err = errors.New(outcome.Text)
	}
	g.mu.Lock()
	defer g.mu.Unlock()
	if err == nil {
		g.catalogs[kind] = catalog
	} else if g.catalogs[kind] == nil {
		return nil, err
	}
	return g.catalogs[kind], nil
}

func (g *Guard) call(ctx context.Context, r caller.Request) *durablepb.Outcome {
	ctx, cancel := context.WithTimeout(ctx, catalogTimeout)
	defer cancel()
	r.Kind = CatalogKind
	return caller.Of(g.sys).Call(ctx, r)
}
