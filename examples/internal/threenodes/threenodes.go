// Package threenodes runs a sample of typed entities as three processes on one machine.
package threenodes

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"net"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"github.com/pando-go/pando/clusterd"
	"github.com/pando-go/pando/examples/internal/endpoint"
	"github.com/pando-go/pando/examples/internal/launcher"
)

// Config describes the nodes. Each runs this program with -until-eof, -seeds, its addresses and -dir.
type Config struct {
	// Addresses holds the first node's addresses by the name of their flag. The other nodes use
	// consecutive ports. Those of "listen" are the seeds.
	Addresses map[string]string
	// Dir holds the nodes' directories. If it and Postgres are empty, Run uses a temporary one.
	Dir string
	// Postgres is the URL of a database. It may have a password, so the nodes get it in the environment
	// variable PostgresEnv, and not in their arguments, which are printed.
	Postgres, PostgresEnv string
}

// Run runs the nodes until Ctrl-C or the end of ctx.
func Run(ctx context.Context, cfg Config) (err error) {
	if err := os.Setenv(cfg.PostgresEnv, cfg.Postgres); err != nil {
		return err
	}
	if cfg.Dir == "" && cfg.Postgres == "" {
		if cfg.Dir, err = os.MkdirTemp("", "pando-sample-"); err != nil {
			return err
		}
		defer os.RemoveAll(cfg.Dir)
	}
	nodes, err := cfg.nodes()
	if err != nil {
		return err
	}
	ctx, again, release := clusterd.UntilSignal(ctx)
	defer release()
	return launcher.Run(ctx, again, nodes, 30*time.Second, say, func(_ context.Context, children []*launcher.Child) {
		for _, c := range children {
			say("%s is process %d", c.Name, c.PID())
		}
	})
}

func (c Config) nodes() (nodes []launcher.Node, faults error) {
	for i := range 3 {
		name := fmt.Sprint("node", i+1)
		args := []string{"-until-eof"}
		if c.Dir != "" {
			args = append(args, "-dir", filepath.Join(c.Dir, name))
		}
		nodes = append(nodes, launcher.Node{Name: name, Args: args, Line: func(line string) { say("%s: %s", name, line) }})
	}
	for _, flagName := range slices.Sorted(maps.Keys(c.Addresses)) {
		addresses, err := threeAddresses(flagName, c.Addresses[flagName])
		faults = errors.Join(faults, err)
		for i, address := range addresses {
			nodes[i].Args = append(nodes[i].Args, "-"+flagName, address)
			if flagName == "listen" {
				nodes[i].Args = append(nodes[i].Args, "-seeds", strings.Join(addresses, ","))
			}
		}
	}
	return nodes, faults
}

func say(format string, args ...any) { fmt.Printf(format+"\n", args...) }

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
