package remote

import (
	"cmp"
	"context"
	"encoding/binary"
	"errors"
	"fmt"
	"net"
	"net/netip"
	"strings"
	"sync/atomic"
	"time"

	"github.com/pando-go/pando/actor"
	"github.com/pando-go/pando/remote/internal/endpoint"
	"github.com/pando-go/pando/remote/internal/tcp"
	"github.com/pando-go/pando/remote/internal/wire"
)

const (
	// nameHeadStart is how long a dial by name runs alone. It is also the pause before it is repeated.
	nameHeadStart = 100 * time.Millisecond
	// minRecheck and maxRecheck bound the pause between the probes of a doubtful name.
	minRecheck = time.Second
	maxRecheck = time.Minute
	// slowLookupTimeout limits the dials of a name whose lookups have timed out. A resolver waits 5 s for
	// each silent name server, and starts again with the first one if its caller gives up.
	slowLookupTimeout = 20 * time.Second
)

// hostname dials a peer whose address has a name. DNS may be down, slow, stale or wrong, so it also tries
// the IP address at which the peer was last seen, and keeps checking a name that failed or is an alias.
type hostname struct {
	p          *peer
	port       string
	rechecking atomic.Bool
	slow       atomic.Bool  // lookups have timed out, and no dial has been quick since
	askDue     atomic.Int64 // when other nodes may be asked again, in nanoseconds since Remote.startedAt
}

// newHostname returns nil unless p's address is dialed, and needs a lookup.
func newHostname(p *peer) *hostname {
	host, port, err := net.SplitHostPort(p.address)
	if _, notIP := netip.ParseAddr(host); err != nil || notIP == nil || actor.IsTunnelAddress(p.address) {
		return nil
	}
	return &hostname{p: p, port: port}
}

// open opens a connection for a lane. The two dials race, but their handshakes run in turn, since two
// connections of one lane to the same node would replace each other. A failure at the remembered address
// proves nothing, so the error is always that of the name.
func (h *hostname) open(ctx context.Context, l *lane) (c *outbound, err error) {
	p := h.p
	race, finish := context.WithCancel(ctx)
	defer finish()
	tick := time.NewTicker(nameHeadStart)
	defer tick.Stop()
	dialName := func() <-chan attempt { // it outlasts the race, to report a lookup that is too slow
		return h.start(race, func() attempt { return h.dial(ctx, l.hedged(p.r.cfg.Dial)) })
	}
	var tried endpoint.Location
	var triedAt time.Time
	var byIP <-chan attempt
	for byName, named := dialName(), false; !named || byIP != nil; {
		select {
		case a := <-byName:
			c, err = a.handshake(ctx, l, 0)
			if err == nil && c.welcome.Address == p.address || a.conn != nil && a.conn.RemoteAddr().String() == h.lastSeen().IP {
				return c, err
			}
			byName, named = nil, true
		case a := <-byIP:
			if found, err := a.handshake(ctx, l, tried.UID); err == nil {
				if c != nil {
					c.Close()
				}
				return found, nil
			}
			byIP = nil
		case <-ctx.Done():
			if c != nil {
				c.Close()
			}
			return nil, cmp.Or(err, fmt.Errorf("remote: dial %s: %w", p.address, ctx.Err()))
		case <-tick.C:
			if byName == nil && err != nil { // the peer may be about to listen at its new address
				byName = dialName()
			}
		}
		h.askOthers()
		retry := !named && byIP == nil && time.Since(triedAt) >= p.r.cfg.DialTimeout // a slow lookup must not delay it
		if last := h.lastSeen(); (last != tried || retry) && last.IP != "" {
			tried, triedAt = last, time.Now()
			byIP = h.start(race, func() attempt { return p.dial(race, p.r.cfg.DialTimeout, l.hedged(h.dialRemembered(last.IP))) })
		}
	}
	return c, err
}

// start dials in the background. It closes a connection that has not been received when race is done.
func (h *hostname) start(race context.Context, dial func() attempt) <-chan attempt {
	result := make(chan attempt)
	deliver := func(a attempt) {
		select {
		case result <- a:
		case <-race.Done():
			if a.conn != nil {
				a.conn.Close()
			}
		}
	}
	if !h.p.r.startGoroutine(func() { deliver(dial()) }) {
		go deliver(attempt{err: ErrClosed})
	}
	return result
}

// dial dials the name, and records whether it was resolved.
func (h *hostname) dial(ctx context.Context, dial tcp.DialFunc) attempt {
	p, began := h.p, time.Now()
	a := p.dial(ctx, p.dialLimit(), dial)
	if errors.Is(ctx.Err(), context.Canceled) {
		return a
	}
	failure, failed := errors.AsType[*net.DNSError](a.err)
	p.mu.Lock()
	report := failed && p.endpoint.Lookup.Failed(time.Now(), failure.Error())
	recovered := !failed && p.endpoint.Lookup.Succeeded()
	lasting := p.endpoint.Lookup.Reason(time.Now()) != ""
	p.mu.Unlock()
	switch {
	case lasting && failure.IsTimeout:
		h.slow.Store(true)
	case time.Since(began) < p.r.cfg.DialTimeout:
		h.slow.Store(false)
	}
	if report {
		p.r.log.Warn("cannot resolve address", "to", p.address, "error", failure,
			"remedy", "correct the name or repair DNS; a machine may have no record until it is running")
	}
	if recovered {
		p.r.log.Info("address resolves again", "to", p.address)
	}
	h.startRecheck()
	return a
}

// dialRemembered dials an IP address at which the peer was seen.
func (h *hostname) dialRemembered(ip string) tcp.DialFunc {
	return func(ctx context.Context, address string) (net.Conn, error) {
		return h.p.r.cfg.DialRemembered(ctx, address, ip)
	}
}

// lastSeen returns where the peer was last seen, if that can be dialed.
func (h *hostname) lastSeen() endpoint.Location {
	if h.p.r.cfg.DialRemembered == nil {
		return endpoint.Location{}
	}
	h.p.mu.Lock()
	defer h.p.mu.Unlock()
	return h.p.endpoint.LastSeen()
}

// askOthers asks where a running peer is that this node has never reached, at most once a second.
func (h *hostname) askOthers() {
	p := h.p
	p.mu.Lock()
	lost := p.uid() != 0 && !p.endpoint.IsRemoved() && !p.endpoint.IsAlias() && p.endpoint.Confirmed().IP == ""
	p.mu.Unlock()
	now, due := int64(time.Since(p.r.startedAt)), h.askDue.Load()
	if lost && p.r.cfg.DialRemembered != nil && now >= due && h.askDue.CompareAndSwap(due, now+int64(time.Second)) {
		locator{p.r}.ask(p.address)
	}
}

// startRecheck starts probing the name if it is doubtful. Open connections need no lookups, so they would
// otherwise hide that DNS is correct again.
func (h *hostname) startRecheck() {
	if h.isDoubtful() && !h.rechecking.Swap(true) {
		h.p.r.startGoroutine(h.recheck)
	}
}

func (h *hostname) isDoubtful() bool {
	h.p.mu.Lock()
	defer h.p.mu.Unlock()
	return h.p.endpoint.IsAlias() || h.p.endpoint.Lookup.IsFailing()
}

// recheck probes the name for as long as it is doubtful and has connections.
func (h *hostname) recheck() {
	defer h.rechecking.Store(false)
	p := h.p
	for pause := minRecheck; ; pause = min(2*pause, maxRecheck) {
		select {
		case <-time.After(pause):
		case <-p.r.closeStarted:
			return
		}
		if !h.isDoubtful() || !p.control.l.isConnected() && !p.isBusy() {
			return
		}
		ctx, cancel := p.r.untilClose()
		if c, err := h.dial(ctx, p.r.cfg.Dial).handshake(ctx, p.probeLane(), 0); err == nil {
			_ = p.handleWelcome(c) // a refusal leaves everything as it is
			c.Close()
		}
		cancel()
	}
}

// dialedIP returns the ip:port of an outbound connection, or "" if it need not or cannot be remembered.
func (h *hostname) dialedIP(conn net.Conn) string {
	if h == nil {
		return ""
	}
	if _, err := netip.ParseAddrPort(conn.RemoteAddr().String()); err != nil {
		return ""
	}
	return conn.RemoteAddr().String()
}

// callerIP is like dialedIP for an inbound connection. It uses the advertised port.
func (h *hostname) callerIP(conn net.Conn) string {
	ip, _, err := net.SplitHostPort(h.dialedIP(conn))
	if err != nil {
		return ""
	}
	return net.JoinHostPort(ip, h.port)
}

// locationsService passes on where nodes were seen. A message has a UID, an address, a space and an ip:port.
// A query has the UID 0 and no ip:port.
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
