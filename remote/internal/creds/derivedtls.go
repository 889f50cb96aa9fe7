package creds

import (
	"crypto/ed25519"
	"crypto/hkdf"
	"crypto/rand"
	"crypto/sha256"
	"crypto/tls"
	"crypto/x509"
	"crypto/x509/pkix"
	"errors"
	"fmt"
	"net"
	"slices"
	"strings"
	"sync"
	"time"
)

// derivedAuthority names the CA whose key follows from a join secret. It is part of the protocol, because
// all releases must derive the same CA. Package clusterd/internal/node/derivedtls selects derived certificates
// by passing it as TLS.ServerName, which must otherwise be empty.
const derivedAuthority = "Pando cluster authority"

// derivedTLS keeps a node's certificates in step with its join secrets.
type derivedTLS struct {
	host    string
	secrets func() []string

	mu   sync.Mutex
	from []string // the secrets of pair
	pair *Pair
}

// derivedTLSSource is TLSSource for derived certificates.
func (c *Config) derivedTLSSource(self string) (func() *Pair, error) {
	secrets, err := c.SecretSource()
	if err != nil {
		return nil, err
	}
	host, _, err := net.SplitHostPort(self[strings.IndexByte(self, '~')+1:])
	if err != nil { // a client takes its address from its certificate
		host = "client"
	}
	d := &derivedTLS{host: host, secrets: secrets, from: secrets()}
	if d.pair, err = derivePair(d.from, host); err != nil {
		return nil, fmt.Errorf("derive a certificate for %q: %w", host, err)
	}
	return d.get, nil
}

func (d *derivedTLS) get() *Pair {
	d.mu.Lock()
	defer d.mu.Unlock()
	if secrets := d.secrets(); !slices.Equal(secrets, d.from) {
		if pair, err := derivePair(secrets, d.host); err == nil { // it has succeeded for this host before
			d.from, d.pair = secrets, pair
		}
	}
	return d.pair
}

// derivePair trusts the CA of each secret, and has a certificate for host from that of the first.
func derivePair(secrets []string, host string) (*Pair, error) {
	if len(secrets) == 0 {
		return nil, errors.New("there is no join secret")
	}
	roots := x509.NewCertPool()
	var authorities []derivedCA
	for _, secret := range secrets {
		a, err := deriveAuthority(secret)
		if err != nil {
			return nil, err
		}
		roots.AddCert(a.cert)
		authorities = append(authorities, a)
	}
	own, err := authorities[0].issue(host)
	if err != nil {
		return nil, err
	}
	return pairOf(&tls.Config{RootCAs: roots, Certificates: []tls.Certificate{own}}), nil
}

// derivedCA is the CA of one secret.
type derivedCA struct {
	cert *x509.Certificate
	key  ed25519.PrivateKey
}

func deriveAuthority(secret string) (derivedCA, error) {
	seed, err := hkdf.Key(sha256.New, []byte(secret), nil, derivedAuthority, ed25519.SeedSize)
	if err != nil {
		return derivedCA{}, err
	}
	template := &x509.Certificate{Subject: pkix.Name{CommonName: derivedAuthority}, IsCA: true, BasicConstraintsValid: true, KeyUsage: x509.KeyUsageCertSign}
	a := derivedCA{cert: template, key: ed25519.NewKeyFromSeed(seed)}
	a.cert, err = a.sign(template, a.key)
	return a, err
}

func (a derivedCA) issue(host string) (tls.Certificate, error) {
	template := &x509.Certificate{Subject: pkix.Name{CommonName: host}, DNSNames: []string{host}}
	if ip := net.ParseIP(host); ip != nil {
		template.DNSNames, template.IPAddresses = nil, []net.IP{ip}
	}
	_, key, err := ed25519.GenerateKey(nil)
	if err != nil {
		return tls.Certificate{}, err
	}
	leaf, err := a.sign(template, key)
	if err != nil {
		return tls.Certificate{}, err
	}
	return tls.Certificate{Certificate: [][]byte{leaf.Raw}, PrivateKey: key, Leaf: leaf}, nil
}

// sign certifies a key. Every node can do so, so an expiry would protect nothing.
func (a derivedCA) sign(template *x509.Certificate, key ed25519.PrivateKey) (*x509.Certificate, error) {
	template.NotBefore, template.NotAfter = time.Unix(0, 0), time.Date(2200, 1, 1, 0, 0, 0, 0, time.UTC)
	der, err := x509.CreateCertificate(rand.Reader, template, a.cert, key.Public(), a.key)
	if err != nil {
		return nil, err
	}
	return x509.ParseCertificate(der)
}

// IsDerived reports whether cert, which may be nil, names the CA of a join secret as its issuer. It does
// not verify the signature.
func IsDerived(cert *x509.Certificate) bool {
	return cert != nil && cert.Issuer.CommonName == derivedAuthority
}
