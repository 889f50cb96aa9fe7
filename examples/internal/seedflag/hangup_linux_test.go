package seedflag

import (
	"errors"
	"fmt"
	"os"
	"os/exec"
	"os/signal"
	"strings"
	"syscall"
	"testing"
	"time"

	"golang.org/x/sys/unix"

	"github.com/pando-go/pando/examples/internal/proctest"
)

// A node leaves when its terminal closes. A node without a terminal ignores SIGHUP.
func TestSystemHangup(t *testing.T) {
	proctest.LongOnly(t)
	proctest.Skip(t)
	if signal.Ignored(syscall.SIGHUP) {
		t.Skip("the nodes would inherit that SIGHUP is ignored")
	}
	var tty *os.File // for the next node, or nil
	newSession := func(cmd *exec.Cmd) {
		cmd.SysProcAttr = &syscall.SysProcAttr{Setsid: true, Setctty: tty != nil}
		if tty != nil {
			cmd.Stdin, tty = tty, nil
		}
	}
	for sample, start := range samples(t, newSession) {
		t.Run(sample, func(t *testing.T) {
			listen, admin := proctest.Ports(t, 2), proctest.Ports(t, 2)
			daemon := start(t, nil, "-listen", listen[0], "-admin", admin[0], "-seeds", strings.Join(listen, ","))
			var window *os.File
			window, tty = openTerminal(t)
			interactive := start(t, nil, "-listen", listen[1], "-admin", admin[1], "-seeds", strings.Join(listen, ","))
			t.Parallel()
			for i := range admin {
				proctest.Eventually(t, time.Minute, func() error { return sees(admin[i], listen[1-i]) })
			}
			if err := errors.Join(daemon.Cmd.Process.Signal(syscall.SIGHUP), window.Close()); err != nil {
				t.Fatal(err)
			}
			if code := interactive.Ends(time.Minute); code != 0 {
				t.Errorf("got exit code %d, want 0", code)
			}
			proctest.Eventually(t, time.Minute, func() error { return sees(admin[0], listen[0]) })
		})
	}
}

// openTerminal returns both ends of a pseudo-terminal.
func openTerminal(t *testing.T) (window, tty *os.File) {
	t.Helper()
	window, err := os.OpenFile("/dev/ptmx", os.O_RDWR|unix.O_NOCTTY, 0)
	if err != nil {
		t.Skip(err)
	}
	t.Cleanup(func() { window.Close() })
	n, err := unix.IoctlGetUint32(int(window.Fd()), unix.TIOCGPTN)
	if err = errors.Join(err, unix.IoctlSetPointerInt(int(window.Fd()), unix.TIOCSPTLCK, 0)); err != nil {
		t.Fatal(err)
	}
	if tty, err = os.OpenFile(fmt.Sprint("/dev/pts/", n), os.O_RDWR|unix.O_NOCTTY, 0); err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { tty.Close() })
	return window, tty
}
