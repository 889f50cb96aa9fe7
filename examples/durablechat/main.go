// Durablechat is a web chat on typed entities, whose rooms keep every line through crashes and restarts.
// See README.md.
package main

import (
	"cmp"
	"context"
	"flag"
	"fmt"
	"log/slog"
	"net"
	"net/http"
	"os"
	"time"

	"github.com/pando-go/pando/clusterd"
	"github.com/pando-go/pando/clusterd/entity"
	"github.com/pando-go/pando/clusterd/entity/embedded"
	"github.com/pando-go/pando/clusterd/entity/postgres"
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

func main() {
	flag.Parse()
	slog.SetLogLoggerLevel(slog.LevelWarn)
	os.Exit(cli.Report("durablechat", run(), os.Stderr))
}

func run() error {
	ctx, release := launcher.UntilHangup(context.Background())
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
		return runNode(ctx)
	}
	addresses := map[string]string{"listen": *listen, "http": *web}
	return threenodes.Run(ctx, threenodes.Config{Addresses: addresses, Dir: *dir, Postgres: *database, PostgresEnv: postgresEnv})
}

func runNode(ctx context.Context) error {
	listener, err := net.Listen("tcp", *web)
	if err != nil {
		return err
	}
	defer listener.Close()
	node, err := startNode(ctx)
	if err != nil {
		return err
	}
	defer node.Close()
	server := &http.Server{ReadTimeout: time.Minute}
	if server.Handler, err = routes(node); err != nil {
		return err
	}
	node.OnLeave(clusterd.HandedOver, "http", server.Shutdown) // finishes calls, and closes streams
	go server.Serve(listener)
	fmt.Printf("serving http://%s\n", listener.Addr())
	return node.Run(ctx)
}

func startNode(ctx context.Context) (*clusterd.Node, error) {
	cluster := clusterd.Config{Name: "durablechat", Listen: *listen, Seeds: endpoint.Split(*seeds)}
	if *database != "" {
		return postgres.NodeConfig{Cluster: cluster}.Start(ctx, *database, handlers()...)
	}
	cluster.Services = []clusterd.Service{entity.Host(embedded.Dir(*dir), handlers()...)}
	return clusterd.Start(ctx, cluster)
}
