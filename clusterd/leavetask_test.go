package clusterd

import (
	"context"
	"runtime"
	"sync/atomic"
	"testing"
)

// TestManyLeaveTasks: a program may have a task for each of its connections. The end of one does
// not cost a list of all the others.
func TestManyLeaveTasks(t *testing.T) {
	nodeTest(t, func(t *testing.T, c *cluster) {
		const tasks, budget = 4000, 4 << 10
		n := c.startAll("a:1")[0]
		var ran atomic.Int64
		for range tasks {
			n.OnLeave(BeforeLeave, "connection", func(context.Context) error { ran.Add(1); return nil })
		}
		var before, after runtime.MemStats
		runtime.ReadMemStats(&before)
		if err := n.Close(); err != nil {
			t.Fatal(err)
		}
		runtime.ReadMemStats(&after)
		if each := (after.TotalAlloc - before.TotalAlloc) / tasks; ran.Load() != tasks || each > budget {
			t.Errorf("%d tasks ran for %d bytes each, want %d for at most %d", ran.Load(), each, tasks, budget)
		}
	})
}
