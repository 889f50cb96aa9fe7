package remote

import (
	"context"
	"errors"
	"fmt"
	"math"
	"net"
	"syscall"
	"time"

	"github.com/pando-go/pando/remote/internal/endpoint"
	"github.com/pando-go/pando/remote/internal/rawsocket"
	"github.com/pando-go/pando/remote/internal/remotepb"
	"github.com/pando-go/pando/remote/internal/tcp"
	"github.com/pando-go/pando/remote/internal/wire"
)

// attempt is the result of a dial, before the handshake.
type attempt struct {
	conn     net.Conn
	err      error
	timeLeft time.Duration // for the handshake
}

// connect opens a connection for a lane, and reports a refusal.
func (p *peer) connect(ctx context.Context, l *lane) (*outbound, error) {
	c, err := p.open(ctx, l)
	if _, answered := errors.AsType[*wrongNodeError](err); answered {
		p.r.log.Warn("address leads to another node", "to", p.address, "reason", err,
			"remedy", "correct the DNS record of that name; nothing is sent there until then")
	}
	if !refusedWith(err, CodeProtocol) { // logged as a malformed frame
		p.r.warnRefused(err, "outbound connection refused", "to", p.address)
	}
	return c, err
}

// open opens a connection for a lane, and records the node that answers.
func (p *peer) open(ctx context.Context, l *lane) (c *outbound, err error) {
	switch {
	case p.isTunnelled() && l.kind != remotepb.Lane_LANE_TUNNEL:
		c, err = p.dial(ctx, p.dialLimit(), p.dialInTunnel).handshake(ctx, l, 0)
	case p.name != nil:
		c, err = p.name.open(ctx, l)
	default:
		c, err = p.dial(ctx, p.dialLimit(), l.hedged(p.r.cfg.Dial)).handshake(ctx, l, 0)
	}
	if err != nil {
		return nil, err
	}
	if err := p.handleWelcome(c); err != nil {
		c.Close()
		return nil, err
	}
	if p.name != nil {
		p.name.startRecheck()
	}
	return c, nil
}

// dialLimit returns the time for a dial of the peer's address, including any lookup.
func (p *peer) dialLimit() time.Duration {
	if p.name != nil && p.name.slow.Load() {
		return max(p.r.cfg.DialTimeout, slowLookupTimeout)
	}
	return p.r.cfg.DialTimeout
}

// dial calls dial with the peer's address and a time limit.
func (p *peer) dial(ctx context.Context, limit time.Duration, dial tcp.DialFunc) attempt {
	ctx, cancel := context.WithTimeout(ctx, limit)
	defer cancel()
	start := time.Now()
	conn, err := dial(ctx, p.address)
	switch {
	case err == nil:
		return attempt{conn: conn, timeLeft: min(limit-time.Since(start), p.r.cfg.DialTimeout)}
	case tcp.IsNobody(err):
		return attempt{err: fmt.Errorf("%w: %s", ErrNobody, p.address)}
	case errors.Is(err, syscall.EMFILE) || errors.Is(err, syscall.ENFILE):
		p.r.log.Warn("cannot open connections", "reason", err,
			"remedy", "if the process is out of file descriptors, raise its limit on open files")
	}
	return attempt{err: fmt.Errorf("remote: dial %s: %w", p.address, err)}
}

// handshake completes a successful attempt, and closes its connection on an error. If uid is not 0, only
// that incarnation of the address's owner is accepted.
func (a attempt) handshake(ctx context.Context, l *lane, uid uint64) (*outbound, error) {
	if a.err != nil {
		return nil, a.err
	}
	r, address := l.p.r, l.p.address
	ctx, cancel := context.WithTimeout(ctx, a.timeLeft)
	defer cancel()
	if l.kind == remotepb.Lane_LANE_CONTROL {
		tcp.EndOnLoss(a.conn)
	}
	conn := rawsocket.New(a.conn)
	stop := context.AfterFunc(ctx, func() { conn.Close() })
	c, err := r.handshakeTLS(ctx, conn, l, uid)
	if !stop() && err == nil {
		err = ctx.Err()
	}
	if err != nil {
		conn.Close()
		r.closeSilentTunnel(ctx, conn)
		if r.reportMalformed(conn, err) {
			err = refused(CodeProtocol, "the server at %s is not a Pando node; check that this is not a client port", address)
		}
		return nil, fmt.Errorf("remote: handshake with %s: %w", address, err)
	}
	r.count.dialled.Add(1)
	return c, nil
}

// handshakeTLS runs clientHandshake, inside TLS if that is configured.
func (r *Remote) handshakeTLS(ctx context.Context, conn net.Conn, l *lane, uid uint64) (*outbound, error) {
	address := l.p.address
	if r.tls != nil && tlsOf(conn) == nil {
		var err error
		if conn, err = dialTLS(ctx, conn, r.tls(), address); err != nil {
			return nil, err
		}
	}
	c, err := r.clientHandshake(conn, l, uid)
	if err != nil && r.tls != nil {
		err = tlsError(err, r.tls(), address) // in TLS 1.3, a client learns only on its first read that its certificate was rejected
	}
	if err != nil {
		return nil, err
	}
	if err := verifyPeerAddress(conn, c.welcome.Address); err != nil {
		err := refused(CodeCertificate, "%s claims to be %s: %v", address, c.welcome.Address, err)
		refuse(conn, err, r.cfg.AckTimeout)
		return nil, err
	}
	return c, nil
}

// clientHandshake performs the handshake of the dialling side.
func (r *Remote) clientHandshake(conn net.Conn, l *lane, uid uint64) (*outbound, error) {
	t, err := newHandshake(conn)
	if err != nil {
		return nil, err
	}
	address, secret, sentAt := l.p.address, r.ownSecret(), time.Now()
	if err := t.writeHashed(wire.Magic, wire.KindHello, r.newHello(l, uid, secret != "")); err != nil {
		return nil, err
	}
	if err := t.frames.Magic(); err != nil {
		return nil, err
	}
	k, body, err := t.readHashed()
	if err != nil {
		return nil, err
	}
	rtt, challenged := time.Since(sentAt), k == wire.KindChallenge
	if challenged {
		if err := t.prove(r.self.Address, address, body, k, secret, r.cfg.AckTimeout); err != nil {
			return nil, err
		}
		if k, body, err = t.readHashed(); err != nil {
			return nil, err
		}
	}
	welcome, err := wire.ParseWelcome(k, body, r.cfg.versions)
	switch {
	case err != nil:
		return nil, err
	case secret != "" && !challenged:
		return nil, refused(CodeSecret, "%s did not ask for the join secret because it has none", address)
	case challenged:
		if err := t.verifyProof(address, secret); err != nil {
			return nil, err
		}
	}
	return newOutbound(conn, l, t.frames, welcome, rtt), nil
}

// ownSecret returns the join secret that this node proves, or "" if there is none.
func (r *Remote) ownSecret() string {
	if secrets := r.secrets(); len(secrets) > 0 {
		return secrets[0]
	}
	return ""
}

func (r *Remote) newHello(l *lane, expect uint64, secret bool) *remotepb.Hello {
	h := &remotepb.Hello{
		MinVersion: r.cfg.versions.Min, MaxVersion: r.cfg.versions.Max,
		Cluster: r.sys.Name(), Address: r.self.Address, Uid: r.self.UID,
		Lane: l.kind, Index: l.index, Dialled: l.p.address, Expect: expect, Compressions: compressionNames(r.cfg.Compressions),
		AckTimeout:  uint32(min(max(r.cfg.AckTimeout.Milliseconds(), 1), math.MaxUint32)),
		MaxAckDelay: uint32(r.cfg.maxAckDelay().Milliseconds()),
	}
	if secret {
		h.Nonce = newNonce()
	}
	return h
}

// hedged returns dial, with hedging if l is a control lane.
func (l *lane) hedged(dial tcp.DialFunc) tcp.DialFunc {
	if l.kind != remotepb.Lane_LANE_CONTROL {
		return dial
	}
	return func(ctx context.Context, address string) (net.Conn, error) { return tcp.DialHedged(ctx, address, dial) }
}

// reconnectStalledLanes closes the connections of user lanes that have waited tcp.LossTimeout for an ack. Their
// unacknowledged frames are resent on new connections.
func (p *peer) reconnectStalledLanes() {
	for _, q := range p.users {
		if since, open := q.awaitingAck(); open && time.Since(since) >= tcp.LossTimeout {
			q.l.dropConn(endpoint.Node{})
		}
	}
}
