// Package demo runs the small examples on a cluster of three nodes in one process. A real
// application calls clusterd.Start once per process.
package demo

import (
	"context"
	"errors"
	"fmt"
	"io"
	"log"
	"log/slog"
	"os"
	"time"

	"github.com/pando-go/pando/clusterd"
)

const (
	// Nodes is the size of the cluster.
	Nodes = 3
	// Timeout bounds a whole run.
	Timeout = time.Minute
)

// Func is the body of an example. All nodes are ready when it is called, and it may stop any of them.
type Func func(ctx context.Context, nodes []*clusterd.Node, out io.Writer) error

// Main starts the nodes on free loopback ports, runs the example and shuts the cluster down. It
// calls config once per node, and exits the process if anything fails.
func Main(config func() clusterd.Config, example Func) {
	if len(os.Args) > 1 {
		fmt.Fprintln(os.Stderr, "This example takes no arguments. See examples/README.md.")
		os.Exit(2)
	}
	if err := run(config, example, os.Stdout); err != nil {
		log.Fatal(err)
	}
}

func run(config func() clusterd.Config, example Func, out io.Writer) (err error) {
	ctx, cancel := context.WithTimeout(context.Background(), Timeout)
	defer cancel()
	var nodes []*clusterd.Node
	defer func() { err = errors.Join(err, stop(ctx, nodes)) }()
	for i := range Nodes {
		cfg := config()
		cfg.Name, cfg.Listen = "demo", "127.0.0.1:0"
		cfg.Logger = slog.New(slog.NewTextHandler(os.Stderr, &slog.HandlerOptions{Level: slog.LevelWarn}))
		// The ports are not known in advance, so the first node forms the cluster by itself. In
		// production, give all nodes the same Seeds instead: FoundAlone risks split brain.
		if i == 0 {
			cfg.FoundAlone = true
		} else {
			cfg.Seeds = []string{nodes[0].Self().Address}
		}
		node, err := clusterd.Start(ctx, cfg)
		if err != nil {
			return err
		}
		nodes = append(nodes, node)
	}
	for _, node := range nodes {
		if err := node.Ready(ctx); err != nil {
			return err
		}
	}
	return example(ctx, nodes, out)
}

// stop shuts the cluster down through any node that is still running, and waits for all nodes.
func stop(ctx context.Context, nodes []*clusterd.Node) (err error) {
	for _, node := range nodes {
		if node.Shutdown(ctx) == nil {
			break
		}
	}
	for _, node := range nodes {
		err = errors.Join(err, node.Close())
	}
	return err
}

// StopNode makes the node at address leave the cluster, and returns one of the remaining nodes.
func StopNode(ctx context.Context, nodes []*clusterd.Node, address string) (*clusterd.Node, error) {
	for i, node := range nodes {
		if node.Self().Address == address {
			return nodes[(i+1)%len(nodes)], node.Leave(ctx)
		}
	}
	return nil, fmt.Errorf("no node has the address %q", address)
}

// WaitFor polls done until it returns true or ctx expires.
func WaitFor(ctx context.Context, done func() bool) error {
	for !done() {
		select {
		case <-ctx.Done():
			return ctx.Err()
		case <-time.After(10 * time.Millisecond):
		}
	}
	return nil
}
