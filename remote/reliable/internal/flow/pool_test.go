package flow

import (
	"fmt"
	"runtime"
	"testing"
	"time"
)

// TestManyWorkersGoAtOnce, as with their node: the backlog is not copied for each of them, and
// what they had still goes first.
func TestManyWorkersGoAtOnce(t *testing.T) {
	const workers, messages = 200, 20_000
	now := time.Unix(0, 0)
	p := NewPool("p", 1, 1, Timing{Resend: time.Second, ResendMax: time.Second})
	for i := range workers {
		p.Add(now, fmt.Sprint(i))
	}
	for i := range messages {
		p.Offer(now, fmt.Append(nil, i))
	}
	var before, after runtime.MemStats
	runtime.ReadMemStats(&before)
	for i := range workers {
		p.Remove(now, fmt.Sprint((i+workers/2)%workers))
	}
	runtime.ReadMemStats(&after)
	if each := (after.TotalAlloc - before.TotalAlloc) / messages; each > 200 {
		t.Errorf("removing %d workers allocates %d bytes for each of %d messages", workers, each, messages)
	}
	for i := range workers + 1 {
		p.Add(now, fmt.Sprint(i))
		if out, _, _ := p.Ready(); len(out) != 1 || string(out[0].Letter.Message) != fmt.Sprint(i) {
			t.Fatalf("a new worker gets %v, want message %d", out, i)
		}
	}
}
