package proclimit

import (
	"testing"
	"testing/fstest"
)

func TestMemoryLimitsOnLinux(t *testing.T) {
	for name, c := range map[string]struct {
		cgroup, file, limit string
		want                uint64
	}{
		"no limit":          {"0::/\n", "memory.max", "max\n", 8 << 20},
		"container":         {"0::/\n", "memory.max", "1048576\n", 1 << 20},
		"parent group":      {"0::/a/b\n", "a/memory.max", "1048576\n", 1 << 20},
		"throttling limit":  {"0::/a\n", "a/memory.high", "1048576\n", 1 << 20},
		"throttling parent": {"0::/a/b\n", "a/memory.high", "1048576\n", 1 << 20},
		"hidden parent":     {"9:memory:/ecs/task/a\n", "memory/memory.stat", "rss 4096\nhierarchical_memory_limit 1048576\nhierarchical_memsw_limit 2\n", 1 << 20},
		"version 1":         {"5:cpu:/\n4:memory:/a\n", "memory/a/memory.limit_in_bytes", "1048576\n", 1 << 20},
	} {
		used, size := Machine(fstest.MapFS{
			"proc/self/status":        {Data: []byte("VmRSS:\t 5000 kB\nRssAnon:\t  1000 kB\n")},
			"proc/meminfo":            {Data: []byte("MemTotal:   8192 kB\n")},
			"proc/self/cgroup":        {Data: []byte(c.cgroup)},
			"sys/fs/cgroup/" + c.file: {Data: []byte(c.limit)},
		})
		if used != 1000<<10 || size != c.want {
			t.Errorf("%s: got %d of %d bytes, want %d of %d", name, used, size, 1000<<10, c.want)
		}
	}
	if used, size := Machine(fstest.MapFS{}); used != 0 || size != 0 {
		t.Errorf("without the files: got %d of %d bytes", used, size)
	}
}

// systemd's ProcSubset=pid hides /proc/meminfo.
func TestMemoryLimitWithoutMachineSize(t *testing.T) {
	for _, c := range []struct {
		file, limit string
		want        uint64
	}{
		{"a/memory.max", "1048576\n", 1 << 20},
		{"a/memory.max", "max\n", 0},
		{"memory/a/memory.limit_in_bytes", "1048576\n", 1 << 20},
		{"memory/a/memory.limit_in_bytes", "9223372036854771712\n", 0},
	} {
		root := fstest.MapFS{"proc/self/cgroup": {Data: []byte("4:memory:/a\n0::/a\n")}, "sys/fs/cgroup/" + c.file: {Data: []byte(c.limit)}}
		if _, size := Machine(root); size != c.want {
			t.Errorf("%s with %q: got %d bytes, want %d", c.file, c.limit, size, c.want)
		}
	}
}
