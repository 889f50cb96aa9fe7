package admin

import (
	"cmp"
	"net/http"
	"slices"

	"github.com/pando-go/pando/clusterd"
	"github.com/pando-go/pando/clusterd/internal/operations/inspect"
	"github.com/pando-go/pando/clusterd/internal/sharding/router"
)

// listRunning answers GET /list with running=true. It asks only the hosts of the kind, so that no other
// member can make the list incomplete.
func (h *Handler) listRunning(r *http.Request) (any, error) {
	kind, prefix, after := r.FormValue("kind"), r.FormValue("prefix"), r.FormValue("after")
	limit, limitErr := pageLimit(r)
	if err := cmp.Or(h.requireToken(r), limitErr, checkRunningArguments(r)); err != nil {
		return nil, err
	}
	members := h.node.View().Members
	if len(members) == 0 {
		return nil, clusterd.ErrNotMember
	}
	hosts := slices.DeleteFunc(slices.Clone(members), func(m clusterd.Member) bool { return !slices.Contains(m.Info.Kinds, kind) })
	if len(hosts) == 0 && r.FormValue("scope") != "node" {
		return nil, refuse(http.StatusNotFound, "no member hosts an in-memory kind %.130q; %s", kind, describeInMemoryKinds(h.node))
	}
	pages, missing, err := gatherFrom(h, r, hosts, inspectTimeout, func() (page inspect.Running) {
		if local := router.Of(h.node.System()); local != nil {
			page = local.List(kind, prefix, after, limit)
		}
		return page
	})
	page := inspect.MergeRunning(pages, limit)
	page.Missing = missing
	return page, err
}

func describeInMemoryKinds(n *clusterd.Node) string {
	return "the in-memory kinds are: " + cmp.Or(abbreviate(allKinds(n)), "none")
}

// checkRunningArguments refuses text that no ID can contain. Invalid UTF-8 would not even reach the other
// members unchanged.
func checkRunningArguments(r *http.Request) error {
	if r.Form.Has("states") || r.Form.Has("records") {
		return refuse(http.StatusBadRequest, "states=true and records=true are only for typed kinds")
	}
	for _, name := range []string{"prefix", "after"} {
		if text := r.FormValue(name); text != "" && !router.ValidID(text) {
			return refuse(http.StatusBadRequest, "%s %.40q: want 1 to 512 bytes of UTF-8", name, text)
		}
	}
	return nil
}
