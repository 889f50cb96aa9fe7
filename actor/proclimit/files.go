package proclimit

// FileLimit is the number of files that a process may have open. It is very large if the system has no limit.
type FileLimit int

// Clients returns how many connections the program's own server may have.
func (l FileLimit) Clients() int { return int(l - min(l/2, 16384)) }

// ClusterClients returns the number of connections on the cluster port from which only members are admitted.
func (l FileLimit) ClusterClients() int { return int(max(l/8, 1)) }

// Handshakes returns how many connections on the cluster port may be unauthenticated.
func (l FileLimit) Handshakes() int { return int(max(l/16, 32)) }

// Admin returns how many connections each admin port may have.
func (l FileLimit) Admin() int { return int(max(l/32, 8)) }

// IsLow reports whether a store must keep few files open. Otherwise it may have a thousand.
func (l FileLimit) IsLow() bool { return l < 16384 }
