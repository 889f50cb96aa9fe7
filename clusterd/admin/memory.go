package admin

import (
	"fmt"
	"io/fs"
	"math"
	"os"
	"path"
	"runtime/metrics"
	"strings"
)

// Memory compares the memory that a process cannot give back with the limit that it is closest to:
// either its anonymous memory with the size of its container or machine, which is known on Linux
// only, or its live heap with GOMEMLIMIT.
type Memory struct {
	Used  uint64 `json:"used_bytes"`
	Limit uint64 `json:"limit_bytes"` // 0 if no limit is known
}

func (m Memory) fraction() float64 {
	if m.Limit == 0 {
		return 0
	}
	return float64(m.Used) / float64(m.Limit)
}

func (m Memory) high() bool { return m.fraction() > 0.9 }

func currentMemory() Memory {
	heap, system := heapMemory(), systemMemory(os.DirFS("/"))
	if system.fraction() > heap.fraction() {
		return system
	}
	return heap
}

func heapMemory() Memory {
	samples := []metrics.Sample{{Name: "/gc/heap/live:bytes"}, {Name: "/gc/gomemlimit:bytes"}}
	metrics.Read(samples)
	m := Memory{Used: samples[0].Value.Uint64(), Limit: samples[1].Value.Uint64()}
	if m.Limit == math.MaxInt64 {
		m.Limit = 0
	}
	return m
}

// systemMemory reads Linux's accounting. It returns zero on other systems.
func systemMemory(root fs.FS) Memory {
	m := Memory{Used: numberAfter(root, "proc/self/status", "RssAnon:") << 10, Limit: numberAfter(root, "proc/meminfo", "MemTotal:") << 10}
	for _, version := range []struct{ marker, mount, file string }{
		{"0::", "sys/fs/cgroup", "memory.max"},
		{":memory:", "sys/fs/cgroup/memory", "memory.limit_in_bytes"},
	} {
		// The limits of all enclosing control groups apply.
		for group := path.Clean("/" + lineAfter(root, "proc/self/cgroup", version.marker)); ; group = path.Dir(group) {
			if limit := numberAfter(root, path.Join(version.mount, group, version.file), ""); limit > 0 {
				m.Limit = min(m.Limit, limit)
			}
			if group == "/" {
				break
			}
		}
	}
	return m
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
