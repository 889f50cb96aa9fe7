package main

import (
	"context"
	"fmt"
	"io"
	"time"

	"github.com/pando-go/pando/clusterd/sharding"
	"github.com/pando-go/pando/examples/bench/measure/quantile"
	"github.com/pando-go/pando/examples/bench/measure/trial"
	"github.com/pando-go/pando/examples/internal/cli"
)

const singletonAbout = `singleton repeatedly kills the node that hosts a singleton with SIGKILL, and prints how
long the singleton takes to restart on another node. The singleton writes its term to a file
every 10 ms. Finally, the command checks that two instances never ran at the same time.

Examples:
  measure singleton -n 10
  measure singleton -n 10 -preset lan -durable
`

// singleton holds the command's flags.
type singleton struct {
	trial.Setup
	n int
}

func singletonMain(ctx context.Context, args []string, out, errs io.Writer) error {
	var o singleton
	f := cli.Flags("measure singleton", singletonAbout, errs)
	o.Flags(f)
	f.IntVar(&o.n, "n", 10, "how many hosts to kill")
	f.BoolVar(&o.Scribes.Durable, "durable", false, "use a durable singleton")
	if err := o.Parse(f, args, "n"); err != nil {
		return err
	}
	return o.run(ctx, out)
}

func (o *singleton) run(ctx context.Context, out io.Writer) error {
	o.Scribes.IDs = []string{sharding.SingletonID}
	return o.Run(ctx, func(c *trial.Cluster) error {
		var outages []time.Duration
		for i := range o.n {
			outage, err := killHost(ctx, c)
			if err != nil {
				return fmt.Errorf("kill %d: %w", i+1, err)
			}
			outages = append(outages, outage)
			fmt.Fprintf(out, "kill %3d: runs elsewhere after %v, longest machine stall %v\n", i+1, outage.Round(time.Millisecond), c.MaxStall())
		}
		turns, err := c.Records(sharding.SingletonID)
		if err != nil {
			return err
		}
		fmt.Fprintf(out, "%d kills, preset %s, %s: elsewhere after median %v, max %v; %d lines written\n", o.n, o.Preset, o.Scribes,
			quantile.Of(outages, 0.5).Round(time.Millisecond), quantile.Of(outages, 1).Round(time.Millisecond), len(turns))
		return checkExclusive(turns)
	})
}

// rebalanceTime is how long a singleton may still move after a join. Killing its host earlier would
// measure the move.
const rebalanceTime = 500 * time.Millisecond

// killHost kills the singleton's host, and restarts it once the singleton runs elsewhere.
func killHost(ctx context.Context, c *trial.Cluster) (time.Duration, error) {
	ctx, cancel := context.WithTimeout(ctx, time.Minute)
	defer cancel()
	at, err := c.NextRecord(ctx, sharding.SingletonID, time.Now().Add(rebalanceTime), "")
	if err != nil {
		return 0, err
	}
	victim := c.IndexOf(at.Address)
	c.Kill(victim)
	killed := time.Now()
	next, err := c.NextRecord(ctx, sharding.SingletonID, killed, at.Address)
	if err != nil {
		return 0, err
	}
	if err := c.StartNode(victim); err != nil {
		return 0, err
	}
	return next.At.Sub(killed), c.Settle(ctx)
}

// checkExclusive fails if two instances overlapped: a lower term wrote after a higher one, or two
// nodes shared a term.
func checkExclusive(turns []trial.Record) error {
	for i := range turns[1:] {
		a, b := turns[i], turns[i+1]
		if b.Term < a.Term || b.Term == a.Term && b.Address != a.Address {
			return fmt.Errorf("two instances ran concurrently: %v, then %v", a, b)
		}
	}
	return nil
}
