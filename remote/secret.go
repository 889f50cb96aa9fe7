package remote

import (
	"errors"
	"fmt"
	"slices"
	"strings"
	"unicode/utf8"

	"github.com/pando-go/pando/remote/textfile"
)

// minSecret is the shortest join secret, in bytes. Whoever listens to a handshake can
// try secrets at leisure, so one must be drawn at random, never thought up.
const minSecret = 16

// maxSecrets bounds the work of checking one proof.
const maxSecrets = 8

// checkSecrets reports all faults of a list of join secrets. It does not print them.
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

// joinSecrets is what a node has to prove that it belongs to the cluster.
type joinSecrets struct {
	own      []string // what it proves; a node that refuses one is shown the next
	accepted []string // what others may prove; none: nothing is proved
}

// secretsOf takes the first of a list for this node's own.
func secretsOf(list []string) joinSecrets {
	return joinSecrets{own: list[:min(1, len(list))], accepted: list}
}

// parseSecrets reads a file with one secret a line. Empty lines and those that
// begin with '#' do not count.
//
// The first release read the bytes as they stood, with the byte-order mark or the zero bytes of
// UTF-16 that some editors write. Where all nodes had copies of such a file those bytes were the
// secret, so they still are one too. A comment that was taken for a secret is none any more:
// anybody could guess it.
func parseSecrets(content []byte) (joinSecrets, error) {
	list := secretLines(textfile.Decode(content))
	if len(list) == 0 {
		return joinSecrets{}, errors.New("contains no join secret")
	}
	s := secretsOf(list)
	if raw := secretLines(string(content)); !slices.Equal(raw, list) && len(raw) > 0 && checkSecrets(raw) == nil {
		s.own = []string{list[0], raw[0]}
		s.accepted = append(slices.Clone(list), raw...)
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

// secretSource returns what gives each handshake the join secrets.
func (c *Config) secretSource() (func() joinSecrets, error) {
	switch {
	case c.SecretFile != "" && len(c.Secrets) > 0:
		return nil, errors.New("the fields Secrets and SecretFile are mutually exclusive")
	case c.SecretFile != "":
		file, err := newReloader("join secrets", []string{c.SecretFile}, c.Logger, func(content [][]byte) (joinSecrets, error) {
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
	return func() joinSecrets { return secrets }, checkSecrets(c.Secrets)
}
