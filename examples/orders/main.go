// Orders is a small shop built on typed entities: orders, wallets, an unreliable payment service and a
// nightly report behind an HTTP API. See README.md.
//
// This file only parses flags and launches three processes. The other files use nothing but Pando's
// public packages; to build on them, replace this one with a main function that calls runNode.
package main

import (
	"context"
	"errors"
	"flag"
	"fmt"
	"log/slog"
	"net"
	"os"
	"path/filepath"
	"strings"
	"time"

	"github.com/pando-go/pando/clusterd"
	"github.com/pando-go/pando/examples/internal/endpoint"
	"github.com/pando-go/pando/examples/internal/launcher"
)

func main() {
	if err := run(os.Args[1:]); err != nil {
		fmt.Fprintln(os.Stderr, "orders:", err)
		os.Exit(1)
	}
}

func run(args []string) error {
	var cfg nodeConfig
	f := flag.NewFlagSet("orders", flag.ExitOnError)
	f.StringVar(&cfg.listen, "listen", "127.0.0.1:7001", "cluster `address`; further nodes use consecutive ports")
	f.StringVar(&cfg.http, "http", "127.0.0.1:8081", "HTTP `address`; further nodes use consecutive ports")
	f.StringVar(&cfg.dir, "dir", "", "data `directory`, required with -seeds (default: a temporary one)")
	seeds := f.String("seeds", "", "run one node with these comma-separated seed `addresses`, instead of three nodes")
	untilEOF := f.Bool("until-eof", false, "stop when standard input is closed")
	_ = f.Parse(args) // exits after an error
	slog.SetLogLoggerLevel(slog.LevelWarn)

	ctx, release := launcher.UntilHangup(context.Background())
	defer release()
	if *untilEOF {
		ctx = launcher.UntilEOF(ctx, os.Stdin)
	}
	switch {
	case f.NArg() > 0:
		return fmt.Errorf("unexpected argument %q", f.Arg(0))
	case *seeds == "":
		return launch(ctx, cfg)
	case cfg.dir == "":
		return errors.New("-seeds needs -dir")
	}
	cfg.seeds = strings.Split(*seeds, ",")
	return runNode(ctx, cfg)
}

// launch runs three nodes, each in its own process, until Ctrl-C or the end of ctx.
func launch(ctx context.Context, first nodeConfig) (err error) {
	seeds, listenErr := threeAddresses("listen", first.listen)
	web, httpErr := threeAddresses("http", first.http)
	if err := errors.Join(listenErr, httpErr); err != nil {
		return err
	}
	if first.dir == "" {
		if first.dir, err = os.MkdirTemp("", "pando-orders-"); err != nil {
			return err
		}
		defer os.RemoveAll(first.dir)
	}
	say := func(format string, args ...any) { fmt.Printf(format+"\n", args...) }
	var nodes []launcher.Node
	for i := range seeds {
		name := fmt.Sprint("node", i+1)
		nodes = append(nodes, launcher.Node{
			Name: name,
			Args: []string{"-until-eof", "-listen", seeds[i], "-http", web[i], "-seeds", strings.Join(seeds, ","), "-dir", filepath.Join(first.dir, name)},
			Line: func(line string) { say("%s: %s", name, line) },
		})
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
