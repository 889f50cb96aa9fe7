// Package caller is the calling side of typed entities. A [Caller] gives each call a request ID, and
// repeats it until it has an outcome or expires, so that it takes effect at most once.
//
// [Caller.Call] is in caller.go, and live reads are in poller.go. The other methods combine these two to
// read histories, to visit all shards, and to serve operators. The functions named With… return a context
// that changes how its calls are made.
//
// The package does not import the runtime, so clients do not link it. See ../typed/protocol.md for the
// rules that make retries safe.
package caller
