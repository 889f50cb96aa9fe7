// Package sentinel defines the errors that several data services share. Package clusterd exports
// them. They are defined here because stores and pure state machines cannot import clusterd.
package sentinel

import "errors"

// The shared errors. Package clusterd documents them.
var (
	ErrUnknownOutcome = errors.New("clusterd: the outcome of the write is unknown")
	ErrDiskFull       = errors.New("clusterd: disk is full")
	ErrMemoryFull     = errors.New("clusterd: memory limit reached")
)

// Match returns an error that has the text of err and matches both err and shared.
func Match(shared, err error) error { return &matchingError{err, shared} }

type matchingError struct {
	error
	shared error
}

func (e *matchingError) Unwrap() error        { return e.error }
func (e *matchingError) Is(target error) bool { return target == e.shared }
