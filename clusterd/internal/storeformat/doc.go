// Package storeformat has what the stores of durable entities, the ring and replicated data have
// in common: the key that marks each one's owner, checksums of records, and the errors of copies.
// It has no state, so any goroutine may call it.
package storeformat
