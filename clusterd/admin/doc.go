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
// GET / lists the routes. The pandoctl command is a client for them.
//
// # Access
//
// Nothing is served unless the program calls [Serve] or [New]. Queries need no authentication: they
// are open to anyone who can reach the listener, and to other nodes over the cluster's connections.
// The exceptions are the states and stacks of entities, parked sends and profiles, which need the token.
// Every command requires [Config.Token], and can be previewed with dry-run=true.
//
// # Relaying
//
// A request with at=ADDRESS is relayed to the member at that address, which must also run this
// service. That member checks the token.
//
// # Concurrency
//
// All functions and methods are safe for concurrent use. A [Server] stops when its node stops.
package admin
