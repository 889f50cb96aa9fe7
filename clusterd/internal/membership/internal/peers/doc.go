// Package peers is what a node remembers of each other one: its heartbeats, its gossip progress and
// its support for the lease.
//
// Who the others are follows from the decided view and the facts at any time (package roster). A
// [Peer] is made when it is first asked for, and dropped when nobody needs it: an ordinary node of
// a large cluster deals with few. The leader and the monitor nodes keep one for every node.
//
//	t.Rebuild(keepAll, keepEchoed) // a new view is decided
//	t.Update(old, now)             // a record has changed
//	p := t.Find(node)              // nil = an unknown node
//
// A Table is owned by one goroutine.
package peers
