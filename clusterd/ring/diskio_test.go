package ring

import (
	"log/slog"
	"testing"
	"testing/synctest"
	"time"

	"github.com/pando-go/pando/clusterd/store"
)

// TestMeasuringKeepsTheReadTimeout: else a slow disk would have each read abandoned.
func TestMeasuringKeepsTheReadTimeout(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		d := newDisk(new(store.Memory), slog.New(slog.DiscardHandler), nil, nil)
		d.reads.recordSuccess(2 * time.Second)
		if _, ok := d.measure(); !ok || d.reads.timeout() != 4*time.Second {
			t.Errorf("measured: %t, timeout %v, want 4s", ok, d.reads.timeout())
		}
	})
}
