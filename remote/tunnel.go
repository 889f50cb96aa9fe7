package remote

import (
	"cmp"
	"context"
	"crypto/rand"
	"crypto/tls"
	"crypto/x509"
	"encoding/binary"
	"errors"
	"fmt"
	"net"
	"slices"
	"strings"
	"time"

	"github.com/pando-go/pando/actor"
	"github.com/pando-go/pando/remote/internal/remotepb"
	"github.com/pando-go/pando/remote/internal/tunnel"
	"github.com/pando-go/pando/remote/internal/wire"
)

// A program that other nodes cannot dial, for example behind a NAT or a firewall, opens one connection to
// each node that it uses. This connection is a tunnel: either side can open virtual connections in it,
// which carry the usual protocol.
//
// Such a program has an address of the form NAME~HOST:PORT, which tells other nodes not to dial it.
// HOST:PORT is an address that its certificate covers.

// Connect is like [Listen] for a system that other nodes cannot dial. Its address must come from
// [TunnelAddress]. Messages in either direction wait at most Config.AckTimeout for a broken
// connection, then become dead letters. So do a node's messages to a system that was silent for
// Config.SilenceTimeout, until that system sends again.
func Connect(sys *actor.System, cfg Config) (*Remote, error) {
	if !actor.IsTunnelAddress(sys.Address()) {
		return nil, fmt.Errorf("remote: address %q was not created by TunnelAddress", sys.Address())
	}
	return Listen(sys, nil, cfg)
}

// removalsService tells clients about removed members, since clients do not take part in the membership
// protocol. Each message names an incarnation. A message from a client is a query, which the node echoes if
// it knows that the incarnation is gone.
const removalsService = "$removals"

func (r *Remote) handleRemoval(from Node, b []byte) {
	if len(b) <= 8 {
		return
	}
	switch n := (Node{Address: string(b[8:]), UID: binary.BigEndian.Uint64(b)}); {
	case r.ln == nil:
		r.Removed(n)
	case !actor.IsTunnelAddress(from.Address): // do not reply to a node, which would echo the reply
	case n.UID <= r.removedUID(n.Address), n.Address == r.self.Address && n.UID < r.self.UID:
		r.postRemoval(from.Address, n)
	}
}

func (r *Remote) postRemoval(to string, n Node) {
	r.Post(Node{Address: to}, removalsService, append(binary.BigEndian.AppendUint64(nil, n.UID), n.Address...))
}

// retryRemoval posts a failed message again while its tunnel is open, since the client asks again
// only on a new tunnel. A message that the queue itself refused would fail again at once.
func (r *Remote) retryRemoval(to Node, b []byte, err error) {
	p := r.lookupPeer(to.Address)
	if p != nil && p.tunnel.Load() != nil && err != ErrQueueFull && !errors.Is(err, ErrTooLarge) {
		r.Post(to, removalsService, b)
	}
}

// askForRemovals asks a node about the incarnations whose actors are watched here. A client misses the
// removals that happen while it has no tunnel.
func (r *Remote) askForRemovals(at string) {
	watched := map[Node]struct{}{}
	for _, p := range r.allPeers() {
		p.mu.Lock()
		for _, w := range p.watching {
			watched[Node{Address: p.endpoint.Current().Address, UID: w.uid}] = struct{}{}
		}
		p.mu.Unlock()
	}
	for n := range watched {
		r.postRemoval(at, n)
	}
}

func (r *Remote) postRemovalToClients(n Node) {
	for _, p := range r.connectedClients() {
		r.postRemoval(p.address, n)
	}
}

// connectedClients returns the peers that have opened a tunnel to this node.
func (r *Remote) connectedClients() []*peer {
	return slices.DeleteFunc(r.allPeers(), func(p *peer) bool { return !actor.IsTunnelAddress(p.address) || p.tunnel.Load() == nil })
}

// TunnelAddress returns an address for a system that will call [Connect]. If two systems share a
// name and their certificates' host, the higher UID wins. If name is empty, a unique name is
// generated.
func TunnelAddress(name string, cfg Config) (string, error) {
	host, err := cfg.certificateAddress()
	if err != nil {
		return "", err
	}
	address := cmp.Or(name, strings.ToLower(rand.Text())) + "~" + host
	if !wire.CheckAddress(address) || strings.Count(address, "~") != 1 || strings.ContainsAny(name, "/#@") {
		return "", fmt.Errorf("remote: invalid client name %q: it must be short and must not contain any of :/#@~", name)
	}
	return address, nil
}

// certificateAddress returns a host:port that the certificate covers, or a placeholder without TLS.
func (c *Config) certificateAddress() (string, error) {
	source, err := c.credsConfig().TLSSource("")
	if err != nil {
		return "", fmt.Errorf("remote: config: %w", err)
	}
	if source == nil {
		return "client:1", nil
	}
	leaf, err := leafOf(source().Client)
	if err != nil {
		return "", fmt.Errorf("remote: config: %w", err)
	}
	for _, u := range leaf.URIs {
		if u.Scheme == "pando" {
			return u.Host, nil
		}
	}
	for _, name := range leaf.DNSNames {
		return net.JoinHostPort(strings.Replace(name, "*", "client", 1), "1"), nil
	}
	for _, ip := range leaf.IPAddresses {
		return net.JoinHostPort(ip.String(), "1"), nil
	}
	return "", errors.New("remote: the certificate has no SANs")
}

// leafOf returns the certificate that a client configuration presents.
func leafOf(c *tls.Config) (*x509.Certificate, error) {
	cert, err := c.GetClientCertificate(new(tls.CertificateRequestInfo))
	if err != nil {
		return nil, err
	}
	if len(cert.Certificate) == 0 {
		return nil, errors.New("no certificate is configured")
	}
	return x509.ParseCertificate(cert.Certificate[0])
}

// isTunnelled reports whether all traffic between this node and the peer goes through a tunnel.
func (p *peer) isTunnelled() bool { return p.r.ln == nil || actor.IsTunnelAddress(p.address) }

// errDisconnectedTooLong means that a tunnel has been broken for a while, or that an address has never
// responded.
var errDisconnectedTooLong = errors.New("remote: disconnected for too long")

// dialInTunnel opens a connection inside the tunnel. A client opens the tunnel if necessary.
func (p *peer) dialInTunnel(ctx context.Context, _ string) (net.Conn, error) {
	switch t := p.tunnel.Load(); {
	case t != nil:
		return t.Dial()
	case p.r.ln == nil:
		return p.dialTunnel(ctx)
	}
	return nil, fmt.Errorf("%w: it has no connection to this node", ErrNobody)
}

// dialTunnel opens a tunnel to the peer, and a connection in it.
func (p *peer) dialTunnel(ctx context.Context) (net.Conn, error) {
	select {
	case p.tunnelDialing <- struct{}{}:
		defer func() { <-p.tunnelDialing }()
	case <-ctx.Done():
		return nil, ctx.Err()
	}
	if t := p.tunnel.Load(); t != nil {
		return t.Dial()
	}
	c, err := p.open(ctx, newLane(p, remotepb.Lane_LANE_TUNNEL, 0))
	if err != nil {
		return nil, err
	}
	t := p.attachTunnel(c.Conn, c.frames, true)
	if !p.r.startGoroutine(func() { p.r.log.Debug("tunnel closed", "to", p.address, "reason", p.serveTunnel(t)) }) {
		t.Close()
		return nil, ErrClosed
	}
	p.r.askForRemovals(p.address)
	return t.Dial()
}

// closeSilentTunnel closes the tunnel of conn if nothing came through it during a handshake that
// timed out. The next connection then dials a new tunnel. A NAT may have dropped the old one
// silently, which TCP would notice only after a quarter of an hour.
func (r *Remote) closeSilentTunnel(ctx context.Context, conn net.Conn) {
	c, ok := conn.(*tunnel.Conn)
	if ok && r.ln == nil && ctx.Err() == context.DeadlineExceeded && c.TunnelSilent() {
		c.Outer().Close()
	}
}

// attachTunnel makes a connection the tunnel to the peer.
func (p *peer) attachTunnel(conn net.Conn, frames *wire.Reader, dialled bool) *tunnel.Tunnel {
	t := tunnel.New(conn, frames.Rest(), dialled, p.r.cfg.AckTimeout)
	p.tunnel.Store(t)
	for _, l := range p.lanes() {
		l.retryNow()
	}
	return t
}

// serveTunnel accepts the connections that the peer opens in a tunnel, until the tunnel closes.
func (p *peer) serveTunnel(t *tunnel.Tunnel) error {
	defer p.tunnel.CompareAndSwap(t, nil)
	for {
		conn, err := t.Accept()
		if err != nil {
			return err
		}
		p.r.acceptConn(conn)
	}
}

// hasTunnelledWatches reports whether a watch needs the control lane in a tunnel. A client keeps
// its tunnel open for watches in both directions, and a node must notice that a client is gone.
func (p *peer) hasTunnelledWatches() bool {
	p.mu.Lock()
	defer p.mu.Unlock()
	return p.isTunnelled() && len(p.watching)+len(p.watchers) > 0
}

// renewWatches resends the watches of local actors. A node forgets the watches of a client that was
// disconnected, and either side may have dropped a Terminated together with the user messages ahead of it.
func (p *peer) renewWatches() {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.renewWatchesLocked()
}

// requestWatchRenewal makes the peer renew its watches, after messages to it were dropped. It ends
// the peer's control connection, which may have outlived the fault.
func (p *peer) requestWatchRenewal() {
	p.mu.Lock()
	conns := p.inbounds(func(k streamKey) bool { return k.lane == remotepb.Lane_LANE_CONTROL })
	p.mu.Unlock()
	closeAll(conns)
}

// expireWatches ends the watches in both directions if the peer has been disconnected for the given time.
// It is for peers that the cluster will never remove. A client that reconnects renews its watches.
func (p *peer) expireWatches(away time.Duration) {
	var gone map[watchKey]watch
	var watchers map[watchKey]uint64
	p.incarnationMu.Lock()
	p.mu.Lock()
	if !p.isConnected() && time.Since(p.lastUsedAt) >= away {
		gone, watchers, p.watching, p.watchers = p.watching, p.watchers, nil, nil
		p.control.reset()
	}
	p.mu.Unlock()
	p.dropWatchers(watchers)
	p.incarnationMu.Unlock()
	p.r.notifyAddressTerminated(gone)
}
