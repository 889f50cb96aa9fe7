package placement

import (
	"slices"
	"time"

	"github.com/pando-go/pando/clusterd/slots"
)

// A host that is loading can hold slots, but their entities would wait until it has finished. It says so in its
// claims, and plans leave it out if they can. The coordinator keeps asking it, and plans again once it has loaded.

// SetLoading tells the machine whether this node is loading. Once a view is active, that can only end.
func (m *Machine) SetLoading(now time.Time, loading bool) {
	ended := m.loading && !loading
	m.loading = loading
	switch coordinator, ok := m.view.Coordinator(); {
	case !ended || !ok || len(m.kinds) == 0:
	case coordinator != m.cfg.Self:
		m.send(coordinator, m.ownClaims())
	case m.coordinator != nil:
		m.coordinator.handleClaims(now, m, m.coordinator.peer(coordinator), m.ownClaims())
		m.afterInput(now)
	}
}

// viewForPlan returns the active view without the loading hosts that have no slots in current. It returns the
// whole view if only those could own the kind.
func (m *Machine) viewForPlan(kind string, current [][]slots.Node) *View {
	v := m.view
	v.Members = slices.DeleteFunc(slices.Clone(v.Members), func(o Member) bool {
		p := m.coordinator.peer(o.Node)
		isOwn := func(at []slots.Node) bool { return slices.Contains(at, slots.Node(o.Address)) }
		return p != nil && p.loading && !slices.ContainsFunc(current, isOwn)
	})
	if !v.Hosted(kind) {
		return &m.view
	}
	return &v
}
