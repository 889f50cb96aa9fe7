package main

import (
	"strings"
	"testing"

	"github.com/pando-go/pando/examples/internal/proctest"
)

func TestSystemAsk(t *testing.T) {
	proctest.LongOnly(t)
	proctest.Skip(t)
	p := proctest.Start(t, asMeasure, "ask", "-n", "10")
	if code := p.Ends(wait); code != 0 || !strings.Contains(p.Log.String(), "10 asks with a pause of 1ms: p50 ") {
		t.Errorf("got exit code %d and %s", code, p.Log)
	}
}
