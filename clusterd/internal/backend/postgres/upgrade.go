package postgres

import (
	"context"
	"errors"

	"github.com/pando-go/pando/clusterd/internal/backend/postgres/pgstore"
	"github.com/pando-go/pando/clusterd/internal/health"
)

// upgradeSchema migrates the schema, and stores the protocol version that the cluster has finalized. It
// runs periodically and after a finalization. Until it succeeds, the node serves with the stored version.
func (d *Driver) upgradeSchema(ctx context.Context) {
	if !d.mayCall() {
		return
	}
	err := d.db.Migrate(ctx)
	if errors.Is(err, pgstore.ErrNotMigrated) {
		if d.schemaFault.get() == nil {
			d.log.Warn("database schema needs a migration; serving without the features of this release", "error", err)
		}
		d.schemaFault.set(err)
		return
	}
	if err == nil {
		d.schemaFault.set(nil)
		err = d.storeProtocol(ctx, d.node.Finalized())
	}
	d.noteError(ctx, "upgrade the schema", err)
}

// syncProtocol must run between claiming and loading a shard. The previous owner may have written with a
// version that this node has not seen yet, or a failover may have lost the version that this node uses.
func (d *Driver) syncProtocol(ctx context.Context) error {
	return d.storeProtocol(ctx, d.db.Protocol())
}

// storeProtocol reads the schema's protocol version, and raises it if it is below want.
func (d *Driver) storeProtocol(ctx context.Context, want uint32) error {
	stored, err := d.db.ReadProtocol(ctx)
	d.mu.Lock()
	identity := d.identity
	d.mu.Unlock()
	if err != nil || stored >= want || identity == "" {
		return err
	}
	ctx, cancel := context.WithTimeout(ctx, d.cfg.leaseTimeout())
	defer cancel()
	return d.db.Finalize(ctx, identity)
}

func (d *Driver) schemaFindings() []health.Finding {
	err := d.schemaFault.get()
	if err == nil {
		return nil
	}
	return []health.Finding{{Condition: health.DatabaseDegraded, Text: err.Error(), Remedy: "run that SQL while the nodes serve; they need no restart"}}
}
