package creds

import (
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/pando-go/pando/remote/wholefile"
)

// minSecret is the minimum length of a join secret, in bytes. An eavesdropper on a handshake can guess
// secrets offline, so they must be random.
const minSecret = 16

// maxSecrets bounds the work of checking one proof.
const maxSecrets = 8

// checkSecrets reports all errors in a list of join secrets, without revealing the secrets.
func checkSecrets(secrets []string) error {
	var faults []error
	if len(secrets) > maxSecrets {
		faults = append(faults, fmt.Errorf("%d join secrets, at most %d are allowed", len(secrets), maxSecrets))
	}
	for i, s := range secrets {
		if len(s) < minSecret {
			faults = append(faults, fmt.Errorf("join secret %d has %d bytes, want at least %d random bytes (openssl rand -hex 32)", i+1, len(s), minSecret))
		}
	}
	return errors.Join(faults...)
}

// parseSecrets parses a file with one secret per line. It ignores empty lines and those that begin with
// '#'.
func parseSecrets(content []byte) ([]string, error) {
	text, err := wholefile.Text(content)
	if err != nil {
		return nil, err
	}
	list := secretLines(text)
	if len(list) == 0 {
		return nil, errors.New("contains no join secret")
	}
	return list, checkSecrets(list)
}

func secretLines(text string) (list []string) {
	for line := range strings.Lines(text) {
		if line = strings.TrimSpace(line); line != "" && line[0] != '#' {
			list = append(list, line)
		}
	}
	return list
}

// SecretSource returns a function that supplies the current join secrets. A node accepts all of them, and
// proves the first.
func (c *Config) SecretSource() (func() []string, error) {
	switch {
	case c.SecretFile != "" && len(c.Secrets) > 0:
		return nil, errors.New("the fields Secrets and SecretFile are mutually exclusive")
	case c.SecretFile != "":
		file, err := newReloader("join secrets", []string{c.SecretFile}, c.Logger, func(content [][]byte) ([]string, error) {
			s, err := parseSecrets(content[0])
			if err != nil {
				err = fmt.Errorf("%s: %w", c.SecretFile, err)
			}
			return s, err
		})
		if err != nil {
			return nil, fmt.Errorf("join secret file: %w", err)
		}
		return file.get, nil
	}
	secrets := slices.Clone(c.Secrets)
	return func() []string { return secrets }, checkSecrets(c.Secrets)
}
