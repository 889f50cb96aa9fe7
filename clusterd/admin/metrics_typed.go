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
		methodMetrics(to, m)
	}
	projectionMetrics(to, entities.Of(c.node.System()).FeedStats())
	counter(to, "entity_calls_expired", "Attempts of calls that were dropped because their deadline had passed.", s.Expired)
	counter(to, "entity_calls_refused", "Attempts of calls that were refused, for example by a full queue or a move. Their callers retry.", s.Refused)
	gauge(to, "entity_handlers_running", "Handlers of typed entities that are running.", s.Handlers)
	gauge(to, "entity_queued_bytes", "Bytes of the calls and sends that wait or run.", s.QueuedBytes)
	gauge(to, "entity_cached_bytes", "Bytes of the typed entities in the cache.", s.CachedBytes)
	counter(to, "entity_loads", "Loads of typed entities that were not in the cache.", s.Loads)
	gauge(to, "entity_held_reads", "Reads of watchers and followers that wait for a change, as MaxHeldReads counts them.", s.HeldReads)
	gauge(to, "entity_tasks", "Unfinished tasks in the shards whose primary is this node.", s.Tasks)
	gauge(to, "entity_sends_parked", "Parked sends in the shards whose primary is this node.", s.Parked)
	gauge(to, "entity_request_id_bytes", "Bytes of request ids in the shards whose primary is this node.", s.SessionBytes)
	gauge(to, "entity_idempotency_key_bytes", "Bytes of idempotency keys in the shards whose primary is this node.", s.KeyBytes)
}

func methodMetrics(to metricSink, m entities.MethodStats) {
	if !unusedBuiltin(m.Method, m.Turns) {
		for outcome, n := range byOutcome(m.Turns) {
			counter(to, "entity_turns", "Finished runs of a typed entity's handler, including queries and runs that were not committed.", n, "kind", m.Kind, "method", m.Method, "outcome", outcome)
		}
		histogram(to, "entity_turn_seconds", "Duration of the runs of a typed entity's handler, without the queue and the commit.", m.Turns.Durations, "kind", m.Kind, "method", m.Method)
	}
	if m.IsTask && !unusedBuiltin(m.Method, m.Attempts) {
		for outcome, n := range byOutcome(m.Attempts) {
			counter(to, "entity_task_attempts", "Finished attempts of a task.", n, "kind", m.Kind, "method", m.Method, "outcome", outcome)
		}
		histogram(to, "entity_task_attempt_seconds", "Duration of the attempts of a task.", m.Attempts.Durations, "kind", m.Kind, "method", m.Method)
	}
}

// unusedBuiltin reports whether a method needs no series. Most kinds never use their built-in methods.
func unusedBuiltin(method string, runs entities.RunStats) bool {
	return strings.HasPrefix(method, "$") && runs.OK+runs.Failed == 0
}

func byOutcome(runs entities.RunStats) map[string]uint64 {
	return map[string]uint64{"ok": runs.OK, "rejected": runs.Rejected, "failed": runs.Failed}
}
