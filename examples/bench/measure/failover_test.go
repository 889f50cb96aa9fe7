package main

import (
	"runtime"
	"strings"
	"testing"
	"time"

	"github.com/pando-go/pando/examples/internal/proctest"
)

// TestSystemFailover kills five primaries under load: what was acknowledged is not
// lost, and the histories of all keys are linearizable.
func TestSystemFailover(t *testing.T) {
	proctest.LongOnly(t)
	if testing.Short() || runtime.GOOS == "windows" {
		t.Skip("starts processes and kills them")
	}
	var out strings.Builder
	o := failover{n: 5, level: "quorum", keys: 8, seed: 1}
	o.Preset, o.Pause = "fast", 5*time.Millisecond
	err := o.run(t.Context(), &out)
	t.Log("\n" + out.String())
	if err != nil {
		t.Error(err)
	}
}
