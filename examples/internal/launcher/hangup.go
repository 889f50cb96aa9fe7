package launcher

import (
	"context"
	"os/signal"
	"syscall"
)

// UntilHangup returns a context that ends with ctx or at SIGHUP, which a closed terminal sends,
// often twice. Under nohup the signal stays ignored. release removes the handler.
func UntilHangup(ctx context.Context) (_ context.Context, release func()) {
	if signal.Ignored(syscall.SIGHUP) {
		return ctx, func() {}
	}
	return signal.NotifyContext(ctx, syscall.SIGHUP)
}
