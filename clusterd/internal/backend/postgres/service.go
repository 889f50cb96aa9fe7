package postgres

import (
	"context"
	"encoding/json"
	"slices"
	"time"

	"github.com/pando-go/pando/clusterd"
	"github.com/pando-go/pando/clusterd/internal/backend/postgres/ownership"
	"github.com/pando-go/pando/clusterd/internal/backend/postgres/pgstore"
	"github.com/pando-go/pando/clusterd/internal/entities"
	"github.com/pando-go/pando/clusterd/internal/membership/core"
	"github.com/pando-go/pando/seedjoin/member"
)

// ViewActive implements [clusterd.Attached].
func (d *Driver) ViewActive(v clusterd.ViewActive) {
	cluster := d.node.View()
	d.update(func() {
		hosts := hostsOf(v, d.table.Hosts(), d.callersStopping)
		d.missing.SetView(time.Now(), v.Number, d.table.Hosts(), hosts)
		if identity := pgstore.Identity(cluster.ClusterID, cluster.Branch); identity != d.identity {
			d.setCluster(identity, v.Number)
		}
		if d.table.Self() != d.self() {
			d.table = ownership.NewTable(d.self(), len(d.shards))
		}
		d.table.SetView(v.Number, hosts)
		if d.view.Finalized != 0 && v.Finalized > d.view.Finalized {
			d.maintainNow.raise()
		}
		d.view = v
		d.compareVersions()
	})
	if d.cancel == nil {
		d.start()
	}
}

// compareVersions ignores the members that never run entities. Callers hold the lock.
func (d *Driver) compareVersions() {
	passive := func(m clusterd.Member) bool { return isCaller(m) || d.table.IsPassive(m.Node) }
	d.upgrading.Store(entities.VersionsDiffer(slices.DeleteFunc(slices.Clone(d.view.Members), passive), isHost))
}

// update calls change with the lock, and has its consequences carried out.
func (d *Driver) update(change func()) {
	d.mu.Lock()
	defer d.mu.Unlock()
	change()
	d.reconcileNow.raise()
	d.claimNow.raise()
}

// Receive implements [clusterd.Attached]. It ignores a malformed report.
func (d *Driver) Receive(from member.Node, payload []byte) {
	var report ownership.Report
	if json.Unmarshal(payload, &report) == nil {
		d.update(func() {
			d.table.Receive(from, report)
			d.missing.Renewed(report.Renewed)
		})
	}
}

// SendFailed does nothing, because reports are repeated.
func (*Driver) SendFailed(member.Node, []byte, error) {}

var _ core.Finisher = (*Driver)(nil)

// FinishWork implements core.Finisher.
func (d *Driver) FinishWork(ctx context.Context) { d.rt.Drain(ctx) }

var _ core.Callee = (*Driver)(nil)

// SetCallersStopping implements core.Callee.
func (d *Driver) SetCallersStopping(stopping bool) {
	d.update(func() {
		ended := d.callersStopping && !stopping
		d.callersStopping = stopping
		if ended {
			d.table.SetView(d.view.Number, hostsOf(d.view, d.table.Hosts(), false))
		}
	})
}

// Leaving implements [clusterd.Attached].
func (d *Driver) Leaving() { d.update(func() { d.leaving = true }) }

// Fenced implements [clusterd.Attached]. MayServe checks the node's lease for each message.
func (d *Driver) Fenced(bool) { d.renewNow.raise() }

// Tick implements [clusterd.Attached].
func (d *Driver) Tick(now time.Time) time.Time { return d.rt.Router().Sweep(now) }

// Removed implements [clusterd.Attached].
func (d *Driver) Removed(context.Context) error {
	d.update(func() {
		d.setCluster("", 0)
		d.table.SetView(0, nil)
		d.callersStopping = false
	})
	return nil
}

// Stop implements [clusterd.Attached].
func (d *Driver) Stop(ctx context.Context) {
	d.rt.Stop()
	if d.cancel != nil {
		d.cancel()
		d.workers.Wait()
	}
	d.SetCallersStopping(false) // the last member is removed before the node reports that
	d.update(d.dropShards)
	d.releaseIfLast(ctx)
}
