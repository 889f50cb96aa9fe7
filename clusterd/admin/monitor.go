package admin

import (
	"fmt"
	"log/slog"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/pando-go/pando/clusterd"
	"github.com/pando-go/pando/clusterd/internal/entities"
	"github.com/pando-go/pando/clusterd/internal/operations/health"
	"github.com/pando-go/pando/clusterd/internal/operations/inspect/adminapi"
	"github.com/pando-go/pando/clusterd/sharding"
)

// monitor finds the problems that one node can see without asking other nodes.
type monitor struct {
	node  *clusterd.Node
	names nameCheck

	overflowed, expired, undelivered trend

	lostRequests atomic.Uint64 // see countLostRequests
}

func newMonitor(node *clusterd.Node) *monitor {
	return &monitor{node: node, names: nameCheck{node: node}}
}

// overview returns an Overview with this node's report only.
func (m *monitor) overview() adminapi.Overview {
	o := adminapi.Overview{Cluster: currentCluster(m.node), Nodes: []adminapi.Report{m.report()}, Shards: adminapi.Shards{Shards: durableShards(m.node)}}
	o.Problems = allProblems(m.node, o)
	return o
}

// findings returns the problems that do not follow from other fields of the node's report.
func (m *monitor) findings(r *adminapi.Report) (all problemList) {
	found := append(health.Findings(m.node.System()), entityFindings(m.node)...)
	found = slices.Concat(found, unsavedFindings(m.node), m.names.findings(), drainFindings(m.node), memoryFindings(m.node, r.Memory))
	for _, f := range found {
		all.add(f.Condition, r.Address, f.Text, f.Remedy)
	}
	if expires, due := m.node.CertificateExpiry(); due {
		condition, verb := health.CertificateExpiring, "expires"
		if time.Now().After(expires) {
			condition, verb = health.CertificateExpired, "expired"
		}
		all.add(condition, r.Address, fmt.Sprintf("its TLS certificate or CA %s at %s", verb, expires.UTC().Format(time.RFC3339)),
			"renew the certificate that its log names; the node reloads TLSFiles automatically, and needs a restart otherwise")
	}
	return append(all, m.messageFindings(r)...)
}

// messageFindings reports messages that are parked, or were dropped recently.
func (m *monitor) messageFindings(r *adminapi.Report) (all problemList) {
	if n := typedStats(m.node).Parked; n > 0 {
		all.add(health.SendsParked, r.Address, fmt.Sprintf("failed sends of typed entities are parked: %d", n),
			"list them with pandoctl parked and fix the cause, then run pandoctl retry ID or pandoctl discard ID")
	}
	if rt := entities.Of(m.node.System()); rt != nil {
		if n := rt.Counts().Undelivered; m.undelivered.roseWithin(time.Hour, uint64(n)) {
			all.add(health.SendsUndelivered, r.Address, fmt.Sprintf("%d messages sent by durable entities were never handled", n),
				"check its log for the recipients and reasons; these messages are not redelivered")
		}
	}
	if m.overflowed.roseWithin(time.Minute, m.node.System().DeadLetters().MailboxFull) {
		all.add(health.DeadLetters, r.Address, "it dropped messages in the last minute because a mailbox or connection was full",
			"find the receiver in its log, and slow the senders down, for example with Ask instead of Tell")
	}
	if m.expired.roseWithin(time.Minute, sharding.Stats(m.node).Expired) {
		all.add(health.MessagesExpired, r.Address, "messages expired in the last minute because their entities had no hosting node",
			"start a node that hosts their kind; pandoctl shards lists the hosted kinds")
	}
	return all
}

// trend remembers when a counter was last seen to rise.
type trend struct {
	mu    sync.Mutex
	count uint64
	rose  time.Time
}

// roseWithin records the counter's current value, and reports whether it rose during the last d.
func (t *trend) roseWithin(d time.Duration, count uint64) bool {
	t.mu.Lock()
	defer t.mu.Unlock()
	if count > t.count {
		t.count, t.rose = count, time.Now()
	}
	return t.count > 0 && time.Since(t.rose) < d
}

// checkInterval is the time between two checks of logProblems.
const checkInterval = time.Minute

// logProblems logs an urgent problem once, when two consecutive checks have found it. It returns when
// the node has stopped.
func (m *monitor) logProblems(log *slog.Logger) {
	type key struct{ code, member string }
	tick := time.NewTicker(checkInterval)
	defer tick.Stop()
	var previous map[key]int // number of consecutive checks
	for {
		select {
		case <-tick.C:
		case <-m.node.Done():
			return
		}
		current := map[key]int{}
		for _, p := range m.overview().Problems {
			k := key{p.Code, p.Member}
			current[k] = previous[k] + 1
			if p.Urgent && current[k] == 2 {
				log.Warn("problem persists; run pandoctl status", "code", p.Code, "member", p.Member, "problem", p.Text)
			}
		}
		previous = current
	}
}
