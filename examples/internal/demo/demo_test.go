package demo

import (
	"context"
	"errors"
	"io"
	"testing"

	"github.com/pando-go/pando/clusterd"
)

// TestSystemRun covers the startup and shutdown over loopback, which the examples' own tests
// replace with an in-memory cluster.
func TestSystemRun(t *testing.T) {
	if testing.Short() {
		t.Skip("runs on the real clock")
	}
	errExample := errors.New("example failed")
	var started []*clusterd.Node
	example := func(ctx context.Context, nodes []*clusterd.Node, _ io.Writer) error {
		started = nodes
		if _, err := StopNode(ctx, nodes, nodes[0].Self().Address); err != nil {
			return err
		}
		return errExample
	}
	if err := run(func() clusterd.Config { return clusterd.Config{} }, example, io.Discard); !errors.Is(err, errExample) {
		t.Fatalf("run returned %v, want %v", err, errExample)
	}
	for i, node := range started {
		select {
		case <-node.Done():
		default:
			t.Errorf("node %d is still running", i)
		}
	}
}
