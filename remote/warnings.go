package remote

import (
	"errors"
	"slices"
)

// expectedRefusals are refusals that are normal while members come and go. A node that was removed
// or is stopping knows it, and a removal was logged where it was decided.
var expectedRefusals = []string{CodeRemoved, CodeClosing, codeMoved}

// remedies holds the advice for the refusals that an operator can cure. Both sides log it, so it must suit either.
var remedies = map[string]string{
	CodeCluster:   "give both sides the same cluster name, or correct the seeds",
	CodeVersion:   "run releases that have a protocol version in common",
	CodeAddress:   "give each node its own address",
	CodeBusy:      "if this repeats, find what opens so many connections, or raise the limit",
	CodeMalformed: "check that the other program is a Pando node, and that both sides use TLS or neither does",
	CodeSecret:    "give both sides a common join secret",
	CodeTLS:       "enable TLS on both sides or on neither",
	CodeCertificate: "check that both sides trust the same CA, and that each certificate names its node's host; " +
		"derived certificates need a common join secret",
}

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
	if remedy, ok := remedies[code]; ok {
		args = append(args, "remedy", remedy)
	}
	r.log.Warn(msg, args...)
}
