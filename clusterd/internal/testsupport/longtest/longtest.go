// Package longtest is the switch between the quick default test run and the long one of CI:
//
//	PANDO_TEST_LONG=1 go test ./...
package longtest

import (
	"os"
	"testing"

	"github.com/pando-go/pando/clusterd/internal/testsupport/race"
)

func enabled() bool { return os.Getenv("PANDO_TEST_LONG") != "" }

// Pick returns long in a long run, and quick otherwise.
func Pick[N ~int | ~int64 | ~uint64](quick, long N) N {
	if enabled() {
		return long
	}
	return quick
}

// Only skips the test unless this is a long run.
func Only(t testing.TB) {
	t.Helper()
	if !enabled() {
		t.Skip("a long test: set PANDO_TEST_LONG=1")
	}
}

// OrRace is like [Only], but also runs the test under the race detector. Use it for a slow test
// that exercises concurrency that no quick test does.
func OrRace(t testing.TB) {
	t.Helper()
	if !race.Enabled {
		Only(t)
	}
}
