package remote

import (
	"bytes"
	"context"
	"crypto/tls"
	"crypto/x509"
	"errors"
	"fmt"
	"io"
	"net"
	"time"

	"github.com/pando-go/pando/remote/internal/creds"
	"github.com/pando-go/pando/remote/internal/wire"
)

// TLSFiles names the PEM files for mutual TLS. They are reloaded when a connection is made, at most
// once a second. Overwrite them to rotate certificates and CAs without a restart. Unusable files,
// such as a certificate whose key is still missing, are logged, and the previous ones stay in use.
type TLSFiles struct {
	Cert string // the node's certificate, followed by its intermediates
	Key  string // its private key
	CA   string // the CAs that sign node certificates; list both old and new during a rotation
}

// CertificateExpiry returns when the certificate in use expires, or its CA if that is earlier, and
// whether either is due for renewal. The CA counts only with [TLSFiles]. The time is zero without
// TLS, or if a callback supplies the certificate.
func (r *Remote) CertificateExpiry() (expires time.Time, due bool) {
	if r.tls == nil {
		return time.Time{}, false
	}
	return r.tls().Expiry()
}

// dialTLS encrypts a connection to the node that was dialled at address.
func dialTLS(ctx context.Context, plain net.Conn, pair *creds.Pair, address string) (net.Conn, error) {
	conf := pair.Client.Clone()
	conf.ServerName, _, _ = net.SplitHostPort(address)
	conf.DynamicRecordSizingDisabled = true // one record for each write, if that is not too large
	conn := tls.Client(plain, conf)
	if err := conn.HandshakeContext(ctx); err != nil {
		plain.Close()
		return nil, tlsError(err, pair, address)
	}
	return conn, nil
}

// tlsError converts the error of an outbound TLS handshake into a refusal that an operator can act on. It
// returns other errors unchanged.
func tlsError(err error, own *creds.Pair, address string) error {
	var verify *tls.CertificateVerificationError
	var record tls.RecordHeaderError
	var op *net.OpError
	var host x509.HostnameError
	switch {
	case errors.As(err, &host) && creds.IsDerived(host.Certificate):
		return wrongHostError(host.Certificate, own, address)
	case errors.As(err, &verify):
		return rejectedCertificateError(address, verify.Err)
	case errors.As(err, &record):
		return refused(CodeTLS, "%s does not use TLS, which this node requires; check that this is its cluster port, and enable TLS on both nodes or on neither", address)
	case errors.As(err, &op) && op.Op == "remote error" && creds.IsDerived(own.Leaf()):
		return refused(CodeCertificate, "%s rejected the certificate that is derived from this node's first join secret; add that secret there: %v", address, op.Err)
	case errors.As(err, &op) && op.Op == "remote error":
		return refused(CodeCertificate, "%s rejected this node's certificate (see its log for the reason): %v", address, op.Err)
	}
	return err
}

// wrongHostError is the refusal for a derived certificate that is not for the dialed address. Such a
// certificate names only the advertised host, so that a reused IP address cannot lead into another cluster
// with the same secret.
func wrongHostError(leaf *x509.Certificate, own *creds.Pair, dialed string) error {
	// Package x509 checks the host before the signature. Never recommend the address of an untrusted node.
	if _, err := leaf.Verify(x509.VerifyOptions{Roots: own.Client.RootCAs}); err != nil {
		return rejectedCertificateError(dialed, err)
	}
	host := leaf.Subject.CommonName
	_, port, _ := net.SplitHostPort(dialed)
	return refused(CodeCertificate, "the node at %s advertises the host %s, and accepts no other name or IP address; "+
		"use %s in seeds and discovery, or check DNS if you expected another node", dialed, host, net.JoinHostPort(host, port))
}

// rejectedCertificateError is the refusal for a certificate from address that has failed verification.
func rejectedCertificateError(address string, fault error) error {
	return refused(CodeCertificate, "%s presented a certificate that this node rejects: %v", address, creds.CertificateFault(fault))
}

// refusesNewClient reports whether this is a client that has failed on first contact, with derived certificates
// or without any. Its messages then fail immediately, so that a caller with a short deadline learns the reason.
func (p *peer) refusesNewClient(err error) bool {
	return p.r.ln == nil && refusedWith(err, CodeCertificate, CodeTLS) && p.hasUID(0) && (p.r.tls == nil || creds.IsDerived(p.r.tls().Leaf()))
}

// acceptTLS encrypts a connection from another node. It logs any error and, if possible, reports it to that
// node.
func (r *Remote) acceptTLS(plain net.Conn) (net.Conn, error) {
	if r.tls == nil || tlsOf(plain) != nil {
		return plain, nil
	}
	conn := tls.Server(plain, r.tls().Server)
	err := conn.Handshake()
	if err == nil {
		return conn, nil
	}
	r.count.refused.Add(1)
	var record tls.RecordHeaderError
	var op *net.OpError
	switch {
	case errors.As(err, &record) && bytes.Equal(record.RecordHeader[:], []byte(wire.Magic[:len(record.RecordHeader)])):
		remedy := "enable TLS on both nodes or on neither"
		if creds.IsDerived(r.tls().Leaf()) {
			remedy = "give the dialing node or client the same join secret, and set DeriveTLS in its Config"
		}
		reason := refused(CodeTLS, "%s requires TLS but the dialing node uses plaintext; %s", r.self.Address, remedy)
		r.warn(CodeTLS, "connection refused", "remote", plain.RemoteAddr(), "reason", reason.Text)
		plain.Write([]byte(wire.Magic))
		refuse(plain, reason, r.cfg.AckTimeout)
	case errors.As(err, &record):
		r.warn(CodeTLS, "connection refused", "remote", plain.RemoteAddr(), "reason", "the dialing node does not use TLS")
	case errors.As(err, &op) && op.Op == "remote error":
		reason := fmt.Sprintf("it rejected this node's certificate (see its log for the reason): %v", op.Err)
		if creds.IsDerived(r.tls().Leaf()) {
			reason = fmt.Sprintf("this node advertises %s, and was dialed under another host or with another join secret (see the dialing node's log)", r.self.Address)
		}
		r.warn(CodeCertificate, "connection refused by the dialing node", "remote", plain.RemoteAddr(), "reason", reason)
	case errors.As(err, new(net.Error)) || errors.Is(err, io.EOF) || errors.Is(err, io.ErrUnexpectedEOF):
		r.log.Debug("connection closed during the TLS handshake", "remote", plain.RemoteAddr(), "reason", err)
	default:
		r.warn(CodeCertificate, "connection refused", "remote", plain.RemoteAddr(), "reason", creds.CertificateFault(err))
	}
	return nil, err
}

// verifyPeerAddress checks that the certificate of the other side is for the address that it
// claims. Without this, any member could speak for any other, and end another's connections by
// claiming its address with a higher UID.
func verifyPeerAddress(conn net.Conn, address string) error {
	c := tlsOf(conn)
	if c == nil {
		return nil
	}
	state := c.ConnectionState()
	if state.Version < tls.VersionTLS13 || len(state.VerifiedChains) == 0 {
		return errors.New("its certificate was not verified") // a callback has replaced the configuration
	}
	return creds.CheckAddress(state.PeerCertificates[0], address)
}
