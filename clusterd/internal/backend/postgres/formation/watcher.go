package formation

import (
	"context"
	"crypto/rand"
	"encoding/binary"
	"errors"
	"fmt"
	"log/slog"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"github.com/pando-go/pando/clusterd"
	"github.com/pando-go/pando/clusterd/internal/backend/postgres/admission/gatekeeper"
	"github.com/pando-go/pando/clusterd/internal/backend/postgres/ownership"
	"github.com/pando-go/pando/clusterd/internal/backend/postgres/pgstore"
	"github.com/pando-go/pando/clusterd/internal/membership"
	"github.com/pando-go/pando/clusterd/internal/membership/core"
	"github.com/pando-go/pando/clusterd/internal/operations/health"
	"github.com/pando-go/pando/seedjoin"
	"github.com/pando-go/pando/seedjoin/member"
)

const (
	queryTimeout = 4 * time.Second
	maxContacts  = 16
)

// watcher reads the lease, and carries out the decisions of [ownership.Takeover].
type watcher struct {
	db      *pgstore.DB
	lease   time.Duration
	secret  string // empty if the node has its own credentials
	mayForm bool

	node    *clusterd.Node
	gate    *gatekeeper.Gatekeeper
	log     *slog.Logger
	command core.Command

	// The goroutine that polls owns these fields.
	takeover ownership.Takeover
	stranded string // the address of the node that delays a takeover, or ""

	lastErr       atomic.Pointer[error] // of the latest poll
	waitReason    atomic.Pointer[string]
	secretChanged atomic.Bool
}

// Install implements [clusterd.Service].
func (w *watcher) Install(n *clusterd.Node) error {
	w.node, w.gate, w.log = n, gatekeeper.Of(n), n.System().Log()
	w.gate.MarkReplaceable()
	t := n.Timing()
	// No node may have a quorum while the cluster replaces its leader.
	w.takeover.Expiry = max(w.lease*3/2, t.Accuse+t.StableAfter+t.LeaseFor)
	w.lastErr.Store(new(error))
	w.waitReason.Store(new(w.describeWait(nil)))
	health.Register(n.System(), w.findings)
	return nil
}

var (
	_ core.Commander      = (*watcher)(nil)
	_ core.SeedlessSource = (*watcher)(nil)
)

// SetCommand implements [core.Commander].
func (w *watcher) SetCommand(c core.Command) { w.command = c }

// Discover implements discovery.Source, so that the node logs and reports the errors of poll. It returns no
// addresses, because a stable list would let the node form a cluster without the lease.
func (w *watcher) Discover(context.Context) ([]string, error) { return nil, *w.lastErr.Load() }

// ExplainWait implements [core.SeedlessSource].
func (w *watcher) ExplainWait() string { return *w.waitReason.Load() }

func (w *watcher) describeWait(contacts []string) string {
	switch {
	case w.stranded != "":
		return fmt.Sprintf("the cluster at %s is running but cannot use its database, and a takeover would run its in-memory entities and "+
			"singletons twice; restore its access to the database, or stop the nodes of that cluster", w.stranded)
	case len(contacts) > 0:
		return fmt.Sprintf("the cluster at %s holds this database, and has not admitted this node; nodes must be able to connect to each other "+
			"in both directions, and this node advertises %s (see Cluster.Listen and Cluster.Advertise)", strings.Join(contacts, ", "), w.node.System().Address())
	case w.mayForm:
		return "no running cluster is known to hold this database; this node forms one once the lease is free"
	}
	return "no running cluster is known to hold this database, and this node cannot form one because it is non-voting"
}

// start starts the goroutines, which run until the node begins to leave or has stopped.
func (w *watcher) start() {
	ctx, cancel := context.WithCancel(context.Background())
	var workers sync.WaitGroup
	repeat := func(interval func() time.Duration, f func()) {
		workers.Go(func() {
			for ctx.Err() == nil {
				f()
				select {
				case <-time.After(interval()):
				case <-ctx.Done():
				case <-w.node.Done():
					cancel()
				}
			}
		})
	}
	repeat(w.pollInterval, func() {
		if err := w.poll(ctx); ctx.Err() == nil {
			w.lastErr.Store(&err)
		}
	})
	if w.secret != "" {
		repeat(func() time.Duration { return w.lease }, func() { w.checkSecret(ctx) })
	}
	w.node.OnLeave(clusterd.BeforeLeave, "postgres", func(context.Context) error {
		cancel()
		workers.Wait()
		return nil
	})
}

// pollInterval is shorter while a new node waits for the renewal that lets it join.
func (w *watcher) pollInterval() time.Duration {
	if w.takeover.Live() || *w.lastErr.Load() != nil {
		return w.lease / 10
	}
	return w.lease / 50
}

func (w *watcher) poll(ctx context.Context) error {
	limit := maxContacts
	if w.gate.HasQuorum() {
		limit = 0
	}
	limited, cancel := context.WithTimeout(ctx, queryTimeout)
	defer cancel()
	holder, contacts, err := w.db.ReadHolder(limited, limit)
	if err != nil {
		w.takeover.Interrupt()
		return fmt.Errorf("read the cluster's lease from the database: %w", err)
	}
	o := ownership.Observation{Quorum: w.gate.HasQuorum(), Vacant: holder.Vacant(), Counter: holder.Counter}
	if v := w.node.View(); v.ClusterID != "" {
		o.Cluster = pgstore.Identity(v.ClusterID, v.Branch)
	}
	o.Holder = holder.Cluster(o.Cluster)
	action := w.observe(o)
	w.checkStranded(action, contacts)
	if !w.takeover.Live() {
		contacts = nil
	}
	w.waitReason.Store(new(w.describeWait(contacts)))
	if action == ownership.Abandon {
		w.log.Warn("this node's cluster has lost the database lease; starting over", "cluster", o.Cluster, "holder", o.Holder,
			"remedy", "if this repeats, check the network between the nodes")
		_ = w.command(ctx, "start over", membership.Abandon{}) // fails if the membership has ended already
		return nil
	}
	// This waits for a node that is between two incarnations, which must not take the lease yet.
	if err := w.command(ctx, "set contact points", w.seeds(o, contacts)); err != nil {
		return err
	}
	if action == ownership.Form && w.mayForm && w.stranded == "" {
		return w.form(ctx, holder.Counter)
	}
	return nil
}

// observe also explains a wait that would otherwise look like a fault of the network.
func (w *watcher) observe(o ownership.Observation) ownership.Action {
	t := &w.takeover
	before := t.Unchanged()
	action := t.Observe(time.Now(), o)
	if overdue := w.overdue(); !o.Quorum && before < overdue && t.Unchanged() >= overdue {
		w.log.Warn("no node renews the database lease; a new cluster forms when it expires", "remaining", (t.Expiry - t.Unchanged()).Round(time.Second))
	}
	return action
}

// overdue is the time without a renewal after which the holder of the lease is in doubt.
func (w *watcher) overdue() time.Duration { return w.takeover.Expiry / 4 }

// checkStranded finds out whether the holder of an overdue lease is still running. It asks before the lease
// expires, so that crashed nodes cause no further delay. A reply counts for as long as a renewal would.
func (w *watcher) checkStranded(action ownership.Action, contacts []string) {
	if w.takeover.Unchanged() >= w.overdue() {
		w.gate.Inquire(contacts)
	}
	var stranded string
	if action == ownership.Form && len(contacts) > 0 { // a released lease has no contacts
		stranded = w.gate.Stranded(w.takeover.Expiry)
	}
	if stranded != "" && w.stranded == "" {
		w.log.Warn("waiting for a running cluster to reach its database or to stop", "peer", stranded)
	}
	w.stranded = stranded
}

// seeds returns the node's contact points. Clusters that meet would merge by age instead of by the lease, so
// a member gets none of another cluster. An empty list would leave the previous one in effect.
func (w *watcher) seeds(o ownership.Observation, contacts []string) seedjoin.Seeds {
	self := w.node.System().Address()
	contacts = slices.DeleteFunc(contacts, func(address string) bool { return address == self })
	if len(contacts) == 0 || o.Cluster != "" && o.Cluster != o.Holder {
		contacts = []string{self}
	}
	return seedjoin.Seeds{Addresses: contacts, Unsettled: true}
}

// form forms a cluster, unless another node has changed the lease first. If the reply of the database is
// lost, the lease expires again.
func (w *watcher) form(ctx context.Context, counter int64) error {
	var id member.ClusterID // ordered by time
	binary.BigEndian.PutUint64(id[:], uint64(time.Now().UnixMilli())<<16)
	rand.Read(id[6:]) // never fails
	identity := pgstore.Identity(id.String(), 0)

	limited, cancel := context.WithTimeout(context.WithoutCancel(ctx), queryTimeout)
	defer cancel()
	holder, err := w.db.Renew(limited, new(pgstore.Chain), identity, 0, counter)
	switch {
	case err != nil:
		w.takeover.Interrupt()
		return fmt.Errorf("take the cluster's lease in the database: %w", err)
	case holder.Identity != identity:
		return nil
	case ctx.Err() == nil:
		if err = w.command(ctx, "form a cluster", membership.Bootstrap{ID: id}); !errors.Is(err, membership.ErrMember) {
			return err
		}
	}
	return w.db.Release(limited, holder.Tenure, 0) // the node is leaving, or has just joined a cluster
}

// checkSecret stores the join secret again if a failover has lost it. poll reports an outage.
func (w *watcher) checkSecret(ctx context.Context) {
	if stored, err := w.db.JoinSecret(ctx, w.secret); err == nil {
		w.secretChanged.Store(stored != w.secret)
	}
}

func (w *watcher) findings() []health.Finding {
	if !w.secretChanged.Load() {
		return nil
	}
	return []health.Finding{{
		Condition: health.DatabaseDegraded,
		Text:      "the join secret in the database has changed, so new nodes cannot connect to this one",
		Remedy:    "restart all nodes that report this",
	}}
}
