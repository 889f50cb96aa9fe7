package main

import (
	"context"
	"encoding/json"
	"errors"
	"flag"
	"fmt"
	"io"
	"os"
	"strconv"
	"text/tabwriter"
	"time"

	"github.com/pando-go/pando/examples/internal/launcher"
)

// asCrowd is the environment variable that passes a crowdSetup to a child process.
const asCrowd = "PANDO_CROWD"

// crowdSetup configures one process of a crowd: a large cluster with many nodes in each process.
type crowdSetup struct {
	System string // pando or memberlist
	Nodes  int    // size of the whole cluster
	Listen []int  // ports of this process's nodes; with memberlist only the first seed uses its port
	Seeds  []int  // ports of the seed nodes
	Timing string // Pando's preset
}

// sample is the resource usage of one process since it started.
type sample struct {
	CPU        float64 // seconds, user and system
	Bytes      uint64  // written to connections and in datagrams, by its nodes
	Goroutines int
	Memory     uint64 // heap and stacks in use, bytes
}

func (s sample) plus(o sample) sample {
	return sample{s.CPU + o.CPU, s.Bytes + o.Bytes, s.Goroutines + o.Goroutines, s.Memory + o.Memory}
}

// runCrowd forms a cluster of many nodes in a few processes, first of Pando,
// then of memberlist, and measures what each costs at rest.
func runCrowd(ctx context.Context, args []string) error {
	flags := flag.NewFlagSet("crowd", flag.ContinueOnError)
	nodes := flags.Int("nodes", 200, "number of nodes, 3 to 1000")
	processes := flags.Int("processes", 4, "number of processes that host the nodes")
	settle := flags.Duration("settle", 15*time.Second, "time to wait between forming the cluster and measuring it")
	length := flags.Duration("for", 30*time.Second, "duration of the measurement")
	timing := flags.String("timing", "lan", "Pando's preset: fast, lan or wan")
	if err := flags.Parse(args); err != nil {
		return err
	}
	if _, err := timingOf(*timing); err != nil {
		return err
	}
	if *nodes < 3 || *nodes > 1000 || *processes < 1 || *processes > *nodes || *length <= 0 || flags.NArg() > 0 {
		return errors.New("want -nodes from 3 to 1000, -processes from 1 to -nodes, a positive -for, and no arguments")
	}
	var rows []crowdRow
	defer func() { // also what was measured before a failure
		printCrowd(os.Stdout, rows, *nodes, *processes, *length)
	}()
	for _, system := range []string{"pando", "memberlist"} {
		row, err := measureCrowd(ctx, crowdSetup{System: system, Nodes: *nodes, Timing: *timing}, *processes, *settle, *length)
		if err != nil {
			return fmt.Errorf("%s: %w", system, err)
		}
		fmt.Fprintf(os.Stderr, "%s: formed after %v, measured\n", system, row.formed.Round(time.Millisecond))
		rows = append(rows, row)
	}
	return nil
}

// crowdRow is one system's line of the table.
type crowdRow struct {
	system string
	formed time.Duration // from the start of the first process until every node knows all
	form   sample        // until then
	rest   sample        // while it was measured; Goroutines and Memory at the end of that
}

// crowd is the processes of one system.
type crowd struct{ procs []*launcher.Part }

func measureCrowd(ctx context.Context, s crowdSetup, processes int, settle, length time.Duration) (crowdRow, error) {
	row := crowdRow{system: s.System}
	c, began := &crowd{}, time.Now()
	defer c.close()
	if err := c.start(ctx, s, processes); err != nil {
		return row, err
	}
	var err error
	if row.form, err = c.readSamples(); err != nil { // each prints a sample once its nodes know all
		return row, err
	}
	row.formed = time.Since(began)
	if err := wait(ctx, settle); err != nil {
		return row, err
	}
	before, err := c.requestSamples()
	if err != nil {
		return row, err
	}
	if err := wait(ctx, length); err != nil {
		return row, err
	}
	row.rest, err = c.requestSamples()
	row.rest.CPU -= before.CPU
	row.rest.Bytes -= before.Bytes
	return row, err
}

func wait(ctx context.Context, d time.Duration) error {
	select {
	case <-time.After(d):
		return nil
	case <-ctx.Done():
		return ctx.Err()
	}
}

// start starts the processes and assigns the nodes to them round robin.
func (c *crowd) start(ctx context.Context, s crowdSetup, processes int) error {
	ports, err := freePorts(s.Nodes)
	if err != nil {
		return err
	}
	s.Seeds = ports[:3]
	for i := range processes {
		s.Listen = nil
		for k := i; k < len(ports); k += processes {
			s.Listen = append(s.Listen, ports[k])
		}
		p, err := launcher.StartPart(ctx, asCrowd, s, os.Stderr)
		if err != nil {
			return err
		}
		c.procs = append(c.procs, p)
	}
	return nil
}

// readSamples sums the next sample of each process.
func (c *crowd) readSamples() (sum sample, err error) {
	for _, p := range c.procs {
		if !p.Lines.Scan() {
			return sum, errors.New("a process exited")
		}
		var one sample
		if err := json.Unmarshal(p.Lines.Bytes(), &one); err != nil {
			return sum, err
		}
		sum = sum.plus(one)
	}
	return sum, nil
}

// requestSamples has each process take a sample now.
func (c *crowd) requestSamples() (sample, error) {
	for _, p := range c.procs {
		if _, err := io.WriteString(p.In, "sample\n"); err != nil {
			return sample{}, err
		}
	}
	return c.readSamples()
}

func (c *crowd) close() {
	for _, p := range c.procs {
		_ = p.Kill() // it may have ended
	}
}

// printCrowd writes the table, one system a column.
func printCrowd(w io.Writer, rows []crowdRow, nodes, processes int, length time.Duration) {
	if len(rows) == 0 {
		return
	}
	fmt.Fprintf(w, "%d nodes in %d processes, at rest for %v\n", nodes, processes, length)
	t := tabwriter.NewWriter(w, 0, 0, 2, ' ', tabwriter.AlignRight)
	defer t.Flush()
	n, secs := float64(nodes), length.Seconds()
	for _, line := range []struct {
		name  string
		value func(crowdRow) string
	}{
		{"", func(r crowdRow) string { return r.system }},
		{"formed after, s", func(r crowdRow) string { return number(r.formed.Seconds(), 1) }},
		{"CPU seconds to form", func(r crowdRow) string { return number(r.form.CPU, 1) }},
		{"idle CPU seconds per second, all nodes", func(r crowdRow) string { return number(r.rest.CPU/secs, 3) }},
		{"CPU ms per node per second", func(r crowdRow) string { return number(1000*r.rest.CPU/n/secs, 2) }},
		{"bytes per node per second", func(r crowdRow) string { return number(float64(r.rest.Bytes)/n/secs, 0) }},
		{"goroutines per node", func(r crowdRow) string { return number(float64(r.rest.Goroutines)/n, 1) }},
		{"heap and stacks per node, KiB", func(r crowdRow) string { return number(float64(r.rest.Memory)/n/1024, 0) }},
	} {
		fmt.Fprintf(t, "%s\t", line.name)
		for _, r := range rows {
			fmt.Fprintf(t, "%s\t", line.value(r))
		}
		fmt.Fprintln(t)
	}
}

func number(x float64, digits int) string { return strconv.FormatFloat(x, 'f', digits, 64) }
