package postgres

import (
	"context"
	"errors"
	"log/slog"
	"time"

	"github.com/jackc/pgx/v5/pgxpool"

	"github.com/pando-go/pando/clusterd/internal/backend/postgres/ownership"
	"github.com/pando-go/pando/clusterd/internal/backend/postgres/pgstore"
)

// OpenTimeout bounds each attempt of [Open].
const OpenTimeout = 20 * time.Second

// Open is like [pgstore.Open], but watches the lease of a cluster that holds a schema of version 1. It fails
// as soon as that is renewed, and migrates the schema once it is released or abandoned.
func Open(ctx context.Context, pool *pgxpool.Pool, cfg pgstore.Config, leaseDuration time.Duration, log *slog.Logger) (*pgstore.DB, error) {
	lease := ownership.Lease{Duration: leaseDuration}
	var first *pgstore.UnfinalizedError
	for {
		cfg.Abandoned = max(0, lease.Abandoned(time.Now()))
		limited, cancel := context.WithTimeout(ctx, OpenTimeout)
		db, err := pgstore.Open(limited, pool, cfg)
		cancel()
		held, ok := errors.AsType[*pgstore.UnfinalizedError](err)
		switch {
		case !ok || first != nil && held.Counter != first.Counter:
			return db, err
		case first == nil:
			first = held
			lease.Refused(time.Now(), held.Counter)
			log.Info("waiting for the database lease of an older cluster to expire before migrating the schema", "wait", leaseDuration*3/2)
		}
		pause(ctx, leaseDuration/10, nil)
	}
}
