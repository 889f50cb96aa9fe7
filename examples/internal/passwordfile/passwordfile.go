// Package passwordfile reads the samples' password files.
//
// White space around a name or password is ignored, because it is invisible in an editor and usually a
// mistake.
package passwordfile

import (
	"cmp"
	"crypto/subtle"
	"errors"
	"fmt"
	"os"
	"strings"

	"github.com/pando-go/pando/remote/wholefile"
)

// Matches reports whether given is the password, in constant time.
func Matches(password string, given []byte) bool {
	return subtle.ConstantTimeCompare([]byte(password), given) == 1
}

// trim removes surrounding white space, unless nothing would remain.
func trim(written string) string { return cmp.Or(strings.TrimSpace(written), written) }

// Read returns the single password in a file. It skips blank lines around it.
func Read(file string) (string, error) {
	data, err := os.ReadFile(file)
	if err != nil {
		return "", fmt.Errorf("cannot read the file: %w", errors.Unwrap(err)) // without its name, which may be the password
	}
	content, err := wholefile.Text(data)
	if err != nil {
		return "", fmt.Errorf("%s: %w", file, err)
	}
	password := trim(strings.TrimSuffix(content, "\n"))
	if password == "" || strings.Contains(password, "\n") {
		return "", fmt.Errorf("%s: want one line with the password", file)
	}
	return password, nil
}

// ReadUsers reads lines of the form name:password, and returns the passwords by name. It
// skips blank lines and comments, which begin with #.
func ReadUsers(file string) (map[string]string, error) {
	data, err := os.ReadFile(file)
	if err != nil {
		return nil, err
	}
	content, err := wholefile.Text(data)
	if err != nil {
		return nil, fmt.Errorf("%s: %w", file, err)
	}
	all, n := map[string]string{}, 0
	for line := range strings.SplitSeq(content, "\n") {
		n++
		if text := strings.TrimSpace(line); text == "" || text[0] == '#' {
			continue
		}
		name, password, _ := strings.Cut(line, ":")
		if name == "" || password == "" {
			return nil, fmt.Errorf("%s, line %d: want name:password", file, n)
		}
		all[trim(name)] = trim(password)
	}
	if len(all) == 0 {
		return nil, fmt.Errorf("%s contains no users", file)
	}
	return all, nil
}
