// Package replicated provides eventually consistent data types (CRDTs) that every node of a cluster
// holds. Reads are local, and both sides of a network partition can write.
//
//	var Limits = replicated.NewMap[int]("limits")
//
//	node, err := clusterd.Start(ctx, clusterd.Config{
//		…
//		Services: []clusterd.Service{replicated.Host()},
//	})
//	err = Limits.At(node).Set("tenant7", 12)
//	limit, ok := Limits.At(node).Get("tenant7")
//
// The types are a last-write-wins [Map], a [Set], a [Counter], and a map with a custom merge function:
// [NewMerged]. Declaring one needs no node. Its type and name identify it on all nodes.
//
// The data must fit into each node's memory and change at most a few thousand times a second: settings,
// presence, limits, small caches. State that needs a single writer belongs in an entity, and in a
// durable one if it must survive every crash.
//
// # Retention
//
// The cluster remembers a deletion for ten days. A node that is partitioned or down for up to half of that
// retention merges its changes when it returns, provided that the member it asks has run since it left.
// Otherwise it replaces its data with the cluster's: see [Change].
//
// A deletion takes 112 bytes and its key on every node. The retention shrinks, to no less than ten minutes,
// as far as needed to keep the deletions within 32 MiB. It also does so while the partial sums that former
// processes have left in counters exceed that size, until half of them are merged.
//
// # Concurrency
//
// Everything may be used from any goroutine.
//
// # Not promised
//
// Either of two concurrent writes may win. A write that has reached no other node is lost with its
// node; [Quorum] and [All] wait for the others. Data survives a full cluster restart only with
// [StoredIn].
package replicated
