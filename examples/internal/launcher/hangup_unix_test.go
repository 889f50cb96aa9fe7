//go:build unix

package launcher

import (
	"os"
	"os/exec"
	"os/signal"
	"syscall"
	"testing"
)

// TestSystemNohup: a process that was started with SIGHUP ignored keeps it so.
func TestSystemNohup(t *testing.T) {
	if os.Getenv("PANDO_NOHUP") != "" {
		_, release := UntilHangup(t.Context())
		defer release()
		if !signal.Ignored(syscall.SIGHUP) {
			t.Error("SIGHUP is not ignored")
		}
		return
	}
	child := exec.Command("sh", "-c", `trap "" HUP; exec "$@"`, "sh", os.Args[0], "-test.run=^"+t.Name()+"$")
	child.Env = append(os.Environ(), "PANDO_NOHUP=1")
	if out, err := child.CombinedOutput(); err != nil {
		t.Errorf("got %v: %s", err, out)
	}
}
