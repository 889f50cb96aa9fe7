// Package ring keeps tables on a ring of equal nodes, as Cassandra does: each key has
// copies on several nodes, any node takes any request, and each call says how many copies
// have to answer.
//
//	var Carts = ring.NewTable[*shoppb.Cart]("carts")
//
//	node, err := clusterd.Start(ctx, clusterd.Config{
//		…
//		Services: []clusterd.Service{ring.Host(ring.Config{})},
//	})
//	err = Carts.At(node).Put(ctx, "ada", cart)
//	cart, ok, err := Carts.At(node).Get(ctx, "ada", ring.One)
//
// Of two writes the newer one wins, or a function of the table merges both: [Merge]. Keys of
// one [Part] are read in their order. When nodes come, go or are lost, copies move by
// themselves, one at a time for each range of keys, and only while most copies of the range
// can be reached. docs/ring.md says what each level promises and loses. Where most are lost for good,
// a [Backup] makes a new ring of the stores that are left.
//
// # Concurrency
//
// Everything may be used from any goroutine.
//
// # Not promised
//
// Who wins of two writes that did not know of each other. What depends on what is there is
// written with [TableAt.Change], or by a durable entity.
package ring
