package seedjoin

import "errors"

// These errors are returned by [Machine.Step]. In each case the input is rejected and the machine
// is unchanged.
var (
	// ErrMisaddressed means that the message is addressed to another incarnation.
	ErrMisaddressed = errors.New("seedjoin: message for another incarnation")
	// ErrMalformed means that the message lacks a sender, an address or a body.
	ErrMalformed = errors.New("seedjoin: malformed message")
	// ErrFixedSeeds means that a [Seeds] input was given without Config.Symmetric.
	ErrFixedSeeds = errors.New("seedjoin: the list of seeds is fixed")
	// ErrUnknownInput means that the input or message body has an unknown type.
	ErrUnknownInput = errors.New("seedjoin: unknown input")
)
