package launcher

import (
	"context"
	"os"
	"os/signal"
	"syscall"
)

// UntilHangup returns a context that ends with ctx or at SIGHUP, which a closed terminal sends,
// often twice. Under nohup the signal stays ignored. release removes the handler.
//
// A process without a terminal ignores SIGHUP. There the signal comes from a log rotation or a request
// to reload, and a process manager would not restart a node that exits successfully.
func UntilHangup(ctx context.Context) (_ context.Context, release func()) {
	if signal.Ignored(syscall.SIGHUP) || !hasTerminal() {
		signal.Ignore(syscall.SIGHUP)
		return ctx, func() {}
	}
	return signal.NotifyContext(ctx, syscall.SIGHUP)
}

// hasTerminal reports whether the process has a controlling terminal, even if its input and output
// are redirected.
func hasTerminal() bool {
	tty, err := os.Open("/dev/tty")
	if err != nil {
		return false
	}
	tty.Close()
	return true
}
