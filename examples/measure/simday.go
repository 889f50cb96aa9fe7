package main

import (
	"context"
	"errors"
	"fmt"
	"io"
	"runtime/debug"
	"time"

	"github.com/pando-go/pando/clusterd/sim"
	"github.com/pando-go/pando/examples/internal/cli"
)

const simdayAbout = `simday lives through an ordinary day of a large cluster on virtual time, and tells how
often anybody was taken for failed: nobody should be.

Examples:
  measure simday -nodes 1000             24 hours, 1 % loss
  measure simday -nodes 1000 -loss 0.05  nobody is removed
  measure simday -nodes 1000 -length 1h
`

// errFalseAlarm ends the command with an error after the report was printed.
var errFalseAlarm = errors.New("a member was removed, or with at most 1 % of loss taken for unreachable")

// toleratedLoss is the packet loss up to which no member may become unreachable.
const toleratedLoss = 0.01

func simdayMain(ctx context.Context, args []string, out, errs io.Writer) error {
	var d sim.Day
	f := cli.Flags("measure simday", simdayAbout, errs)
	f.Uint64Var(&d.Seed, "seed", 1, "everything random is drawn from it")
	f.IntVar(&d.Nodes, "nodes", 1000, "in the cluster")
	f.DurationVar(&d.Length, "length", 24*time.Hour, "of the day")
	f.Float64Var(&d.Loss, "loss", toleratedLoss, "part of the packets that vanish")
	f.DurationVar(&d.Delay, "delay", 50*time.Millisecond, "the longest of a packet")
	f.DurationVar(&d.Every, "every", time.Minute, "between two stalls of a node")
	f.DurationVar(&d.Stall, "stall", 2*time.Second, "how long it stands still")
	report := f.Duration("report", 10*time.Minute, "how often to tell, in the time of the day")
	if err := cli.Parse(f, args, "nodes", "length", "delay", "every", "stall"); err != nil {
		return err
	}
	if !(d.Loss >= 0 && d.Loss < 1) {
		return cli.Usagef("-loss %g: it is a part, from 0 to below 1", d.Loss)
	}
	debug.SetGCPercent(200)
	return compute(ctx, func() error { return simulateDay(d, *report, out) })
}

// simulateDay simulates the day and prints the reports.
func simulateDay(d sim.Day, report time.Duration, out io.Writer) error {
	began, next := time.Now(), report
	r, err := d.Run(func(r sim.DayReport) {
		if r.Passed >= next {
			fmt.Fprintf(out, "%v (%v real)\n", r, time.Since(began).Round(time.Second))
			next += report
		}
	})
	fmt.Fprintf(out, "%d nodes, loss %g, delays to %v: %v (%v real)\n", d.Nodes, d.Loss, d.Delay, r, time.Since(began).Round(time.Second))
	if err == nil && (r.Removed > 0 || r.Unreachable > 0 && d.Loss <= toleratedLoss) {
		err = errFalseAlarm
	}
	return err
}
