package main

import (
	"strings"
	"testing"
	"time"

	"github.com/pando-go/pando/examples/internal/proctest"
)

// wait is the most that a process may take for what takes seconds.
const wait = 2 * time.Minute

// TestSystemHeartbeats holds that heartbeats pass beside a saturated connection. How late
// they are, the command tells on a quiet machine.
func TestSystemHeartbeats(t *testing.T) {
	proctest.LongOnly(t)
	proctest.Skip(t)
	p := proctest.Start(t, asMeasure, "heartbeats", "-d", "300ms", "-size", "1048576", "-budget", "1m")
	if code := p.Ends(wait); code != 0 || strings.Count(p.Log.String(), "saturated") != 2 {
		t.Errorf("got exit code %d and %s", code, p.Log)
	}
}
