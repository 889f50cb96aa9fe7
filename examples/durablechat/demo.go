// This file adds the flags of the demonstration, which starts three nodes on one machine. Delete it, and
// its tests in demo_test.go, when you copy the sample.

package main

import (
	"cmp"
	"context"
	"flag"
	"log/slog"
	"os"

	"github.com/pando-go/pando/clusterd/app"
	"github.com/pando-go/pando/examples/internal/cli"
	"github.com/pando-go/pando/examples/internal/endpoint"
	"github.com/pando-go/pando/examples/internal/launcher"
	"github.com/pando-go/pando/examples/internal/threenodes"
)

const postgresEnv = "DURABLECHAT_POSTGRES"

var (
	listen   = flag.String("listen", "127.0.0.1:7001", "cluster `address`; further nodes use consecutive ports")
	web      = flag.String("http", "127.0.0.1:8081", "HTTP `address`; further nodes use consecutive ports")
	dir      = flag.String("dir", "", "store the rooms in this `directory` (default for three nodes: a temporary one)")
	database = flag.String("postgres", "", "store the rooms in the database at this `URL` (default $"+postgresEnv+")")
	seeds    = flag.String("seeds", "", "run one node instead of three, which joins these comma-separated `addresses`")
	untilEOF = flag.Bool("until-eof", false, "stop when standard input is closed")
)

func init() {
	if threenodes.UsesEnvironment() {
		return
	}
	run = func(service app.Config, ctx context.Context) error {
		if err := runDemo(ctx, service); err != nil {
			os.Exit(cli.Report("durablechat", err, os.Stderr))
		}
		return nil
	}
}

func runDemo(ctx context.Context, service app.Config) error {
	flag.Parse()
	slog.SetLogLoggerLevel(slog.LevelWarn)
	ctx, release := launcher.UntilHangup(ctx)
	defer release()
	if *untilEOF {
		ctx = launcher.UntilEOF(ctx, os.Stdin)
	}
	*database = cmp.Or(*database, os.Getenv(postgresEnv))
	switch {
	case flag.NArg() > 0:
		return cli.Usagef("unexpected argument %q", flag.Arg(0))
	case *dir != "" && *database != "", *seeds != "" && *dir == "" && *database == "":
		return cli.Usagef("give either -dir or a database (-postgres or $%s)", postgresEnv)
	case *seeds != "":
		service.Cluster.Listen, service.Cluster.Seeds = *listen, endpoint.Split(*seeds)
		service.HTTPAddress, service.AdminAddress = *web, "127.0.0.1:0"
		service.Dir, service.Postgres = *dir, *database
		return threenodes.RunNode(ctx, service)
	}
	addresses := map[string]string{"listen": *listen, "http": *web}
	return threenodes.Run(ctx, threenodes.Config{Addresses: addresses, Dir: *dir, Postgres: *database, PostgresEnv: postgresEnv})
}
