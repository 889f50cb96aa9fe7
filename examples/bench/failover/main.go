// Command failover measures how long a cluster of five processes takes to recover from the crash of
// one.
//
//	go run . -n 50                 # kills, at the default timings
//	go run . -n 50 -timing fast
//	go run . crowd -nodes 200 -processes 4 -for 30s
//
// Each round kills a node with SIGKILL. It measures the time until the others mark it unreachable,
// until they remove it, and until one of its entities answers from another node. The same processes
// run hashicorp/memberlist with its LAN defaults, so both systems see the same kills. The node is
// then restarted, and the next round begins once all five are members of both clusters. Nodes are
// killed in turn, including the leader.
//
// The subcommand crowd forms a large cluster in a few processes and reports its idle cost in CPU
// time and bytes. It then does the same with memberlist.
package main

import (
	"context"
	"errors"
	"flag"
	"fmt"
	"os"
	"os/signal"
	"syscall"

	"github.com/pando-go/pando/clusterd/engine"
)

// asNode is the environment variable that passes a setup to a child process.
const asNode = "PANDO_FAILOVER_NODE"

func main() {
	ctx, stop := signal.NotifyContext(context.Background(), os.Interrupt, syscall.SIGTERM)
	defer stop()
	err := error(nil)
	switch node, crowd := os.Getenv(asNode), os.Getenv(asCrowd); {
	case node != "":
		err = runNode(ctx, node)
	case crowd != "":
		err = runCrowdProcess(ctx, crowd)
	case len(os.Args) > 1 && os.Args[1] == "crowd":
		err = runCrowd(ctx, os.Args[2:])
	default:
		err = runCommand(ctx, os.Args[1:])
	}
	if err != nil && !errors.Is(err, flag.ErrHelp) {
		fmt.Fprintln(os.Stderr, "failover:", err)
		os.Exit(1)
	}
}

func runCommand(ctx context.Context, args []string) error {
	flags := flag.NewFlagSet("failover", flag.ContinueOnError)
	kills := flags.Int("n", 50, "number of kills")
	nodes := flags.Int("nodes", 5, "number of nodes, 3 to 20")
	timing := flags.String("timing", "lan", "Pando's preset: fast, lan or wan")
	if err := flags.Parse(args); err != nil {
		return err
	}
	if _, err := timingOf(*timing); err != nil {
		return err
	}
	if *kills < 1 || *nodes < 3 || *nodes > 20 || flags.NArg() > 0 {
		return errors.New("want -n of at least 1, -nodes from 3 to 20, and no arguments")
	}
	c, err := newCluster(*nodes, *timing)
	if err != nil {
		return err
	}
	defer c.close()
	report, err := c.measure(ctx, *kills)
	report.print(os.Stdout, *nodes, *timing)
	return err
}

func timingOf(name string) (engine.Timing, error) {
	switch name {
	case "fast":
		return engine.Fast(), nil
	case "lan":
		return engine.Lan(), nil
	case "wan":
		return engine.Wan(), nil
	}
	return engine.Timing{}, fmt.Errorf("-timing %q: want fast, lan or wan", name)
}
