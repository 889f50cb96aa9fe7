// Package boltstore implements store.Store in one file, with bbolt. bbolt is a copy-on-write
// B+tree, so a write that a crash interrupts has no effect. Package pebblestore writes faster and is
// recommended for new directories; package datadir opens both kinds.
//
//	data, err := boltstore.Open("/var/lib/bank")
//	if err != nil {
//		return err
//	}
//	node, err := clusterd.Start(ctx, clusterd.Config{
//		…
//		Services: []clusterd.Service{durable.Host(durable.Config{Store: data}, Account)},
//	})
//
// A file lock restricts the directory to one process at a time. Copy it only while no process has it
// open.
//
// # Concurrency
//
// As described in package store.
package boltstore
