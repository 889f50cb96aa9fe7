// Package adminflag gives the samples the -admin flag for pandoctl, probes and Prometheus, JSON
// logs, and systemd notifications.
package adminflag

import (
	"context"
	"errors"
	"io"
	"log/slog"
	"net"
	"os"
	"strings"
	"sync"
	"time"

	"github.com/pando-go/pando/actor/proclimit"
	"github.com/pando-go/pando/clusterd"
	"github.com/pando-go/pando/clusterd/admin"
	"github.com/pando-go/pando/examples/internal/cli"
	"github.com/pando-go/pando/examples/internal/endpoint"
)

// Usage is the flag's help text.
const Usage = "loopback `address` for pandoctl, health probes and Prometheus; commands and entity data require the token in $PANDO_TOKEN. Disabled by default"

// ProbesUsage is the help text of the flag -probes.
const ProbesUsage = "second `address` that serves only health probes and metrics, so that -admin can stay on loopback"

// JSONUsage is the help text of the flag -log-json.
const JSONUsage = "log one JSON object per line"

// Logger writes text or JSON, at a level that [Service] lets an operator change. A stuck w does not
// block callers.
func Logger(w io.Writer, json bool, level *slog.LevelVar) *slog.Logger {
	o := &slog.HandlerOptions{Level: level}
	if json {
		return proclimit.Logger(slog.New(slog.NewJSONHandler(w, o)))
	}
	return proclimit.Logger(slog.New(slog.NewTextHandler(w, o)))
}

// progressInterval is how often a starting node logs that it is still loading.
const progressInterval = 5 * time.Second

// Service is the admin service of a sample's node.
type Service struct {
	server      *admin.Server // nil if it is disabled
	token       string
	endProgress func()
}

// Listen opens the ports of -admin and -probes; the address "" disables one. Call it before opening
// any store. It logs periodically until [Service.Attach] or [Service.Close] is called.
func Listen(address, probes string, log *slog.Logger) (*Service, error) {
	s := &Service{token: strings.TrimSpace(os.Getenv("PANDO_TOKEN"))} // a token from a file may end in a newline
	if err := errors.Join(CheckLoopback(address), checkProbes(address, probes)); err != nil {
		return nil, err
	}
	if address != "" {
		var err error
		s.server, err = admin.Listen(address, admin.Config{Token: s.token, ProbeAddress: probes})
		if errors.As(err, new(*net.OpError)) {
			return nil, endpoint.ListenError("admin", address, err)
		} else if err != nil {
			return nil, cli.Usagef("$PANDO_TOKEN: %s", err)
		}
	}
	s.endProgress = logProgress(log)
	return s, nil
}

// CheckLoopback refuses a value of -admin that other machines can reach.
func CheckLoopback(address string) error {
	return endpoint.CheckPublic("admin", address, false, "serve only probes and metrics there, with -probes")
}

func checkProbes(address, probes string) error {
	switch {
	case probes == "":
		return nil
	case address == "" || address == probes:
		return cli.Usagef("-probes requires -admin with a different address")
	}
	if err := endpoint.Check("probes", probes); err != nil {
		return err
	}
	return endpoint.CheckFree("probes", []string{probes})
}

func logProgress(log *slog.Logger) (stop func()) {
	ctx, cancel := context.WithCancel(context.Background())
	var wg sync.WaitGroup
	wg.Go(func() {
		for start := time.Now(); ; {
			select {
			case <-ctx.Done():
				return
			case <-time.After(progressInterval):
				log.Info("still loading stored data", "elapsed", time.Since(start).Round(time.Second))
			}
		}
	})
	return func() { cancel(); wg.Wait() }
}

// Attach serves the admin API of node. Readiness fails once ctx ends. Attach notifies systemd even if
// the service is disabled.
func (s *Service) Attach(ctx context.Context, node *clusterd.Node, cfg admin.Config) error {
	s.endProgress()
	if err := admin.NotifySystemd(ctx, node); err != nil || s.server == nil {
		return err
	}
	cfg.Token = s.token
	cfg.Ready = func(context.Context) error {
		if ctx.Err() != nil {
			return errors.New("this process is shutting down")
		}
		return nil
	}
	return s.server.Attach(node, cfg)
}

// Close stops the service.
func (s *Service) Close() {
	s.endProgress()
	if s.server != nil {
		s.server.Close()
	}
}
