package seedjoin

import "errors"

// These errors are returned by [Machine.Step]. In each case the input is rejected and the machine
// is unchanged.
var (
	// errMisaddressed means that the message is addressed to another incarnation.
	errMisaddressed = errors.New("seedjoin: message for another incarnation")
	// errMalformed means that the message lacks a sender, an address or a body.
	errMalformed = errors.New("seedjoin: malformed message")
	// errFixedSeeds means that a [Seeds] input was given without Config.Symmetric.
	errFixedSeeds = errors.New("seedjoin: the list of seeds is fixed")
	// errUnknownInput means that the input or message body has an unknown type.
	errUnknownInput = errors.New("seedjoin: unknown input")
)
