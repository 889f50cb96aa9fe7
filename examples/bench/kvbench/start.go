package main

import (
	"cmp"
	"context"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/pando-go/pando/examples/internal/launcher"
)

// cluster is a set of running server processes.
type cluster struct {
	clients []string // the address of each for clients
	servers []*exec.Cmd
}

func (r *cluster) stop() {
	for _, s := range r.servers {
		_ = s.Process.Kill() // it may have ended
		_ = s.Wait()
	}
}

// startProcess starts one more process.
func (r *cluster) startProcess(ctx context.Context, program string, args ...string) error {
	s := exec.CommandContext(ctx, program, args...)
	if err := s.Start(); err != nil {
		return err
	}
	r.servers = append(r.servers, s)
	return nil
}

// cpu returns the CPU time of all processes so far, or 0 without /proc.
func (r *cluster) cpu() (sum time.Duration) {
	for _, s := range r.servers {
		text, err := os.ReadFile(fmt.Sprintf("/proc/%d/stat", s.Process.Pid))
		_, rest, ok := strings.Cut(string(text), ") ") // behind the name of the program
		fields := strings.Fields(rest)
		if err != nil || !ok || len(fields) < 13 {
			return 0
		}
		for _, f := range fields[11:13] { // user and system, in ticks of 10 ms
			n, _ := strconv.ParseInt(f, 10, 64)
			sum += time.Duration(n) * 10 * time.Millisecond
		}
	}
	return sum
}

// primaries is how many nodes of either cluster have slots once it is complete.
const primaries = 3

// startRedis makes a Redis Cluster of three primaries with a replica each.
func startRedis(ctx context.Context, dir string, r *cluster) error {
	const nodes = 2 * primaries
	all, err := launcher.FreeAddresses(2 * nodes)
	if err != nil {
		return err
	}
	r.clients = all[:nodes]
	for i, bus := range all[nodes:] {
		own := filepath.Join(dir, fmt.Sprint(i))
		if err := os.MkdirAll(own, 0o700); err != nil {
			return err
		}
		if err := r.startProcess(ctx, "redis-server", "--bind", "127.0.0.1", "--port", portOf(r.clients[i]), "--cluster-port", portOf(bus),
			"--cluster-enabled", "yes", "--save", "", "--appendonly", "no", "--dir", own); err != nil {
			return err
		}
	}
	args := slices.Concat([]string{"--cluster", "create"}, r.clients, []string{"--cluster-replicas", "1", "--cluster-yes"})
	err = retry(ctx, func() error {
		out, err := exec.CommandContext(ctx, "redis-cli", args...).CombinedOutput()
		if err != nil && !strings.Contains(string(out), "is not empty") {
			return fmt.Errorf("redis-cli --cluster create: %w\n%s", err, out)
		}
		return nil
	})
	if err != nil {
		return err
	}
	return retry(ctx, func() error { return cmp.Or(r.ready(ctx), r.replicating(ctx)) })
}

// startKV starts the three nodes of the key-value server. Each slot is on two of
// them, as in the Redis Cluster above.
func startKV(program, level string, shards int) func(context.Context, string, *cluster) error {
	return func(ctx context.Context, _ string, r *cluster) error {
		all, err := launcher.FreeAddresses(2 * primaries)
		if err != nil {
			return err
		}
		r.clients = all[:primaries]
		nodes := all[primaries:]
		for i, node := range nodes {
			if err := r.startProcess(ctx, program, "node", "-q", "-level", level, "-replicas", "2", "-shards", strconv.Itoa(shards),
				"-listen", node, "-clients", r.clients[i], "-seeds", nodes[0]+","+nodes[1]); err != nil {
				return err
			}
		}
		return retry(ctx, func() error { return r.ready(ctx) })
	}
}

// ready asks the first node whether the cluster is complete.
func (r *cluster) ready(ctx context.Context) error {
	text, err := ask(ctx, r.clients[0], "cluster", "info")
	if err != nil || !strings.Contains(text, "cluster_state:ok\n") || !strings.Contains(text, fmt.Sprintf("cluster_size:%d\n", primaries)) ||
		!strings.Contains(text, fmt.Sprintf("cluster_known_nodes:%d\n", len(r.clients))) {
		return fmt.Errorf("not ready: %v\n%s", err, text)
	}
	return nil
}

// replicating asks whether the replicas of Redis follow their primaries. Its cluster is "ok" before
// that: a primary waits 5 s before its first sync, and meanwhile sends its writes to nobody.
func (r *cluster) replicating(ctx context.Context) error {
	linked := 0 // primaries and replicas: either side may be the last to notice
	for _, address := range r.clients {
		text, err := ask(ctx, address, "info", "replication")
		if err != nil {
			return err
		}
		if strings.Contains(text, "state=online") || strings.Contains(text, "master_link_status:up") {
			linked++
		}
	}
	if linked < len(r.clients) {
		return fmt.Errorf("not ready: %d of %d nodes have their replication link", linked, len(r.clients))
	}
	return nil
}

// ask sends one command to a node and returns the reply.
func ask(ctx context.Context, address string, command ...string) (string, error) {
	out, err := exec.CommandContext(ctx, "redis-cli", append([]string{"-p", portOf(address)}, command...)...).Output()
	return strings.ReplaceAll(string(out), "\r", ""), err
}

func portOf(address string) string { return address[strings.LastIndex(address, ":")+1:] }

// retry calls f until it succeeds, startTimeout passes or ctx ends.
func retry(ctx context.Context, f func() error) error {
	for end := time.Now().Add(startTimeout); ; time.Sleep(100 * time.Millisecond) {
		err := f()
		if err == nil || time.Now().After(end) || ctx.Err() != nil {
			return err
		}
	}
}
