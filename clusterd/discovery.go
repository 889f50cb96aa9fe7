package clusterd

import (
	"cmp"
	"context"
	"fmt"
	"sync/atomic"

	"github.com/pando-go/pando/clusterd/internal/core"
	"github.com/pando-go/pando/seedjoin"
	"github.com/pando-go/pando/seedjoin/discovery"
)

// discoveryWatcher is the handle of the goroutine that polls Config.Discovery.
type discoveryWatcher struct {
	cancel  context.CancelFunc
	done    chan struct{}         // closed when it has ended
	lastErr atomic.Pointer[error] // of the last lookup; nil or a pointer to nil if it succeeded
}

// errorText returns why the last lookup failed, or "" if it succeeded.
func (l *discoveryWatcher) errorText() string {
	if err := l.lastErr.Load(); err != nil && *err != nil {
		return (*err).Error()
	}
	return ""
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
		n.discovery.lastErr.Store(&err)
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
			n.log.Error("discovery stopped", "error", err)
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
