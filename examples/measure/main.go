// Measure measures Pando on this machine. It also checks that nothing is lost and that no healthy
// node is declared failed.
//
//	go run ./examples/measure              lists the commands, with an example each
//	go run ./examples/measure failover -h  tells what one of them does, and its flags
//
// Each command has a file of its own; shards, the largest, is a package. Package trial
// holds the cluster of processes and the clients that some of them share.
package main

import (
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"strings"

	"github.com/pando-go/pando/clusterd"
	"github.com/pando-go/pando/examples/internal/cli"
	"github.com/pando-go/pando/examples/measure/shards"
	"github.com/pando-go/pando/examples/measure/trial"
)

// command is one measurement.
type command struct {
	name    string
	about   string // what it measures
	example string // flags to try it with
	run     func(ctx context.Context, args []string, out, errs io.Writer) error
}

func commands() []command {
	return []command{
		{"failover", "how long writes stop when the primary of durable entities is killed", "-n 20 -preset fast", failoverMain},
		{"handover", "how long writes stop when a primary moves as planned", "-n 100", handoffMain},
		{"singleton", "how soon what always runs does so elsewhere when its host is killed", "-n 10 -preset fast", singletonMain},
		{"daemons", "how soon numbered entities are spread evenly as nodes come and go", "-n 16", daemonsMain},
		{"join", "how soon a fourth node has its share of durable entities", "-n 56000", joinMain},
		{"shards", "moves, asks and memory of sharded entities", "-show join -entities 56000", shards.Main},
		{"spread", "how soon all nodes know of a change and of a subscriber", "-nodes 5 -n 1000", spreadMain},
		{"heartbeats", "how late control messages are beside a saturated connection", "-d 20s", heartbeatsMain},
		{"gossiptable", "rounds and messages of each gossip strategy, beside the reference", "-nodes 10,100 -k 2", gossipTableMain},
		{"simday", "false alarms on an ordinary day of a large cluster, simulated", "-nodes 1000 -length 1h", simdayMain},
	}
}

// main runs a command. The first Ctrl-C ends it in order, the second one at once.
func main() {
	trial.Main()
	ctx, again, _ := clusterd.UntilSignal(context.Background())
	go func() { // ends with the process
		<-again
		os.Exit(1)
	}()
	os.Exit(run(ctx, os.Args[1:], os.Stdout, os.Stderr))
}

// run returns the exit code.
func run(ctx context.Context, args []string, out, errs io.Writer) int {
	err := dispatch(ctx, args, out, errs)
	if err != nil && ctx.Err() != nil {
		err = errors.New("interrupted") // the interrupt caused the error
	}
	return cli.Report("measure", err, errs)
}

func dispatch(ctx context.Context, args []string, out, errs io.Writer) error {
	if len(args) == 0 {
		fmt.Fprintln(errs, help())
		return cli.Usagef("which command?")
	}
	for _, c := range commands() {
		if c.name == args[0] {
			return c.run(ctx, args[1:], out, errs)
		}
	}
	switch args[0] {
	case "help", "-h", "-help", "--help":
		_, err := fmt.Fprintln(out, help())
		return err
	}
	return cli.Usagef("there is no command %q; try -h", args[0])
}

// help lists the commands.
func help() string {
	var b strings.Builder
	b.WriteString("measure measures Pando on this machine, and fails if what it sees is not right.\nCtrl-C ends it.\n\nCommands, with an example each:\n")
	for _, c := range commands() {
		fmt.Fprintf(&b, "\n  %-12s %s\n  %-12s go run ./examples/measure %s %s\n", c.name, c.about, "", c.name, c.example)
	}
	b.WriteString("\nEach has -h.")
	return b.String()
}

// compute runs f, which cannot be canceled. If ctx ends first it abandons f, which holds only
// memory, and the process exits.
func compute(ctx context.Context, f func() error) error {
	done := make(chan error, 1)
	go func() { done <- f() }()
	select {
	case err := <-done:
		return err
	case <-ctx.Done():
		return ctx.Err()
	}
}
