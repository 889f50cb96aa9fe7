// Package boltfile reads and writes Pando's bbolt files. That is the format of every backup, and of
// the data directories that package datadir converts to Pebble.
//
// A [Reader] verifies and reads a file. [Write] streams sorted pairs without using a disk, and a
// [Builder] collects pairs in any order.
//
// # Concurrency
//
// Any goroutine may use a Reader. A Builder must be used by one goroutine at a time.
package boltfile
