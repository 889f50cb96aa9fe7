// Package raft is the backend that keeps durable entities on the nodes' own disks, with one Raft
// group per shard.
//
// [Driver] does the I/O for three pure state machines: multiraft replicates the shards, identity
// agrees on the store's identity, and planner places the replicas. It implements [entities.Backend]
// for the runtime and clusterd.Attached for the node. One goroutine owns the state machines, and
// all other goroutines reach it through its inbox.
//
// A replica is stored by package rows or, until it is converted, by package legacy. Reads of rows, garbage
// deletion and scrubbing run on other goroutines. The guarantees are in
// clusterd/sharding/durable/protocol.md.
package raft
