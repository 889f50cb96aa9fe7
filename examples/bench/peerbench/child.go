package main

import (
	"bufio"
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"log/slog"
	"sync"
	"time"

	"github.com/pando-go/pando/examples/internal/launcher"
)

// childEnv is the variable that makes this program a child, and has its job.
const childEnv = "PEERBENCH_CHILD"

// childMark prefixes the lines that a child prints for its parent, since a runtime may print others.
var childMark = []byte("peerbench: ")

// job is one measurement.
type job struct {
	Peer     string
	Workload string
	Plan     plan
}

// outcome is what a child tells its parent.
type outcome struct {
	Result result
	Error  string
}

// do measures in this process. A caller that keeps running must call closer.
func (j job) do(ctx context.Context) (_ result, closer func() error, _ error) {
	none := func() error { return nil }
	if isRemote(j.Workload) {
		r, err := j.doRemote(ctx)
		return r, none, err
	}
	if j.Workload == clusterWorkload {
		r, err := j.doCluster(ctx)
		return result{Value: r.Ask.Rate, Cluster: r}, none, err
	}
	p, err := find("runtime", j.Peer, peers(), peer.id)
	if err != nil {
		return result{}, none, err
	}
	w, err := find("workload", j.Workload, workloads(), workload.id)
	if err != nil {
		return result{}, none, err
	}
	rt, err := p.start()
	if err != nil {
		return result{}, none, fmt.Errorf("start: %w", err)
	}
	defer park(j.Plan.Parked)()
	r, err := w.run(ctx, rt, j.Plan)
	return r, rt.Close, err
}

// park starts goroutines that wait until the function that it returns is called.
func park(n int) (release func()) {
	gate := make(chan struct{})
	var wg sync.WaitGroup
	for range n {
		wg.Go(func() { <-gate })
	}
	return func() {
		close(gate)
		wg.Wait()
	}
}

// child is the main function of a child. It does not close the runtime: to stop a
// million actors can take longer than all the rest.
func child(text string, out io.Writer) error {
	slog.SetDefault(slog.New(slog.DiscardHandler)) // hollywood logs there
	var j job
	if err := json.Unmarshal([]byte(text), &j); err != nil {
		return fmt.Errorf("%s: %w", childEnv, err)
	}
	r, _, err := j.do(context.Background())
	o := outcome{Result: r}
	if err != nil {
		o.Error = err.Error()
	}
	return writeMarked(out, o)
}

// writeMarked prints a line for the process that has started this one.
func writeMarked(out io.Writer, v any) error {
	line, err := json.Marshal(v)
	if err != nil {
		return err
	}
	_, err = fmt.Fprintf(out, "\n%s%s\n", childMark, line)
	return err
}

// readMarked decodes the next line that writeMarked has printed. It returns io.EOF if there is none.
func readMarked(lines *bufio.Scanner, v any) error {
	for lines.Scan() {
		if line, ok := bytes.CutPrefix(lines.Bytes(), childMark); ok {
			return json.Unmarshal(line, v)
		}
	}
	return io.EOF
}

// spawnChild measures in a process of its own, which is killed when ctx ends or
// after limit; so is one that it has started.
func spawnChild(limit time.Duration) measure {
	return func(ctx context.Context, j job) (result, error) {
		ctx, cancel := context.WithTimeoutCause(ctx, limit, fmt.Errorf("not done after %v", limit))
		defer cancel()
		var errs bytes.Buffer
		p, err := launcher.StartPart(ctx, childEnv, j, &errs)
		if err != nil {
			return result{}, childError(ctx, err, nil)
		}
		r, err := outcomeOf(p.Lines)
		if end := p.Cmd.Wait(); end != nil {
			err = end
		}
		if err != nil {
			return result{}, childError(ctx, err, errs.Bytes())
		}
		return r, nil
	}
}

// childError says why a child ended without an outcome.
func childError(ctx context.Context, err error, stderr []byte) error {
	if ctx.Err() != nil {
		return context.Cause(ctx)
	}
	line, _, _ := bytes.Cut(bytes.TrimSpace(stderr), []byte("\n"))
	if len(line) == 0 {
		return err
	}
	return fmt.Errorf("%w: %s", err, line)
}

func outcomeOf(lines *bufio.Scanner) (result, error) {
	var o outcome
	switch err := readMarked(lines, &o); {
	case err == io.EOF:
		return result{}, errors.New("the child process reported no result")
	case err != nil:
		return result{}, fmt.Errorf("the child's result: %w", err)
	case o.Error != "":
		return result{}, errors.New(o.Error)
	}
	return o.Result, nil
}
