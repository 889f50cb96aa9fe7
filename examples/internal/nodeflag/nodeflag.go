// Package nodeflag holds the flags, startup and shutdown that the samples' nodes share.
package nodeflag

import (
	"context"
	"errors"
	"flag"
	"fmt"
	"io"
	"log/slog"
	"net"
	"os"

	"github.com/pando-go/pando/clusterd"
	"github.com/pando-go/pando/examples/internal/adminflag"
	"github.com/pando-go/pando/examples/internal/endpoint"
	"github.com/pando-go/pando/examples/internal/launcher"
	"github.com/pando-go/pando/examples/internal/seedflag"
	"github.com/pando-go/pando/examples/internal/version"
)

// Node holds a node's flags. The sample sets the remaining fields of Config.
type Node struct {
	clusterd.Config
	Admin  string        // address of its admin service; "" = none
	Probes string        // second address, for probes and metrics; "" = none
	Level  slog.LevelVar // of its log

	seeds                       seedflag.Seeds
	verbose, quiet, json, stdin bool
}

// Flags adds the flags to f. zone is appended to the help text of -zone.
func (n *Node) Flags(f *flag.FlagSet, name, zone string) {
	f.StringVar(&n.Listen, "listen", "", "`address` to listen on for other nodes, which also identifies this node in the cluster (required)")
	f.StringVar(&n.Advertise, "advertise", "", "`address` at which other nodes reach this node, if different from -listen")
	n.seeds.Flags(f)
	f.StringVar(&n.Admin, "admin", "", adminflag.Usage)
	f.StringVar(&n.Probes, "probes", "", adminflag.ProbesUsage)
	f.StringVar(&n.Name, "name", name, "cluster `name`; nodes with a different name are refused")
	f.StringVar(&n.Zone, "zone", "", "availability `zone` of the node"+zone)
	f.StringVar(&n.TLSFiles.Cert, "tls-cert", "", "certificate `file` of this node; with -tls-key and -tls-ca, enables mutual TLS between nodes")
	f.StringVar(&n.TLSFiles.Key, "tls-key", "", "private key `file` for -tls-cert")
	f.StringVar(&n.TLSFiles.CA, "tls-ca", "", "`file` with the CA certificates that sign node certificates")
	f.StringVar(&n.JoinSecretFile, "secrets", "", "`file` with one join secret per line; the first is used and all are accepted")
	f.BoolVar(&n.verbose, "v", false, "also log protocol details")
	f.BoolVar(&n.quiet, "q", false, "log only warnings and errors")
	f.BoolVar(&n.json, "log-json", false, adminflag.JSONUsage)
	f.BoolVar(&n.stdin, "until-eof", false, "leave the cluster when standard input is closed; for programs that launch nodes")
}

// Check validates and applies the parsed flags.
func (n *Node) Check() error {
	switch {
	case n.verbose:
		n.Level.Set(slog.LevelDebug)
	case n.quiet:
		n.Level.Set(slog.LevelWarn)
	}
	err := errors.Join(endpoint.Check("listen", n.Listen), endpoint.CheckClusterPort(n.Listen, n.JoinSecretFile, n.TLSFiles.Cert))
	if n.Advertise != "" {
		err = errors.Join(err, endpoint.Check("advertise", n.Advertise))
	}
	if n.Admin != "" {
		err = errors.Join(err, endpoint.CheckAnyPort("admin", n.Admin))
	}
	err = errors.Join(err, n.seeds.Resolve())
	n.Seeds, n.Discovery, n.Expect, n.Symmetric = n.seeds.Seeds, n.seeds.Discovery, n.seeds.Expect, n.seeds.Symmetric
	return err
}

// Main calls run with a context that ends when the node is to leave, and a channel that is closed
// when it has to end at once. The log goes to w.
func (n *Node) Main(w io.Writer, run func(ctx context.Context, again <-chan struct{}) error) error {
	n.Logger, n.Version = adminflag.Logger(w, n.json, &n.Level), version.String()
	ctx, stop := launcher.UntilHangup(context.Background())
	defer stop()
	ctx, again, release := clusterd.UntilSignal(ctx)
	defer release()
	n.Logger.Info("starting", "version", n.Version) // from here on a broken pipe does not end the process
	if n.stdin {
		ctx = launcher.UntilEOF(ctx, os.Stdin)
	}
	return run(ctx, again)
}

// Start starts the node.
func (n *Node) Start(ctx context.Context) (*clusterd.Node, error) {
	n.Plaintext = true // allows -secrets without TLS
	node, err := clusterd.Start(ctx, n.Config)
	var bind *net.OpError
	switch {
	case errors.As(err, &bind) && bind.Op == "listen":
		return nil, endpoint.ListenError("listen", n.Listen, err)
	case err != nil:
		return nil, fmt.Errorf("start %s: %w", n.Listen, err)
	}
	return node, nil
}

// Leave calls clients to disconnect them, then leaves the cluster, all within LeaveTimeout. Closing
// again cancels both.
func (n *Node) Leave(node *clusterd.Node, again <-chan struct{}, clients func(ctx context.Context)) error {
	n.Logger.Info("leaving; a second signal stops this process immediately", "within", n.LeaveTimeout)
	ctx, cancel := launcher.LeaveContext(again, n.LeaveTimeout, clusterd.ErrInterrupted)
	defer cancel()
	clients(ctx)
	if err := node.Leave(ctx); err != nil {
		return fmt.Errorf("leave: %w", err)
	}
	n.Logger.Info("stopped")
	return nil
}
