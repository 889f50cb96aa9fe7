// Package postgres connects the entity runtime of a node to PostgreSQL. It runs the goroutines that renew
// the lease, claim shards, commit and load. Package ownership makes the decisions, and package pgstore has
// the SQL.
package postgres

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"sync"
	"sync/atomic"
	"time"

	"github.com/pando-go/pando/actor/proclimit"
	"github.com/pando-go/pando/clusterd"
	"github.com/pando-go/pando/clusterd/internal/backend/fitness/monitor"
	"github.com/pando-go/pando/clusterd/internal/backend/postgres/admission/gatekeeper"
	"github.com/pando-go/pando/clusterd/internal/backend/postgres/ownership"
	"github.com/pando-go/pando/clusterd/internal/backend/postgres/pgstore"
	"github.com/pando-go/pando/clusterd/internal/entities"
	"github.com/pando-go/pando/clusterd/internal/entities/durablepb"
	"github.com/pando-go/pando/clusterd/internal/entities/shardstate"
	"github.com/pando-go/pando/clusterd/internal/entities/typed"
	"github.com/pando-go/pando/clusterd/internal/operations/health"
	"github.com/pando-go/pando/seedjoin/member"
)

const serviceName = "postgres"

// maxWait is how long the router holds a message for a shard that is moving. Its sender repeats it.
const maxWait = 2 * time.Second

// Config has no defaults. postgres.Config describes the fields.
type Config struct {
	CacheBytes int64
	Writers    int
	Lease      time.Duration
}

// leaseTimeout bounds the transactions that lock the cluster's row. If one hangs, the lease lasts long
// enough to try another connection, and for other nodes to terminate it.
func (c Config) leaseTimeout() time.Duration { return c.Lease * 2 / 5 }

// missingGrace is how long a node waits for a renewal after a removal, before it pauses. It covers a few
// renewals, and ends well before the removed node may take the lease.
func (c Config) missingGrace() time.Duration { return c.Lease * 3 / 10 }

// commitTimeout bounds the transactions that lock the rows of shards.
func (c Config) commitTimeout() time.Duration { return c.Lease * 3 / 2 }

// Driver is the backend of one node.
type Driver struct {
	cfg  Config
	db   *pgstore.DB
	node *clusterd.Node
	rt   *entities.Runtime
	log  *slog.Logger

	gate    *gatekeeper.Gatekeeper
	fitness *monitor.Monitor

	cancel  context.CancelFunc // nil until the first view; owned by the node's goroutine
	workers sync.WaitGroup

	reconcileNow, renewNow, claimNow, writeNow signal
	maintainNow                                signal
	recovery                                   sync.Mutex // lets failing shards use only one connection

	epoch       atomic.Int64 // of all current runs, which share a chain
	entityLoads loader[shardstate.Key, *durablepb.Entity]
	keyLoads    loader[pgstore.IdempotencyKey, *durablepb.Receipt]
	itemLoads   loader[shardstate.ItemRange, []*durablepb.Item]

	shards     []shard
	leaseUntil atomic.Pointer[time.Time]
	leaseFault fault             // of the latest renewal
	claimFault fault             // of the latest attempt to claim shards
	skipped    map[int]time.Time // since when claims skip each shard; owned by the goroutine that claims
	upgrading  atomic.Bool
	started    atomic.Bool // every shard has had a primary
	counters

	schemaFault fault // set while the schema needs a migration that this node may not run
	unused      bool  // the schema may be new, and lack its protocol version; owned by the goroutine that renews

	// mu guards the following fields, and all calls of entities.Shard. It is not held during I/O.
	mu       sync.Mutex
	identity string              // of the cluster; empty while this node is no member
	joined   uint64              // this node's first view in that cluster
	view     clusterd.ViewActive // the latest
	table    *ownership.Table
	lease    ownership.Lease
	missing  ownership.Missing
	former   ownership.Predecessor // until this cluster holds the schema
	chain    *pgstore.Chain
	ready    []*run // that have commands and no commit in flight, oldest first
	leaving  bool   // the node waits for Drained

	callersStopping bool // see core.Callee
}

// Install attaches a new driver to a node. ctx applies only to this call.
func Install(ctx context.Context, n *clusterd.Node, db *pgstore.DB, app *typed.Application, cfg Config) (err error) {
	d := &Driver{
		cfg: cfg, db: db, node: n, log: proclimit.Logger(n.System().Log()), shards: make([]shard, db.Shards), skipped: map[int]time.Time{},
		reconcileNow: newSignal(), renewNow: newSignal(), claimNow: newSignal(), writeNow: newSignal(), maintainNow: newSignal(),
	}
	d.entityLoads, d.keyLoads, d.itemLoads = newLoader(d, db.LoadEntities), newLoader(d, db.LoadKeys), newLoader(d, db.LoadItems)
	d.table = ownership.NewTable(d.self(), db.Shards)
	d.setCluster("", 0)
	h := n.ServiceHandle()
	if err := d.installGatekeeper(ctx, app); err != nil {
		return err
	}
	if d.fitness, err = monitor.Install(n, app, func(m clusterd.Member) bool { return isHost(m) && !isCaller(m) }); err != nil {
		return err
	}
	d.rt, err = entities.New(entities.Config{
		System: n.System(), Log: d.log, Typed: app, Poke: func() { h.Poke(serviceName) }, Shards: db.Shards, MaxWait: maxWait,
		TypesChecked: d.fitness.TypesChecked, CacheBytes: cfg.CacheBytes, MaxOutboxBytes: max(cfg.CacheBytes, minOutboxBytes), KeyTTL: keyTTL,
	}, d)
	if err != nil {
		return err
	}
	health.Register(n.System(), d.findings)
	health.Register(n.System(), d.schemaFindings)
	if d.unused = db.Protocol == 0; !d.unused {
		err = h.RequireProtocol(db.Protocol)
	}
	return errors.Join(
		err,
		h.PublishMeta(entities.PostgresMeta.Key, entities.PostgresMeta.Value),
		// Package durable compares this key too, so nodes with another backend or schema are refused.
		h.Compare("durable.shards", fmt.Sprintf("%d in the PostgreSQL schema with store_id %d", db.Shards, db.ID)),
		h.Attach(serviceName, d),
	)
}

func (d *Driver) self() member.Node {
	return member.Node{Address: d.node.System().Address(), UID: d.node.System().UID()}
}

// start starts the goroutines, which Stop ends.
func (d *Driver) start() {
	var ctx context.Context
	ctx, d.cancel = context.WithCancel(context.Background())
	repeat := func(interval time.Duration, early signal, f func(context.Context)) {
		d.workers.Go(func() {
			for ctx.Err() == nil {
				f(ctx)
				pause(ctx, interval, early)
			}
		})
	}
	repeat(reconcileInterval, d.reconcileNow, (&reconciler{Driver: d, routes: make([]route, len(d.shards))}).reconcile)
	repeat(d.cfg.Lease/10, d.renewNow, d.renew)
	repeat(claimInterval, d.claimNow, d.claimWanted)
	repeat(d.cfg.Lease, nil, d.sweep)
	repeat(d.cfg.Lease, nil, d.reportKeyExpiries)
	repeat(d.cfg.Lease, d.maintainNow, d.maintainSchema)
	for range d.cfg.Writers {
		d.workers.Go(func() { d.write(ctx) })
		d.workers.Go(func() { d.entityLoads.run(ctx) })
		d.workers.Go(func() { d.keyLoads.run(ctx) })
		d.workers.Go(func() { d.itemLoads.run(ctx) })
	}
}

// sweep deletes expired rows, on the node that serves the first shard.
func (d *Driver) sweep(ctx context.Context) {
	for more := true; more && d.MayServe(0); {
		var err error
		more, err = d.db.Sweep(ctx)
		d.noteError(ctx, "delete expired rows", err)
	}
}

// reportKeyExpiries tells this node's shards when their next idempotency key expires. A sweep relies on a
// shard's stored time, which a quiet shard has no other reason to advance.
func (d *Driver) reportKeyExpiries(ctx context.Context) {
	var served []int
	for shard := range d.shards {
		if d.MayServe(shard) {
			served = append(served, shard)
		}
	}
	if len(served) == 0 {
		return
	}
	next, err := d.db.NextKeyExpiries(ctx, served)
	d.noteError(ctx, "read idempotency keys", err)
	for shard, expiry := range next { // order: shards are independent
		d.rt.NoteKeyExpiry(shard, expiry)
	}
}

// signal wakes a goroutine.
type signal chan struct{}

func newSignal() signal { return make(signal, 1) }

func (s signal) raise() {
	select {
	case s <- struct{}{}:
	default:
	}
}

// pause waits for a duration, the context or a signal, which may be nil.
func pause(ctx context.Context, d time.Duration, early signal) {
	select {
	case <-time.After(d):
	case <-ctx.Done():
	case <-early:
	}
}

// fault holds an error or nil. It is safe for concurrent use.
type fault struct{ err atomic.Pointer[error] }

func (f *fault) set(err error) { f.err.Store(&err) }

func (f *fault) get() error {
	if err := f.err.Load(); err != nil {
		return *err
	}
	return nil
}
