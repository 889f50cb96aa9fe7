package boltfile

import (
	"syscall"

	bolt "go.etcd.io/bbolt"
)

// releasePages removes the mapped pages of a file from the process's resident memory, which would
// otherwise grow to the file's size. They stay in the page cache, and are mapped again when they are read.
func releasePages(tx *bolt.Tx) {
	_, _, _ = syscall.Syscall(syscall.SYS_MADVISE, tx.DB().Info().Data, uintptr(tx.Size()), syscall.MADV_DONTNEED) // it only saves memory
}
