package creds

import (
	"cmp"
	"crypto/tls"
	"crypto/x509"
	"errors"
	"fmt"
	"net"
	"net/url"
	"slices"
	"strings"
	"time"

	"github.com/pando-go/pando/actor"
	"github.com/pando-go/pando/actor/proclimit"
	"github.com/pando-go/pando/remote/wholefile"
)

// Pair holds the TLS configurations for accepting and for dialing.
type Pair struct {
	Server *tls.Config // for accepting
	Client *tls.Config // for dialing; its ServerName is not set

	authorities []*x509.Certificate // set only with Files
}

// pairOf derives the server and client configurations from the user's. Both require TLS 1.3 and the peer's
// certificate. If only one CA pool is set, both use it.
func pairOf(base *tls.Config) *Pair {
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
	return &Pair{Server: server, Client: client}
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
		} else if err := CheckAddress(leaf, self); err != nil {
			fault("Certificates: %w", err)
		}
	}
	return errors.Join(faults...)
}

// CheckAddress checks that a certificate is for the node at an address: its host is
// among the names and IP addresses. A certificate with URIs of the form pando://host:port is for
// those addresses only, which tells apart the nodes of one machine.
func CheckAddress(leaf *x509.Certificate, address string) error {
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
	return proclimit.Shorten(strings.Join(names, ", ") + more)
}

// load parses the contents of the files.
func (f Files) load(self string, content [][]byte) (*Pair, error) {
	var pem [3][]byte
	for i, path := range []string{f.Cert, f.Key, f.CA} {
		text, err := wholefile.Text(content[i])
		if err != nil {
			return nil, fmt.Errorf("%s: %w", path, err)
		}
		pem[i] = []byte(text)
	}
	cert, err := tls.X509KeyPair(pem[0], pem[1])
	if err != nil {
		return nil, fmt.Errorf("certificate %s with key %s: %w", f.Cert, f.Key, err)
	}
	if err := CheckAddress(cert.Leaf, self); err != nil {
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

// verifyOwn checks this node's certificate as a peer with the same CAs would check it now.
func (p *Pair) verifyOwn(self string) error {
	cert, between := p.Server.Certificates[0], x509.NewCertPool()
	for _, der := range cert.Certificate[1:] {
		if c, err := x509.ParseCertificate(der); err == nil {
			between.AddCert(c)
		}
	}
	verify := func(usage x509.ExtKeyUsage, name string) error {
		_, err := cert.Leaf.Verify(x509.VerifyOptions{Roots: p.Server.ClientCAs, Intermediates: between, KeyUsages: []x509.ExtKeyUsage{usage}})
		if invalid, ok := errors.AsType[x509.CertificateInvalidError](err); ok && invalid.Reason == x509.IncompatibleUsage {
			return fmt.Errorf("%w: it needs %s", err, name)
		}
		return CertificateFault(err)
	}
	if err := verify(x509.ExtKeyUsageClientAuth, "clientAuth"); err != nil || actor.IsTunnelAddress(self) {
		return err
	}
	return verify(x509.ExtKeyUsageServerAuth, "serverAuth")
}

// TLSSource returns a function that supplies the current TLS configurations, or nil without TLS.
// It checks that the certificate is for the node at self, unless self is empty.
func (c *Config) TLSSource(self string) (func() *Pair, error) {
	switch {
	case c.TLS != nil && c.TLSFiles.isSet():
		return nil, errors.New("TLS and TLSFiles are mutually exclusive")
	case c.TLS != nil && c.TLS.ServerName == derivedAuthority:
		return c.derivedTLSSource(self)
	case c.TLS != nil:
		pair := pairOf(c.TLS)
		return func() *Pair { return pair }, checkTLS(c.TLS, self)
	case !c.TLSFiles.isSet():
		return nil, nil
	}
	f := c.TLSFiles
	if f.Cert == "" || f.Key == "" || f.CA == "" {
		return nil, fmt.Errorf("TLSFiles: Cert, Key and CA are all required, got %+v", f)
	}
	var former *Pair
	files, err := newReloader("TLS files", []string{f.Cert, f.Key, f.CA}, c.Logger, func(content [][]byte) (*Pair, error) {
		pair, err := f.load(self, content)
		if err != nil {
			return nil, err
		}
		if err := pair.verifyOwn(self); err != nil && former != nil && former.verifyOwn(self) == nil {
			return nil, fmt.Errorf("certificate %s with the CAs of %s: %w", f.Cert, f.CA, err)
		}
		former = pair
		return pair, nil
	})
	if err != nil {
		return nil, fmt.Errorf("TLSFiles: %w", err)
	}
	return files.get, nil
}

// CertificateFault rewords the errors for a wrong join secret and an expired certificate. For the latter, x509 gives the
// current time, so repeated log lines would not be recognized as duplicates.
func CertificateFault(err error) error {
	if unknown, ok := errors.AsType[x509.UnknownAuthorityError](err); ok && IsDerived(unknown.Cert) {
		return errors.New("the certificate is derived from a different join secret; configure the same secret on both sides")
	}
	if invalid, ok := errors.AsType[x509.CertificateInvalidError](err); ok && invalid.Reason == x509.Expired {
		return fmt.Errorf("x509: certificate has expired or is not yet valid: this machine's clock is outside its validity period, %s to %s",
			invalid.Cert.NotBefore.Format(time.RFC3339), invalid.Cert.NotAfter.Format(time.RFC3339))
	}
	return err
}
