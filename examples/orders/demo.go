// This file adds the flags of the demonstration, which starts three nodes on one machine. Delete it, and
// its tests in demo_test.go, when you copy the sample.

package main

import (
	"cmp"
	"context"
	"errors"
	"flag"
	"fmt"
	"log/slog"
	"os"
	"slices"

	"github.com/pando-go/pando/clusterd/app"
	"github.com/pando-go/pando/examples/internal/launcher"
	"github.com/pando-go/pando/examples/internal/seedflag"
	"github.com/pando-go/pando/examples/internal/threenodes"
)

const postgresEnv = "ORDERS_POSTGRES"

func init() {
	if threenodes.UsesEnvironment() {
		return
	}
	run = func(service app.Config, ctx context.Context) error {
		if err := runDemo(ctx, service); err != nil {
			fmt.Fprintln(os.Stderr, "orders:", err)
			os.Exit(1)
		}
		return nil
	}
}

func runDemo(ctx context.Context, cfg app.Config) error {
	f := flag.NewFlagSet("orders", flag.ExitOnError)
	f.Usage = func() {
		fmt.Fprintln(f.Output(), "orders runs a cluster of three nodes, or a single node if -single, -seeds or -discovery is set.")
		fmt.Fprintln(f.Output(), "Without flags, and with $PANDO_HTTP or $PANDO_SEEDS, it runs one node that the environment configures.")
		f.PrintDefaults()
	}
	f.StringVar(&cfg.Cluster.Listen, "listen", "127.0.0.1:7001", "cluster `address`; further nodes use consecutive ports")
	f.StringVar(&cfg.HTTPAddress, "http", "127.0.0.1:8081", "HTTP `address`; further nodes use consecutive ports")
	f.StringVar(&cfg.AdminAddress, "admin", "127.0.0.1:7080", "`address` for pandoctl, whose commands need $PANDO_TOKEN; further nodes use consecutive ports")
	f.StringVar(&cfg.Dir, "dir", "", "store the entities in this `directory` (default for three nodes: a temporary one)")
	f.StringVar(&cfg.Postgres, "postgres", "", "store the entities in the database at this `URL` (default $"+postgresEnv+")")
	f.StringVar(&cfg.Admin.ProbeAddress, "probes", "", "second `address` for the health probes and metrics of a single node")
	f.DurationVar(&cfg.Admin.Drain, "drain", 0, "how long a single node keeps serving after SIGTERM, while it is not ready")
	f.StringVar(&cfg.Cluster.JoinSecretFile, "secrets", "", "`file` with the join secret; lets a single node listen beyond loopback, without encryption")
	single := f.Bool("single", false, "run a single node; with -postgres it needs no -seeds, and finds the others through the database")
	var seeds seedflag.Seeds
	seeds.Flags(f)
	untilEOF := f.Bool("until-eof", false, "stop when standard input is closed")
	_ = f.Parse(os.Args[1:]) // exits after an error
	slog.SetLogLoggerLevel(slog.LevelWarn)

	ctx, release := launcher.UntilHangup(ctx)
	defer release()
	if *untilEOF {
		ctx = launcher.UntilEOF(ctx, os.Stdin)
	}
	cfg.Postgres = cmp.Or(cfg.Postgres, os.Getenv(postgresEnv))
	switch {
	case f.NArg() > 0:
		return fmt.Errorf("unexpected argument %q", f.Arg(0))
	case cfg.Dir != "" && cfg.Postgres != "":
		return errors.New("-dir cannot be combined with -postgres or $" + postgresEnv)
	case !*single && !forSingleNode(f):
		addresses := map[string]string{"listen": cfg.Cluster.Listen, "http": cfg.HTTPAddress, "admin": cfg.AdminAddress}
		return threenodes.Run(ctx, threenodes.Config{Addresses: addresses, Dir: cfg.Dir, Postgres: cfg.Postgres, PostgresEnv: postgresEnv})
	case cfg.Dir == "" && cfg.Postgres == "":
		return errors.New("a single node needs -dir or -postgres")
	}
	if cfg.Postgres == "" || hasSeeds(f) {
		if err := seeds.Resolve(); err != nil {
			return err
		}
	}
	c := &cfg.Cluster
	c.Seeds, c.Symmetric, c.Discovery, c.Expect = seeds.Seeds, seeds.Symmetric, seeds.Discovery, seeds.Expect
	cfg.Admin.Token = os.Getenv("PANDO_TOKEN")
	return threenodes.RunNode(ctx, cfg)
}

// forSingleNode reports whether there is a setting that threenodes.Run does not support.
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
