// Package store defines the storage interface of durable entities, the ring and replicated data: an
// ordered map that is changed in atomic batches.
//
//	err := s.Apply([]store.Op{
//		store.Put(key, value),
//		store.DeleteRange(from, to),
//	}, true) // durable when it returns
//	err = s.Range(from, to, func(key, value []byte) error { … })
//
// [Memory] keeps the data in memory. Package datadir opens a store on disk. Package storetest tests
// an implementation against this contract.
//
// # Concurrency
//
// One goroutine at a time calls Apply. Any goroutine may call Range, also during Apply.
package store
