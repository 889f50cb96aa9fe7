package main

import (
	"runtime"
	"strings"
	"testing"

	"github.com/pando-go/pando/examples/internal/proctest"
)

// TestSystemDaemons: sharded and durable daemons are spread evenly as nodes come and go, and
// none runs twice.
func TestSystemDaemons(t *testing.T) {
	proctest.LongOnly(t)
	if testing.Short() || runtime.GOOS == "windows" {
		t.Skip("starts processes and kills them")
	}
	for _, durable := range []bool{false, true} {
		var out strings.Builder
		o := daemons{n: 16, within: 1}
		o.Preset, o.Scribes.Durable = "fast", durable
		err := o.run(t.Context(), &out)
		t.Log("\n" + out.String())
		if err != nil {
			t.Error(err)
		}
	}
}
