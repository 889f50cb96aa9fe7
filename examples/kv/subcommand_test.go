package main

import (
	"strings"
	"testing"

	"github.com/pando-go/pando/clusterd/clustertest"
)

// Client libraries send their name and then their version.
func TestLibVersionKeepsLibName(t *testing.T) {
	withNodes(t, 1, levelMemory, false, func(_ *clustertest.Kit, nodes []*testNode) {
		got := nodes[0].ask("client setinfo LIB-NAME go-redis", "client setinfo LIB-VER 9.0", "client info")
		if want := " lib-name=go-redis "; !strings.Contains(got, want) {
			t.Errorf("got %q, want %q in it", got, want)
		}
	})
}
