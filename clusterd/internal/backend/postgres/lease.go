package postgres

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/pando-go/pando/clusterd/internal/backend/postgres/ownership"
	"github.com/pando-go/pando/clusterd/internal/backend/postgres/pgstore"
)

var errOtherCluster = errors.New("another cluster of the same name holds the schema")

// setCluster gives up everything that this node holds for its previous cluster. Callers hold the lock.
func (d *Driver) setCluster(identity string, view uint64) {
	d.dropShards()
	d.identity, d.joined, d.lease = identity, view, ownership.Lease{Duration: d.cfg.Lease}
	d.leaseUntil.Store(new(time.Time))
	d.renewNow.raise()
}

// holdsLease also checks the wall clock, because the monotonic one stops while the machine is suspended.
func (d *Driver) holdsLease() bool {
	now, until := time.Now(), d.leaseUntil.Load()
	return now.Before(*until) && now.UnixNano() < until.UnixNano()
}

// renew renews or acquires the lease. A node without a quorum must not keep the schema from a new cluster.
func (d *Driver) renew(ctx context.Context) {
	d.mu.Lock()
	if d.chainExpired() {
		d.dropShards()
	}
	began := time.Now()
	identity, joined, chain, abandoned, finished := d.identity, d.joined, d.chain, d.lease.Abandoned(began), d.table.Finished()
	d.mu.Unlock()
	if identity == "" || finished || !d.node.MayAct() {
		return
	}
	limited, cancel := context.WithTimeout(ctx, d.cfg.Lease*2/5) // leaves time for another connection
	defer cancel()
	holder, err := d.db.Renew(limited, chain, identity, joined, abandoned)
	d.noteError(ctx, "renew the lease", err)
	d.update(func() {
		switch {
		case identity != d.identity || d.checkChain(chain, err):
		case err != nil:
			d.leaseFault.set(fmt.Errorf("the database is unavailable: %w", err))
		case holder.Identity != identity:
			d.refused(holder)
		default:
			d.renewed(began, holder)
		}
		d.leaseUntil.Store(new(d.lease.Until()))
	})
}

func (d *Driver) refused(holder pgstore.Holder) {
	if !errors.Is(d.leaseFault.get(), errOtherCluster) {
		d.log.Warn("waiting for another cluster to give up the database schema", "holder", holder.Identity)
	}
	d.lease.Refused(time.Now(), holder.Counter)
	d.leaseFault.set(fmt.Errorf("%w; this one takes over %v after that one has stopped", errOtherCluster, d.cfg.Lease*3/2))
}

func (d *Driver) renewed(began time.Time, holder pgstore.Holder) {
	if d.lease.Renewed(began, holder.Tenure) {
		d.dropShards()
	}
	if d.leaseFault.get() != nil {
		d.log.Info("database is available")
		d.leaseFault.set(nil)
	}
}

// checkChain drops all shards if err shows that the database has lost commits on which they depend. It
// reports whether err is of that kind. Callers hold the lock.
func (d *Driver) checkChain(chain *pgstore.Chain, err error) bool {
	lost := errors.Is(err, pgstore.ErrLostCommits)
	if lost && chain == d.chain {
		d.dropShards()
		if !d.chainExpired() {
			d.log.Error("database has lost acknowledged commits; reloading all entities")
			d.lostCommitsAt.Store(new(time.Now()))
		}
	}
	return lost
}

// chainExpired reports whether the receipts of the chain may have been deleted because of their age.
func (d *Driver) chainExpired() bool {
	return time.Since(*d.leaseUntil.Load()) > pgstore.ReceiptLifetime*3/4
}

// releaseIfLast spares the next cluster the wait, if all hosts of this one have left in order.
func (d *Driver) releaseIfLast(ctx context.Context) {
	d.mu.Lock()
	view, last := d.table.AllFinished()
	tenure := d.lease.Tenure()
	d.mu.Unlock()
	if last && tenure != 0 {
		limited, cancel := context.WithTimeout(ctx, 2*time.Second)
		defer cancel()
		d.noteError(ctx, "release the schema", d.db.Release(limited, tenure, view))
	}
}
