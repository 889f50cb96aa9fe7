// Package storeformat defines what the stores of durable entities, the ring and replicated data
// share: the key that marks each one's owner, checksums of records, and the errors of copies.
// Any goroutine may call its functions and methods.
package storeformat
