package main

import (
	"context"
	"errors"
	"fmt"
	"io"
	"net"
	"time"

	"github.com/pando-go/pando/clusterd"
	"github.com/pando-go/pando/examples/internal/adminflag"
	"github.com/pando-go/pando/examples/internal/cli"
	"github.com/pando-go/pando/examples/internal/endpoint"
	"github.com/pando-go/pando/examples/internal/launcher"
)

const launchAbout = `chat starts a cluster of three nodes on this machine: a first seed, a
seed and an ordinary node, each in its own process. Ctrl-C stops them.

Examples:
  chat                                           uses ports 7001-7003 and 8081-8083
  chat -listen 127.0.0.1:9001 -http 127.0.0.1:9081
  chat join -http 127.0.0.1:8083 -room go -user ada
  chat node -h                                   runs one node of a cluster

Commands: node, join. Without a command, chat starts the cluster.
`

// launchConfig holds the launcher's flags. The addresses are those of the first node.
type launchConfig struct {
	listen, http, admin, name string
	verbose                   bool
}

// nodeSpec is one node that the launcher starts; admin may be empty.
type nodeSpec struct{ title, listen, http, admin string }

func launchMain(args []string, out, errs io.Writer) error {
	cfg, err := parseLaunch(args, errs)
	if err != nil {
		return err
	}
	specs, err := cfg.nodeSpecs()
	if err != nil {
		return err
	}
	if err := checkPorts(specs); err != nil {
		return err
	}
	ctx, stop := launcher.UntilHangup(context.Background())
	defer stop()
	ctx, again, release := clusterd.UntilSignal(ctx)
	defer release()
	return launch(ctx, again, cfg, specs, newPrinter(out))
}

func parseLaunch(args []string, w io.Writer) (launchConfig, error) {
	var cfg launchConfig
	f := cli.Flags("chat", launchAbout, w)
	f.StringVar(&cfg.listen, "listen", "127.0.0.1:7001", "cluster `address` of the first node; the other nodes use consecutive ports")
	f.StringVar(&cfg.http, "http", "127.0.0.1:8081", "HTTP `address` of the first node; the other nodes use consecutive ports")
	f.StringVar(&cfg.admin, "admin", "", adminflag.Usage+"; the other nodes use consecutive ports")
	f.StringVar(&cfg.name, "name", "chat", "`name` of the cluster")
	f.BoolVar(&cfg.verbose, "v", false, "show the nodes' own logs")
	if err := cli.Parse(f, args); err != nil {
		return cfg, err
	}
	err := errors.Join(endpoint.Check("listen", cfg.listen), endpoint.CheckClusterPort(cfg.listen, "", ""), checkHTTP(cfg.http))
	if cfg.admin != "" {
		err = errors.Join(err, endpoint.CheckAnyPort("admin", cfg.admin))
	}
	return cfg, err
}

// nodeSpecs returns the three nodes, on consecutive ports.
func (cfg launchConfig) nodeSpecs() ([]nodeSpec, error) {
	var all []nodeSpec
	for i, title := range []string{"first seed", "seed", "ordinary"} {
		p := nodeSpec{title: title}
		for _, a := range []struct {
			name, first string
			to          *string
		}{{"listen", cfg.listen, &p.listen}, {"http", cfg.http, &p.http}, {"admin", cfg.admin, &p.admin}} {
			if a.first == "" {
				continue
			}
			next, err := endpoint.Next(a.name, a.first, i)
			if err != nil {
				return nil, err
			}
			*a.to = next
		}
		all = append(all, p)
	}
	return all, nil
}

// checkPorts tries all addresses before any node starts, so that no partial cluster is left.
func checkPorts(specs []nodeSpec) error {
	for _, p := range specs {
		for flagName, address := range map[string]string{"listen": p.listen, "http": p.http, "admin": p.admin} {
			if address == "" {
				continue
			}
			l, err := net.Listen("tcp", address)
			if err != nil {
				return endpoint.ListenError(flagName, address, err)
			}
			defer l.Close() // all are held until the last one was tried
		}
	}
	return nil
}

// launch runs the nodes until ctx ends or all of them have; again kills what is left.
func launch(ctx context.Context, again <-chan struct{}, cfg launchConfig, specs []nodeSpec, out *printer) error {
	var nodes []launcher.Node
	for _, p := range specs {
		nodes = append(nodes, launcher.Node{Name: fmt.Sprintf("the %s (%s)", p.title, p.listen), Args: nodeArgs(cfg, specs, p), Line: out.forNode(p)})
	}
	return launcher.Run(ctx, again, nodes, stopTimeout, out.printf, func(ctx context.Context, children []*launcher.Child) {
		out.welcome(specs, children)
		followCluster(ctx, specs, out)
	})
}

// nodeArgs is the command line of one node, after the program's name.
func nodeArgs(cfg launchConfig, specs []nodeSpec, p nodeSpec) []string {
	args := []string{
		"node", "-until-eof", "-name", cfg.name, "-listen", p.listen, "-http", p.http,
		"-seeds", specs[0].listen + "," + specs[1].listen,
	}
	if p.admin != "" {
		args = append(args, "-admin", p.admin)
	}
	if cfg.verbose {
		return append(args, "-v")
	}
	return append(args, "-q")
}

// stopTimeout bounds the stop of one child, which leaves within leaveTimeout.
const stopTimeout = leaveTimeout + 5*time.Second
