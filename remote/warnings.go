package remote

import (
	"errors"
	"slices"
)

// expectedRefusals are refusals that are normal while members come and go. A node that was removed
// or is stopping knows it, and a removal was logged where it was decided.
var expectedRefusals = []string{CodeRemoved, CodeClosing, codeMoved}

// warnRefused logs why the other side refuses a connection, if err says that it does.
func (r *Remote) warnRefused(err error, msg string, args ...any) {
	if refused, ok := errors.AsType[*RefusedError](err); ok {
		r.warn(refused.Code, msg, append(args, "reason", refused.Text)...)
	}
}

// warn logs a problem with a peer. Lines are rate-limited per code, so that a flood of one code does not
// hide another.
func (r *Remote) warn(code, msg string, args ...any) {
	args = append(args, "code", code)
	if slices.Contains(expectedRefusals, code) {
		r.log.Debug(msg, args...)
		return
	}
	r.log.Warn(msg, args...)
}
