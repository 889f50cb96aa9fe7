package main

import (
	"strings"
	"testing"

	"github.com/pando-go/pando/examples/internal/proctest"
)

func TestSystemIdle(t *testing.T) {
	proctest.LongOnly(t)
	proctest.Skip(t)
	p := proctest.Start(t, asMeasure, "idle", "-nodes", "1", "-d", "100ms")
	if code := p.Ends(wait); code != 0 || !strings.Contains(p.Log.String(), "per idle node: ") {
		t.Errorf("got exit code %d and %s", code, p.Log)
	}
}
