// Package planner decides which stores hold each shard, and which of them is its primary. It is a
// pure state machine, and is not safe for concurrent use.
//
// One host, the coordinator of the view, plans. It spreads replicas and primaries evenly and over
// zones, with the least movement. A plan is only a proposal: each Raft group follows it through
// configuration changes that its own quorum accepts. A stale or wrong plan costs work, never data.
//
// A missing host keeps its place for a while, because most return, unless it returns with an empty
// disk. A crashed host keeps its place until another host can take it: a group never shrinks because
// of a crash. Before a host leaves gracefully, its groups shrink until a majority of each remains,
// down to one replica, since they could not be changed afterwards. The leave waits for new replicas
// to fill during a third of its time. After that, the complete replicas continue without them.
package planner
