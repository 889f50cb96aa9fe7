package proclimit

import (
	"fmt"
	"io/fs"
	"path"
	"strings"
)

// Machine returns the anonymous memory of this process and the size of its container or machine, in bytes.
// It reads Linux's accounting below root, and returns zeros on other systems.
func Machine(root fs.FS) (used, size uint64) {
	used, size = numberAfter(root, "proc/self/status", "RssAnon:")<<10, numberAfter(root, "proc/meminfo", "MemTotal:")<<10
	for _, version := range []struct{ marker, mount, file string }{
		{"0::", "sys/fs/cgroup", "memory.max"},
		{":memory:", "sys/fs/cgroup/memory", "memory.limit_in_bytes"},
	} {
		// The limits of all enclosing control groups apply.
		for group := path.Clean("/" + lineAfter(root, "proc/self/cgroup", version.marker)); ; group = path.Dir(group) {
			if limit := numberAfter(root, path.Join(version.mount, group, version.file), ""); limit > 0 {
				size = min(size, limit)
			}
			if group == "/" {
				break
			}
		}
	}
	return used, size
}

// lineAfter returns the rest of the first line that contains marker, or "" if it cannot be read.
func lineAfter(root fs.FS, file, marker string) string {
	text, _ := fs.ReadFile(root, file)
	_, rest, _ := strings.Cut(string(text), marker)
	line, _, _ := strings.Cut(rest, "\n")
	return line
}

// numberAfter returns the number that follows marker, or 0 if there is none.
func numberAfter(root fs.FS, file, marker string) (n uint64) {
	_, _ = fmt.Sscan(lineAfter(root, file, marker), &n)
	return n
}
