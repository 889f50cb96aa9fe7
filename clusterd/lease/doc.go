// Package lease provides the external lease of the downing strategy lease-majority.
//
//	store := lease.New(&lease.File{Path: "/var/lib/pando/lease"})
//	node, err := clusterd.Start(ctx, clusterd.Config{
//		Downing: lease.Majority{Store: store},
//		// …
//	})
//
// A [Store] grants one lease to one owner at a time, with a TTL, a fencing number and a short note
// for the next holder. [New] builds one on a [Register], which holds one record with
// compare-and-swap. [File] is for tests and nodes of one host; package kubernetes uses a Lease of
// the Kubernetes API. A Register for etcd, Redis or a database is some forty lines.
//
// [Hold] makes a lock of a Store, for what one process at a time may do, in a cluster or
// not. Inside a cluster sharding.Singleton does that without a store.
//
// # No common clock
//
// Nothing here compares clocks of two machines. The holder counts the TTL from the
// moment at which it sent its request. Others count TTL·(1+ρ)/(1−ρ), ρ = 5 %, from
// the moment at which they first saw the record as it is; every renewal changes
// it. So whoever waited for so long waited longer than the holder holds it.
//
// # Concurrency
//
// A Store made by New and the Registers of this module may be used from several
// goroutines. Each node of a cluster needs a Store of its own: it remembers what it
// has seen.
//
// # Not promised
//
// That anybody holds the lease. A store that is down, or that the leader of the
// cluster does not reach, stops what the cluster hosts when the TTL has run out,
// until it is back.
package lease
