package admin

import (
	"context"
	"fmt"
	"maps"
	"net"
	"net/netip"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/pando-go/pando/clusterd"
	"github.com/pando-go/pando/clusterd/internal/operations/health"
	"github.com/pando-go/pando/seedjoin/member"
)

const (
	// nameInterval is the time between two checks of the names, and nameRetryInterval that after a failure.
	nameInterval      = 30 * time.Second
	nameRetryInterval = 5 * time.Second
	// lookupTimeout lets a resolver pass over two silent servers, which takes 5 s each by default.
	lookupTimeout = 12 * time.Second
	// lookupPause precedes the second attempt of a lookup.
	lookupPause = time.Second
	// maxCheckedNames keeps the load on DNS proportional to the size of the cluster.
	maxCheckedNames = 3
)

// nameCheck looks up the names that a node would need after a restart. Open connections make no lookups, so
// a settled cluster would not notice otherwise that DNS is down. A dial, in turn, gives up on a lookup that is
// only slow, so its failure is merely a reason to check.
type nameCheck struct {
	node   *clusterd.Node
	failed atomic.Pointer[map[string]string] // errors by address; nil if the last check found nothing
}

// watch repeats the check until the node has stopped.
func (c *nameCheck) watch() {
	if c.node.ServiceHandle().HostLookup() == nil {
		return
	}
	ctx, cancel := context.WithCancel(context.Background())
	go func() {
		<-c.node.Done()
		cancel()
	}()
	for last := time.Now(); ; {
		select {
		case <-time.After(nameRetryInterval):
		case <-ctx.Done():
			return
		}
		if c.failed.Load() != nil || len(c.failedDials()) > 0 || time.Since(last) >= nameInterval {
			c.run(ctx)
			last = time.Now()
		}
	}
}

// run checks the names now, and records the result unless ctx ends first.
func (c *nameCheck) run(ctx context.Context) {
	lookup := c.node.ServiceHandle().HostLookup()
	if lookup == nil {
		return
	}
	addresses, oneSuffices := c.namesToCheck(c.node.ServiceHandle().Seeds())
	errs := make([]error, len(addresses))
	var lookups sync.WaitGroup
	for i, address := range addresses {
		lookups.Go(func() { errs[i] = resolve(ctx, lookup, address) })
	}
	lookups.Wait()
	failed := map[string]string{}
	for i, err := range errs {
		if err != nil {
			failed[addresses[i]] = err.Error()
		}
	}
	switch {
	case ctx.Err() != nil:
	case len(failed) == 0 || oneSuffices && len(failed) < len(addresses):
		c.failed.Store(nil)
	default:
		c.failed.Store(&failed)
	}
}

// namesToCheck returns some other members that have names: those whose dials fail, then running seeds, then
// other running ones. If the members advertise IP addresses, it returns the seeds, unless one needs no lookup.
// One of those suffices, because a seed that is not running often has no record.
func (c *nameCheck) namesToCheck(seeds []string) (addresses []string, oneSuffices bool) {
	members, self, failed := c.node.View().Members, c.node.Self().Address, c.failedDials()
	var running, others []string
	for _, m := range members {
		switch {
		case failed[m.Address] != "":
			addresses = append(addresses, m.Address)
		case m.Address == self || !m.Reachable || m.Status != member.Up || hasIP(m.Address):
		case slices.Contains(seeds, m.Address):
			running = append(running, m.Address)
		default:
			others = append(others, m.Address)
		}
	}
	addresses = slices.Concat(addresses, running, others)
	if len(addresses) == 0 && len(members) > 1 && !slices.ContainsFunc(seeds, hasIP) {
		return seeds, true
	}
	return addresses[:min(len(addresses), maxCheckedNames)], false
}

// failedDials returns the errors of the transport's lookups, by address. Once the node has joined, only
// members count.
func (c *nameCheck) failedDials() map[string]string {
	reasons, members := map[string]string{}, c.node.View().Members
	for _, p := range c.node.PeerStats() {
		isPeer := func(m clusterd.Member) bool { return m.Address == p.Address }
		if p.LookupError != "" && (len(members) == 0 || slices.ContainsFunc(members, isPeer)) {
			reasons[p.Address] = p.LookupError
		}
	}
	return reasons
}

func hasIP(address string) bool {
	_, err := netip.ParseAddrPort(address)
	return err == nil
}

// resolve tries twice, so that one failed query is not reported.
func resolve(ctx context.Context, lookup func(context.Context, string) error, address string) error {
	ctx, cancel := context.WithTimeout(ctx, lookupTimeout)
	defer cancel()
	host, _, _ := net.SplitHostPort(address)
	err := lookup(ctx, host)
	if err == nil {
		return nil
	}
	select {
	case <-time.After(lookupPause):
		return lookup(ctx, host)
	case <-ctx.Done():
		return err
	}
}

// findings reports the names that have failed in the last check, or in the dials of a node that has not joined.
func (c *nameCheck) findings() []health.Finding {
	var reasons map[string]string
	if len(c.node.View().Members) == 0 {
		reasons = c.failedDials()
	} else if failed := c.failed.Load(); failed != nil {
		reasons = *failed
	}
	if len(reasons) == 0 {
		return nil
	}
	failing := slices.Sorted(maps.Keys(reasons))
	return []health.Finding{{
		Condition: health.AddressUnresolved,
		Text:      fmt.Sprintf("it cannot resolve %s: %s", abbreviate(failing), reasons[failing[0]]),
		Remedy:    "repair DNS or correct the name, and restart no node meanwhile: only nodes that have already met can use each other's last IP address",
	}}
}
