package workload

import (
	"context"
	"strings"
	"testing"
)

// faultyApp ignores idempotency keys, loses credits and skips steps.
type faultyApp map[string]int64

func (a faultyApp) add(_ context.Context, id, _ string) (int64, error) { a[id]++; return a[id], nil }
func (a faultyApp) transfer(_ context.Context, o op) error             { a[o.From]--; finish(o.ID, 0); return nil }
func (a faultyApp) timer(context.Context, op) error                    { return nil }
func (a faultyApp) flow(_ context.Context, o op) error                 { finish(o.ID, o.ID); return nil }
func (a faultyApp) counters(context.Context) (map[string]int64, error) { return a, nil }

func TestWrongResultsAreDetected(t *testing.T) {
	for want, operation := range map[string]func(*Runner) error{
		"a repeated key returned 2": func(r *Runner) error { return r.add(t.Context(), "a", "key") },
		"counter b is 0, want 1":    func(r *Runner) error { return r.transfer(t.Context(), "a", "b") },
		"workflow 1 returned 1":     func(r *Runner) error { return r.flow(t.Context()) },
	} {
		r := &Runner{app: faultyApp{}, want: map[string]int64{}}
		err := operation(r)
		if err == nil {
			err = r.Verify(t.Context())
		}
		if err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("got %v, want %q", err, want)
		}
	}
}
