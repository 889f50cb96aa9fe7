// Package store defines the storage of durable entities: a small ordered map that is changed in
// atomic batches.
//
//	err := s.Apply([]store.Op{
//		store.Put(key, value),
//		store.DeleteRange(from, to),
//	}, true) // durable when it returns
//	err = s.Range(from, to, func(key, value []byte) error { … })
//
// [Memory] keeps everything in memory. Package boltstore keeps it in a file, and is
// what a program should use; it is a package of its own so that others do not link
// it. Package storetest tests an implementation against this contract.
//
// # Concurrency
//
// One goroutine at a time calls Apply. Any goroutine may call Range, also during Apply.
package store
