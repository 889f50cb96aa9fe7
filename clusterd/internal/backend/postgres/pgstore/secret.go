package pgstore

import (
	"context"

	"github.com/jackc/pgx/v5"

	"github.com/pando-go/pando/clusterd/internal/backend/postgres/connpool"
)

// JoinSecret returns the stored join secret. If there is none, it stores the proposed one, or a random one
// if row-level security applies to the table. No secret reaches the server's log.
func (db *DB) JoinSecret(ctx context.Context, proposed string) (secret string, err error) {
	const uniqueViolation, featureNotSupported = "23505", "0A000"
	if secret, err := db.ReadJoinSecret(ctx); err != nil || secret != "" {
		return secret, err
	}
	tx := db.begin()
	switch err := db.copySecret(ctx, proposed); {
	case err == nil:
		return proposed, nil
	case connpool.HasCode(err, uniqueViolation): // another node was faster
	case connpool.HasCode(err, featureNotSupported): // row-level security rules out COPY
		tx.queue(`INSERT INTO pando.join_secret (secret) VALUES (concat(gen_random_uuid(), gen_random_uuid())) ON CONFLICT DO NOTHING`)
	default:
		return "", explain(err)
	}
	tx.queue(`SELECT secret FROM pando.join_secret`).scan(&secret)
	err = tx.run(ctx)
	return secret, err
}

// ReadJoinSecret returns the stored join secret, or "" if there is none.
func (db *DB) ReadJoinSecret(ctx context.Context) (secret string, err error) {
	tx := db.begin()
	tx.queue(`SELECT coalesce((SELECT secret FROM pando.join_secret), '')`).scan(&secret)
	err = tx.run(ctx)
	return secret, err
}

// copySecret inserts the secret with a binary COPY. The server may log statements and their parameters, and
// quotes the rows of a textual COPY when that fails.
func (db *DB) copySecret(ctx context.Context, secret string) error {
	ctx, cancel := context.WithTimeout(ctx, connpool.Timeout)
	defer cancel()
	return db.conns.Transact(ctx, connpool.Write, func(tx pgx.Tx) error {
		_, err := tx.CopyFrom(ctx, pgx.Identifier{db.schema, "join_secret"}, []string{"secret"}, pgx.CopyFromRows([][]any{{secret}}))
		return err
	})
}
