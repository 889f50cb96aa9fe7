package boltfile

import (
	"fmt"
	"os"
	"strings"
	"testing"

	"github.com/pando-go/pando/clusterd/store"
)

func TestBackupFileIsDenseAndLeavesMemory(t *testing.T) {
	const count, size = 20_000, 1100
	value := make([]byte, size)
	var ops []store.Op
	for i := range count {
		ops = append(ops, store.Put(fmt.Appendf(nil, "%05d", i), value))
	}
	path := build(t, ops...)
	info, err := os.Stat(path)
	if check(t, err); info.Size() > count*size*3/2 {
		t.Errorf("the file has %d bytes for %d bytes of values", info.Size(), count*size)
	}

	c := mustOpen(t, path)
	check(t, c.Range(nil, nil, func(_, v []byte) error { copy(value, v); return nil }))
	mappings, err := os.ReadFile("/proc/self/smaps")
	check(t, err)
	_, mapping, _ := strings.Cut(string(mappings), fmt.Sprintf("\n%08x-", c.db.Info().Data))
	_, resident, _ := strings.Cut(mapping, "Rss:")
	var kib int
	if _, err := fmt.Sscan(resident, &kib); err != nil || kib<<10 > count*size/2 {
		t.Errorf("got %d KiB of the file in memory, %v", kib, err)
	}
}
