package main

import (
	"context"
	"errors"
	"fmt"
	"io"
	"time"

	"github.com/pando-go/pando/clusterd/sharding/durable"
	"github.com/pando-go/pando/clusterd/slots"
	"github.com/pando-go/pando/examples/bench/measure/quantile"
	"github.com/pando-go/pando/examples/bench/measure/trial"
	"github.com/pando-go/pando/examples/internal/cli"
)

const handoffAbout = `handover moves the primaries of shards from node to node under load, and prints the
longest time in which no write of a moving shard was acknowledged.

Example:
  measure handover -n 100
`

// handoff holds the flags of the command "handover".
type handoff struct {
	trial.Setup
	n    int
	keys int
}

func handoffMain(ctx context.Context, args []string, out, errs io.Writer) error {
	var o handoff
	f := cli.Flags("measure handover", handoffAbout, errs)
	o.Flags(f)
	f.IntVar(&o.n, "n", 100, "number of hand-overs")
	f.IntVar(&o.keys, "keys", 4, "number of keys, with four clients per key")
	if err := o.Parse(f, args, "n", "keys"); err != nil {
		return err
	}
	return o.run(ctx, out)
}

// run is the whole trial.
func (o *handoff) run(ctx context.Context, out io.Writer) error {
	o.Patience = 10 * time.Second
	return o.Run(ctx, func(c *trial.Cluster) error {
		load := c.StartLoad(ctx, "handover", o.keys, 4)
		var gaps []time.Duration
		c.MaxStall()
		for i := range o.n {
			gap, err := move(ctx, c, load, i)
			if err != nil {
				return fmt.Errorf("hand-over %d: %w", i+1, err)
			}
			gaps = append(gaps, gap)
		}
		bad, _ := load.End()
		at := func(q float64) time.Duration { return quantile.Of(gaps, q).Round(100 * time.Microsecond) }
		late := 0
		machine := c.MaxStall()
		for _, gap := range gaps {
			if gap >= maxGap {
				late++
			}
		}
		fmt.Fprintf(out, "%d hand-overs: gap min %v, median %v, p90 %v, max %v; %d of %v or more; longest machine stall %v\n",
			len(gaps), at(0), at(0.5), at(0.9), at(1), late, maxGap, machine)
		fmt.Fprintf(out, "%d writes acknowledged, %d reads, %d not done, %d of unknown outcome, %d keys not linearizable\n",
			load.Acked.Load(), load.Read.Load(), load.NotDone.Load(), load.Unknown.Load(), len(bad))
		if len(bad) > 0 {
			return errors.New("not linearizable")
		}
		return nil
	})
}

// maxGap is the target for a gap in writes.
const maxGap = 50 * time.Millisecond

// move makes the node after the present one the primary of a key's shard, and
// returns the gap in that key's writes.
func move(ctx context.Context, c *trial.Cluster, load *trial.Load, i int) (time.Duration, error) {
	key := load.Keys()[i%len(load.Keys())]
	if err := load.WaitAll(ctx, time.Now()); err != nil {
		return 0, err
	}
	load.Gap(nil)
	to := c.Address((c.IndexOf(load.PrimaryOf(key)) + 1) % 3)
	ctx, cancel := context.WithTimeout(ctx, 20*time.Second)
	defer cancel()
	if err := durable.Transfer(ctx, c.Node, slots.Of(key), to); err != nil {
		return 0, err
	}
	if err := load.WaitAll(ctx, time.Now()); err != nil {
		return 0, err
	}
	return load.Gap(func(k string) bool { return k == key }), nil
}
