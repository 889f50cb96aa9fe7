package boltstore

import (
	"syscall"

	bolt "go.etcd.io/bbolt"
)

// releasePages removes the mapped pages of a file from the process's resident memory. They stay in the
// page cache, and are mapped again when they are read.
func releasePages(db *bolt.DB) {
	_ = db.View(func(tx *bolt.Tx) error { // it only saves memory
		_, _, _ = syscall.Syscall(syscall.SYS_MADVISE, db.Info().Data, uintptr(tx.Size()), syscall.MADV_DONTNEED)
		return nil
	})
}
