package admin

import (
	"strings"

	"github.com/pando-go/pando/clusterd"
	"github.com/pando-go/pando/clusterd/internal/sharding/meter"
	"github.com/pando-go/pando/clusterd/internal/sharding/router"
)

func meteredKinds(n *clusterd.Node) []*meter.Kind {
	if r := router.Of(n.System()); r != nil {
		return r.Meter.Kinds()
	}
	return nil
}

// handlers reports the calls and queues of plain, durable and typed entities alike.
func (c collector) handlers(to metricSink) {
	for _, k := range meteredKinds(c.node) {
		counter(to, "entity_restarts", "Behaviors that were restarted after an error or a panic. Typed entities never restart.", k.Restarts.Load(), "kind", k.Name)
		for _, m := range k.Methods() {
			total := m.Total()
			if total.Calls+total.Failed == 0 && strings.HasPrefix(m.Name, "$") { // most kinds never use their built-in methods
				continue
			}
			counter(to, "entity_handler_calls", "Finished calls of a handler. Estimated above 1,000 per second.", total.Calls, "kind", k.Name, "method", m.Name)
			counter(to, "entity_handler_seconds", "Time spent in the finished calls of a handler.", total.Seconds, "kind", k.Name, "method", m.Name)
			counter(to, "entity_handler_failures", "Calls of a handler that panicked or failed.", total.Failed, "kind", k.Name, "method", m.Name)
			counter(to, "entity_handler_rejections", "Calls that a durable or typed handler declined with an error.", total.Rejected, "kind", k.Name, "method", m.Name)
		}
	}
	b, deepest := backlogOf(c.node), 0
	if len(b.Queues) > 0 {
		deepest = b.Queues[0].Messages
	}
	gauge(to, "entity_handlers_stuck", "Handlers that have been running for at least 10 seconds.", b.StuckCount)
	gauge(to, "entity_mailbox_messages", "Messages that wait for the entities of this node.", b.Queued)
	gauge(to, "entity_mailbox_max_messages", "Messages in the deepest queue of an entity or shard.", deepest)
	for _, u := range router.Unsaved(c.node.System()) {
		gauge(to, "entity_unsaved_seconds", "Age of the oldest change of a saved entity that a crash of this node would lose.", u.Age.Seconds(), "kind", u.Kind)
	}
}
