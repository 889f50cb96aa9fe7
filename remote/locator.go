package remote

import (
	"encoding/binary"
	"net/netip"
	"strings"

	"github.com/pando-go/pando/actor"
	"github.com/pando-go/pando/remote/internal/endpoint"
	"github.com/pando-go/pando/remote/internal/wire"
)

// locationsService passes on where nodes were seen. A message has a UID, an address, a space and an ip:port.
// A query has the UID 0 and no ip:port. Earlier releases drop both.
const locationsService = "$locations"

const (
	locationHelpers = 3  // how many peers a query goes to
	clientLocations = 32 // how many nodes a client keeps locations for
)

// locator shares the IP addresses of named peers. Two nodes whose caches have each other's old addresses
// cannot meet by themselves, and a client has met only its gateway.
type locator struct{ r *Remote }

// ask asks some connected nodes where they have reached an address.
func (lc locator) ask(address string) {
	asked := 0
	for _, p := range lc.r.allPeers() { // order: random on purpose
		if asked < locationHelpers && p.address != address && !p.isTunnelled() && p.control.l.isConnected() {
			lc.post(p.address, address, endpoint.Location{})
			asked++
		}
	}
}

// announce tells the clients where a peer is. They cannot ask once their gateway has stopped.
func (lc locator) announce(of *peer) {
	for _, client := range lc.r.connectedClients() {
		lc.tell(client.address, of)
	}
}

// greet tells a client that has just connected where some peers are.
func (lc locator) greet(client string) {
	told := 0
	for _, p := range lc.r.allPeers() { // order: any will do
		if told < clientLocations && lc.tell(client, p) {
			told++
		}
	}
}

// tell posts the location of a peer if a dial has confirmed it, and reports whether it did.
func (lc locator) tell(to string, of *peer) bool {
	at := of.confirmedLocation()
	if at.IP != "" {
		lc.post(to, of.address, at)
	}
	return at.IP != ""
}

func (lc locator) post(to, address string, at endpoint.Location) {
	lc.r.Post(Node{Address: to}, locationsService, append(binary.BigEndian.AppendUint64(nil, at.UID), address+" "+at.IP...))
}

func (lc locator) receive(from Node, b []byte) {
	if len(b) <= 8 || actor.IsTunnelAddress(from.Address) {
		return
	}
	r, uid := lc.r, binary.BigEndian.Uint64(b)
	address, ip, _ := strings.Cut(string(b[8:]), " ")
	_, invalid := netip.ParseAddrPort(ip)
	p := r.lookupPeer(address)
	if p == nil && r.ln == nil && invalid == nil && wire.CheckAddress(address) {
		p = r.ensurePeerUpTo(min(clientLocations, r.cfg.MaxPeers), address)
	}
	switch {
	case p == nil || p.name == nil:
	case uid == 0:
		lc.tell(from.Address, p)
	case invalid == nil:
		p.mu.Lock()
		defer p.mu.Unlock()
		p.endpoint.Told(endpoint.Location{UID: uid, IP: ip})
	}
}
