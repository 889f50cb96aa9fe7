// Package derivedtls implements the field DeriveTLS for nodes and clients alike.
package derivedtls

import (
	"crypto/tls"
	"errors"
	"fmt"

	"github.com/pando-go/pando/remote"
)

// request is the TLS.ServerName that package remote takes as a request for derived certificates. The two
// packages cannot share an internal name.
const request = "Pando cluster authority"

// Enable makes a transport derive its certificates from its secrets. If other settings contradict that, it
// changes nothing and returns all of them. secretFields names the caller's fields for secrets.
func Enable(t *remote.Config, secretFields string) error {
	var faults []error
	if len(t.Secrets) == 0 && t.SecretFile == "" {
		faults = append(faults, fmt.Errorf("DeriveTLS: there is no secret to derive certificates from; set %s", secretFields))
	}
	if t.TLS != nil || t.TLSFiles != (remote.TLSFiles{}) {
		faults = append(faults, errors.New("DeriveTLS: cannot be combined with TLS or TLSFiles; use either derived certificates or your own"))
	}
	if t.Plaintext {
		faults = append(faults, errors.New("DeriveTLS: cannot be combined with Plaintext; unset one of them"))
	}
	if len(faults) == 0 {
		t.TLS = &tls.Config{ServerName: request}
	}
	return errors.Join(faults...)
}
