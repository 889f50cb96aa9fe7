package main

import (
	"errors"
	"fmt"
	"io"
	"runtime/debug"
	"time"

	"github.com/pando-go/pando/clusterd/internal/membership/sim"
)

const simdayAbout = `simday simulates an ordinary day of a large cluster in virtual time, and reports how
often a healthy node was considered failed. The expected count is zero.

Examples:
  pandosim simday -nodes 1000             24 hours, 1 % loss
  pandosim simday -nodes 1000 -loss 0.05  no node should be removed
  pandosim simday -nodes 1000 -length 1h
`

// errFalseAlarm ends the command with an error after the report was printed.
var errFalseAlarm = errors.New("a member was removed, or was marked unreachable with at most 1 % packet loss")

// toleratedLoss is the packet loss up to which no member may become unreachable.
const toleratedLoss = 0.01

func simdayMain(args []string, out, errs io.Writer) error {
	var d sim.Day
	f := newFlagSet("pandosim simday", simdayAbout, errs)
	f.Uint64Var(&d.Seed, "seed", 1, "random seed")
	f.IntVar(&d.Nodes, "nodes", 1000, "number of nodes")
	f.DurationVar(&d.Length, "length", 24*time.Hour, "simulated duration")
	f.Float64Var(&d.Loss, "loss", toleratedLoss, "fraction of packets that are lost")
	f.DurationVar(&d.Delay, "delay", 50*time.Millisecond, "maximum packet delay")
	f.DurationVar(&d.Every, "every", time.Minute, "interval between node stalls")
	f.DurationVar(&d.Stall, "stall", 2*time.Second, "duration of each stall")
	report := f.Duration("report", 10*time.Minute, "interval between progress reports, in simulated time")
	if err := parseFlags(f, args); err != nil {
		return err
	}
	if d.Nodes <= 0 || min(d.Length, d.Delay, d.Every, d.Stall) <= 0 {
		return usagef("-nodes, -length, -delay, -every and -stall must be positive")
	}
	if !(d.Loss >= 0 && d.Loss < 1) {
		return usagef("-loss %g: must be at least 0 and less than 1", d.Loss)
	}
	debug.SetGCPercent(200)
	return simulateDay(d, *report, out)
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
