// Package typed is the contract between package entity and the entity runtime, in terms of names and
// bytes instead of Go types. An [Application] lists the kinds and methods that a node hosts, and a [Turn]
// collects the effects of one run of a handler. Package caller makes the calls.
//
// The package does not import the runtime, so clients do not link it. See protocol.md for the rules
// that make retries safe.
package typed
