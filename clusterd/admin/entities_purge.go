package admin

import (
	"cmp"
	"context"
	"encoding/json"
	"fmt"
	"net/http"

	"golang.org/x/sync/errgroup"

	"github.com/pando-go/pando/clusterd/internal/entities/caller"
	"github.com/pando-go/pando/clusterd/internal/entities/durablepb"
	"github.com/pando-go/pando/clusterd/internal/entities/shardstate"
	"github.com/pando-go/pando/clusterd/internal/entities/typed"
	"github.com/pando-go/pando/clusterd/internal/operations/inspect"
)

func (h *Handler) purge(r *http.Request) (string, effect, error) {
	kind, kindErr := h.typedKind(r)
	ids, idsErr := parseIDs(r)
	if err := cmp.Or(kindErr, idsErr); err != nil {
		return "", nil, err
	}
	if err := typed.CheckPurgeable(kind); err != nil {
		return "", nil, refuse(http.StatusBadRequest, "%s", err)
	}
	apply := func(ctx context.Context) error { return h.purgeAll(ctx, kind, ids) }
	if len(ids) > 1 {
		return fmt.Sprintf("%d entities of the kind %s, from %q to %q, are purged", len(ids), typed.DeclaredName(kind), ids[0], ids[len(ids)-1]), apply, nil
	}
	text, err := h.describePurge(r.Context(), shardstate.Key{Kind: kind, ID: ids[0]})
	return text, apply, err
}

// describePurge tells the operator if an entity seems not to exist, because its name may be mistyped.
func (h *Handler) describePurge(ctx context.Context, key shardstate.Key) (string, error) {
	ctx, cancel := context.WithTimeout(ctx, inspectTimeout)
	defer cancel()
	page, failure := caller.Of(h.node.System()).Dump(ctx, key, &durablepb.DumpRequest{Limit: 1})
	if len(page.GetRecords()) == 0 {
		return entityName(key) + ": no such entity is stored; any stored replies are purged", h.repairError(ctx, key, failure)
	}
	return entityName(key) + ": the state, items, timers, tasks, history, parked sends and stored replies are purged", nil
}

func (h *Handler) purgeAll(ctx context.Context, kind string, ids []string) error {
	const concurrency = 64 // concurrent purges share their commits
	calls, ctx := errgroup.WithContext(ctx)
	calls.SetLimit(concurrency)
	for _, id := range ids {
		key := shardstate.Key{Kind: kind, ID: id}
		calls.Go(func() error { return h.repairError(ctx, key, caller.Of(h.node.System()).Purge(ctx, key)) })
	}
	return calls.Wait()
}

// parseIDs returns the argument "id" or "ids".
func parseIDs(r *http.Request) (ids []string, err error) {
	if r.Form.Has("ids") {
		err = json.Unmarshal([]byte(r.FormValue("ids")), &ids)
	} else {
		ids = r.Form["id"]
	}
	if err != nil || len(ids) == 0 || len(ids) > inspect.MaxPurgeIDs || r.Form.Has("id") && r.Form.Has("ids") {
		return nil, refuse(http.StatusBadRequest, "want either id=ID, or ids=JSON with an array of 1 to %d strings", inspect.MaxPurgeIDs)
	}
	for _, id := range ids {
		if err := typed.CheckText("id", id); err != nil {
			return nil, refuse(http.StatusBadRequest, "%s", err)
		}
	}
	return ids, nil
}
