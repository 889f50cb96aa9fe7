package formation

import (
	"context"
	"fmt"
	"time"

	"github.com/pando-go/pando/clusterd/internal/backend/postgres/pgstore"
)

const locateInterval = 100 * time.Millisecond

// Locate waits for a running cluster to hold the schema, and returns the addresses of some of its nodes.
// It only reads. Like a node, it waits to see the lease change, because the addresses and the secret in a
// copy of the database lead to the cluster of the original.
func Locate(ctx context.Context, db *pgstore.DB) ([]string, error) {
	first, _, err := db.ReadHolder(ctx, 0)
	if err != nil {
		return nil, err
	}
	for {
		holder, addresses, err := db.ReadHolder(ctx, maxContacts)
		switch {
		case ctx.Err() != nil:
			return nil, fmt.Errorf("no running cluster holds this database: %w", context.Cause(ctx))
		case err != nil:
			return nil, err
		case holder.Counter != first.Counter && len(addresses) > 0:
			return addresses, nil
		}
		select {
		case <-time.After(locateInterval):
		case <-ctx.Done():
		}
	}
}
