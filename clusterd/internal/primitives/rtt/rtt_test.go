package rtt

import (
	"testing"
	"time"
)

func TestTimeout(t *testing.T) {
	var e Estimator
	now := time.Unix(1_800_000_000, 0)
	for _, step := range []struct {
		what              string
		after, took, want time.Duration
	}{
		{"a quick answer", 0, time.Millisecond, time.Second},
		{"a slow one", 0, 4 * time.Second, 8 * time.Second},
		{"a quick one soon after", time.Second, time.Millisecond, 8 * time.Second},
		{"half a minute later", halfLife, time.Millisecond, 4 * time.Second},
		{"much later", time.Hour, time.Millisecond, time.Second},
		{"one from a process that stood still", 0, time.Hour, 20 * time.Second},
	} {
		number := e.NextID(now.Add(step.after))
		now = now.Add(step.after + step.took)
		e.Observe(now, number, 10*time.Second)
		if got := e.Timeout(now, time.Second); got != step.want {
			t.Errorf("%s: got %v, want %v", step.what, got, step.want)
		}
	}
}

func TestRequestIDs(t *testing.T) {
	var e Estimator
	now := time.Unix(1_800_000_000, 0)
	if a, b := e.NextID(now), e.NextID(now); a == 0 || a == b {
		t.Errorf("got %d and %d at one time, want two numbers above 0", a, b)
	}
	e.Observe(now.Add(time.Minute), 99, time.Hour)
	if got := e.Timeout(now.Add(time.Minute), time.Second); got != time.Second {
		t.Errorf("got %v after an answer to what was never asked, want 1s", got)
	}
}
