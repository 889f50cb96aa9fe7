package storedir

import (
	"os"
	"syscall"
)

// Available returns how many bytes this process can still write to the disk of dir.
func Available(dir string) (int64, error) {
	var st syscall.Statfs_t
	if err := syscall.Statfs(dir, &st); err != nil {
		return 0, os.NewSyscallError("statfs", err)
	}
	return int64(st.Bavail) * int64(st.Bsize), nil // of 32 bits on some machines
}

// keepSize is FALLOC_FL_KEEP_SIZE.
const keepSize = 1

// Allocate reserves disk space for a range of a file without changing the file's size.
func Allocate(f *os.File, from, n int64) error {
	return syscall.Fallocate(int(f.Fd()), keepSize, from, n)
}
