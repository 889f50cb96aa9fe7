// Package admin is the HTTP API for operating a cluster: membership, placement, health probes and
// an operator's commands. Any node responds for the whole cluster.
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
// GET / lists the routes, and clusterd/pandoctl calls them from a terminal.
//
// # Access
//
// Nothing is served unless a program calls [Serve] or [New]. Anyone who reaches the listener may
// read, and so may other nodes, over the cluster's connections. Every command needs [Config.Token],
// and can be tried with dry-run=true first.
//
// # Relaying
//
// A request with at=ADDRESS is relayed to the member at that address, which must run this service
// too. That member checks the token.
//
// # Concurrency
//
// Everything here may be used from any goroutine. A [Server] ends with its node.
package admin
