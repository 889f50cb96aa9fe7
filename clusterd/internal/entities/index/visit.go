package index

import (
	"context"
	"fmt"
	"slices"
	"sync/atomic"
	"time"

	"golang.org/x/sync/errgroup"

	"github.com/pando-go/pando/clusterd/internal/entities/caller"
	"github.com/pando-go/pando/clusterd/internal/entities/durablepb"
	"github.com/pando-go/pando/clusterd/internal/entities/typed"
)

// backfillCalls is the number of entities that a shard visits concurrently. If as many are refused, the cause
// is probably not in the entities.
const backfillCalls = 32

// visit updates the entries of some entities in one index.
type visit struct {
	index, kind string
	ids         []string
	outcomes    []*durablepb.Outcome // the latest of each entity
}

var notVisited = typed.Refused("too many other entities were refused")

func newVisit(index, kind string, ids []string) *visit {
	return &visit{index, kind, ids, slices.Repeat([]*durablepb.Outcome{notVisited}, len(ids))}
}

func isUnsuccessful(o *durablepb.Outcome) bool { return o.Status != durablepb.Outcome_OK }

// isRefused reports whether another attempt may succeed without a change of the entity or the program.
func isRefused(o *durablepb.Outcome) bool {
	return isUnsuccessful(o) && o.Status != durablepb.Outcome_FAILED
}

// attempt calls the entities that have neither succeeded nor failed. It ends early if many are refused.
func (v *visit) attempt(ctx context.Context, via *caller.Caller, timeout time.Duration) {
	var calls errgroup.Group
	var refused atomic.Int32
	calls.SetLimit(backfillCalls)
	for i, id := range v.ids {
		calls.Go(func() error {
			if !isRefused(v.outcomes[i]) || refused.Load() >= backfillCalls {
				return nil
			}
			ctx, cancel := context.WithTimeout(ctx, timeout)
			defer cancel()
			v.outcomes[i] = via.Call(ctx, caller.Request{Kind: v.kind, ID: id, Method: typed.ReindexMethod, Data: []byte(v.index)})
			if isRefused(v.outcomes[i]) {
				refused.Add(1)
			}
			return nil
		})
	}
	_ = calls.Wait() // the errors are in the outcomes
}

// refusalsAreIsolated reports whether the refusals seem to concern single entities, rather than their shard.
func (v *visit) refusalsAreIsolated() bool {
	refused := 0
	for _, o := range v.outcomes {
		if o.Code == typed.DiskFullCode || o.Code == typed.MemoryFullCode {
			return false
		}
		if isRefused(o) {
			refused++
		}
	}
	return refused < backfillCalls
}

// firstError describes the first outcome that matches, or returns nil.
func (v *visit) firstError(matches func(*durablepb.Outcome) bool) error {
	if i := slices.IndexFunc(v.outcomes, matches); i >= 0 {
		return fmt.Errorf("entity %.80q: %s", v.ids[i], v.outcomes[i].Text)
	}
	return nil
}

// skipped returns the entities whose entries were not updated.
func (v *visit) skipped() (ids []string) {
	for i, o := range v.outcomes {
		if isUnsuccessful(o) {
			ids = append(ids, v.ids[i])
		}
	}
	return ids
}

// groups returns the groups of the updated entries.
func (v *visit) groups() (all []string) {
	for _, o := range v.outcomes {
		all = append(all, string(o.Result))
	}
	return all
}
