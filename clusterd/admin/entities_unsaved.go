package admin

import (
	"fmt"
	"time"

	"github.com/pando-go/pando/clusterd"
	"github.com/pando-go/pando/clusterd/internal/operations/health"
	"github.com/pando-go/pando/clusterd/internal/sharding/router"
)

// saveGrace is how much longer than its interval a state may stay unsaved without a problem. It covers the
// failover of a shard.
const saveGrace = 15 * time.Second

// unsavedFindings omit IDs and errors, because findings need no token.
func unsavedFindings(n *clusterd.Node) (all []health.Finding) {
	for _, u := range router.Unsaved(n.System()) {
		if u.Age <= u.Interval+saveGrace {
			continue
		}
		text := fmt.Sprintf("an entity of the kind %s has a change that has been unsaved for %v", u.Kind, u.Age.Round(time.Second))
		if u.Failing > 0 {
			text += fmt.Sprintf("; entities whose last save failed: %d", u.Failing)
		}
		all = append(all, health.Finding{
			Condition: health.StateUnsaved, Text: text,
			Remedy: "find the entity and its error in the node's log, and fix the store or the state; a crash would lose these changes",
		})
	}
	return all
}
