package postgres

import (
	"context"
	"slices"

	"github.com/pando-go/pando/clusterd"
	"github.com/pando-go/pando/clusterd/internal/backend/postgres/admission"
	"github.com/pando-go/pando/clusterd/internal/backend/postgres/admission/gatekeeper"
	"github.com/pando-go/pando/clusterd/internal/entities"
	"github.com/pando-go/pando/clusterd/internal/entities/shardstate"
	"github.com/pando-go/pando/clusterd/internal/entities/typed"
	"github.com/pando-go/pando/seedjoin/member"
)

func isCaller(m clusterd.Member) bool { return slices.Contains(m.Info.Meta, entities.CallerMeta) }

// installGatekeeper attaches the service that decides this node's role.
func (d *Driver) installGatekeeper(ctx context.Context, app *typed.Application) (err error) {
	role := admission.Pending
	var meta []member.Pair
	switch {
	case app.NoHandlers:
		role, meta = admission.Caller, []member.Pair{entities.CallerMeta}
	case app.IgnoreMissingTypes || d.mayStoreAny(ctx, app.UserKinds):
		role = admission.Host
	}
	d.gate, err = gatekeeper.Install(d.node, gatekeeper.Config{
		DB: d.db, Roster: admission.NewRoster(role, app.UserKinds), Log: d.log, Available: d.available, Meta: meta,
		Admitted: func() {
			d.renewNow.raise()
			d.reconcileNow.raise()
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
