// Package admin provides the HTTP API for operating a cluster: membership, placement, health probes
// and operator commands. Any node can respond for the whole cluster.
//
//	node, err := clusterd.Start(ctx, cfg)
//	if err != nil {
//		return err
//	}
//	if _, err := admin.Serve(node, "127.0.0.1:7080", admin.Config{}); err != nil {
//		return err
//	}
//	return node.Run(ctx)
//
// GET / lists the routes. The pandoctl command is a client for them. The keys of their JSON responses are described in
// https://github.com/pando-go/pando/tree/main/clusterd/internal/operations/inspect.
//
// # Access
//
// Nothing is served unless the program calls [Serve] or [New]. Members, health, metrics, counts and the names
// of kinds and methods are open to anyone who can reach the listener, and to other nodes over the cluster's
// connections. IDs, stored data, handlers' errors, stacks, profiles and the names of topics and tables need
// the token. On loopback without TLS, a [Server] refuses a Host header other than localhost, an IP address or
// its own host, except for probes and metrics. That protects it from DNS rebinding.
// Every command requires [Config.Token], and can be previewed with dry-run=true.
//
// # Relaying
//
// A request with at=ADDRESS is relayed to the member at that address, which must also run this
// service. That member checks the token.
//
// # A failing disk
//
// If a write or a read of one of its stores has kept failing for a minute, a node with this service leaves
// gracefully as soon as GET /safe-to-stop agrees, and [clusterd.Node.Run] returns the disk's error. The other nodes
// then replace its replicas. Until it is safe, for example while other disks fail too, the node stays and logs why.
// A lack of space or of file descriptors never counts, and neither does a slow disk.
//
// # Limits of inspection
//
// A lookup shows at most 64 KiB of state, 100 timers, 100 tasks, 20 items and the newest 50 events. Each
// item, event and request is cut at 2 KiB, and the requests together at 32 KiB. Protobuf requests are not
// decoded, and data that cannot be decoded is shown as a quoted string. A list previews 256 bytes of each
// state.
//
// Each node keeps in memory 512 bytes of the latest error of the 100 typed entities that failed last. An
// error does not move with its entity, and a purge removes it only from the entity's current node. A shard
// keeps the reasons for 131,072 pieces of delayed work, with 512 bytes of each error, and neither lists nor
// counts further work. The page lists the oldest 20 items of failing work that are overdue, and the oldest
// 20 that are not.
//
// Each node times the first 1,000 calls per second of each method, and a random one in 64 of the rest.
// Counts above that rate are estimates, and a single slow call may be missed, but errors are exact. A p99
// is an upper bound, at most twice the true value. Nothing is kept per entity: the rankings track 512
// candidates per node. They find any entity with more than about 0.2% of its node's calls, and may miss or
// undercount quieter ones.
//
// A node scans its in-memory entities for running handlers and queues every 5 seconds. Above 100,000
// running entities the interval grows, to 50 seconds at a million. A stuck handler is reported up to one
// interval late, and at most about 1,000 are counted. The length of a queue includes internal markers.
// The rejections of these entities are not counted.
//
// A list of in-memory entities is ordered by slot and then by ID, and is not a snapshot: an entity that starts,
// stops or moves meanwhile may be omitted, but none appears twice. Each page reads only the slots that it
// needs. It reads each of them whole, so listing is slow if very many IDs have the same hash tag. A page names
// the hosts that are unreachable or have not responded within 8 seconds.
//
// For package durable, a method is a message type, or "(lifecycle)" for Started. A returned error or Fail
// counts as a rejection, and a panic or misuse of the context as a failure. A shard's queue is listed with
// its most frequent receiver. A lookup loads the committed state into a temporary behavior from the kind's
// constructor, and also shows the timers and the events since the last snapshot. Listing the stored types
// visits every such entity, one slot at a time.
//
// Taking stacks pauses the process briefly, so it happens only on request. A node with more than 5,000
// goroutines declines; use the goroutine profile there.
//
// # Concurrency
//
// All functions and methods are safe for concurrent use. A [Server] stops when its node stops.
package admin
