package remote

import (
	"bytes"
	"cmp"
	"context"
	"crypto/tls"
	"crypto/x509"
	"errors"
	"fmt"
	"io"
	"net"
	"net/url"
	"slices"
	"strings"
	"time"

	"github.com/pando-go/pando/actor"
	"github.com/pando-go/pando/remote/internal/wire"
	"github.com/pando-go/pando/remote/textfile"
)

// TLSFiles names the PEM files for mutual TLS. They are reloaded when a connection is made, at most
// once a second. Overwrite them to rotate certificates and CAs without a restart. Unusable files,
// such as a certificate whose key is still missing, are logged, and the previous ones stay in use.
type TLSFiles struct {
	Cert string // the node's certificate, followed by its intermediates
	Key  string // its private key
	CA   string // the CAs that sign node certificates; list both old and new during a rotation
}

// tlsPair holds the TLS configurations for accepting and for dialing.
type tlsPair struct {
	server, client *tls.Config
	authorities    []*x509.Certificate // set only with TLSFiles
}

// pairOf derives the server and client configurations from the user's. Both require TLS 1.3 and the peer's
// certificate. If only one CA pool is set, both use it.
func pairOf(base *tls.Config) *tlsPair {
	server := base.Clone()
	server.MinVersion = tls.VersionTLS13
	server.ClientAuth = tls.RequireAndVerifyClientCert
	server.SessionTicketsDisabled = true // a ticket would stay valid after its CA was removed
	server.ClientCAs = cmp.Or(server.ClientCAs, server.RootCAs)
	client := base.Clone()
	client.MinVersion = tls.VersionTLS13
	client.ClientSessionCache = nil
	client.RootCAs = cmp.Or(client.RootCAs, client.ClientCAs)
	if len(client.Certificates) > 0 && client.GetClientCertificate == nil {
		client.GetClientCertificate = func(r *tls.CertificateRequestInfo) (*tls.Certificate, error) {
			return chooseCertificate(client.Certificates, r), nil
		}
	}
	return &tlsPair{server: server, client: client}
}

// chooseCertificate returns a client certificate that the server accepts, or else the first. If
// none were sent, the server could not report what is wrong with it.
func chooseCertificate(all []tls.Certificate, r *tls.CertificateRequestInfo) *tls.Certificate {
	for i := range all {
		if r.SupportsCertificate(&all[i]) == nil {
			return &all[i]
		}
	}
	return &all[0]
}

// checkTLS reports the settings that would leave a node insecure or unreachable.
func checkTLS(c *tls.Config, self string) error {
	var faults []error
	fault := func(format string, args ...any) { faults = append(faults, fmt.Errorf("TLS."+format, args...)) }
	if len(c.Certificates) == 0 && (c.GetCertificate == nil || c.GetClientCertificate == nil) {
		fault("Certificates is empty: a node needs a certificate for both inbound and outbound connections (or set GetCertificate and GetClientCertificate)")
	}
	if c.RootCAs == nil && c.ClientCAs == nil {
		fault("RootCAs is not set: specify the cluster's CA, otherwise any CA that this machine trusts could admit nodes")
	}
	if c.InsecureSkipVerify {
		fault("InsecureSkipVerify is not allowed: certificates are needed to verify node addresses")
	}
	if c.ServerName != "" {
		fault("ServerName %q must be empty: certificates are verified against the dialed address", c.ServerName)
	}
	if len(c.Certificates) > 0 && len(c.Certificates[0].Certificate) > 0 {
		if leaf, err := x509.ParseCertificate(c.Certificates[0].Certificate[0]); err != nil {
			fault("Certificates: %w", err)
		} else if err := checkCertificateAddress(leaf, self); err != nil {
			fault("Certificates: %w", err)
		}
	}
	return errors.Join(faults...)
}

// checkCertificateAddress checks that a certificate is for the node at an address: its host is
// among the names and IP addresses. A certificate with URIs of the form pando://host:port is for
// those addresses only, which tells apart the nodes of one machine.
func checkCertificateAddress(leaf *x509.Certificate, address string) error {
	if address == "" { // Config.Check may not know the address yet
		return nil
	}
	place := address[strings.IndexByte(address, '~')+1:] // skip a client's name
	host, _, err := net.SplitHostPort(place)
	if err != nil {
		return err
	}
	uris := slices.DeleteFunc(slices.Clone(leaf.URIs), func(u *url.URL) bool { return u.Scheme != "pando" })
	named := len(uris) == 0 || slices.ContainsFunc(uris, func(u *url.URL) bool { return u.Host == place })
	if named && leaf.VerifyHostname(host) == nil {
		return nil
	}
	return fmt.Errorf("the certificate is not valid for %s; it covers %s", address, namesOf(leaf))
}

// namesOf returns a truncated list of a certificate's SANs.
func namesOf(leaf *x509.Certificate) string {
	names := slices.Clone(leaf.DNSNames)
	for _, ip := range leaf.IPAddresses {
		names = append(names, ip.String())
	}
	for _, u := range leaf.URIs {
		names = append(names, u.String())
	}
	if len(names) == 0 {
		return fmt.Sprintf("no hosts (its SANs are empty, subject %.100q)", leaf.Subject.String())
	}
	more := ""
	if len(names) > 8 {
		names, more = names[:8], ", …"
	}
	return clip(strings.Join(names, ", ") + more)
}

// load parses the contents of the files.
func (f TLSFiles) load(self string, content [][]byte) (*tlsPair, error) {
	var pem [3][]byte
	for i := range pem {
		pem[i] = []byte(textfile.Decode(content[i]))
	}
	cert, err := tls.X509KeyPair(pem[0], pem[1])
	if err != nil {
		return nil, fmt.Errorf("certificate %s with key %s: %w", f.Cert, f.Key, err)
	}
	if err := checkCertificateAddress(cert.Leaf, self); err != nil {
		return nil, fmt.Errorf("certificate %s: %w", f.Cert, err)
	}
	pool := x509.NewCertPool()
	if !pool.AppendCertsFromPEM(pem[2]) {
		return nil, fmt.Errorf("CA file %s contains no certificate", f.CA)
	}
	pair := pairOf(&tls.Config{Certificates: []tls.Certificate{cert}, RootCAs: pool})
	pair.authorities = certificatesOf(pem[2])
	return pair, nil
}

// trustsOwnCertificate reports whether this node's certificate is signed by a CA that it trusts. It ignores
// expiry.
func (p *tlsPair) trustsOwnCertificate() bool {
	cert, between := p.server.Certificates[0], x509.NewCertPool()
	for _, der := range cert.Certificate[1:] {
		if c, err := x509.ParseCertificate(der); err == nil {
			between.AddCert(c)
		}
	}
	_, err := cert.Leaf.Verify(x509.VerifyOptions{Roots: p.server.ClientCAs, Intermediates: between})
	return !errors.As(err, new(x509.UnknownAuthorityError))
}

// checkReplacement rejects a new certificate that other nodes would never accept, although they accept the
// former one.
func (f TLSFiles) checkReplacement(former, next *x509.Certificate, self string) error {
	loses := func(u x509.ExtKeyUsage) bool { return allowsUsage(former, u) && !allowsUsage(next, u) }
	switch now := time.Now(); {
	case now.After(former.NotAfter):
	case now.After(next.NotAfter):
		return fmt.Errorf("certificate %s: expired at %s", f.Cert, next.NotAfter.Format(time.RFC3339))
	case loses(x509.ExtKeyUsageClientAuth):
		return fmt.Errorf("certificate %s: its extended key usage lacks clientAuth", f.Cert)
	case loses(x509.ExtKeyUsageServerAuth) && !actor.IsTunnelAddress(self):
		return fmt.Errorf("certificate %s: its extended key usage lacks serverAuth", f.Cert)
	}
	return nil
}

// allowsUsage reports whether a certificate names a usage, or is not restricted to any.
func allowsUsage(c *x509.Certificate, u x509.ExtKeyUsage) bool {
	return len(c.ExtKeyUsage)+len(c.UnknownExtKeyUsage) == 0 ||
		slices.Contains(c.ExtKeyUsage, u) || slices.Contains(c.ExtKeyUsage, x509.ExtKeyUsageAny)
}

// isSet reports whether any file is named.
func (f TLSFiles) isSet() bool { return f != TLSFiles{} }

// tlsSource returns a function that supplies the current TLS configurations, or nil without TLS.
func (c *Config) tlsSource(self string) (func() *tlsPair, error) {
	switch {
	case c.TLS != nil && c.TLSFiles.isSet():
		return nil, errors.New("TLS and TLSFiles are mutually exclusive")
	case c.TLS != nil && c.TLS.ServerName == derivedAuthority:
		return c.derivedTLSSource(self)
	case c.TLS != nil:
		pair := pairOf(c.TLS)
		return func() *tlsPair { return pair }, checkTLS(c.TLS, self)
	case !c.TLSFiles.isSet():
		return nil, nil
	}
	f := c.TLSFiles
	if f.Cert == "" || f.Key == "" || f.CA == "" {
		return nil, fmt.Errorf("TLSFiles: Cert, Key and CA are all required, got %+v", f)
	}
	var former *x509.Certificate
	var accepted []byte // the latest CA file that accepted the node's own certificate
	files, err := newReloader("TLS files", []string{f.Cert, f.Key, f.CA}, c.Logger, func(content [][]byte) (*tlsPair, error) {
		pair, err := f.load(self, content)
		if err == nil && former != nil {
			err = f.checkReplacement(former, pair.leaf(), self)
		}
		switch {
		case err != nil:
			return nil, err
		case pair.trustsOwnCertificate():
			accepted = content[2]
		case bytes.Equal(accepted, content[2]):
			return nil, fmt.Errorf("certificate %s: not signed by any CA in %s, unlike the previous certificate", f.Cert, f.CA)
		}
		former = pair.leaf()
		return pair, nil
	})
	if err != nil {
		return nil, fmt.Errorf("TLSFiles: %w", err)
	}
	return files.get, nil
}

// dialTLS encrypts a connection to the node that was dialled at address.
func dialTLS(ctx context.Context, plain net.Conn, pair *tlsPair, address string) (net.Conn, error) {
	conf := pair.client.Clone()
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
func tlsError(err error, own *tlsPair, address string) error {
	var verify *tls.CertificateVerificationError
	var record tls.RecordHeaderError
	var op *net.OpError
	var host x509.HostnameError
	switch {
	case errors.As(err, &host) && isDerived(host.Certificate):
		return wrongHostError(host.Certificate, own, address)
	case errors.As(err, &verify):
		return rejectedCertificateError(address, verify.Err)
	case errors.As(err, &record):
		return refused(CodeTLS, "%s does not use TLS, which this node requires; enable TLS on both nodes or on neither", address)
	case errors.As(err, &op) && op.Op == "remote error" && isDerived(own.leaf()):
		return refused(CodeCertificate, "%s rejected the certificate that is derived from this node's first join secret; add that secret there: %v", address, op.Err)
	case errors.As(err, &op) && op.Op == "remote error":
		return refused(CodeCertificate, "%s rejected this node's certificate (see its log for the reason): %v", address, op.Err)
	}
	return err
}

// rejectedCertificateError is the refusal for a certificate from address that has failed verification.
func rejectedCertificateError(address string, fault error) error {
	return refused(CodeCertificate, "%s presented a certificate that this node rejects: %v", address, certificateFault(fault))
}

// certificateFault rewords the errors for a wrong join secret and an expired certificate. For the latter, x509 gives the
// current time, so repeated log lines would not be recognized as duplicates.
func certificateFault(err error) error {
	if unknown, ok := errors.AsType[x509.UnknownAuthorityError](err); ok && isDerived(unknown.Cert) {
		return errors.New("the certificate is derived from a different join secret; configure the same secret on both sides")
	}
	if invalid, ok := errors.AsType[x509.CertificateInvalidError](err); ok && invalid.Reason == x509.Expired {
		return fmt.Errorf("x509: certificate has expired or is not yet valid: this machine's clock is outside its validity period, %s to %s",
			invalid.Cert.NotBefore.Format(time.RFC3339), invalid.Cert.NotAfter.Format(time.RFC3339))
	}
	return err
}

// acceptTLS encrypts a connection from another node. It logs any error and, if possible, reports it to that
// node.
func (r *Remote) acceptTLS(plain net.Conn) (net.Conn, error) {
	if r.tls == nil || tlsOf(plain) != nil {
		return plain, nil
	}
	conn := tls.Server(plain, r.tls().server)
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
		if isDerived(r.tls().leaf()) {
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
		if isDerived(r.tls().leaf()) {
			reason = fmt.Sprintf("this node advertises %s, and was dialed under another host or with another join secret (see the dialing node's log)", r.self.Address)
		}
		r.warn(CodeCertificate, "connection refused by the dialing node", "remote", plain.RemoteAddr(), "reason", reason)
	case errors.As(err, new(net.Error)) || errors.Is(err, io.EOF) || errors.Is(err, io.ErrUnexpectedEOF):
		r.log.Debug("connection closed during the TLS handshake", "remote", plain.RemoteAddr(), "reason", err)
	default:
		r.warn(CodeCertificate, "connection refused", "remote", plain.RemoteAddr(), "reason", certificateFault(err))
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
	return checkCertificateAddress(state.PeerCertificates[0], address)
}
