package main

import (
	"context"
	"errors"
	"fmt"
	"io"
	"slices"
	"sync"
	"time"

	"google.golang.org/protobuf/types/known/wrapperspb"

	"github.com/pando-go/pando/clusterd/sharding/durable"
	"github.com/pando-go/pando/examples/bench/measure/trial"
	"github.com/pando-go/pando/examples/internal/cli"
)

const joinAbout = `join fills three nodes with durable entities, starts a fourth one, and prints how long
automatic rebalancing takes, both when that node joins and when it leaves again. The second time
includes the 15 s for which the others wait for its return.

Example:
  measure join -n 56000
`

// join holds the command's flags.
type join struct {
	trial.Setup
	n    int
	size int
}

func joinMain(ctx context.Context, args []string, out, errs io.Writer) error {
	var o join
	f := cli.Flags("measure join", joinAbout, errs)
	o.Flags(f)
	f.IntVar(&o.n, "n", 56000, "number of entities")
	f.IntVar(&o.size, "size", 100, "state size per entity, in bytes")
	if err := o.Parse(f, args, "n", "size"); err != nil {
		return err
	}
	return o.run(ctx, out)
}

// run is the whole trial.
func (o *join) run(ctx context.Context, out io.Writer) error {
	o.Patience = 10 * time.Second
	return o.Run(ctx, func(c *trial.Cluster) error {
		filled := time.Now()
		if err := fill(ctx, c, *o); err != nil {
			return err
		}
		fmt.Fprintf(out, "%d entities of %d bytes written in %v\n", o.n, o.size, time.Since(filled).Round(time.Millisecond))
		before, err := durable.Table(c.Node)
		if err != nil {
			return err
		}
		load := c.StartLoad(ctx, "join", 8, 2)
		if err := load.WaitAll(ctx, time.Time{}); err != nil {
			return err
		}
		load.Gap(nil)
		return joinAndLeave(ctx, c, load, before, out)
	})
}

// joinAndLeave starts the fourth node, waits until everything is in place, and has it leave.
func joinAndLeave(ctx context.Context, c *trial.Cluster, load *trial.Load, before []durable.Row, out io.Writer) error {
	begin := time.Now()
	if _, err := c.Add(); err != nil {
		return err
	}
	ctx, cancel := context.WithTimeout(ctx, 2*time.Minute)
	defer cancel()
	for !c.Up(3) {
		if ctx.Err() != nil {
			return ctx.Err()
		}
		time.Sleep(5 * time.Millisecond)
	}
	up := time.Since(begin)
	if err := c.Settle(ctx); err != nil {
		return err
	}
	took, gap := time.Since(begin), load.Gap(nil)
	after, err := durable.Table(c.Node)
	if err != nil {
		return err
	}
	fmt.Fprintf(out, "the fourth node was up after %v and had its share after %v, %v later\n",
		up.Round(time.Millisecond), took.Round(time.Millisecond), (took - up).Round(time.Millisecond))
	printMoves(before, after, out)
	fmt.Fprintf(out, "meanwhile: longest gap of a key's writes %v, %d not done, %d of unknown outcome; longest machine stall %v\n",
		gap.Round(time.Millisecond), load.NotDone.Load(), load.Unknown.Load(), c.MaxStall())

	begin = time.Now()
	if err := errors.Join(c.Leave(3), c.Settle(ctx)); err != nil {
		return err
	}
	took, gap = time.Since(begin), load.Gap(nil)
	bad, _ := load.End()
	fmt.Fprintf(out, "it left again, with everything in place after %v: longest gap %v, since the beginning %d not done, %d of unknown outcome, %d keys not linearizable\n",
		took.Round(time.Millisecond), gap.Round(time.Millisecond), load.NotDone.Load(), load.Unknown.Load(), len(bad))
	if len(bad) > 0 {
		return errors.New("not linearizable")
	}
	return nil
}

// printMoves prints what a join has moved.
func printMoves(before, after []durable.Row, out io.Writer) {
	moved, most, copies, leads := 0, 0, map[string]int{}, map[string]int{}
	for i, r := range after {
		leads[r.Primary]++
		for _, a := range append(r.Replicas, r.Primary) {
			copies[a]++
			if a != before[i].Primary && !slices.Contains(before[i].Replicas, a) {
				moved++
			}
		}
	}
	for _, n := range copies {
		most = max(most, n)
	}
	total := 3 * len(after)
	fmt.Fprintf(out, "replicas moved: %d of %d, the least possible is %d; most on a node: %d, balance %.3f; primaries %v\n",
		moved, total, total/4, most, float64(most)*4/float64(total), leads)
}

// fill writes the entities, many at a time.
func fill(ctx context.Context, c *trial.Cluster, o join) error {
	const workers = 256
	text := wrapperspb.String(string(make([]byte, o.size)))
	kind := trial.Register(durable.Quorum)
	var group sync.WaitGroup
	errs := make(chan error, workers)
	for w := range workers {
		group.Go(func() {
			for i := w; i < o.n; i += workers {
				e := durable.Ref(c.Node, kind, fmt.Sprint("entity ", i)).With(text).Within(30 * time.Second)
				_, err := durable.Ask[*wrapperspb.StringValue](ctx, e)
				for try := 0; err != nil && try < 5; try++ { // to write it twice does no harm
					_, err = durable.Ask[*wrapperspb.StringValue](ctx, e)
				}
				if err != nil {
					errs <- err
					return
				}
			}
		})
	}
	group.Wait()
	close(errs)
	return <-errs
}
