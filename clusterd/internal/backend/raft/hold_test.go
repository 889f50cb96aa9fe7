package raft

import (
	"testing"
	"time"

	"github.com/pando-go/pando/clusterd/internal/backend/raft/multiraft"
	"github.com/pando-go/pando/clusterd/store"
)

func TestOutputIsHeldOnlyDuringAWrite(t *testing.T) {
	dr, now := newManualDriver(t, new(store.Memory)), time.Unix(1, 0)
	dr.hold.drainedAt = now
	check := func(when string, after, want time.Duration) {
		t.Helper()
		if got := dr.hold.remaining(now.Add(after)); got != want {
			t.Errorf("%s: output is held for %v, want %v", when, got, want)
		}
	}
	check("idle disk", 0, 0)
	dr.write(multiraft.Ready{Batch: 1, Writes: []multiraft.Write{{Hard: true}}})
	check("during a write", time.Millisecond, maxHold-time.Millisecond)
	check("during a slow write", time.Second, 0)
	dr.writeAll()
	for _, item := range dr.inbox.Take() {
		dr.step(now, item)
	}
	check("after the write", time.Millisecond, 0)
}
