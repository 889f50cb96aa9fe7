package mailbox

import (
	"runtime"
	"sync/atomic"
	"testing"
	"time"
)

func TestPoolOverloadDetection(t *testing.T) {
	var o overload
	begun := time.Now()
	for _, step := range []struct {
		name   string
		at     time.Duration
		queued int
		want   bool
	}{
		{"a short queue", 0, 8, false},
		{"a long one", 0, 20, true},
		{"that stays", time.Second, 20, true},
		{"until it counts as usual", 1001 * time.Millisecond, 20, false},
		{"and some more with it", 2 * time.Second, 28, false},
		{"but not many more", 2 * time.Second, 29, true},
		{"it shrinks", 3 * time.Second, 1, false},
		{"and what was usual is too long", 3 * time.Second, 20, true},
	} {
		if got := o.observe(begun.Add(step.at), step.queued, 2); got != step.want {
			t.Fatalf("%s: spares are held back: %v, want %v", step.name, got, step.want)
		}
	}
}

// TestPoolLimitsSparesForCPUBoundActors needs the real clock: virtual time stands still while anything runs.
func TestPoolLimitsSparesForCPUBoundActors(t *testing.T) {
	defer runtime.GOMAXPROCS(runtime.GOMAXPROCS(2))
	const n = 1000
	p := NewPool(2, 0)
	defer p.Close()
	var started atomic.Int32
	var stop atomic.Bool
	defer stop.Store(true)
	for range n {
		p.Schedule(func() {
			for started.Add(1); !stop.Load(); {
			}
		})
	}
	for held := false; !held; runtime.Gosched() {
		if got := started.Load(); got > n/4 {
			t.Fatalf("%d goroutines compute on two processors, and more are started", got)
		}
		p.mu.Lock()
		held = !p.overload.since.IsZero()
		p.mu.Unlock()
	}
}
