package clusterd

import (
	"time"

	"github.com/pando-go/pando/remote"
)

// TransportStats returns the traffic counters of this node since it started or last rejoined. They
// cover membership, actor and service messages. It must not be called during Install.
func (n *Node) TransportStats() remote.Stats { return n.incarnation.Load().remote.Stats() }

// PeerStats returns the counters of [Node.TransportStats] per peer and lane, sorted by address. It
// must not be called during Install.
func (n *Node) PeerStats() []remote.PeerStats { return n.incarnation.Load().remote.PeerStats() }

// CertificateExpiry returns when this node's TLS certificate expires, and whether it is due for
// renewal; see [remote.Remote.CertificateExpiry]. It must not be called during Install.
func (n *Node) CertificateExpiry() (expires time.Time, due bool) {
	return n.incarnation.Load().remote.CertificateExpiry()
}
