package clusterd

import (
	"cmp"
	"context"
	"fmt"
	"sync/atomic"
	"time"

	"github.com/pando-go/pando/clusterd/internal/membership/core"
	"github.com/pando-go/pando/clusterd/internal/operations/health"
	"github.com/pando-go/pando/seedjoin"
	"github.com/pando-go/pando/seedjoin/discovery"
)

// discoveryWatcher is the handle of the goroutine that polls Config.Discovery.
type discoveryWatcher struct {
	cancel  context.CancelFunc
	done    chan struct{}                    // closed when it has ended
	failure atomic.Pointer[discoveryFailure] // nil if the last lookup succeeded
}

// discoveryFailure describes consecutive failed lookups.
type discoveryFailure struct {
	err   error     // of the last one
	since time.Time // of the first one
}

// record stores the result of a lookup. Only the polling goroutine calls it.
func (l *discoveryWatcher) record(err error) {
	if err == nil {
		l.failure.Store(nil)
		return
	}
	since := time.Now()
	if earlier := l.failure.Load(); earlier != nil {
		since = earlier.since
	}
	l.failure.Store(&discoveryFailure{err: err, since: since})
}

// errorText returns why the last lookup failed, or "" if it succeeded.
func (l *discoveryWatcher) errorText() string {
	if f := l.failure.Load(); f != nil {
		return f.err.Error()
	}
	return ""
}

// discoveryGrace is how long lookups may fail before that is a problem. It covers a retry with the default
// Backoff and Timeout, and configured values extend it.
const discoveryGrace = 10 * time.Second

// registerDiscoveryHealth reports a source that keeps failing, since the node needs it after a restart.
func (n *Node) registerDiscoveryHealth() {
	cfg := n.cfg.Discovery
	if _, seedless := cfg.Source.(core.SeedlessSource); seedless || cfg.Source == nil {
		return // a backend reports the failures of its own source
	}
	health.Register(n.sys, func() []health.Finding {
		f := n.discovery.failure.Load()
		if f == nil || time.Since(f.since)-cfg.Timeout < discoveryGrace+2*cfg.Backoff {
			return nil
		}
		return []health.Finding{{
			Condition: health.AddressUnresolved,
			Text:      "its discovery source keeps failing: " + f.err.Error(),
			Remedy:    "repair the source, and restart no node meanwhile: a node needs it to find the others",
		}}
	})
}

// reword replaces a note about seeds on a node whose user has configured none.
func (n *Node) reword(note core.Note) core.Note {
	if source, ok := n.cfg.Discovery.Source.(core.SeedlessSource); ok && note.NoSeed {
		return core.Note{Text: source.ExplainWait()}
	}
	return note
}

// checkDiscovery reports what is wrong with Discovery and Expect.
func (c *Config) checkDiscovery(fault func(format string, args ...any)) {
	switch {
	case c.Discovery.Source == nil && c.Expect != 0:
		fault("Expect: requires Discovery, which is not set")
	case c.Discovery.Source == nil:
	case len(c.Seeds) > 0:
		fault("Discovery: cannot be combined with Seeds; set only one of them")
	case c.Expect < 1 || c.Expect > seedjoin.MaxSeeds:
		fault("Expect %d: want the number of contact points in a complete list, from 1 to %d", c.Expect, seedjoin.MaxSeeds)
	default:
		if err := c.Discovery.Validate(); err != nil {
			fault("%w", err)
		}
	}
}

// startDiscovery starts polling the source, if there is one. Polling continues after the join,
// since the cluster's monitor nodes invite contact points that appear later.
func (n *Node) startDiscovery() {
	if n.cfg.Discovery.Source == nil {
		return
	}
	cfg := n.cfg.Discovery
	cfg.Logger = cmp.Or(cfg.Logger, n.log)
	ctx, cancel := context.WithCancel(context.Background())
	n.discovery.cancel, n.discovery.done = cancel, make(chan struct{})
	onFailure := cfg.Failed
	cfg.Failed = func(err error) {
		n.discovery.record(err)
		if onFailure != nil {
			onFailure(err)
		}
	}
	go func() {
		defer close(n.discovery.done)
		err := discovery.Watch(ctx, cfg, func(l discovery.List) {
			n.inbox.Put(seedjoin.Seeds{Addresses: l.Addresses, Unsettled: !l.Stable}, 0)
		})
		if ctx.Err() == nil {
			n.log.Error("discovery stopped", "error", err,
				"remedy", "restart the node, which no longer looks for others")
		}
	}()
}

// stopDiscovery stops polling. ctx bounds the wait for a source that ignores cancellation.
func (n *Node) stopDiscovery(ctx context.Context) {
	if n.discovery.cancel == nil {
		return
	}
	n.discovery.cancel()
	select {
	case <-n.discovery.done:
	case <-ctx.Done():
		n.log.Warn("discovery source did not stop; abandoning it", "source", fmt.Sprintf("%T", n.cfg.Discovery.Source))
	}
}

// updateContacts passes the discovered contact points to the core. Called by the loop.
func (n *Node) updateContacts() {
	if len(n.contacts.Addresses) == 0 {
		return
	}
	if err := n.stepCore(n.contacts); err != nil {
		n.log.Error("discovery returned invalid contact points", "error", err)
	}
}
