package clusterd

import (
	"context"
	"os"
	"os/exec"
	"testing"

	"github.com/pando-go/pando/clusterd/internal/testsupport/longtest"
)

// TestSystemNobodyReadsOutput: a log whose reader is gone must not end a program, or the first
// member that crashes would take all others along: each of them logs it.
func TestSystemNobodyReadsOutput(t *testing.T) {
	longtest.Only(t)
	if os.Getenv("PANDO_BROKEN_PIPE") != "" {
		_, _, release := UntilSignal(context.Background())
		defer release()
		if _, err := os.Stderr.WriteString("member removed"); err == nil {
			t.Error("the pipe is not broken")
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

func TestSignalsAreReleasedTwice(t *testing.T) {
	first, _, release := watchSignals(t.Context(), nil)
	release()
	release()
	<-first.Done()
}
