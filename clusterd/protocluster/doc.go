// Package protocluster runs the grains of protoactor-go's cluster package on Pando's membership and
// sharding, without Consul or etcd. It replaces a program's cluster provider and identity lookup:
//
//	provider := protocluster.New(clusterd.Config{Listen: "127.0.0.1:7001", Seeds: seeds})
//	lookup := provider.Lookup()
//	config := cluster.Configure("shop", provider, lookup, remoteConfig, cluster.WithKinds(kinds...))
//	cluster.New(system, config).StartMember()
//	go func() {
//		<-provider.Node().Done()
//		if err := provider.Node().Err(); err != nil {
//			log.Fatal(err)
//		}
//	}()
//
// The exit is necessary because a removed member cannot rejoin until its process restarts. By default,
// a member is removed if it pauses for more than about 4 s. Set [clusterd.Config.Timing] to engine.Wan()
// on all nodes to tolerate longer pauses, at the price of a slower failover.
//
// This package is a separate module, so that other users of Pando do not depend on gRPC.
//
// # Guarantees
//
// At any time, at most one instance of a grain starts handlers, even during a network partition or a
// process pause, and even if callers have cached its PID. Two rules ensure that:
//
//   - Each grain has an owner, which is an in-memory entity of package sharding. Only the owner
//     spawns the grain, and it finishes stopping only after the grain has stopped. In a planned move,
//     Terminate therefore returns before the next Init starts.
//   - Calls bypass the owner, so the grain itself checks the node's lease before each message and
//     each continuation of ReenterAfter, and waits while there is none. If the node is removed, the
//     grain stops without Terminate, and its messages become dead letters.
//
// # Concurrency
//
// All functions and methods are safe for concurrent use.
//
// # Limits
//
// Grain calls still use protoactor-go's gRPC transport and retries, so they can apply twice, and
// Pando's TLS does not cover them. A grain's state does not move with it. A handler that started
// under the lease may finish after it has expired, and a grain's children and goroutines do not
// pause. A grain's actor is named Kind/identity$n instead of partition-activator/identity$n; use
// cluster.GetClusterIdentity to read its identity.
package protocluster
