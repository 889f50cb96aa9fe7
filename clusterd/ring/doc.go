// Package ring stores tables on a ring of equal nodes, as Cassandra does. Each key has replicas
// on several nodes. Any node coordinates any request, and each call chooses its consistency
// level.
//
//	var Carts = ring.NewTable[*shoppb.Cart]("carts")
//
//	node, err := clusterd.Start(ctx, clusterd.Config{
//		…
//		Services: []clusterd.Service{ring.Host(ring.Config{Store: data})},
//	})
//	err = Carts.At(node).Put(ctx, "ada", cart)
//	cart, ok, err := Carts.At(node).Get(ctx, "ada", ring.One)
//
// The last write wins, unless the table has a [Merge] function. Keys of one [Part] are read in order.
// [Apply] changes several rows of a partition atomically, with a timestamp for each cell.
// When nodes join, leave or fail, each range of keys moves one replica at a time, while a majority of its
// replicas is reachable. If a majority is lost for good, a [Backup] makes a new ring from the remaining stores.
//
// For the guarantees of each level, see
// https://github.com/pando-go/pando/blob/main/docs/building-blocks/ring.md#levels.
//
// # Concurrency
//
// Everything may be used from any goroutine.
//
// # Not promised
//
// Either of two concurrent writes may win. A read-modify-write needs [TableAt.Change] or a durable
// entity.
package ring
