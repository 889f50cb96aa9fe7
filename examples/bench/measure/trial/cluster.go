package trial

import (
	"context"
	"errors"
	"fmt"
	"io"
	"log/slog"
	"path/filepath"
	"slices"
	"syscall"
	"time"

	"github.com/pando-go/pando/clusterd"
	"github.com/pando-go/pando/clusterd/sharding/durable"
	"github.com/pando-go/pando/examples/internal/launcher"
	"github.com/pando-go/pando/seedjoin/member"
)

// Cluster is a few node processes and, in this process, a proxy node for the clients.
type Cluster struct {
	Plan Plan
	Node *clusterd.Node // of this process

	dir    string
	log    io.Writer
	procs  []*proc
	stalls *stallMeter
}

type proc struct {
	address        string
	killedUID      uint64 // the UID of its process that was killed last
	*launcher.Part        // nil while it does not run
}

// Start starts n nodes with empty directories below dir, and waits until all shards
// are served and replicated. The nodes' warnings go to log.
func Start(ctx context.Context, dir string, n int, plan Plan, log io.Writer) (*Cluster, error) {
	addresses, err := launcher.FreeAddresses(n + 1)
	if err != nil {
		return nil, err
	}
	c := &Cluster{Plan: plan, dir: dir, log: log, stalls: startStallMeter()}
	c.Plan.Seeds = addresses[:2]
	for i := range n {
		c.procs = append(c.procs, &proc{address: addresses[i]})
		if err := c.StartNode(i); err != nil {
			c.Close()
			return nil, err
		}
	}
	c.Node, err = clusterd.Start(ctx, clusterd.Config{
		Name: "trial", Listen: addresses[n], Seeds: c.Plan.Seeds, Timing: plan.timing(),
		Services: []clusterd.Service{durable.Proxy(durable.Config{Shards: Shards}, Register(plan.Level))},
		Logger:   slog.New(slog.NewTextHandler(log, &slog.HandlerOptions{Level: slog.LevelWarn})),
	})
	if err == nil {
		err = errors.Join(c.Node.Ready(ctx), c.Settle(ctx))
	}
	if err != nil {
		c.Close()
		return nil, err
	}
	return c, nil
}

// StartNode starts node i, which must not be running.
func (c *Cluster) StartNode(i int) (err error) {
	p := c.procs[i]
	p.Part, err = launcher.StartPart(context.Background(), nodeEnv, setup{c.Plan, p.address, filepath.Join(c.dir, fmt.Sprint("node", i))}, c.log)
	return err
}

// Add starts one more node and returns its number.
func (c *Cluster) Add() (int, error) {
	list, err := launcher.FreeAddresses(1)
	if err != nil {
		return 0, err
	}
	c.procs = append(c.procs, &proc{address: list[0]})
	return len(c.procs) - 1, c.StartNode(len(c.procs) - 1)
}

// Kill ends node i with SIGKILL, and returns when it is gone.
func (c *Cluster) Kill(i int) {
	if p := c.procs[i]; p.Part != nil {
		p.killedUID = c.member(i).UID
		_ = p.Kill() // it may have ended
		p.Part = nil
	}
}

// Leave tells node i to leave, and returns when it is gone.
func (c *Cluster) Leave(i int) error {
	p := c.procs[i]
	if err := p.Cmd.Process.Signal(syscall.SIGTERM); err != nil {
		return err
	}
	_ = p.Cmd.Wait() // what went wrong is in the log
	p.Part = nil
	return nil
}

// Address returns where node i listens.
func (c *Cluster) Address(i int) string { return c.procs[i].address }

// IndexOf returns the number of the node at an address, -1 if there is none.
func (c *Cluster) IndexOf(address string) int {
	return slices.IndexFunc(c.procs, func(p *proc) bool { return p.address == address })
}

// MaxStall returns the longest scheduling delay of this process since the last call.
func (c *Cluster) MaxStall() time.Duration { return c.stalls.take().Round(100 * time.Microsecond) }

// Close kills everything.
func (c *Cluster) Close() {
	c.stalls.stop()
	for i := range c.procs {
		c.Kill(i)
	}
	if c.Node != nil {
		ctx, cancel := context.WithCancel(context.Background())
		cancel() // no other member is left to wait for
		_ = c.Node.Leave(ctx)
	}
}

// settlePoll is the polling interval of Settle.
const settlePoll = 20 * time.Millisecond

// Settle waits until each shard has a running primary and all its replicas, and the nodes are
// balanced.
func (c *Cluster) Settle(ctx context.Context) error {
	for {
		rows, err := durable.Table(c.Node)
		if err != nil {
			return err
		}
		if c.settled(rows) {
			return nil
		}
		select {
		case <-time.After(settlePoll):
		case <-ctx.Done():
			return fmt.Errorf("the shards do not settle: %w: %+v", ctx.Err(), rows[0])
		}
	}
}

// member is node i as this process's node sees it; the zero Member if it does not.
func (c *Cluster) member(i int) (newest clusterd.Member) {
	if c.Node == nil {
		return newest
	}
	for _, m := range c.Node.View().Members {
		if m.Address == c.Address(i) && m.UID > newest.UID {
			newest = m
		}
	}
	return newest
}

// Up reports whether node i is up and reachable. A process that was killed is a member for a
// while yet, and does not count.
func (c *Cluster) Up(i int) bool {
	m := c.member(i)
	return m.Status == member.Up && m.Reachable && m.UID != c.procs[i].killedUID
}

func (c *Cluster) settled(rows []durable.Row) bool {
	up := map[string]bool{}
	live := 0
	for i, p := range c.procs {
		if p.Part == nil {
			continue
		}
		if !c.Up(i) {
			return false
		}
		up[p.address] = true
		live++
	}
	leads, copies := map[string]int{}, map[string]int{}
	for _, r := range rows {
		if !up[r.Primary] || len(r.Replicas) != min(3, live)-1 {
			return false
		}
		leads[r.Primary]++
		for _, a := range append(r.Replicas, r.Primary) {
			if !up[a] {
				return false // a node that has left keeps its replicas until they are rebuilt
			}
			copies[a]++
		}
	}
	all := len(rows) * min(3, live)
	if c.Plan.Scribes.Durable && len(c.Plan.Scribes.IDs) > 1 {
		all += live // their shards are placed separately, which may give a node one more
	}
	return balanced(leads, len(rows), live) && balanced(copies, all, live)
}

// balanced reports whether no node has more than its share, rounded up.
func balanced(counts map[string]int, total, nodes int) bool {
	for _, n := range counts {
		if n > (total+nodes-1)/nodes {
			return false
		}
	}
	return true
}
