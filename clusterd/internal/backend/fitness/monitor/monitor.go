// Package monitor runs a [fitness.Table] on a node. It exchanges the probes, reports a wrong clock, and
// tells the node's backend which hosts should serve shards.
package monitor

import (
	"context"
	"fmt"
	"log/slog"
	"sync"
	"time"

	"github.com/pando-go/pando/clusterd"
	"github.com/pando-go/pando/clusterd/internal/backend/fitness"
	"github.com/pando-go/pando/clusterd/internal/entities/caller"
	"github.com/pando-go/pando/clusterd/internal/entities/typed"
	"github.com/pando-go/pando/clusterd/internal/membership/core"
	"github.com/pando-go/pando/clusterd/internal/operations/health"
	"github.com/pando-go/pando/clusterd/internal/primitives/tickgrid"
	"github.com/pando-go/pando/seedjoin/member"
)

const (
	serviceName   = "entity.fitness"
	probeInterval = time.Second
)

// Monitor is the attached service of one host.
type Monitor struct {
	node   *clusterd.Node
	log    *slog.Logger
	clock  *typed.Clock
	isHost func(clusterd.Member) bool
	meta   []member.Pair

	// The node's goroutine owns these fields.
	nextProbe  time.Time
	announced  fitness.Verdict
	skewLogged bool

	mu    sync.Mutex
	table fitness.Table
}

// Install attaches a monitor to a node. Call it before attaching the backend, so that the monitor gets each
// view first. app may be nil. isHost reports whether a member has the backend.
func Install(n *clusterd.Node, app *typed.Application, isHost func(clusterd.Member) bool) (*Monitor, error) {
	m := &Monitor{node: n, log: n.System().Log(), clock: &caller.Of(n.System()).Clock, isHost: isHost}
	if app != nil && !app.IgnoreMissingTypes {
		m.table.Types = fitness.Unchecked
	}
	if app != nil {
		m.meta = []member.Pair{{Key: typed.DigestKey, Value: app.Digest()}}
	}
	health.Register(n.System(), m.findings)
	return m, n.ServiceHandle().Attach(serviceName, m)
}

var _ core.Announcer = (*Monitor)(nil)

// OptionalMeta implements core.Announcer. It publishes the digest of the host's program.
func (m *Monitor) OptionalMeta() []member.Pair { return m.meta }

// TypesChecked takes the result of a check of the stored types. It is safe for concurrent use.
func (m *Monitor) TypesChecked(missing bool) {
	m.mu.Lock()
	defer m.mu.Unlock()
	m.table.Types = fitness.Fit
	if missing {
		m.table.Types = fitness.MissingTypes
	}
	m.node.ServiceHandle().Poke(serviceName)
}

// SetUnreadable records whether reads of this host's store fail. The next probe announces it. It is safe
// for concurrent use, and m may be nil.
func (m *Monitor) SetUnreadable(unreadable bool) {
	if m == nil {
		return
	}
	m.mu.Lock()
	defer m.mu.Unlock()
	m.table.Unreadable = unreadable
}

// Stance is like [fitness.Table.Stance], and is safe for concurrent use. A nil monitor lets all hosts serve.
func (m *Monitor) Stance(host member.Node, candidates []member.Node) fitness.Stance {
	if m == nil {
		return fitness.Serve
	}
	m.mu.Lock()
	defer m.mu.Unlock()
	return m.table.Stance(host, candidates)
}

// ViewActive implements [clusterd.Attached].
func (m *Monitor) ViewActive(v clusterd.ViewActive) {
	var hosts []fitness.Host
	for _, h := range v.Members {
		if m.isHost(h) && (h.Status == member.Up || h.Status == member.Leaving) {
			hosts = append(hosts, fitness.Host{Node: h.Node, UpNumber: h.UpNumber})
		}
	}
	m.nextProbe = time.Time{}
	m.mu.Lock()
	defer m.mu.Unlock()
	m.table.Loading = m.node.ServiceHandle().Loading()
	m.table.SetHosts(member.Node{Address: m.node.System().Address(), UID: m.node.System().UID()}, hosts)
}

// Receive implements [clusterd.Attached]. It ignores a malformed message.
func (m *Monitor) Receive(from member.Node, payload []byte) {
	message, err := fitness.Decode(payload)
	if err != nil {
		return
	}
	m.mu.Lock()
	reply, ok := m.table.Receive(m.clock.Now(), from, message)
	changed := m.table.Verdict() != m.announced
	m.mu.Unlock()
	if ok {
		m.node.ServiceHandle().Post(from, serviceName, reply.Encode())
	}
	if changed {
		m.node.ServiceHandle().Poke(serviceName)
	}
}

// Tick implements [clusterd.Attached]. It probes early if this host's verdict has changed.
func (m *Monitor) Tick(now time.Time) time.Time {
	m.logSkew()
	m.mu.Lock()
	m.table.Loading = m.node.ServiceHandle().Loading()
	probe, peers := m.table.Probe(m.clock.Now()), m.table.Peers()
	m.mu.Unlock()
	if len(peers) == 0 {
		return time.Time{}
	}
	if probe.Verdict != m.announced || !now.Before(m.nextProbe) {
		m.announced, m.nextProbe = probe.Verdict, tickgrid.Next(now, probeInterval)
		payload := probe.Encode()
		for _, peer := range peers {
			m.node.ServiceHandle().Post(peer, serviceName, payload)
		}
	}
	return m.nextProbe
}

// Leaving implements [clusterd.Attached]. There is nothing to hand off.
func (m *Monitor) Leaving() { m.node.ServiceHandle().Drained(serviceName) }

// The other methods of [clusterd.Attached] do nothing: probes are repeated, and verdicts outlast a rejoin.

func (*Monitor) SendFailed(member.Node, []byte, error) {}
func (*Monitor) Fenced(bool)                           {}
func (*Monitor) Removed(context.Context) error         { return nil }
func (*Monitor) Stop(context.Context)                  {}

func (m *Monitor) skew() (fitness.Skew, bool) {
	m.mu.Lock()
	defer m.mu.Unlock()
	return m.table.Skew()
}

func (m *Monitor) logSkew() {
	skew, skewed := m.skew()
	switch {
	case skewed == m.skewLogged:
	case skewed:
		m.log.Error("this node's clock differs from those of other nodes", "peer", skew.Peer.Address, "ahead", skew.Ahead.Round(time.Second), "tied", skew.Tied,
			"remedy", "synchronize the clocks, and see docs/operations/troubleshooting.md#a-clock-is-wrong")
	default:
		m.log.Info("this node's clock no longer differs from those of other nodes")
	}
	m.skewLogged = skewed
}

func (m *Monitor) findings() []health.Finding {
	skew, ok := m.skew()
	if !ok {
		return nil
	}
	direction := "ahead of"
	if skew.Ahead < 0 {
		direction = "behind"
	}
	effect, where := "so it serves no shards while other nodes can", "this node"
	if skew.Tied {
		effect, where = "and no majority shows which of them is right", "both nodes"
	}
	return []health.Finding{{
		Condition: health.ClockSkewed,
		Text:      fmt.Sprintf("its clock is %v %s that of %s, %s", skew.Ahead.Abs().Round(time.Second), direction, skew.Peer.Address, effect),
		Remedy:    "synchronize the clock of " + where + ", for example with NTP; no restart is needed",
	}}
}
