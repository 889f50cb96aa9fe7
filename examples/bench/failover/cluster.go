package main

import (
	"bufio"
	"context"
	"errors"
	"fmt"
	"net/netip"
	"os"
	"strconv"
	"strings"
	"time"

	"github.com/pando-go/pando/examples/internal/launcher"
)

// waitTimeout bounds each wait; the wan preset needs half a minute for a failure.
const waitTimeout = 3 * time.Minute

// cluster holds the node processes and their output.
type cluster struct {
	setups []setup
	procs  []*launcher.Part // nil = not running
	lines  chan line
}

// line is one event that a process printed.
type line struct {
	from    int // node
	what    string
	address string
	at      time.Time
}

// newCluster finds ports and starts the nodes, one after the other.
func newCluster(n int, timing string) (*cluster, error) {
	ports, err := freePorts(2 * n)
	if err != nil {
		return nil, err
	}
	c := &cluster{procs: make([]*launcher.Part, n), lines: make(chan line, 1024)}
	var seeds []string
	for _, port := range ports[:3] {
		seeds = append(seeds, loopback(port))
	}
	for i := range n {
		c.setups = append(c.setups, setup{
			Listen: loopback(ports[i]),
			Seeds:  seeds, Timing: timing, Gossip: ports[n+i], Join: ports[n:],
		})
	}
	for i := range n {
		if err := c.start(i); err != nil {
			c.close()
			return nil, err
		}
	}
	return c, nil
}

// freePorts returns unused ports that no outgoing connection can take while a node is down.
func freePorts(n int) (ports []int, err error) {
	addresses, err := launcher.FreeAddresses(n)
	for _, a := range addresses {
		ports = append(ports, int(netip.MustParseAddrPort(a).Port()))
	}
	return ports, err
}

func (c *cluster) start(i int) error {
	p, err := launcher.StartPart(context.Background(), asNode, c.setups[i], os.Stderr)
	if err != nil {
		return err
	}
	c.procs[i] = p
	go c.read(i, p.Lines)
	return nil
}

// read passes on what a process prints, until it ends.
func (c *cluster) read(i int, lines *bufio.Scanner) {
	for lines.Scan() {
		f := strings.Fields(lines.Text())
		if len(f) != 3 {
			continue
		}
		ns, err := strconv.ParseInt(f[2], 10, 64)
		if err == nil {
			c.lines <- line{i, f[0], f[1], time.Unix(0, ns)}
		}
	}
}

// kill kills node i and returns the time of the kill.
func (c *cluster) kill(i int) (time.Time, error) {
	at, p := time.Now(), c.procs[i]
	c.procs[i] = nil
	return at, p.Kill()
}

func (c *cluster) close() {
	for i, p := range c.procs {
		if p != nil {
			_, _ = c.kill(i)
		}
	}
}

// collect passes lines to done until it returns true.
func (c *cluster) collect(ctx context.Context, what string, done func(line) bool) error {
	ctx, cancel := context.WithTimeoutCause(ctx, waitTimeout, fmt.Errorf("timed out after %v waiting until %s", waitTimeout, what))
	defer cancel()
	for {
		select {
		case l := <-c.lines:
			if done(l) {
				return nil
			}
		case <-ctx.Done():
			return context.Cause(ctx)
		}
	}
}

// waitForMembers waits until each (observer, member) pair in up has been reported by Pando, and
// each pair in alive by memberlist.
func (c *cluster) waitForMembers(ctx context.Context, up, alive map[[2]string]bool) error {
	return c.collect(ctx, "all nodes are members", func(l line) bool {
		key := [2]string{c.setups[l.from].Listen, l.address}
		switch l.what {
		case lineUp:
			delete(up, key)
		case lineAlive:
			delete(alive, key)
		}
		return len(up)+len(alive) == 0
	})
}

// measure kills nodes in turn.
func (c *cluster) measure(ctx context.Context, kills int) (*report, error) {
	r := &report{}
	if err := c.waitForMembers(ctx, c.pairs(-1), c.pairs(-1)); err != nil {
		return r, err
	}
	for k := range kills {
		i := k % len(c.procs)
		if err := c.round(ctx, i, r); err != nil {
			return r, fmt.Errorf("kill %d: %w", k+1, err)
		}
		fmt.Fprintf(os.Stderr, "kill %d of %d: %s\n", k+1, kills, r.last())
		if err := c.start(i); err != nil {
			return r, err
		}
		if err := c.waitForMembers(ctx, c.pairs(i), c.pairs(i)); err != nil {
			return r, fmt.Errorf("after kill %d: %w", k+1, err)
		}
	}
	return r, nil
}

// pairs returns the (observer, member) pairs that include node only, or all pairs if only is
// negative.
func (c *cluster) pairs(only int) map[[2]string]bool {
	all := map[[2]string]bool{}
	for i, a := range c.setups {
		for j, b := range c.setups {
			if only < 0 || i == only || j == only {
				all[[2]string{a.Listen, b.Listen}] = true
			}
		}
	}
	return all
}

// round kills node i and waits until the others have removed it and its entity answers elsewhere.
func (c *cluster) round(ctx context.Context, i int, r *report) error {
	victim := c.setups[i].Listen
	asker := (i + 1) % len(c.procs)
	entity, err := c.findEntity(ctx, asker, victim)
	if err != nil {
		return err
	}
	killed, err := c.kill(i)
	if err != nil {
		return err
	}
	if _, err := fmt.Fprintln(c.procs[asker].In, entity); err != nil {
		return err
	}
	others := len(c.procs) - 1
	one := r.begin()
	return c.collect(ctx, "the other nodes have recovered from the loss of "+victim, func(l line) bool {
		switch after := l.at.Sub(killed); {
		case l.what == lineAnswers && l.address != victim:
			one.answers = append(one.answers, after)
		case l.address != victim:
		case l.what == lineUnreachable:
			one.unreachable = append(one.unreachable, after)
		case l.what == lineRemoved:
			one.removed = append(one.removed, after)
		case l.what == lineDead:
			one.dead = append(one.dead, after)
		}
		return len(one.answers) > 0 && len(one.removed) == others && len(one.dead) == others
	})
}

// findEntity returns the id of an entity that runs on the victim.
func (c *cluster) findEntity(ctx context.Context, asker int, victim string) (string, error) {
	for k := range 1000 {
		id := fmt.Sprintf("probe-%d", k)
		if _, err := fmt.Fprintln(c.procs[asker].In, id); err != nil {
			return "", err
		}
		found := false
		err := c.collect(ctx, "an entity answers", func(l line) bool {
			found = l.address == victim
			return l.what == lineAnswers
		})
		if err != nil {
			return "", err
		}
		if found {
			return id, nil
		}
	}
	return "", errors.New("no entity runs on " + victim)
}
