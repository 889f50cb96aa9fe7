package main

import (
	"bytes"
	"io"
	"strings"
	"testing"
)

func TestGossipTable(t *testing.T) {
	o, err := parseGossipTable([]string{"-nodes", "10", "-k", "2", "-runs", "0.05"}, io.Discard)
	if err != nil {
		t.Fatal(err)
	}
	var out bytes.Buffer
	if err := o.print(&out); err != nil {
		t.Errorf("got %v:\n%s", err, out.String())
	}
	if got := strings.Count(out.String(), "(d) delegate"); got != 4 {
		t.Errorf("got %d lines of the default strategy, want 4:\n%s", got, out.String())
	}
}

func TestGossipTableFlags(t *testing.T) {
	for _, args := range [][]string{{"-nodes", "x"}, {"-k", "0"}, {"-loss", "1"}, {"-nonsense"}} {
		if _, err := parseGossipTable(args, io.Discard); err == nil {
			t.Errorf("%v: got no error", args)
		}
	}
	if o, err := parseGossipTable([]string{"-loss", "0.2"}, io.Discard); err != nil || len(o.faults) != 1 || o.faults[0].Loss != 0.2 {
		t.Errorf("got %+v, %v, want the one fault asked for", o, err)
	}
}
