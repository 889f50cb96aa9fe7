package pgstore

import (
	"context"
	"errors"
	"strings"

	"github.com/jackc/pgx/v5"
)

// UnfinalizedError means that a cluster holds a schema of version 1, which must not change under its nodes.
type UnfinalizedError struct {
	// Counter is that of the lease. The cluster is running if it changes.
	Counter int64
}

func (*UnfinalizedError) Error() string {
	return `a cluster that has not finalized protocol version 4 is using it; run "pandoctl finalize" on the old cluster ` +
		`before you roll it to release 0.8.0, or stop all nodes and start all of them with this release`
}

// checkUpgradable returns an [UnfinalizedError] unless the schema has at least minVersion, or its lease is
// released or has the counter abandoned. In those cases no cluster can take the lease until tx ends.
func (db *DB) checkUpgradable(ctx context.Context, tx pgx.Tx, abandoned int64) error {
	var version int
	if err := tx.QueryRow(ctx, qualify(readVersion, db.schema)).Scan(&version); err != nil || version >= minVersion {
		return err
	}
	if _, err := db.missingSteps(ctx, tx); err != nil { // the old cluster could not finalize either
		return err
	}
	// The row of a running cluster is not locked, so its renewals never wait for this transaction.
	err := tx.QueryRow(ctx, qualify(`SELECT FROM pando.cluster WHERE holder = '' AND tenure = 0 OR counter = $1 FOR UPDATE`, db.schema), abandoned).Scan()
	if !errors.Is(err, pgx.ErrNoRows) {
		return err
	}
	held := new(UnfinalizedError)
	if err := tx.QueryRow(ctx, qualify(`SELECT counter FROM pando.cluster`, db.schema)).Scan(&held.Counter); err != nil {
		return err
	}
	return held
}

// complete migrates a schema that no node of an older version is using, and records minVersion.
func (db *DB) complete(ctx context.Context, tx pgx.Tx) error {
	missing, err := db.missingSteps(ctx, tx)
	if err != nil {
		return err
	}
	for _, i := range missing {
		if _, err := tx.Exec(ctx, qualify(strings.Join(migration[i].statements(), ";"), db.schema)); err != nil {
			return err
		}
	}
	var version int
	if err := tx.QueryRow(ctx, qualify(readVersion, db.schema)).Scan(&version); err != nil || version >= minVersion {
		return err // the user needs no privilege to insert
	}
	_, err = tx.Exec(ctx, qualify(`INSERT INTO pando.migrations (version) VALUES ($1) ON CONFLICT DO NOTHING`, db.schema), minVersion)
	return err
}

// missingSteps returns indexes into migration, or [ErrNotMigrated].
func (db *DB) missingSteps(ctx context.Context, tx pgx.Tx) ([]int32, error) {
	var p progress
	if err := tx.QueryRow(ctx, qualify(readProgress, db.schema), db.progressArgs()...).Scan(&p.missing, &p.denied, &p.mayAlter); err != nil {
		return nil, err
	}
	return p.missing, p.check(db.schema)
}
