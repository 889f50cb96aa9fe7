package admin

import (
	"context"
	"maps"
	"net/http"
	"slices"
	"strings"
	"time"

	"github.com/pando-go/pando/clusterd/internal/entities"
	"github.com/pando-go/pando/clusterd/internal/entities/shardstate"
	"github.com/pando-go/pando/clusterd/internal/entities/typed"
	"github.com/pando-go/pando/clusterd/internal/operations/inspect"
	"github.com/pando-go/pando/clusterd/internal/operations/inspect/adminapi"
	"github.com/pando-go/pando/clusterd/internal/sharding/meter"
	"github.com/pando-go/pando/clusterd/internal/sharding/router"
	"github.com/pando-go/pando/clusterd/slots"
)

// inspectTimeout bounds the time that one node spends on a lookup or a listing. A node that waits for
// another allows twice as much.
const inspectTimeout = 8 * time.Second

func (h *Handler) routeInspection() {
	h.routeQuery("/entities", "calls by method; with the token, also the busiest, slowest and stuck entities, the deepest queues, and failing and overdue work", h.activity, "scope")
	h.routeQuery("/stacks", "stuck and abandoned handlers with their stacks, and overdue work; requires the token", h.stacks, "scope")
	h.routeQuery("/entity", "kind=NAME, id=ID: one entity's node, and with the token its queue; contents=true adds its data and requires the token", h.lookup, "kind", "id", "contents", "scope")
	h.routeQuery("/parked", "the oldest parked sends; kind=NAME or id=ID selects some; requires the token", h.parked, "kind", "id", "scope")
	h.routeCommand("/retry", "id=ID: sends a parked send again", h.unpark(typed.RetryMethod, "is sent again"), "id")
	h.routeCommand("/discard", "id=ID: deletes a parked send", h.unpark(typed.DiscardMethod, "is deleted, and will never be handled"), "id")
	h.routeQuery("/types", "the state versions, methods and message types that stored entities use", h.storedTypes, "scope")
	h.routeQuery("/history", "recent events, and each member's CPU, memory and calls in the last ten minutes", h.history, "scope")
	h.routeLocal("GET /debug/pprof/{name...}", "a runtime profile, such as profile (CPU), heap or goroutine; requires the token", limit(h.streams, h.profile))
}

// requireToken guards a query that reveals users' data.
func (h *Handler) requireToken(r *http.Request) error {
	const what = "IDs, states, stacks, profiles and the names of topics and tables"
	_, err := h.authorize(r, slices.Collect(maps.Keys(r.Form))...) // the route checks the arguments
	switch statusOf(err) {
	case http.StatusForbidden:
		return refuse(http.StatusForbidden, "%s does not show %s: its program does not set admin.Config.Token", h.node.Self().Address, what)
	case http.StatusUnauthorized:
		return refuse(http.StatusUnauthorized, "%s require this node's token: Authorization: Bearer TOKEN", what)
	}
	return err
}

// hasToken reports whether a query that needs no token may include users' data.
func (h *Handler) hasToken(r *http.Request) bool {
	return bearerToken(r) != "" && h.requireToken(r) == nil
}

// entityHost returns a member that can answer a request about entities if this node cannot, and
// otherwise "".
func (h *Handler) entityHost(r *http.Request) string {
	var suits func(adminapi.Kind) bool
	switch name := r.FormValue("kind"); r.URL.Path {
	case "/entity":
		if _, hosted := h.hostedKind(name); !hosted {
			suits = func(k adminapi.Kind) bool { return k.Kind == name || k.Kind == shardstate.TypedPrefix+name }
		}
	case "/list", "/dump", "/purge", "/state", "/replace-state", "/cancel", "/delete", "/delete-item", "/clear-map", "/retry", "/discard",
		"/index", "/reindex", "/projections", "/drop-projection", "/resume-projection", "/skip-event", "/rebuild-projection", "/start-rebuild":
		if !typedStats(h.node).Hosted && r.FormValue("running") != "true" {
			suits = func(k adminapi.Kind) bool { return shardstate.IsTyped(k.Kind) }
		}
	}
	if suits == nil || r.Form.Has("at") {
		return ""
	}
	for _, report := range h.reports(r.Context()) {
		if slices.ContainsFunc(report.Kinds, suits) {
			return report.Address
		}
	}
	return ""
}

// hostedKind returns the stored name of a kind of this node. A typed kind needs its prefix only if another
// kind has the same name.
func (h *Handler) hostedKind(name string) (stored string, ok bool) {
	for _, stored := range []string{name, shardstate.TypedPrefix + name} {
		if slices.ContainsFunc(meteredKinds(h.node), func(k *meter.Kind) bool { return k.Name == stored }) {
			return stored, true
		}
	}
	return "", false
}

func (h *Handler) activity(r *http.Request) (any, error) {
	all, err := h.gatherActivity(r, h.reportTimeout(), func() (a inspect.Activity) {
		if local := router.Of(h.node.System()); local != nil {
			a = local.Meter.Activity()
		}
		a.Backlog, a.Overdue = backlogOf(h.node), overdueOf(h.node)
		if rt := entities.Of(h.node.System()); rt != nil {
			a.Failing = rt.Failing()
		}
		return a
	})
	if !h.hasToken(r) {
		all = all.WithoutIDs()
	}
	return all, err
}

func (h *Handler) stacks(r *http.Request) (any, error) {
	if err := h.requireToken(r); err != nil {
		return nil, err
	}
	a, err := h.gatherActivity(r, inspectTimeout, func() inspect.Activity {
		b := backlogOf(h.node)
		all, stuck := slices.Concat(b.Stuck, b.Abandoned), len(b.Stuck)
		meter.AddStacks(all)
		b.Stuck, b.Abandoned = all[:stuck], all[stuck:]
		return inspect.Activity{Backlog: b, Overdue: overdueOf(h.node)}
	})
	return inspect.Stacks{Stuck: a.Stuck, StuckCount: a.StuckCount, Abandoned: a.Abandoned, Overdue: a.Overdue, Missing: a.Missing}, err
}

func (h *Handler) gatherActivity(r *http.Request, timeout time.Duration, local func() inspect.Activity) (inspect.Activity, error) {
	parts, missing, err := gather(h, r, timeout, local)
	all := inspect.Activity{Missing: missing}
	for _, part := range parts {
		all.Merge(part)
		all.Overdue.Merge(part.Overdue)
	}
	return all, err
}

func (h *Handler) lookup(r *http.Request) (any, error) {
	name, id, contents := r.FormValue("kind"), r.FormValue("id"), r.FormValue("contents")
	nodeOnly, err := isNodeScope(r)
	switch {
	case err != nil:
	case name == "" || !router.ValidID(id):
		err = refuse(http.StatusBadRequest, "want kind=NAME and id=ID; an id has 1 to 512 bytes of UTF-8")
	case contents == "true":
		err = h.requireToken(r)
	case contents != "" && contents != "false":
		err = refuse(http.StatusBadRequest, "contents=%.40q: want true or false", contents)
	}
	if err != nil {
		return nil, err
	}
	kind, hosted := h.hostedKind(name)
	if !hosted {
		return nil, unknownKind(name, h.clusterKinds(r.Context()))
	}
	var e inspect.Entity
	switch home, _ := router.Of(h.node.System()).Home(kind, slots.Of(id)); {
	case home.Address == h.node.Self().Address:
		e = h.lookupHere(r.Context(), shardstate.Key{Kind: kind, ID: id}, contents == "true")
	case home.Address == "" || nodeOnly:
		return nil, refuse(http.StatusServiceUnavailable, "the entity is moving, or no node serves it: try again, or run pandoctl status")
	default:
		r.Form.Set("kind", kind)
		if err := h.queryNode(r.Context(), home.Address, r, &e); err != nil {
			return nil, refuse(statusOf(err), "the entity is on %s: %s", home.Address, err)
		}
	}
	if !h.hasToken(r) { // they would show that the entity exists, and name another that blocks its shard
		e.Queued, e.Running = 0, nil
	}
	return e, nil
}

func (h *Handler) lookupHere(ctx context.Context, key shardstate.Key, withContents bool) (e inspect.Entity) {
	ctx, cancel := context.WithTimeout(ctx, inspectTimeout)
	defer cancel()
	stored := false
	if rt := entities.Of(h.node.System()); rt != nil {
		e, stored = rt.Lookup(ctx, key, withContents)
	}
	if !stored {
		e = router.Of(h.node.System()).Lookup(ctx, key.Kind, key.ID, withContents)
	}
	if withContents && len(e.Running) > 0 && e.Running[0].Seconds >= 1 { // a brief call is not worth a dump
		meter.AddStacks(e.Running)
	}
	return e
}

// clusterKinds returns the sorted, stored names of the kinds that the members host.
func (h *Handler) clusterKinds(ctx context.Context) []string {
	names := map[string]bool{}
	for _, report := range h.reports(ctx) {
		for _, k := range report.Kinds {
			names[k.Kind] = true
		}
	}
	return slices.Sorted(maps.Keys(names))
}

func unknownKind(name string, hosted []string) error {
	return refuse(http.StatusNotFound, "unknown kind %.130q: the members host [%s]", name, strings.Join(hosted, " "))
}
