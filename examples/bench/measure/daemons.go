package main

import (
	"context"
	"fmt"
	"io"
	"slices"
	"time"

	"github.com/pando-go/pando/clusterd/sharding"
	"github.com/pando-go/pando/examples/bench/measure/trial"
	"github.com/pando-go/pando/examples/internal/cli"
)

const daemonsAbout = `daemons starts a set of always-running entities on three nodes. Two more nodes join, one
node leaves, and one is killed. After each change it prints how long rebalancing took.
Finally, it checks that no daemon ever ran on two nodes at the same time.

Examples:
  measure daemons -n 16
  measure daemons -n 16 -preset lan -durable
`

const maxDaemons = 1000

// daemons holds the command's flags.
type daemons struct {
	trial.Setup
	n, within int
}

func daemonsMain(ctx context.Context, args []string, out, errs io.Writer) error {
	var o daemons
	f := cli.Flags("measure daemons", daemonsAbout, errs)
	o.Flags(f)
	f.IntVar(&o.n, "n", 16, "number of daemons")
	f.IntVar(&o.within, "within", 1, "allowed difference in daemons per node; increase it for many durable daemons, which share shards")
	f.BoolVar(&o.Scribes.Durable, "durable", false, "use durable entities")
	if err := o.Parse(f, args, "n", "within"); err != nil {
		return err
	}
	if o.n > maxDaemons {
		return cli.Usagef("-n %d: a kind can have at most %d daemons", o.n, maxDaemons)
	}
	return o.run(ctx, out)
}

func (o *daemons) run(ctx context.Context, out io.Writer) error {
	o.Scribes.IDs = sharding.Numbered(o.n)
	return o.Run(ctx, func(c *trial.Cluster) error {
		join := func() error { _, err := c.Add(); return err }
		for _, step := range []struct {
			name  string
			do    func() error
			nodes []int // that run afterwards
		}{
			{"three nodes", func() error { return nil }, []int{0, 1, 2}},
			{"a fourth joins", join, []int{0, 1, 2, 3}},
			{"a fifth joins", join, []int{0, 1, 2, 3, 4}},
			{"one leaves", func() error { return c.Leave(2) }, []int{0, 1, 3, 4}},
			{"one is killed", func() error { c.Kill(0); return nil }, []int{1, 3, 4}},
		} {
			began := time.Now()
			if err := step.do(); err != nil {
				return fmt.Errorf("%s: %w", step.name, err)
			}
			shares, took, err := o.awaitShares(ctx, c, step.nodes, began)
			if err != nil {
				return fmt.Errorf("%s: %w", step.name, err)
			}
			fmt.Fprintf(out, "%-15s %v after %v\n", step.name+":", shares, took.Round(10*time.Millisecond))
		}
		for _, id := range o.Scribes.IDs {
			turns, err := c.Records(id)
			if err == nil {
				err = checkExclusive(turns)
			}
			if err != nil {
				return fmt.Errorf("daemon %s: %w", id, err)
			}
		}
		fmt.Fprintf(out, "%d daemons, preset %s, %s: none ran on two nodes at the same time\n", o.n, o.Preset, o.Scribes)
		return nil
	})
}

// awaitShares waits until all daemons have run after since and are balanced. Once the cluster has
// settled, it returns the counts per node and the time to balance.
func (o *daemons) awaitShares(ctx context.Context, c *trial.Cluster, nodes []int, since time.Time) ([]int, time.Duration, error) {
	ctx, cancel := context.WithTimeout(ctx, time.Minute)
	defer cancel()
	for {
		shares, running := make([]int, len(nodes)), 0
		for _, id := range o.Scribes.IDs {
			turns, err := c.Records(id)
			if err != nil {
				return nil, 0, err
			}
			if len(turns) == 0 || turns[len(turns)-1].At.Before(since) {
				continue
			}
			if i := slices.Index(nodes, c.IndexOf(turns[len(turns)-1].Address)); i >= 0 {
				shares[i]++
				running++
			}
		}
		if running == o.n && slices.Max(shares)-slices.Min(shares) <= o.within {
			took := time.Since(since)
			return shares, took, c.Settle(ctx)
		}
		select {
		case <-time.After(100 * time.Millisecond):
		case <-ctx.Done():
			return nil, 0, fmt.Errorf("the nodes run %v of %d daemons: %w", shares, o.n, ctx.Err())
		}
	}
}
