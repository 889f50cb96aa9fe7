package main

import (
	"runtime"
	"strings"
	"testing"

	"github.com/pando-go/pando/examples/internal/proctest"
)

// TestSystemSingleton kills the host of a singleton, of a sharded and of a durable one: it runs
// elsewhere, and never are there two.
func TestSystemSingleton(t *testing.T) {
	proctest.LongOnly(t)
	if testing.Short() || runtime.GOOS == "windows" {
		t.Skip("starts processes and kills them")
	}
	for _, durable := range []bool{false, true} {
		var out strings.Builder
		o := singleton{n: 2}
		o.Preset, o.Scribes.Durable = "fast", durable
		err := o.run(t.Context(), &out)
		t.Log("\n" + out.String())
		if err != nil {
			t.Error(err)
		}
	}
}
