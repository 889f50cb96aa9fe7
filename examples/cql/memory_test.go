package main

import (
	"fmt"
	"strings"
	"testing"
)

// TestCacheCountsColumns: a short statement on a wide table is large, and counts as such against
// statementBytes.
func TestCacheCountsColumns(t *testing.T) {
	runScenario(t, 1, func(k *kit) {
		var columns strings.Builder
		for i := range maxColumns - 1 {
			fmt.Fprintf(&columns, ", c%d int", i)
		}
		v, cache := k.connect(1), k.servers[1].statements
		expectAnswers(v, keyspace, "created", "CREATE TABLE shop.wide (k int PRIMARY KEY"+columns.String()+")", "created")
		for _, statement := range []string{"DELETE", "SELECT *"} {
			used, counted := memoryUsed(), cache.bytes
			for i := range 100 {
				v.prepare(fmt.Sprintf("%s FROM shop.wide WHERE k = %d", statement, i))
			}
			if used, counted = memoryUsed()-used, cache.bytes-counted; used > counted*5/4 {
				t.Errorf("%s: %d KiB are in use, %d are counted", statement, used>>10, counted>>10)
			}
		}
	})
}

// TestUseKeepsNoStatement: what an idle connection keeps is outside of -max-memory.
func TestUseKeepsNoStatement(t *testing.T) {
	runScenario(t, 1, func(k *kit) {
		before := memoryUsed()
		for range 16 {
			k.connect(1).cql("USE system -- " + strings.Repeat("x", 1<<20))
		}
		if took := memoryUsed() - before; took > 8<<20 {
			t.Errorf("16 idle connections keep %d MiB, want 8 at most", took>>20)
		}
	})
}
