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
	"os"
	"slices"

	"github.com/pando-go/pando/examples/internal/launcher"
	"github.com/pando-go/pando/examples/internal/seedflag"
	"github.com/pando-go/pando/examples/internal/threenodes"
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
		addresses := map[string]string{"listen": cfg.cluster.Listen, "http": cfg.httpAddress, "admin": cfg.adminAddress}
		return threenodes.Run(ctx, threenodes.Config{Addresses: addresses, Dir: cfg.dir, Postgres: cfg.postgres, PostgresEnv: postgresEnv})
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

// forSingleNode reports whether there is a setting that package threenodes does not support.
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
