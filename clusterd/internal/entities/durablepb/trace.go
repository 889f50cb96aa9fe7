package durablepb

import (
	"cmp"
	"strings"
)

// TraceTarget is called by package actor to name the spans of a call. It removes the prefix that
// marks a kind as typed.
func (x *Call) TraceTarget(kind string) (service, method string) {
	return kind[strings.IndexByte(kind, ':')+1:], x.MethodName()
}

// TraceFailure is called by package actor to mark the span of a failed call.
func (x *Reply) TraceFailure() (code, text string) { return x.GetOutcome().TraceFailure() }

// TraceFailure returns the error type and description for a span, or "" after a success.
func (x *Outcome) TraceFailure() (code, text string) {
	if x.GetStatus() == Outcome_OK {
		return "", ""
	}
	return cmp.Or(x.GetCode(), strings.ToLower(x.GetStatus().String())), x.GetText()
}

// Package actor finds these methods by type assertion.
var (
	_ interface {
		TraceTarget(string) (service, method string)
	} = (*Call)(nil)
	_ interface{ TraceFailure() (code, text string) } = (*Reply)(nil)
	_ interface{ TraceFailure() (code, text string) } = (*Outcome)(nil)
)
