// Package peers is what a node remembers of each other one: its heartbeats, how far it was
// told the news, what it does for the lease.
//
// Who the others are follows from the decided view and the facts at any time (package
// roster). A [Peer] is made when it is first asked for, and dropped when nobody needs it: an
// ordinary node of a large cluster deals with few. Whoever oversees the cluster, its leader
// and the monitor nodes, keeps one of everybody.
//
//	t.Survey(oversees, keep) // a new view is decided
//	t.Recheck(old, now)      // a record has changed
//	p := t.Find(node)        // nil = a stranger
//
// A Table is owned by one goroutine.
package peers
