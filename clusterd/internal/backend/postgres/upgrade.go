package postgres

import (
	"context"
	"errors"

	"github.com/pando-go/pando/clusterd/internal/backend/postgres/pgstore"
	"github.com/pando-go/pando/clusterd/internal/operations/health"
)

// maintainSchema runs periodically, and when the cluster finalizes a protocol version, which it records. It also
// migrates the schema and records its version again, if the database has lost either in a failover.
func (d *Driver) maintainSchema(ctx context.Context) {
	if !d.mayCall() {
		return
	}
	err := d.db.Migrate(ctx)
	if err == nil {
		err = d.syncVersion(ctx)
	}
	if errors.Is(err, pgstore.ErrNotMigrated) {
		if d.schemaFault.get() == nil {
			d.log.Warn("database schema needs a migration", "error", err)
		}
		d.schemaFault.set(err)
		return
	}
	if err == nil {
		d.schemaFault.set(nil)
	}
	d.noteError(ctx, "upgrade the schema", err)
}

// syncVersion gives the schema and the cluster the higher of their protocol versions. It must run between claiming
// and loading a shard. The previous owner may have written with a version that this node does not support, or a
// failover may have lost the version that this node uses.
func (d *Driver) syncVersion(ctx context.Context) error {
	stored, err := d.db.Finalized(ctx)
	d.mu.Lock()
	identity := d.identity
	d.mu.Unlock()
	if err != nil || identity == "" {
		return err
	}
	version := max(stored, d.node.Finalized())
	if err := d.node.ServiceHandle().RequireProtocol(version); err != nil || stored == version {
		return err
	}
	ctx, cancel := context.WithTimeout(ctx, d.cfg.leaseTimeout())
	defer cancel()
	return d.db.Finalize(ctx, identity, version)
}

func (d *Driver) schemaFindings() []health.Finding {
	err := d.schemaFault.get()
	if err == nil {
		return nil
	}
	return []health.Finding{{Condition: health.DatabaseDegraded, Text: err.Error(), Remedy: "run that SQL while the nodes serve; they need no restart"}}
}
