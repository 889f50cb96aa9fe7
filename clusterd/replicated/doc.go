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
