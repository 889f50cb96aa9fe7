// Measure measures Pando on this machine. It also checks that nothing is lost and that no healthy
// node is declared failed.
//
//	go run ./examples/bench/measure              lists the commands, with an example each
//	go run ./examples/bench/measure failover -h  describes one command and its flags
//
// Each command has its own file; shards, the largest, is a package. Package trial holds the cluster
// of processes and the clients that some of them share.
package main

import (
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"strings"

	"github.com/pando-go/pando/clusterd"
	"github.com/pando-go/pando/examples/bench/measure/shards"
	"github.com/pando-go/pando/examples/bench/measure/trial"
	"github.com/pando-go/pando/examples/internal/cli"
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
		{"singleton", "how soon a singleton restarts on another node when its host is killed", "-n 10 -preset fast", singletonMain},
		{"daemons", "how soon daemons are rebalanced as nodes join and leave", "-n 16", daemonsMain},
		{"join", "how soon a fourth node has its share of durable entities", "-n 56000", joinMain},
		{"shards", "moves, asks and memory of sharded entities", "-show join -entities 56000", shards.Main},
		{"ask", "the latency of an ask to another process that has been idle", "-pause 1ms", askMain},
		{"idle", "the CPU time, traffic and memory of an idle node of package app", "-nodes 3 -d 20s", idleMain},
		{"spread", "how soon a replicated change or a subscription reaches all nodes", "-nodes 5 -n 1000", spreadMain},
		{"heartbeats", "how much control messages are delayed by a saturated connection", "-d 20s", heartbeatsMain},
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
		return cli.Usagef("missing command")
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
	return cli.Usagef("unknown command %q; try -h", args[0])
}

// help lists the commands.
func help() string {
	var b strings.Builder
	b.WriteString("measure benchmarks Pando on this machine, and fails if a correctness check fails.\nCtrl-C stops it.\n\nCommands, with an example each:\n")
	for _, c := range commands() {
		fmt.Fprintf(&b, "\n  %-12s %s\n  %-12s go run ./examples/bench/measure %s %s\n", c.name, c.about, "", c.name, c.example)
	}
	b.WriteString("\nRun a command with -h for its flags.")
	return b.String()
}
