package creds

import (
	"errors"
	"fmt"
	"slices"
	"strings"
	"unicode/utf8"

	"github.com/pando-go/pando/remote/textfile"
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

// Secrets holds the secrets by which nodes prove that they belong to the cluster.
type Secrets struct {
	Own      []string // for this node's proofs; after a refusal, it tries the next
	Accepted []string // for the proofs of peers; if empty, none is required
}

// secretsOf accepts all secrets of a list, and uses the first for this node's own proofs.
func secretsOf(list []string) Secrets {
	return Secrets{Own: list[:min(1, len(list))], Accepted: list}
}

// parseSecrets parses a file with one secret per line. It ignores empty lines and those that begin with
// '#'.
//
// The first release did not decode the file, so a byte-order mark or the zero bytes of UTF-16 became part
// of the secret. These raw secrets remain valid, for clusters whose nodes all have such a file. A comment
// that it mistook for a secret does not, because it could be guessed.
func parseSecrets(content []byte) (Secrets, error) {
	list := secretLines(textfile.Decode(content))
	if len(list) == 0 {
		return Secrets{}, errors.New("contains no join secret")
	}
	s := secretsOf(list)
	if raw := secretLines(string(content)); !slices.Equal(raw, list) && len(raw) > 0 && checkSecrets(raw) == nil {
		s.Own = []string{list[0], raw[0]}
		s.Accepted = append(slices.Clone(list), raw...)
	}
	return s, checkSecrets(list)
}

func secretLines(text string) (list []string) {
	for line := range strings.Lines(text) {
		line = strings.TrimSpace(line)
		if bare := strings.TrimLeftFunc(line, isEncodingMark); bare != "" && bare[0] != '#' {
			list = append(list, line)
		}
	}
	return list
}

// isEncodingMark reports whether r is what a byte-order mark or UTF-16 leaves before a line's first
// character.
func isEncodingMark(r rune) bool { return r == '\ufeff' || r == 0 || r == utf8.RuneError }

// SecretSource returns a function that supplies the current join secrets.
func (c *Config) SecretSource() (func() Secrets, error) {
	switch {
	case c.SecretFile != "" && len(c.Secrets) > 0:
		return nil, errors.New("the fields Secrets and SecretFile are mutually exclusive")
	case c.SecretFile != "":
		file, err := newReloader("join secrets", []string{c.SecretFile}, c.Logger, func(content [][]byte) (Secrets, error) {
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
	secrets := secretsOf(slices.Clone(c.Secrets))
	return func() Secrets { return secrets }, checkSecrets(c.Secrets)
}
