// Package tables runs a node's replicated tables, with one goroutine around a [gossipstore.Machine].
// Packages replicated and pubsub share them.
//
// A service calls [Install] while nodes are being started, and [Of] afterwards. All
// methods may be called from any goroutine.
package tables
