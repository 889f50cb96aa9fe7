package postgres

import (
	"context"
	"slices"

	"github.com/pando-go/pando/clusterd"
	"github.com/pando-go/pando/clusterd/engine/member"
	"github.com/pando-go/pando/clusterd/internal/backend/postgres/admission"
	"github.com/pando-go/pando/clusterd/internal/backend/postgres/admission/gatekeeper"
	"github.com/pando-go/pando/clusterd/internal/entities/shardstate"
	"github.com/pando-go/pando/clusterd/internal/entities/typed"
)

// callerMeta is in the metadata of the members without handlers. They count as hosts that want no shards,
// so that all releases send them their reports.
var callerMeta = member.Pair{Key: "entities.caller", Value: "true"}

func isCaller(m clusterd.Member) bool { return slices.Contains(m.Info.Meta, callerMeta) }

// installGatekeeper attaches the service that decides this node's role.
func (d *Driver) installGatekeeper(ctx context.Context, app *typed.Application) (err error) {
	role := admission.Pending
	switch {
	case app.NoHandlers:
		role = admission.Caller
		if err := d.node.ServiceHandle().PublishMeta(callerMeta.Key, callerMeta.Value); err != nil {
			return err
		}
	case app.IgnoreMissingTypes || d.mayStoreAny(ctx, app.UserKinds):
		role = admission.Host
	}
	d.gate, err = gatekeeper.Install(d.node, gatekeeper.Config{
		DB: d.db, Roster: admission.NewRoster(role, app.UserKinds), Log: d.log,
		Admitted: func() {
			d.renewNow.raise()
			d.reconcileNow.raise()
			d.upgradeNow.raise()
		},
	})
	return err
}

// mayStoreAny reports whether the database has data of one of the kinds. It also returns true after an error,
// such as a locked table, which must not keep a program from its own data.
func (d *Driver) mayStoreAny(ctx context.Context, kinds []string) bool {
	names, err := d.db.Names(ctx, 0)
	d.noteError(ctx, "read the stored kinds", err)
	return err != nil || slices.ContainsFunc(names, func(n shardstate.Name) bool { return slices.Contains(kinds, n.Kind) })
}

func (d *Driver) mayHost() bool { return d.gate.Role() == admission.Host }
func (d *Driver) mayCall() bool { return d.mayHost() || d.gate.Role() == admission.Caller }
