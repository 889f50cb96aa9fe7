package launcher

import (
	"fmt"
	"os"
	"strings"
	"testing"
)

// Whoever kills a node to see what happens is told how to bring it back.
func TestWatchPrintsRestartCommand(t *testing.T) {
	var children []*Child
	for range 2 {
		c, err := Start(os.Args[0], []string{"-test.run=^$", "two words", "-until-eof", "-requirepass=secret"}, "node", func(string) {})
		if err != nil {
			t.Fatal(err)
		}
		children = append(children, c)
	}
	var said strings.Builder
	if err := Watch(t.Context(), children, func(format string, args ...any) { fmt.Fprintf(&said, format+"\n", args...) }); err == nil {
		t.Error("Watch returns nil although nobody is left")
	}
	if want := os.Args[0] + " '-test.run=^$' 'two words' -requirepass=PASSWORD\n"; strings.Count(said.String(), want) != 1 {
		t.Errorf("got %q, want %q in it", said.String(), want)
	}
}
