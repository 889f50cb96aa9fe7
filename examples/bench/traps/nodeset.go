package main

import (
	"bytes"
	"context"
	"encoding/json"
	"fmt"
	"strings"
	"sync"
	"time"

	"github.com/pando-go/pando/examples/internal/launcher"
)

// nodeSet holds the processes of one trial and their latest status. One goroutine uses it. The
// goroutines that read the processes' output end with the processes.
type nodeSet struct {
	setups   []setup
	procs    []*launcher.Part // nil = not running
	last     []status         // zero until the running process prints one
	detected []*clusterSizes  // the latest separate cluster that it reported
	ids      map[string]bool
	updates  chan update
	logs     *logs
	wait     sync.WaitGroup // readers
}

// update is a status with its process, which distinguishes it from a restarted node's.
type update struct {
	node   int
	proc   *launcher.Part
	status status
}

// logs keeps the end of what all processes wrote to stderr, for a failure.
type logs struct {
	mu   sync.Mutex
	text []byte
}

// logLimit is how much of the logs is kept, in bytes.
const logLimit = 64 << 10

func (l *logs) Write(p []byte) (int, error) {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.text = append(l.text, p...)
	if over := len(l.text) - logLimit; over > 0 {
		l.text = append(l.text[:0], l.text[over:]...)
	}
	return len(p), nil
}

func (l *logs) String() string {
	l.mu.Lock()
	defer l.mu.Unlock()
	return string(bytes.TrimSpace(l.text))
}

// newNodeSet picks addresses for n nodes, sorted so that node 0 has the lowest. It starts no node
// and sets no seeds.
func newNodeSet(n int, reportIslands bool) (*nodeSet, error) {
	addresses, err := launcher.FreeAddresses(n)
	if err != nil {
		return nil, err
	}
	c := &nodeSet{
		procs: make([]*launcher.Part, n), last: make([]status, n), detected: make([]*clusterSizes, n),
		ids: map[string]bool{}, updates: make(chan update, 1024), logs: &logs{},
	}
	for _, a := range addresses {
		c.setups = append(c.setups, setup{Listen: a, ReportIslands: reportIslands})
	}
	return c, nil
}

// setSeeds gives some nodes their list of seeds, by number.
func (c *nodeSet) setSeeds(nodes []int, seeds ...int) {
	for _, i := range nodes {
		c.setups[i].Seeds = nil
		for _, s := range seeds {
			c.setups[i].Seeds = append(c.setups[i].Seeds, c.setups[s].Listen)
		}
	}
}

// start starts nodes, one right after the other.
func (c *nodeSet) start(nodes ...int) error {
	for _, i := range nodes {
		p, err := launcher.StartPart(context.Background(), asNode, c.setups[i], c.logs)
		if err != nil {
			return err
		}
		c.procs[i], c.last[i], c.detected[i] = p, status{}, nil
		c.wait.Go(func() { c.read(i, p) })
	}
	return nil
}

// read passes on what a process prints, until it ends.
func (c *nodeSet) read(i int, p *launcher.Part) {
	for p.Lines.Scan() {
		var w status
		if json.Unmarshal(p.Lines.Bytes(), &w) == nil {
			c.updates <- update{i, p, w}
		}
	}
}

// kill ends nodes at once, as SIGKILL does.
func (c *nodeSet) kill(nodes ...int) {
	for _, i := range nodes {
		_ = c.procs[i].Cmd.Process.Kill() // it may have ended
	}
	for _, i := range nodes {
		_ = c.procs[i].Cmd.Wait() // it was killed
		c.procs[i], c.last[i], c.detected[i] = nil, status{}, nil
	}
}

// close kills all running nodes.
func (c *nodeSet) close() {
	go func() { // drain, so that the readers do not block
		for range c.updates {
		}
	}()
	for i, p := range c.procs {
		if p != nil {
			c.kill(i)
		}
	}
	c.wait.Wait()
	close(c.updates)
}

// waitTimeout bounds each wait. On an idle machine a wait takes a second or two.
const waitTimeout = 3 * time.Minute

// waitUntil records updates until ok returns true, and returns the time of the last one.
func (c *nodeSet) waitUntil(ctx context.Context, what string, ok func() bool) (time.Time, error) {
	ctx, cancel := context.WithTimeoutCause(ctx, waitTimeout, fmt.Errorf("timed out after %v waiting for %s", waitTimeout, what))
	defer cancel()
	at := time.Now()
	for !ok() {
		select {
		case n := <-c.updates:
			if c.record(n) {
				at = time.Unix(0, n.status.At)
			}
		case <-ctx.Done():
			return at, fmt.Errorf("%w\n%s\n%s", context.Cause(ctx), c.describe(), c.logs)
		}
	}
	return at, nil
}

// record stores an update, unless its process has been killed.
func (c *nodeSet) record(n update) bool {
	if c.procs[n.node] != n.proc {
		return false
	}
	c.last[n.node] = n.status
	if n.status.Cluster != "" {
		c.ids[n.status.Cluster] = true
	}
	if n.status.Island != nil {
		c.detected[n.node] = n.status.Island
	}
	return true
}

// pause waits for d and records updates meanwhile.
func (c *nodeSet) pause(ctx context.Context, d time.Duration) {
	timer := time.NewTimer(d)
	defer timer.Stop()
	for {
		select {
		case n := <-c.updates:
			c.record(n)
		case <-timer.C:
			return
		case <-ctx.Done():
			return
		}
	}
}

// describe tells what each node knows, for a failure.
func (c *nodeSet) describe() string {
	var b strings.Builder
	for i, p := range c.procs {
		if p == nil {
			fmt.Fprintf(&b, "node %d is not running\n", i)
			continue
		}
		fmt.Fprintf(&b, "node %d: %+v, detected %+v\n", i, c.last[i], c.detected[i])
	}
	return b.String()
}
