package postgres

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"time"

	"github.com/pando-go/pando/clusterd/internal/backend/postgres/admission"
	"github.com/pando-go/pando/clusterd/internal/backend/postgres/ownership"
	"github.com/pando-go/pando/clusterd/internal/backend/postgres/pgstore"
)

var (
	errOtherCluster  = errors.New("another cluster of the same name holds the schema")
	errFormerMembers = errors.New("the cluster has recovered without some members, whose lease on the schema may still be valid")
)

// sameCluster reports whether two identities differ at most in their branches.
func sameCluster(a, b string) bool {
	a, _, _ = strings.Cut(a, "/")
	b, _, _ = strings.Cut(b, "/")
	return a == b
}

// setCluster gives up everything that this node holds for its previous cluster. Callers hold the lock.
func (d *Driver) setCluster(identity string, view uint64) {
	d.dropShards()
	d.former, d.missing = ownership.Predecessor{}, ownership.Missing{}
	if sameCluster(identity, d.identity) {
		d.former = d.table.Predecessor(d.lease.Tenure())
	}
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
	former, succeeds := d.former, d.table.Succeeds(d.former)
	role, hostless, view := d.gate.Role(), d.table.Hostless(), d.view.Number
	d.mu.Unlock()
	if identity == "" || role == admission.Pending || finished || !d.gate.HasQuorum() {
		return
	}
	limited, cancel := context.WithTimeout(ctx, d.cfg.leaseTimeout())
	defer cancel()
	if d.unused { // after the first renewal, a schema without a version looks like that of an older release
		d.unused = d.syncVersion(limited) != nil
	}
	if succeeds {
		d.noteError(ctx, "release the schema", d.db.Release(limited, former.Tenure, former.View))
	}
	var holder pgstore.Holder
	var err error
	if role == admission.Host {
		holder, err = d.db.Renew(limited, chain, identity, joined, abandoned)
	} else {
		holder, err = d.db.RenewVacancy(limited, pgstore.Vacancy{Identity: identity, Address: d.self().Address, Hostless: hostless, Abandoned: abandoned})
		holder.Identity = holder.Cluster(identity)
	}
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
			if role == admission.Host || hostless != 0 { // otherwise it has only read the lease
				d.table.SetRenewed(view)
				d.missing.Renewed(view)
			}
		}
		d.leaseUntil.Store(new(d.lease.Until()))
	})
}

func (d *Driver) refused(holder pgstore.Holder) {
	d.lease.Refused(time.Now(), holder.Counter)
	if sameCluster(holder.Identity, d.identity) {
		if !errors.Is(d.leaseFault.get(), errFormerMembers) {
			d.log.Info("waiting for former members to restart, or for their database lease to expire")
		}
		d.leaseFault.set(fmt.Errorf("%w; it continues when they have restarted, or after %v", errFormerMembers, d.cfg.Lease*3/2))
		return
	}
	if !errors.Is(d.leaseFault.get(), errOtherCluster) {
		d.log.Warn("waiting for another cluster to give up the database schema", "holder", holder.Identity,
			"remedy", "if the wait outlasts the lease, stop that cluster or correct the seeds")
	}
	d.leaseFault.set(fmt.Errorf("%w; this one takes over %v after that one has stopped", errOtherCluster, d.cfg.Lease*3/2))
}

func (d *Driver) renewed(began time.Time, holder pgstore.Holder) {
	d.former = ownership.Predecessor{}
	if d.lease.Renewed(began, holder.Tenure) {
		d.dropShards()
	}
	if d.leaseFault.get() != nil {
		d.log.Info("database is available")
		d.leaseFault.set(nil)
	}
}

// checkChain drops all shards if err shows that the database may have lost commits on which they depend.
// It reports whether err is of that kind. Callers hold the lock.
func (d *Driver) checkChain(chain *pgstore.Chain, err error) bool {
	lost := errors.Is(err, pgstore.ErrLostCommits)
	broken := lost || errors.Is(err, pgstore.ErrNewEpoch)
	if broken && chain == d.chain {
		d.dropShards()
		d.renewNow.raise()
		if lost && !d.chainExpired() {
			d.log.Error("database has lost acknowledged commits; reloading all entities",
				"remedy", "it was restored, or failed over to a standby that was behind; check the latest writes, and use synchronous replication")
			d.lostCommitsAt.Store(new(time.Now()))
		}
	}
	return broken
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
