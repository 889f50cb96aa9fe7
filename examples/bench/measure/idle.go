package main

import (
	"bufio"
	"context"
	"crypto/rand"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"log/slog"
	"net/http"
	"os"
	"path/filepath"
	"strconv"
	"strings"
	"time"

	"github.com/pando-go/pando/clusterd"
	"github.com/pando-go/pando/clusterd/app"
	"github.com/pando-go/pando/clusterd/entity"
	"github.com/pando-go/pando/examples/internal/cli"
	"github.com/pando-go/pando/examples/internal/cputime"
	"github.com/pando-go/pando/examples/internal/launcher"
)

const idleAbout = `idle starts a cluster of package app with the embedded backend, TLS and the default settings.
Each node is a process. It prints the CPU time, traffic and memory of a node that receives
no calls. Resident memory is known only on Linux.

Example:
  measure idle -nodes 3 -d 20s
`

// idleNodeEnv passes a node's environment variables to its process.
const idleNodeEnv = "PANDO_IDLE_NODE"

// nodeUsage is what a node has used since its start.
type nodeUsage struct {
	CPU           time.Duration
	SentBytes     uint64
	ResidentBytes uint64
}

func idleMain(ctx context.Context, args []string, out, errs io.Writer) error {
	f := cli.Flags("measure idle", idleAbout, errs)
	count := f.Int("nodes", 3, "number of nodes")
	period := f.Duration("d", 20*time.Second, "length of the measurement, and of the pause before it")
	if err := cli.Parse(f, args, "nodes", "d"); err != nil {
		return err
	}
	if text := os.Getenv(idleNodeEnv); text != "" {
		return runIdleNode(ctx, text, out)
	}
	dir, err := os.MkdirTemp("", "measure-idle")
	if err != nil {
		return err
	}
	defer os.RemoveAll(dir)
	ctx, cancel := context.WithTimeout(ctx, 2**period+2*time.Minute)
	defer cancel()
	nodes, err := startIdleNodes(ctx, *count, dir, errs)
	for _, p := range nodes {
		defer p.Kill()
	}
	if err != nil {
		return err
	}
	return measureIdleNodes(ctx, nodes, *period, out)
}

// startIdleNodes returns the nodes that it has started, even with an error.
func startIdleNodes(ctx context.Context, count int, dir string, errs io.Writer) (nodes []*launcher.Part, err error) {
	addresses, err := launcher.FreeAddresses(3 * count)
	if err != nil {
		return nil, err
	}
	secret, token := rand.Text()+rand.Text(), rand.Text()+rand.Text()
	for i := range count {
		p, err := launcher.StartPart(ctx, idleNodeEnv, map[string]string{
			"PANDO_SEEDS": strings.Join(addresses[:count], ","), "PANDO_SECRET": secret, "PANDO_TOKEN": token,
			"PANDO_ADDRESS": addresses[i], "PANDO_HTTP": addresses[count+i], "PANDO_ADMIN": addresses[2*count+i],
			"PANDO_DIR": filepath.Join(dir, strconv.Itoa(i)),
		}, errs)
		if err != nil {
			return nodes, err
		}
		nodes = append(nodes, p)
	}
	return nodes, nil
}

func measureIdleNodes(ctx context.Context, nodes []*launcher.Part, period time.Duration, out io.Writer) error {
	var before nodeUsage
	for range 2 { // the first period lets the shards spread
		var err error
		if before, err = totalUsage(nodes); err != nil {
			return err
		}
		if err := pause(ctx, period); err != nil {
			return err
		}
	}
	after, err := totalUsage(nodes)
	if err != nil {
		return err
	}
	count := float64(len(nodes))
	seconds := count * period.Seconds()
	fmt.Fprintf(out, "per idle node: %.1f ms/s of CPU, %.1f KB/s sent, %.0f MB resident\n",
		(after.CPU-before.CPU).Seconds()*1e3/seconds, float64(after.SentBytes-before.SentBytes)/1e3/seconds, float64(after.ResidentBytes)/1e6/count)
	return nil
}

// totalUsage waits until all nodes are healthy, and returns the sum of their usage.
func totalUsage(nodes []*launcher.Part) (total nodeUsage, err error) {
	for i, p := range nodes {
		var u nodeUsage
		if _, err := fmt.Fprintln(p.In); err != nil || !p.Lines.Scan() || json.Unmarshal(p.Lines.Bytes(), &u) != nil {
			return total, fmt.Errorf("node %d has not reported its usage", i+1)
		}
		total = nodeUsage{total.CPU + u.CPU, total.SentBytes + u.SentBytes, total.ResidentBytes + u.ResidentBytes}
	}
	return total, nil
}

// runIdleNode runs a node until the parent process ends.
func runIdleNode(ctx context.Context, variables string, out io.Writer) error {
	if err := replacePandoVariables(variables); err != nil {
		return err
	}
	ctx, stop := context.WithCancel(ctx)
	defer stop()
	counters := entity.Define[int]("counter")
	get := entity.NewQuery[entity.None, int](counters, "get")
	service := app.Config{
		Name:     "idle",
		Handlers: []entity.Handler{get.Handle(func(n *int, _ entity.None) (int, error) { return *n, nil })},
		HTTP: func(via entity.Caller) (http.Handler, error) {
			go func() {
				defer stop()
				reportUsage(ctx, via.(*clusterd.Node), out)
			}()
			return http.NotFoundHandler(), nil
		},
	}
	service.Cluster.Logger = slog.New(slog.DiscardHandler)
	return service.Run(ctx)
}

// replacePandoVariables sets the variables in a JSON object. It removes inherited ones, which may name a real cluster.
func replacePandoVariables(text string) (err error) {
	var variables map[string]string
	if err := json.Unmarshal([]byte(text), &variables); err != nil {
		return err
	}
	for _, variable := range os.Environ() {
		if name, _, _ := strings.Cut(variable, "="); strings.HasPrefix(name, "PANDO_") {
			err = errors.Join(err, os.Unsetenv(name))
		}
	}
	for name, value := range variables {
		err = errors.Join(err, os.Setenv(name, value))
	}
	return err
}

// reportUsage answers each line of the standard input, as soon as the node is healthy.
func reportUsage(ctx context.Context, node *clusterd.Node, out io.Writer) {
	for requests := bufio.NewScanner(os.Stdin); requests.Scan(); {
		for node.Healthy() != nil {
			if pause(ctx, 50*time.Millisecond) != nil {
				return
			}
		}
		_ = json.NewEncoder(out).Encode(nodeUsage{cputime.Used(), node.TransportStats().SentBytes, residentBytes()}) // the parent notices a failure
	}
}

// residentBytes returns the resident set size of this process, or 0 if that is unknown.
func residentBytes() uint64 {
	var totalPages, residentPages uint64
	text, _ := os.ReadFile("/proc/self/statm")
	_, _ = fmt.Sscan(string(text), &totalPages, &residentPages)
	return residentPages * uint64(os.Getpagesize())
}
