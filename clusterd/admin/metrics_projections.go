package admin

import "github.com/pando-go/pando/clusterd/internal/entities/projection"

// projectionMetrics exports the metrics of the shards whose primary is this node.
func projectionMetrics(to metricSink, s projection.Stats) {
	for _, p := range s.Projections {
		gauge(to, "entity_projection_lag_seconds", "About how long the oldest unhandled record of a projection has waited, or the age of its unfinished build.", p.Lag.Seconds(), "projection", p.Name)
		gauge(to, "entity_projection_behind", "Events and state changes after the offsets of a projection, including those that it will skip.", p.Behind, "projection", p.Name)
		gauge(to, "entity_projection_stopped_shards", "Shards in which a projection is failing or was dropped.", p.Stopped+p.Dropped, "projection", p.Name)
	}
	gauge(to, "entity_feed_bytes", "Bytes of the events that wait for a projection, on the embedded backend.", s.Bytes)
	gauge(to, "entity_feed_full_shards", "Shards that refuse events because their feed is full.", s.FullShards)
}
