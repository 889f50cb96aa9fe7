package clustertest

import (
	"context"
	"log/slog"
)

// untilKilled silences a killed node, which still runs for a moment and fails at whatever needs the network.
type untilKilled struct {
	slog.Handler
	killed <-chan struct{}
}

func (h untilKilled) Enabled(ctx context.Context, level slog.Level) bool {
	select {
	case <-h.killed:
		return false
	default:
		return h.Handler.Enabled(ctx, level)
	}
}

func (h untilKilled) WithAttrs(attrs []slog.Attr) slog.Handler {
	return untilKilled{h.Handler.WithAttrs(attrs), h.killed}
}

func (h untilKilled) WithGroup(name string) slog.Handler {
	return untilKilled{h.Handler.WithGroup(name), h.killed}
}
