package storedir

import (
	"encoding/binary"

	"golang.org/x/sys/unix"
)

// FileID identifies a file by its inode number and, since those are reused, its birth time. The
// ID stays the same when the file is renamed or overwritten, or its disk is mounted elsewhere.
func FileID(path string) ([]byte, error) {
	var s unix.Statx_t
	err := unix.Statx(unix.AT_FDCWD, path, 0, unix.STATX_INO|unix.STATX_BTIME, &s)
	if err == unix.ENOSYS || err == unix.EPERM { // Linux before 4.11, or a sandbox as old: the inode alone
		var old unix.Stat_t
		err = unix.Stat(path, &old)
		s.Ino = old.Ino
	}
	if err != nil {
		return nil, err
	}
	b := binary.BigEndian.AppendUint64(nil, s.Ino)
	if s.Mask&unix.STATX_BTIME != 0 {
		b = binary.BigEndian.AppendUint64(b, uint64(s.Btime.Sec))
		b = binary.BigEndian.AppendUint32(b, s.Btime.Nsec)
	}
	return b, nil
}

// IsUnlinked reports whether an open file has been deleted.
//
// It asks only for the link count. Reading the timestamps makes recent kernels update them on the
// next write, which adds a metadata write to the next sync.
func IsUnlinked(fd uintptr) bool {
	var x unix.Statx_t
	if unix.Statx(int(fd), "", unix.AT_EMPTY_PATH, unix.STATX_NLINK, &x) == nil {
		return x.Nlink == 0
	}
	var s unix.Stat_t
	return unix.Fstat(int(fd), &s) == nil && s.Nlink == 0
}
