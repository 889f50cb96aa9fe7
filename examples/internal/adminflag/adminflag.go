// Package adminflag gives the samples the -admin flag for pandoctl, probes and Prometheus, JSON
// logs, and systemd notifications.
package adminflag

import (
	"context"
	"errors"
	"fmt"
	"io"
	"log/slog"
	"net"
	"os"
	"strings"

	"github.com/pando-go/pando/clusterd"
	"github.com/pando-go/pando/clusterd/admin"
	"github.com/pando-go/pando/remote/throttle"
)

// Usage is the flag's help text.
const Usage = "`address` for pandoctl, health probes and Prometheus; commands require a loopback address and the token in $PANDO_TOKEN. Disabled by default"

// JSONUsage is the help text of the flag -log-json.
const JSONUsage = "log one JSON object per line"

// Logger writes text or JSON, at a level that [Serve] lets an operator change. A stuck w does not
// block callers.
func Logger(w io.Writer, json bool, level *slog.LevelVar) *slog.Logger {
	o := &slog.HandlerOptions{Level: level}
	if json {
		return throttle.Logger(slog.New(slog.NewJSONHandler(w, o)))
	}
	return throttle.Logger(slog.New(slog.NewTextHandler(w, o)))
}

// Serve runs the admin service until the node ends; the address "" disables it. Readiness fails once
// ctx ends. Serve notifies systemd in any case.
func Serve(ctx context.Context, node *clusterd.Node, address string, cfg admin.Config) error {
	if err := admin.NotifySystemd(ctx, node); err != nil {
		return err
	}
	if address == "" {
		return nil
	}
	cfg.Token = strings.TrimSpace(os.Getenv("PANDO_TOKEN")) // a token from a file may end in a newline
	cfg.Ready = func(context.Context) error {
		if ctx.Err() != nil {
			return errors.New("this process is shutting down")
		}
		return nil
	}
	_, err := admin.Serve(node, address, cfg)
	if err != nil && !errors.As(err, new(*net.OpError)) { // the rest of cfg has no faults
		return fmt.Errorf("$PANDO_TOKEN: %w", err)
	}
	return err
}
