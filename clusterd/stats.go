package clusterd

import "github.com/pando-go/pando/remote"

// TransportStats returns what this node's connections have carried since this
// incarnation began, of all lanes: membership, messages and services. Any
// goroutine, but not during Install.
func (n *Node) TransportStats() remote.Stats { return n.incarnation.Load().remote.Stats() }

// PeerStats returns the same by peer and lane, in the order of addresses. Any
// goroutine, but not during Install.
func (n *Node) PeerStats() []remote.PeerStats { return n.incarnation.Load().remote.PeerStats() }
