// Package lease provides the external lease for the lease-majority split-brain strategy.
//
//	store := lease.New(&lease.File{Path: "/var/lib/pando/lease"})
//	node, err := clusterd.Start(ctx, clusterd.Config{
//		Downing: lease.Majority{Store: store},
//		// …
//	})
//
// A [Store] grants one lease to one owner at a time, with a TTL, a fencing token and a short note
// for the next holder. [New] builds a Store on a [Register], which holds a single record and
// supports compare-and-swap. [File] is a Register for tests and for nodes on one host, and package
// kubernetes provides one that uses a Kubernetes Lease. A Register for etcd, Redis or a database
// takes about forty lines.
//
// [Hold] uses a Store as a distributed lock, with or without a cluster. Inside a cluster,
// sharding.Singleton provides mutual exclusion without an external store.
//
// # Clocks
//
// This package never compares the clocks of two machines. The holder measures the TTL from the
// moment it sent its request. Other nodes wait for TTL·(1+ρ)/(1−ρ), where ρ = 5% is the allowed
// clock drift, from the moment they first saw the current record. Every renewal changes the record,
// so a node that has waited that long knows that the lease has expired.
//
// # Concurrency
//
// A Store returned by New and the Registers of this module are safe for concurrent use. Each node
// needs its own Store, because a Store remembers when it saw each record.
//
// # Limits
//
// If the store is down or the cluster's leader cannot reach it, the lease expires after the TTL.
// All entities in the cluster then pause until the store is available again.
package lease
