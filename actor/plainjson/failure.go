package plainjson

import (
	"errors"
	"fmt"
	"slices"
	"strings"
)

var (
	errMalformed = errors.New("malformed JSON")
	errTooDeep   = errors.New("the value is cyclic or nested too deeply")

	errTooManyCopies = errors.New("the type cannot share a value that is cyclic, or too large to copy for each use")
)

// maxPath limits the number of fields that an error names.
const maxPath = 8

// failure is the error of an encoder or a decoder, and where it has occurred.
type failure struct {
	err  error
	path []string // the names of the fields around the value, from the inside
}

// check records err, and reports whether it is nil.
func (f *failure) check(err error) bool {
	f.err = err
	return err == nil
}

// failIn records that the error has occurred inside a field. It returns false.
func (f *failure) failIn(field *field) bool {
	if f.err != nil && len(f.path) < maxPath {
		f.path = append(f.path, field.name)
	}
	return false
}

func (f *failure) describe() error {
	if len(f.path) == 0 {
		return f.err
	}
	slices.Reverse(f.path)
	return fmt.Errorf("field %s: %w", strings.Join(f.path, "."), f.err)
}
