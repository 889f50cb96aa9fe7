package nodeflag

import (
	"context"
	"os"
	"os/exec"
	"testing"
)

// TestSystemReaderOfTheLogIsGone: the first line does not end the process, as no later one does.
func TestSystemReaderOfTheLogIsGone(t *testing.T) {
	if os.Getenv("PANDO_BROKEN_PIPE") != "" {
		if err := new(Node).Main(os.Stderr, func(context.Context, <-chan struct{}) error { return nil }); err != nil {
			t.Error(err)
		}
		return
	}
	reader, writer, err := os.Pipe()
	if err != nil {
		t.Fatal(err)
	}
	defer writer.Close()
	reader.Close()
	child := exec.Command(os.Args[0], "-test.run=^"+t.Name()+"$")
	child.Env, child.Stderr = append(os.Environ(), "PANDO_BROKEN_PIPE=1"), writer
	if out, err := child.Output(); err != nil {
		t.Errorf("got %v: %s", err, out)
	}
}
