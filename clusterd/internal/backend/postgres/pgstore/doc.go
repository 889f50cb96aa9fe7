// Package pgstore holds the schema of typed entities in PostgreSQL, and all SQL that reads or writes it.
// It starts no goroutines and makes no retries. Any goroutine may call the methods of [DB].
//
// Every transaction except the migration and those of a [Sink] is one round trip. None leaves session
// state, so all work through a transaction pooler. Statements name the schema "pando", which is
// replaced with the configured one. All other names and values are parameters.
package pgstore
