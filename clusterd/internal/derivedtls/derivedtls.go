// Package derivedtls selects mutual TLS with certificates that the transport derives from the join secrets.
// Each secret determines a CA. A node or client trusts all of them, and issues its own certificate from the
// first, so certificates rotate with the secrets.
package derivedtls

import (
	"crypto/tls"

	"github.com/pando-go/pando/clusterd"
	"github.com/pando-go/pando/remote"
)

// request is the TLS.ServerName that package remote takes as a request for derived certificates. The two
// packages cannot share an internal name.
const request = "Pando cluster authority"

// Enable makes a node with join secrets derive its certificates, unless it has its own or allows plaintext.
func Enable(cfg *clusterd.Config) {
	if hasSecrets(cfg) && !hasCertificates(cfg) && !cfg.Plaintext {
		cfg.TLS = &tls.Config{ServerName: request}
	}
}

// HasCredentials reports whether a node has certificates or join secrets.
func HasCredentials(cfg *clusterd.Config) bool { return hasSecrets(cfg) || hasCertificates(cfg) }

func hasSecrets(cfg *clusterd.Config) bool {
	return len(cfg.JoinSecrets) > 0 || cfg.JoinSecretFile != ""
}

func hasCertificates(cfg *clusterd.Config) bool {
	return cfg.TLS != nil || cfg.TLSFiles != (remote.TLSFiles{})
}
