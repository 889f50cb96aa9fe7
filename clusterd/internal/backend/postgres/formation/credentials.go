package formation

import (
	"cmp"
	"context"
	"crypto/ed25519"
	"crypto/hkdf"
	"crypto/rand"
	"crypto/sha256"
	"crypto/tls"
	"crypto/x509"
	"crypto/x509/pkix"
	"net"
	"time"

	"github.com/pando-go/pando/clusterd"
	"github.com/pando-go/pando/clusterd/internal/backend/postgres/pgstore"
	"github.com/pando-go/pando/remote"
)

// completeCredentials protects a node that has neither certificates nor join secrets with the secret in the
// database, which it returns. Unless cfg allows plaintext, it also derives certificates from that secret.
func completeCredentials(ctx context.Context, db *pgstore.DB, cfg *clusterd.Config) (secret string, err error) {
	if cfg.TLS != nil || cfg.TLSFiles != (remote.TLSFiles{}) || len(cfg.JoinSecrets) > 0 || cfg.JoinSecretFile != "" {
		return "", nil
	}
	migrationErr := db.Migrate(ctx) // matters only if the secret's table is missing
	if secret, err = db.JoinSecret(ctx, rand.Text()+rand.Text()); err != nil {
		return "", cmp.Or(migrationErr, err)
	}
	cfg.JoinSecrets = []string{secret}
	if host, _, malformed := net.SplitHostPort(cmp.Or(cfg.Advertise, cfg.Listen)); malformed == nil && !cfg.Plaintext {
		cfg.TLS, err = deriveTLS(secret, host)
	}
	return secret, err
}

// authorityName is part of the protocol, because all releases must derive the same authority.
const authorityName = "Pando cluster authority"

// deriveTLS issues a certificate for host from an authority whose key follows from the secret. Every node
// can issue one, so an expiry would protect nothing.
func deriveTLS(secret, host string) (*tls.Config, error) {
	seed, err := hkdf.Key(sha256.New, []byte(secret), nil, authorityName, ed25519.SeedSize)
	if err != nil {
		return nil, err
	}
	authorityKey := ed25519.NewKeyFromSeed(seed)
	issue := func(template, parent *x509.Certificate, key ed25519.PrivateKey) (*x509.Certificate, error) {
		template.NotBefore, template.NotAfter = time.Unix(0, 0), time.Date(2200, 1, 1, 0, 0, 0, 0, time.UTC)
		der, err := x509.CreateCertificate(rand.Reader, template, parent, key.Public(), authorityKey)
		if err != nil {
			return nil, err
		}
		return x509.ParseCertificate(der)
	}
	authority := &x509.Certificate{Subject: pkix.Name{CommonName: authorityName}, IsCA: true, BasicConstraintsValid: true, KeyUsage: x509.KeyUsageCertSign}
	if authority, err = issue(authority, authority, authorityKey); err != nil {
		return nil, err
	}
	leaf := &x509.Certificate{Subject: pkix.Name{CommonName: host}, DNSNames: []string{host}}
	if ip := net.ParseIP(host); ip != nil {
		leaf.DNSNames, leaf.IPAddresses = nil, []net.IP{ip}
	}
	_, key, err := ed25519.GenerateKey(nil)
	if err != nil {
		return nil, err
	}
	if leaf, err = issue(leaf, authority, key); err != nil {
		return nil, err
	}
	roots := x509.NewCertPool()
	roots.AddCert(authority)
	return &tls.Config{RootCAs: roots, Certificates: []tls.Certificate{{Certificate: [][]byte{leaf.Raw}, PrivateKey: key, Leaf: leaf}}}, nil
}
