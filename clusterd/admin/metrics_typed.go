package admin

import (
	"slices"
	"strings"

	"github.com/pando-go/pando/clusterd"
	"github.com/pando-go/pando/clusterd/internal/entities"
	"github.com/pando-go/pando/clusterd/internal/entities/shardstate"
	"github.com/pando-go/pando/clusterd/sharding/durable"
)

// typedStats returns the statistics of a node's typed entities, which are zero if it hosts none.
func typedStats(n *clusterd.Node) entities.TypedStats {
	if rt := entities.Of(n.System()); rt != nil {
		return rt.TypedStats()
	}
	return entities.TypedStats{}
}

// storedKinds returns the names of a node's durable kinds, followed by the stored names of its typed kinds.
func storedKinds(n *clusterd.Node) []string {
	names, _ := durable.Kinds(n) // none without durable entities
	for _, m := range typedStats(n).Methods {
		names = append(names, shardstate.TypedPrefix+m.Kind)
	}
	return slices.Compact(names)
}

func (c collector) typedEntities(to metricSink) {
	s := typedStats(c.node)
	if !s.Hosted {
		return
	}
	for _, m := range s.Methods {
		handlerRuns(to, "entity_turn", "runs of a typed entity's handler", m, m.Turns)
		if m.IsTask {
			handlerRuns(to, "entity_task_attempt", "attempts of a task", m, m.Attempts)
		}
	}
	projectionMetrics(to, entities.Of(c.node.System()).FeedStats())
	counter(to, "entity_calls_expired", "Attempts of calls that were dropped because their deadline had passed.", s.Expired)
	counter(to, "entity_calls_refused", "Attempts of calls that were refused for any other reason.", s.Refused)
	gauge(to, "entity_handlers_running", "Handlers of typed entities that are running.", s.Handlers)
	gauge(to, "entity_queued_bytes", "Bytes of the calls and sends that wait or run.", s.QueuedBytes)
	gauge(to, "entity_cached_bytes", "Bytes of the typed entities in the cache.", s.CachedBytes)
	counter(to, "entity_loads", "Loads of typed entities that were not in the cache.", s.Loads)
	gauge(to, "entity_held_reads", "Reads of watchers and followers that wait for a change.", s.HeldReads)
	gauge(to, "entity_tasks", "Unfinished tasks in the shards whose primary is this node.", s.Tasks)
	gauge(to, "entity_sends_parked", "Parked sends in the shards whose primary is this node.", s.Parked)
	gauge(to, "entity_request_id_bytes", "Bytes of request ids in the shards whose primary is this node.", s.SessionBytes)
	gauge(to, "entity_idempotency_key_bytes", "Bytes of idempotency keys in the shards whose primary is this node.", s.KeyBytes)
}

func handlerRuns(to metricSink, name, what string, m entities.MethodStats, runs entities.RunStats) {
	if strings.HasPrefix(m.Method, "$") && runs.OK+runs.Failed == 0 { // most kinds never use their built-in methods
		return
	}
	for outcome, n := range map[string]uint64{"ok": runs.OK, "rejected": runs.Rejected, "failed": runs.Failed} {
		counter(to, name+"s", "Finished "+what+".", n, "kind", m.Kind, "method", m.Method, "outcome", outcome)
	}
	histogram(to, name+"_seconds", "Duration of the "+what+".", runs.Durations, "kind", m.Kind, "method", m.Method)
}
