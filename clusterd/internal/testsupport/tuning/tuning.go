// Package tuning adapts a test binary to the kind of its tests, so that the default run finishes sooner. Long
// runs and the race detector need more memory and CPU time per test, so they keep Go's defaults.
package tuning

import (
	"os"
	"runtime"
	"runtime/debug"
	"strconv"

	"github.com/pando-go/pando/clusterd/internal/testsupport/race"
)

func isDefaultRun() bool { return os.Getenv("PANDO_TEST_LONG") == "" && !race.Enabled }

// ForVirtualTime makes garbage collections rarer, unless GOGC is set. Nodes in virtual time allocate quickly
// and keep little, so they spend much of their CPU time on collections. Call it from an init function.
func ForVirtualTime() {
	if isDefaultRun() && os.Getenv("GOGC") == "" {
		debug.SetGCPercent(400)
	}
}

// WaitingTests returns the default of the flag test.parallel, for a package whose parallel tests mostly wait
// for the real clock.
func WaitingTests() string {
	n := runtime.GOMAXPROCS(0)
	if isDefaultRun() {
		n = max(n, 8)
	}
	return strconv.Itoa(n)
}
