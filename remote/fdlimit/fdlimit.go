// Package fdlimit divides the file descriptors of a process, so that no listener can take those that the
// stores, the other members and the probes need. Applications need it only for a server of their own.
//
// It is for Pando's own packages.
package fdlimit

// Limit is the number of files that a process may have open. It is very large if the system has no limit.
type Limit int

// Clients returns how many connections the program's own server may have.
func (l Limit) Clients() int { return int(l - min(l/2, 16384)) }

// ClusterClients returns the number of connections on the cluster port from which only members are admitted.
func (l Limit) ClusterClients() int { return int(max(l/8, 1)) }

// Handshakes returns how many connections on the cluster port may be unauthenticated.
func (l Limit) Handshakes() int { return int(max(l/16, 32)) }

// Admin returns how many connections each admin port may have.
func (l Limit) Admin() int { return int(max(l/32, 8)) }

// IsLow reports whether a store must keep few files open. Otherwise it may have a thousand.
func (l Limit) IsLow() bool { return l < 16384 }
