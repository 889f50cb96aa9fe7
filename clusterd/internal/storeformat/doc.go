// Package storeformat defines what the stores of durable entities, the ring and replicated data
// share: the key that marks each one's owner, checksums of records, and the errors of copies.
// It has no state, so any goroutine may call it.
package storeformat
