package actor

import (
	"context"
	"log/slog"
	"runtime"
	"strings"
)

// warnHandler passes on what actors log, and what protoactor itself does at Warn or above.
type warnHandler struct{ slog.Handler }

// Handle drops a record below Warn if protoactor logged it.
func (h *warnHandler) Handle(ctx context.Context, r slog.Record) error {
	if r.Level < slog.LevelWarn && r.PC != 0 {
		at, _ := runtime.CallersFrames([]uintptr{r.PC}).Next()
		if strings.HasPrefix(at.Function, "github.com/asynkron/protoactor-go/") {
			return nil
		}
	}
	return h.Handler.Handle(ctx, r)
}

func (h *warnHandler) WithAttrs(attrs []slog.Attr) slog.Handler {
	return &warnHandler{h.Handler.WithAttrs(attrs)}
}

func (h *warnHandler) WithGroup(name string) slog.Handler {
	return &warnHandler{h.Handler.WithGroup(name)}
}
