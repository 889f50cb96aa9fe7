package admin

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"net/http"
	"slices"
	"strconv"
	"unicode/utf8"

	"github.com/pando-go/pando/clusterd/internal/entities/caller"
	"github.com/pando-go/pando/clusterd/internal/entities/durablepb"
	"github.com/pando-go/pando/clusterd/internal/entities/shardstate"
	"github.com/pando-go/pando/clusterd/internal/entities/typed"
	"github.com/pando-go/pando/clusterd/internal/operations/inspect"
)

// maxStateBody bounds the form of /replace-state, in which a byte of the state can take three. It also fits
// the IDs of /purge.
const maxStateBody = 3*inspect.MaxEditableBytes + maxBody

func (h *Handler) routeRepairs() {
	h.routeQuery("/state", "kind=NAME, id=ID: a typed entity's whole state, with its version and revision; requires the token", h.editableState, "kind", "id")
	h.routeCommand("/replace-state", "kind=NAME, id=ID, version=N, revision=TEXT, state=JSON: replaces a state if it still has this revision", h.replaceState, "kind", "id", "version", "revision", "state")
	h.routeCommand("/cancel", "kind=NAME, id=ID, name=NAME: removes a timer or cancels a task", h.cancelWork, "kind", "id", "name")
	h.routeCommand("/delete", "kind=NAME, id=ID: deletes a typed entity's state, maps and timers; with PurgeOnDelete, purges it", h.deleteEntity, "kind", "id")
	h.routeCommand("/delete-item", "kind=NAME, id=ID, map=NAME, key=KEY: deletes one item of a typed entity's map", h.deleteItem, "kind", "id", "map", "key")
	h.routeCommand("/clear-map", "kind=NAME, id=ID, map=NAME: deletes all items of a typed entity's map", h.clearMap, "kind", "id", "map")
}

func (h *Handler) editableState(r *http.Request) (any, error) {
	key, err := h.typedEntity(r)
	if err := cmp.Or(h.requireToken(r), err); err != nil {
		return nil, err
	}
	ctx, cancel := context.WithTimeout(r.Context(), inspectTimeout)
	defer cancel()
	state, failure := caller.Of(h.node.System()).EditableState(ctx, key)
	return state, h.repairError(r.Context(), key, failure)
}

func (h *Handler) replaceState(r *http.Request) (string, effect, error) {
	version, err := strconv.Atoi(r.FormValue("version"))
	if err != nil || !r.Form.Has("revision") || !r.Form.Has("state") {
		return "", nil, refuse(http.StatusBadRequest, "want state=JSON, with version=N and revision=TEXT as returned by GET /state")
	}
	return h.repair(r, typed.Repair{Revision: r.FormValue("revision"), Version: version, State: []byte(r.FormValue("state"))})
}

func (h *Handler) cancelWork(r *http.Request) (string, effect, error) {
	if err := typed.CheckText("name", r.FormValue("name")); err != nil {
		return "", nil, refuse(http.StatusBadRequest, "%s", err)
	}
	return h.repair(r, typed.Repair{Cancel: r.FormValue("name")})
}

func (h *Handler) deleteEntity(r *http.Request) (string, effect, error) {
	return h.repair(r, typed.Repair{Delete: true})
}

func (h *Handler) deleteItem(r *http.Request) (string, effect, error) {
	key := r.FormValue("key")
	if !r.Form.Has("key") || !utf8.ValidString(key) {
		return "", nil, refuse(http.StatusBadRequest, "want key=KEY, in UTF-8")
	}
	return h.repairMap(r, &key)
}

func (h *Handler) clearMap(r *http.Request) (string, effect, error) { return h.repairMap(r, nil) }

func (h *Handler) repairMap(r *http.Request, key *string) (string, effect, error) {
	if err := typed.CheckName(r.FormValue("map")); err != nil {
		return "", nil, refuse(http.StatusBadRequest, "map %s", err)
	}
	return h.repair(r, typed.Repair{Map: r.FormValue("map"), Key: key})
}

// repair has the entity check a repair and describe it. The effect repeats the check in its turn.
func (h *Handler) repair(r *http.Request, repair typed.Repair) (string, effect, error) {
	key, err := h.typedEntity(r)
	if err != nil {
		return "", nil, err
	}
	ctx, cancel := context.WithTimeout(r.Context(), inspectTimeout)
	defer cancel()
	operator := caller.Of(h.node.System())
	preview := operator.PreviewRepair(ctx, key, repair)
	apply := func(ctx context.Context) error { return h.repairError(ctx, key, operator.Repair(ctx, key, repair)) }
	return fmt.Sprintf("%s: %s", entityName(key), preview.Result), apply, h.repairError(r.Context(), key, preview)
}

// typedEntity returns the entity that a request names. The program need not host its kind any more.
func (h *Handler) typedEntity(r *http.Request) (shardstate.Key, error) {
	id := r.FormValue("id")
	if err := typed.CheckText("id", id); err != nil {
		return shardstate.Key{}, refuse(http.StatusBadRequest, "want the kind and id of a typed entity: %s", err)
	}
	kind, err := h.typedKind(r)
	return shardstate.Key{Kind: kind, ID: id}, err
}

// typedKind returns the stored name of the kind that a request names.
func (h *Handler) typedKind(r *http.Request) (string, error) {
	name := typed.DeclaredName(r.FormValue("kind"))
	kind := shardstate.TypedPrefix + name
	switch err := typed.CheckName(name); {
	case err != nil:
		return "", refuse(http.StatusBadRequest, "want the kind of a typed entity: %s", err)
	case kind == typed.ShardKind:
		return "", errInternalKind(kind)
	case !typedStats(h.node).Hosted:
		return "", refuse(http.StatusNotFound, "no reachable member hosts a typed kind %q; %s", name, describeInMemoryKinds(h.node))
	}
	return kind, nil
}

func errInternalKind(kind string) error {
	return refuse(http.StatusBadRequest, "the kind %s is internal", typed.DeclaredName(kind))
}

func entityName(key shardstate.Key) string { return typed.DeclaredName(key.Kind) + "/" + key.ID }

// repairError explains the outcome of a call to an entity, which may be nil.
func (h *Handler) repairError(ctx context.Context, key shardstate.Key, outcome *durablepb.Outcome) error {
	if outcome == nil || outcome.Status == durablepb.Outcome_OK {
		return nil
	}
	if outcome.Code == typed.NoEntityCode {
		if err := h.checkTypedKind(ctx, key.Kind); err != nil {
			return err
		}
	}
	return fmt.Errorf("%s: %w", entityName(key), outcomeError(outcome))
}

// checkTypedKind returns an error unless a member hosts a typed kind.
func (h *Handler) checkTypedKind(ctx context.Context, kind string) error {
	switch name, hosted := typed.DeclaredName(kind), h.clusterKinds(ctx); {
	case slices.Contains(hosted, kind):
		return nil
	case slices.Contains(hosted, name):
		return refuse(http.StatusBadRequest, "%s is not a kind of package entity: only typed entities have stored data to list or repair", name)
	default:
		return unknownKind(name, hosted)
	}
}

// outcomeError converts the failure of a built-in method to an error with an HTTP status.
func outcomeError(failure *durablepb.Outcome) error {
	switch {
	case failure.Status == durablepb.Outcome_UNKNOWN:
		return fmt.Errorf("%s: %w", failure.Text, context.DeadlineExceeded)
	case failure.Code == typed.NoEntityCode:
		return refuse(http.StatusNotFound, "%s", failure.Text)
	case failure.Code == typed.BadCallCode:
		return refuse(http.StatusBadRequest, "%s", failure.Text)
	case failure.Status == durablepb.Outcome_REFUSED:
		return refuse(http.StatusServiceUnavailable, "%s; check pandoctl status", failure.Text)
	}
	return errors.New(failure.Text)
}
