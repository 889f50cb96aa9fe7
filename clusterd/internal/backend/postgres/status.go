package postgres

import (
	"cmp"
	"context"
	"errors"
	"sync/atomic"
	"time"

	"github.com/pando-go/pando/clusterd"
	"github.com/pando-go/pando/clusterd/internal/backend/postgres/pgstore"
	"github.com/pando-go/pando/clusterd/internal/entities"
	"github.com/pando-go/pando/clusterd/internal/operations/health"
	"github.com/pando-go/pando/clusterd/internal/sharding/router"
)

// For this long, operators are told about a failed operation and about lost commits.
const reportErrorFor, reportLossFor = 15 * time.Second, time.Hour

type counters struct {
	commitTimes, loadTimes router.DurationRecorder
	failures, fenced       atomic.Uint64
	lastFailure            atomic.Pointer[failure]
	lostCommitsAt          atomic.Pointer[time.Time]
}

type failure struct {
	at   time.Time
	text string
}

// noteError logs and counts the error of an operation, unless it is nil or ctx was cancelled.
func (d *Driver) noteError(ctx context.Context, operation string, err error) {
	if err != nil && ctx.Err() == nil {
		d.log.Warn("database operation failed", "operation", operation, "error", err)
		d.failures.Add(1)
		d.lastFailure.Store(&failure{time.Now(), operation + ": " + err.Error()})
	}
}

var _ clusterd.Starting = (*Driver)(nil)

// Waiting implements clusterd.Starting and [entities.Backend]. A short outage does not make a node unready.
func (d *Driver) Waiting() string {
	switch {
	case !d.mayCall():
		return d.gate.Waiting()
	case !d.holdsLease():
		return cmp.Or(d.leaseFault.get(), errors.New("this node has no lease on the database schema yet")).Error()
	case !d.mayHost(): // its calls wait for hosts
		return ""
	case !d.started.Load():
		return cmp.Or(d.claimFault.get(), errors.New("this node has just started, and some shards have no primary yet")).Error()
	}
	return d.rt.Waiting()
}

func (d *Driver) findings() (all []health.Finding) {
	add := func(c *health.Condition, text, remedy string) {
		all = append(all, health.Finding{Condition: c, Text: text, Remedy: remedy})
	}
	switch err, claim, last, lost := d.leaseFault.get(), d.claimFault.get(), d.lastFailure.Load(), d.lostCommitsAt.Load(); {
	case errors.Is(err, errOtherCluster):
		add(health.DatabaseUnavailable, err.Error(), "if this lasts, stop the other cluster, or give all nodes the same seeds")
	case errors.Is(err, errFormerMembers):
		add(health.DatabaseUnavailable, err.Error(), "if this lasts, stop the nodes that the cluster has recovered without")
	case err != nil:
		add(health.DatabaseUnavailable, err.Error(), "check the server, the network and the size of the pool; the node recovers automatically")
	case errors.Is(claim, errClaimBlocked):
		add(health.DatabaseUnavailable, claim.Error(), "find the oldest transaction in pg_stat_activity, and end it with pg_terminate_backend")
	case lost != nil && time.Since(*lost) < reportLossFor:
		add(health.DatabaseDegraded, pgstore.ErrLostCommits.Error(), "check the writes made before "+lost.UTC().Format(time.RFC3339)+", and use synchronous replication")
	case last != nil && time.Since(last.at) < reportErrorFor:
		add(health.DatabaseDegraded, "a database operation has failed recently: "+last.text, "see the logs of the node and of the server; the node retries automatically")
	}
	return all
}

func (d *Driver) available() bool { return d.holdsLease() && d.leaseFault.get() == nil }

// Status implements [entities.Database].
func (d *Driver) Status() entities.StoreStatus {
	s := entities.StoreStatus{
		Name: entities.PostgresMeta.Value, Available: d.available(),
		Commits: d.commitTimes.Durations(), Loads: d.loadTimes.Durations(), Failures: d.failures.Load(), Fenced: d.fenced.Load(),
	}
	d.mu.Lock()
	defer d.mu.Unlock()
	for shard := range d.shards {
		primary, run := d.table.Primary(shard)
		s.Shards = append(s.Shards, entities.ShardOwner{Primary: primary.Address, Planned: d.table.Planned(shard).Address, Run: run})
	}
	return s
}
