package admin

import (
	"github.com/pando-go/pando/clusterd"
	"github.com/pando-go/pando/clusterd/internal/entities"
	"github.com/pando-go/pando/clusterd/internal/operations/inspect/adminapi"
	"github.com/pando-go/pando/clusterd/slots"
)

func databaseStatus(n *clusterd.Node) (entities.StoreStatus, bool) {
	return entities.Of(n.System()).StoreStatus()
}

// databaseOf returns nil unless the node stores entities in an external database.
func databaseOf(n *clusterd.Node) *adminapi.Database {
	s, ok := databaseStatus(n)
	if !ok {
		return nil
	}
	return &adminapi.Database{System: s.Name, Available: s.Available, CachedBytes: s.CachedBytes}
}

// databaseShards have no replicas, because replication is up to the database.
func databaseShards(s entities.StoreStatus) (all []adminapi.Shard) {
	span := slots.Count / len(s.Shards)
	for i, owner := range s.Shards {
		shard := adminapi.Shard{Shard: i, First: uint16(i * span), Last: uint16((i+1)*span - 1), Primary: owner.Primary, Replicas: []string{}, Epoch: owner.Run}
		if owner.Planned != owner.Primary {
			shard.MovingTo = owner.Planned
		}
		all = append(all, shard)
	}
	return all
}

func (c collector) database(to metricSink) {
	s, ok := databaseStatus(c.node)
	if !ok {
		return
	}
	gauge(to, "database_available", "1 while this node can renew its lease in the database.", boolInt(s.Available))
	gauge(to, "database_cached_bytes", "Bytes of the entities that this node has cached.", s.CachedBytes)
	histogram(to, "database_commit_seconds", "Duration of the transactions that commit turns, including the wait for a connection.", s.Commits)
	histogram(to, "database_load_seconds", "Duration of the transactions that load entities or idempotency keys, including the wait for a connection.", s.Loads)
	counter(to, "database_failures", "Database operations that have failed.", s.Failures)
	counter(to, "database_fenced_commits", "Commits that were refused because their shard had been claimed again.", s.Fenced)
	shardsWithoutPrimary(to, databaseShards(s))
}

func shardsWithoutPrimary(to metricSink, shards []adminapi.Shard) {
	gauge(to, "store_shards_without_primary", "Shards in the cluster that have no primary, so their entities are unavailable. Cluster-wide.", withoutPrimary(shards))
}
