// Orders is a small shop built on typed entities: orders, wallets, an unreliable payment service and a
// nightly report behind an HTTP API. See README.md.
//
// This file only parses flags and launches three processes. The other files use nothing but Pando's
// public packages; to build on them, replace this one with a main function that calls runNode.
package main

import (
	"cmp"
	"context"
	"errors"
	"flag"
	"fmt"
	"log/slog"
	"net"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"github.com/pando-go/pando/clusterd"
	"github.com/pando-go/pando/examples/internal/endpoint"
	"github.com/pando-go/pando/examples/internal/launcher"
	"github.com/pando-go/pando/examples/internal/seedflag"
)

const postgresEnv = "ORDERS_POSTGRES"

func main() {
	if err := run(os.Args[1:]); err != nil {
		fmt.Fprintln(os.Stderr, "orders:", err)
		os.Exit(1)
	}
}

func run(args []string) error {
	var cfg nodeConfig
	f := flag.NewFlagSet("orders", flag.ExitOnError)
	f.Usage = func() {
		fmt.Fprintln(f.Output(), "orders runs a cluster of three nodes, or a single node if -single, -seeds or -discovery is set.")
		f.PrintDefaults()
	}
	f.StringVar(&cfg.cluster.Listen, "listen", "127.0.0.1:7001", "cluster `address`; further nodes use consecutive ports")
	f.StringVar(&cfg.httpAddress, "http", "127.0.0.1:8081", "HTTP `address`; further nodes use consecutive ports")
	f.StringVar(&cfg.adminAddress, "admin", "127.0.0.1:7080", "`address` for pandoctl, whose commands need $PANDO_TOKEN; further nodes use consecutive ports")
	f.StringVar(&cfg.dir, "dir", "", "store the entities in this `directory` (default for three nodes: a temporary one)")
	f.StringVar(&cfg.postgres, "postgres", "", "store the entities in the database at this `URL` (default $"+postgresEnv+")")
	f.StringVar(&cfg.admin.ProbeAddress, "probes", "", "second `address` for the health probes and metrics of a single node")
	f.DurationVar(&cfg.admin.Drain, "drain", 0, "how long a single node keeps serving after SIGTERM, while it is not ready")
	f.StringVar(&cfg.cluster.JoinSecretFile, "secrets", "", "`file` with the join secret; lets a single node listen beyond loopback, without encryption")
	single := f.Bool("single", false, "run a single node; with -postgres it needs no -seeds, and finds the others through the database")
	var seeds seedflag.Seeds
	seeds.Flags(f)
	untilEOF := f.Bool("until-eof", false, "stop when standard input is closed")
	_ = f.Parse(args) // exits after an error
	slog.SetLogLoggerLevel(slog.LevelWarn)

	ctx, release := launcher.UntilHangup(context.Background())
	defer release()
	if *untilEOF {
		ctx = launcher.UntilEOF(ctx, os.Stdin)
	}
	cfg.postgres = cmp.Or(cfg.postgres, os.Getenv(postgresEnv))
	switch {
	case f.NArg() > 0:
		return fmt.Errorf("unexpected argument %q", f.Arg(0))
	case cfg.dir != "" && cfg.postgres != "":
		return errors.New("-dir cannot be combined with -postgres or $" + postgresEnv)
	case !*single && !forSingleNode(f):
		return launch(ctx, cfg)
	case cfg.dir == "" && cfg.postgres == "":
		return errors.New("a single node needs -dir or -postgres")
	}
	if cfg.postgres == "" || hasSeeds(f) {
		if err := seeds.Resolve(); err != nil {
			return err
		}
	}
	c := &cfg.cluster
	c.Seeds, c.Symmetric, c.Discovery, c.Expect = seeds.Seeds, seeds.Symmetric, seeds.Discovery, seeds.Expect
	c.Plaintext = c.JoinSecretFile != ""
	cfg.admin.Token = os.Getenv("PANDO_TOKEN")
	return runNode(ctx, cfg)
}

// forSingleNode reports whether there is a setting that launch does not support.
func forSingleNode(f *flag.FlagSet) (single bool) {
	f.Visit(func(set *flag.Flag) {
		single = single || !slices.Contains([]string{"listen", "http", "admin", "dir", "postgres", "until-eof", "single"}, set.Name)
	})
	return single || hasSeeds(f)
}

// hasSeeds reports whether the command says how to find the other nodes.
func hasSeeds(f *flag.FlagSet) (has bool) {
	f.Visit(func(set *flag.Flag) {
		has = has || slices.Contains([]string{"seeds", "symmetric", "discovery", "expect"}, set.Name)
	})
	return has || os.Getenv("PANDO_DISCOVERY") != ""
}

// launch runs three nodes, each in its own process, until Ctrl-C or the end of ctx.
func launch(ctx context.Context, first nodeConfig) (err error) {
	seeds, listenErr := threeAddresses("listen", first.cluster.Listen)
	web, httpErr := threeAddresses("http", first.httpAddress)
	admins, adminErr := threeAddresses("admin", first.adminAddress)
	envErr := os.Setenv(postgresEnv, first.postgres) // arguments are printed, and the URL may have a password
	if err := errors.Join(listenErr, httpErr, adminErr, envErr); err != nil {
		return err
	}
	if first.dir == "" && first.postgres == "" {
		if first.dir, err = os.MkdirTemp("", "pando-orders-"); err != nil {
			return err
		}
		defer os.RemoveAll(first.dir)
	}
	say := func(format string, args ...any) { fmt.Printf(format+"\n", args...) }
	var nodes []launcher.Node
	for i := range seeds {
		name := fmt.Sprint("node", i+1)
		args := []string{"-until-eof", "-listen", seeds[i], "-http", web[i], "-admin", admins[i], "-seeds", strings.Join(seeds, ",")}
		if first.dir != "" {
			args = append(args, "-dir", filepath.Join(first.dir, name))
		}
		nodes = append(nodes, launcher.Node{Name: name, Args: args, Line: func(line string) { say("%s: %s", name, line) }})
	}
	ctx, again, release := clusterd.UntilSignal(ctx)
	defer release()
	return launcher.Run(ctx, again, nodes, 30*time.Second, say, func(_ context.Context, children []*launcher.Child) {
		for _, c := range children {
			say("%s is process %d", c.Name, c.PID())
		}
	})
}

// threeAddresses returns consecutive addresses, after checking that they are free.
func threeAddresses(flagName, first string) (all []string, _ error) {
	if err := endpoint.Check(flagName, first); err != nil {
		return nil, err
	}
	for i := range 3 {
		address, err := endpoint.Next(flagName, first, i)
		if err != nil {
			return nil, err
		}
		listener, err := net.Listen("tcp", address)
		if err != nil {
			return nil, endpoint.ListenError(flagName, address, err)
		}
		listener.Close()
		all = append(all, address)
	}
	return all, nil
}
