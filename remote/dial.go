package remote

import (
	"context"
	"errors"
	"fmt"
	"math"
	"net"
	"syscall"
	"time"

	"github.com/pando-go/pando/remote/internal/remotepb"
	"github.com/pando-go/pando/remote/internal/wire"
	"github.com/pando-go/pando/remote/rawsocket"
)

// openConn dials and performs the handshake.
func (r *Remote) openConn(ctx context.Context, address string, l *lane) (*outbound, error) {
	ctx, cancel := context.WithTimeout(ctx, r.cfg.DialTimeout)
	defer cancel()
	conn, err := l.dial(ctx)
	if err != nil {
		if isNobody(err) {
			return nil, fmt.Errorf("%w: %s", ErrNobody, address)
		}
		if errors.Is(err, syscall.EMFILE) || errors.Is(err, syscall.ENFILE) {
			r.log.Warn("cannot open connections", "reason", err)
		}
		return nil, fmt.Errorf("remote: dial %s: %w", address, err)
	}
	if l.kind == remotepb.Lane_LANE_CONTROL {
		endOnLoss(conn)
	}
	conn = rawsocket.New(conn)
	stop := context.AfterFunc(ctx, func() { conn.Close() })
	c, err := r.handshakeTLS(ctx, conn, address, l)
	if !stop() && err == nil {
		err = ctx.Err()
	}
	if err != nil {
		conn.Close()
		r.closeSilentTunnel(ctx, conn)
		if refusedWith(err, CodeSecret) {
			l.p.secretRefusals.Add(1)
		}
		r.warnRefused(err, "outbound connection refused", "to", address)
		if r.reportMalformed(conn, err) {
			err = refused(CodeProtocol, "the server at %s is not a Pando node; check that this is not a client port", address)
		}
		return nil, fmt.Errorf("remote: handshake with %s: %w", address, err)
	}
	r.count.dialled.Add(1)
	return c, nil
}

// handshakeTLS runs clientHandshake, inside TLS if that is configured.
func (r *Remote) handshakeTLS(ctx context.Context, conn net.Conn, address string, l *lane) (*outbound, error) {
	if r.tls != nil && tlsOf(conn) == nil {
		var err error
		if conn, err = dialTLS(ctx, conn, r.tls(), address); err != nil {
			return nil, err
		}
	}
	c, err := r.clientHandshake(conn, address, l)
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
func (r *Remote) clientHandshake(conn net.Conn, address string, l *lane) (*outbound, error) {
	t, err := newHandshake(conn)
	if err != nil {
		return nil, err
	}
	secret, sentAt := l.p.secret(), time.Now()
	if err := t.writeHashed(wire.Magic, wire.KindHello, r.newHello(address, l, secret != "")); err != nil {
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

// secret is the join secret to prove to a peer, "" if there is none.
func (p *peer) secret() string {
	own := p.r.secrets().own
	if len(own) == 0 {
		return ""
	}
	return own[int(p.secretRefusals.Load())%len(own)]
}

func (r *Remote) newHello(dialled string, l *lane, secret bool) *remotepb.Hello {
	h := &remotepb.Hello{
		MinVersion: r.cfg.versions.Min, MaxVersion: r.cfg.versions.Max,
		Cluster: r.sys.Name(), Address: r.self.Address, Uid: r.self.UID,
		Lane: l.kind, Index: l.index, Dialled: dialled, Compressions: compressionNames(r.cfg.Compressions),
		AckTimeout:  uint32(min(max(r.cfg.AckTimeout.Milliseconds(), 1), math.MaxUint32)),
		MaxAckDelay: uint32(r.cfg.maxAckDelay().Milliseconds()),
	}
	if secret {
		h.Nonce = newNonce()
	}
	return h
}

// refusalOf reads the body of a refusal.
func refusalOf(body []byte) error {
	m, err := wire.Unmarshal[remotepb.Refusal](wire.KindRefusal, body)
	if err != nil {
		return err
	}
	return &RefusedError{Code: m.Code, Text: m.Text, Exceed: m.Exceed}
}
