package entities

import "sync/atomic"

// liveCounts tracks the node's use of Config.MaxLivePerNode. Below that limit, any shard may have up
// to Config.MaxLive live entities. Above it, the shards with more than an equal share passivate
// theirs, so that a busy shard cannot displace the entities of the others.
type liveCounts struct {
	// entities is the sum of shardActor.liveCount.
	entities atomic.Int64
	// shards counts the shards whose liveCount is not 0.
	shards atomic.Int64
}

// countLive publishes the length of the shard's LRU list. It is called after each change of the list.
func (sa *shardActor) countLive() {
	now := int64(sa.lru.Len())
	if was := sa.liveCount.Swap(now); was != now {
		sa.rt.live.entities.Add(now - was)
		sa.rt.live.shards.Add(min(now, 1) - min(was, 1))
	}
}

// hasExcessLive reports whether the shard should passivate an entity. Any goroutine may call it.
func (sa *shardActor) hasExcessLive() bool {
	own, node, limit := sa.liveCount.Load(), &sa.rt.live, int64(sa.rt.cfg.MaxLivePerNode)
	return own > int64(sa.rt.cfg.MaxLive) ||
		limit > 0 && own > 1 && node.entities.Load() > limit && own*node.shards.Load() > limit
}
