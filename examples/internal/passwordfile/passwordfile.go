// Package passwordfile reads the samples' password files.
//
// White space around a name or password is invisible in an editor, and is usually a mistake. Clients
// of earlier releases had to send it, however. Both forms are therefore accepted: trimmed, and exactly
// as written.
package passwordfile

import (
	"cmp"
	"crypto/subtle"
	"fmt"
	"maps"
	"os"
	"strings"

	"github.com/pando-go/pando/remote/textfile"
)

// Matches reports whether given is the password from a file, either as written or trimmed.
func Matches(written string, given []byte) bool {
	return subtle.ConstantTimeCompare([]byte(written), given)|subtle.ConstantTimeCompare([]byte(Trim(written)), given) == 1
}

// Trim removes surrounding white space, unless nothing would remain.
func Trim(written string) string { return cmp.Or(strings.TrimSpace(written), written) }

// Read returns the single password in a file, as written. It skips blank lines around it.
func Read(file string) (string, error) {
	data, err := os.ReadFile(file)
	if err != nil {
		return "", err
	}
	text := strings.TrimSuffix(textfile.Decode(data), "\n")
	if password := Trim(text); password != "" {
		for line := range strings.SplitSeq(text, "\n") {
			if Trim(line) == password {
				return line, nil
			}
		}
	}
	return "", fmt.Errorf("%s: want one line with the password", file)
}

// ReadUsers reads lines of the form name:password, and returns the passwords as written, by name. It
// skips blank lines and comments, which begin with #.
func ReadUsers(file string) (map[string]string, error) {
	data, err := os.ReadFile(file)
	if err != nil {
		return nil, err
	}
	all, exact, n := map[string]string{}, map[string]string{}, 0
	for line := range strings.SplitSeq(textfile.Decode(data), "\n") {
		n++
		if text := strings.TrimSpace(line); text == "" || text[0] == '#' {
			continue
		}
		name, password, _ := strings.Cut(line, ":")
		if name == "" || password == "" {
			return nil, fmt.Errorf("%s, line %d: want name:password", file, n)
		}
		all[Trim(name)], exact[name] = password, password
	}
	if len(all) == 0 {
		return nil, fmt.Errorf("%s contains no users", file)
	}
	maps.Copy(all, exact) // a trimmed name never replaces another user
	return all, nil
}
