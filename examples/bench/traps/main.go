// Command traps runs five common pitfalls of cluster bootstrap with real processes. Each must end
// in one cluster, or in two that have reported each other to their operators.
//
//	go run ./examples/bench/traps                     # three repeats of each
//	go run ./examples/bench/traps -n 100 -parallel 4
//	go run ./examples/bench/traps -only restart -seed 7
//
// Every other repeat sets Config.ReportIslands, so that separate clusters do not merge. Two
// clusters then pass only if both raise SeparateClusterDetected with both sizes. Without it, only one
// cluster passes. The table shows the time from triggering the trap until there was one cluster.
package main

import (
	"context"
	"os"
	"os/signal"
	"syscall"

	"github.com/pando-go/pando/examples/internal/cli"
)

// asNode is the environment variable that passes a setup to a child process.
const asNode = "PANDO_TRAPS_NODE"

func main() {
	ctx, stop := signal.NotifyContext(context.Background(), os.Interrupt, syscall.SIGTERM)
	defer stop()
	err := error(nil)
	if setup := os.Getenv(asNode); setup != "" {
		err = runNode(ctx, setup)
	} else {
		err = runCommand(ctx, os.Args[1:])
	}
	os.Exit(cli.Report("traps", err, os.Stderr))
}

func runCommand(ctx context.Context, args []string) error {
	flags := cli.Flags("traps", "traps runs five error-prone cluster startup scenarios and reports the outcome of each.\n", os.Stderr)
	repeats := flags.Int("n", 3, "number of runs per scenario")
	parallel := flags.Int("parallel", 1, "number of concurrent runs")
	only := flags.String("only", "", "run only the scenario with this name")
	seed := flags.Uint64("seed", 1, "random seed for start orders and pauses")
	if err := cli.Parse(flags, args, "n", "parallel"); err != nil {
		return err
	}
	chosen, err := trapsNamed(*only)
	if err != nil {
		return err
	}
	t := &table{}
	err = runAll(ctx, chosen, *repeats, *parallel, *seed, t)
	t.print(os.Stdout)
	return err
}
