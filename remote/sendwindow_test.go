package remote

import (
	"testing"
	"time"

	"github.com/pando-go/pando/remote/internal/wire"
)

// A peer that only repeats its last ack must not keep the connection from timing out.
func TestRepeatedAckIsNotProgress(t *testing.T) {
	var w sendWindow
	for range 2 {
		w.add(&batch{buf: wire.BeginBatch(nil)})
		w.sent++
	}
	start := time.Unix(1000, 0)
	w.markWritten(start)
	for _, step := range []struct {
		ack      uint64
		at, want time.Duration
	}{
		{1, time.Second, time.Second},
		{1, 2 * time.Second, time.Second},
		{2, 3 * time.Second, 3 * time.Second},
	} {
		ok := w.acknowledge(step.ack, start.Add(step.at))
		if got := w.waitingSince.Sub(start); !ok || got != step.want {
			t.Errorf("ack %d at %v: accepted %t, last progress at %v; want true and %v", step.ack, step.at, ok, got, step.want)
		}
	}
}
