package apijson

import (
	"fmt"
	"net/url"
	"slices"
	"strings"
)

// Error is a mistake in a request.
type Error struct {
	// Path holds the names and indexes that lead to the value, shortened if they are very long.
	Path []string
	// InURL reports that the mistake is in the URL's parameters, one of which begins Path.
	InURL bool

	predicate string // completes a sentence about the value
}

func errorf(format string, args ...any) *Error {
	return &Error{predicate: fmt.Sprintf(format, args...)}
}

// in records that the value is inside the field or element with this name.
func (e *Error) in(name string) *Error {
	e.Path = slices.Insert(e.Path, 0, fmt.Sprintf("%.100s", name))
	return e
}

func (e *Error) Error() string {
	whole, part := "the body", "field"
	if e.InURL {
		whole, part = "the query string", "parameter"
	}
	if len(e.Path) == 0 {
		return whole + " " + e.predicate
	}
	return fmt.Sprintf("%s %q %s", part, strings.Join(e.Path, "."), e.predicate)
}

var pointerEscaper = strings.NewReplacer("~", "~0", "/", "~1")

// Pointer returns the path as a JSON Pointer in a URI fragment (RFC 6901, section 6).
func (e *Error) Pointer() string {
	var pointer strings.Builder
	pointer.WriteString("#")
	for _, name := range e.Path {
		pointer.WriteString("/" + url.PathEscape(pointerEscaper.Replace(name)))
	}
	return pointer.String()
}

func unknown(name string, known []string) *Error {
	if len(known) == 0 {
		return errorf("is unknown; none is expected in this part of the request").in(name)
	}
	return errorf("is unknown; expected one of: %s", strings.Join(known, ", ")).in(name)
}

func repeated(name string) *Error { return errorf("appears more than once").in(name) }
