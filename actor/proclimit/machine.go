package proclimit

import (
	"fmt"
	"io/fs"
	"path"
	"strings"
)

// limitSources are the files in which a control group reports a limit.
var limitSources = []struct{ hierarchy, mount, file, key string }{
	{"0::", "sys/fs/cgroup", "memory.max", ""},
	{"0::", "sys/fs/cgroup", "memory.high", ""}, // the kernel throttles a process above it
	{":memory:", "sys/fs/cgroup/memory", "memory.limit_in_bytes", ""},
	{":memory:", "sys/fs/cgroup/memory", "memory.stat", "hierarchical_memory_limit "}, // includes groups that a container cannot see
}

// unlimited is below the number with which version 1 of control groups reports that there is no limit.
const unlimited = 1 << 62

// Machine returns the anonymous memory of this process and the size of its container or machine, in bytes.
// It reads Linux's accounting below root, and returns 0 for a figure that it cannot find, as on other systems.
func Machine(root fs.FS) (used, size uint64) {
	used, size = numberAfter(root, "proc/self/status", "RssAnon:")<<10, numberAfter(root, "proc/meminfo", "MemTotal:")<<10
	for _, source := range limitSources {
		// The limits of all enclosing control groups apply.
		for group := path.Clean("/" + lineAfter(root, "proc/self/cgroup", source.hierarchy)); ; group = path.Dir(group) {
			limit := numberAfter(root, path.Join(source.mount, group, source.file), source.key)
			if limit > 0 && limit < unlimited && (size == 0 || limit < size) {
				size = limit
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
