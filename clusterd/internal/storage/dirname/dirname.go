// Package dirname recognizes names of data directories that an operator cannot have meant literally.
package dirname

import (
	"errors"
	"os"
	"regexp"
)

var mistaken = regexp.MustCompile(`^["'~$]|[",]$|\s#(\s|[^/]*$)|\w\w://`)

// Check refuses such a name, unless the directory exists. It does not quote the name, which may hold a password.
func Check(dir string) error {
	if _, err := os.Stat(dir); err == nil || !mistaken.MatchString(dir) {
		return nil
	}
	return errors.New("is a URL, or has a quote, trailing comma, ~, $ or comment that no shell has interpreted; write the plain path, or create the directory if that is its name")
}
