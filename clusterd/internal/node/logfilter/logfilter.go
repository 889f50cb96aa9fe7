// Package logfilter changes the levels at which a program's logger writes, without replacing its handler.
package logfilter

import (
	"context"
	"log/slog"
)

// Filter reports whether to log at a level. enabled is the answer of the original logger. It must be safe for
// concurrent use.
type Filter func(level slog.Level, enabled bool) bool

// New returns a logger that writes to log whatever the filter admits.
func New(log *slog.Logger, filter Filter) *slog.Logger {
	return slog.New(&handler{log.Handler(), filter})
}

type handler struct {
	slog.Handler
	filter Filter
}

// Enabled implements slog.Handler.
func (h *handler) Enabled(ctx context.Context, level slog.Level) bool {
	return h.filter(level, h.Handler.Enabled(ctx, level))
}

// WithAttrs implements slog.Handler.
func (h *handler) WithAttrs(attrs []slog.Attr) slog.Handler {
	return &handler{h.Handler.WithAttrs(attrs), h.filter}
}

// WithGroup implements slog.Handler.
func (h *handler) WithGroup(name string) slog.Handler {
	return &handler{h.Handler.WithGroup(name), h.filter}
}
