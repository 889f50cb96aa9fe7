package boltfile

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/pando-go/pando/clusterd/store"
)

func TestBackupFileIsDenseAndLeavesMemory(t *testing.T) {
	const count, size = 20_000, 1100
	check := func(err error) {
		if t.Helper(); err != nil {
			t.Fatal(err)
		}
	}
	dir, value := t.TempDir(), make([]byte, size)
	var ops []store.Op
	for i := range count {
		ops = append(ops, store.Put(fmt.Appendf(nil, "%05d", i), value))
	}
	s, err := Open(dir)
	check(err)
	check(errors.Join(s.Apply(ops, true), s.Close()))
	info, err := os.Stat(filepath.Join(dir, fileName))
	if check(err); info.Size() > count*size*3/2 {
		t.Errorf("the file has %d bytes for %d bytes of values", info.Size(), count*size)
	}

	c, err := OpenCopy(dir)
	check(err)
	defer c.Close()
	for _, from := range []string{"", "end"} {
		check(c.Range([]byte(from), nil, func(_, _ []byte) error { return nil }))
	}
	mappings, err := os.ReadFile("/proc/self/smaps")
	check(err)
	_, mapping, _ := strings.Cut(string(mappings), fmt.Sprintf("\n%08x-", c.db.Info().Data))
	_, resident, _ := strings.Cut(mapping, "Rss:")
	var kib int
	if _, err := fmt.Sscan(resident, &kib); err != nil || kib<<10 > count*size/2 {
		t.Errorf("got %d KiB of the file in memory, %v", kib, err)
	}
}
