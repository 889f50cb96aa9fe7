// Package longtest is the switch between the quick default test run and the long ones of CI:
//
//	PANDO_TEST_LONG=small go test ./...  # every test, with the default sizes and seed counts
//	PANDO_TEST_LONG=1 go test ./...      # every test, with large sizes and many seeds
//
// Tests below examples use package proctest instead: its LongOnly is like [Only], and its FullOnly skips a
// test unless PANDO_TEST_LONG is 1. Use these for large data, real processes and the Go compiler.
package longtest

import (
	"os"
	"testing"

	"github.com/pando-go/pando/clusterd/internal/testsupport/race"
)

func mode() string { return os.Getenv("PANDO_TEST_LONG") }

// Pick returns long in a long run with large sizes, and quick otherwise.
func Pick[N ~int | ~int64 | ~uint64](quick, long N) N {
	if mode() != "" && mode() != "small" {
		return long
	}
	return quick
}

// Only skips the test unless this is a long run.
func Only(t testing.TB) {
	t.Helper()
	if mode() == "" {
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
