package pgstore

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"

	"github.com/jackc/pgx/v5"
	"google.golang.org/protobuf/proto"

	"github.com/pando-go/pando/clusterd/internal/entities/durablepb"
	"github.com/pando-go/pando/clusterd/internal/entities/typed"
)

// This file decides whether an import may fill a schema, and removes what idle nodes have left in it.

var errNotEmpty = errors.New("the schema is not empty; choose another schema, or empty this one as docs/entities/postgres.md describes")

// prepareTarget leaves the schema empty, unless it may hold an earlier import or belongs to another
// cluster, which [DB.register] refuses.
func (im *Import) prepareTarget(ctx context.Context, tx pgx.Tx) error {
	var name string
	var renewals int64
	// The lock keeps waiting nodes from taking the lease. The row of a running cluster is not locked.
	err := tx.QueryRow(ctx, qualify(`SELECT name, counter FROM pando.cluster WHERE holder = '' FOR UPDATE`, im.db.schema)).Scan(&name, &renewals)
	if errors.Is(err, pgx.ErrNoRows) {
		return im.checkUnregistered(ctx, tx)
	}
	if err != nil || name != im.cluster {
		return err
	}
	switch table, err := im.findApplicationData(ctx, tx); {
	case err != nil:
		return err
	case table == "":
		return im.clear(ctx, tx)
	case renewals > 0:
		return fmt.Errorf("the cluster %q has used it, and %s has rows: %w", name, table, errNotEmpty)
	}
	im.Repeated = true
	return nil
}

func (im *Import) checkUnregistered(ctx context.Context, tx pgx.Tx) error {
	var name string
	err := tx.QueryRow(ctx, qualify(`SELECT name FROM pando.cluster`, im.db.schema)).Scan(&name)
	if !errors.Is(err, pgx.ErrNoRows) {
		return cmp.Or(err, fmt.Errorf("it is in use by the cluster %q; stop its nodes gracefully, after restarting one if they have crashed", name))
	}
	for _, table := range im.db.tables() {
		var hasRows bool
		if err := tx.QueryRow(ctx, `SELECT EXISTS (SELECT FROM `+table+`)`).Scan(&hasRows); err != nil || hasRows {
			return cmp.Or(err, fmt.Errorf("%s has rows: %w", table, errNotEmpty))
		}
	}
	return nil
}

// findApplicationData returns a table that holds data of the application, or "". Jobs and their permits do
// not count, because nodes store those by themselves.
func (im *Import) findApplicationData(ctx context.Context, tx pgx.Tx) (string, error) {
	// Locking the fences waits for any late commit, and holds back further ones.
	if _, err := tx.Exec(ctx, qualify(`SELECT FROM pando.shards FOR UPDATE`, im.db.schema)); err != nil {
		return "", err
	}
	for _, table := range []string{"entities", "timers", "outbox", "idempotency_keys", "feed", "history", "maps"} {
		var found bool
		err := tx.QueryRow(ctx, qualify(`SELECT EXISTS (SELECT FROM pando.`+table+` WHERE kind NOT IN ($1, $2))`, im.db.schema),
			typed.DeclaredName(typed.JobKind), typed.DeclaredName(typed.LimitKind)).Scan(&found)
		if err != nil || found {
			return table, err
		}
	}
	return "", nil
}

// clear deletes everything but the schema's version, the join secret and the offsets of sinks. It avoids
// TRUNCATE, which needs another privilege.
func (im *Import) clear(ctx context.Context, tx pgx.Tx) error {
	if err := im.noteDiscardedBuilds(ctx, tx); err != nil {
		return fmt.Errorf("read the table feeds: %w", err)
	}
	tables := im.db.tables()
	for _, s := range migration {
		if s.isTable && s.relation != "join_secret" {
			tables = append(tables, qualify("pando."+s.relation, im.db.schema))
		}
	}
	for _, table := range tables {
		if _, err := tx.Exec(ctx, `DELETE FROM `+table); err != nil {
			return err
		}
	}
	return nil
}

func (im *Import) noteDiscardedBuilds(ctx context.Context, tx pgx.Tx) error {
	rows, err := tx.Query(ctx, qualify(`SELECT state FROM pando.feeds`, im.db.schema))
	if err != nil {
		return err
	}
	var state []byte
	_, err = pgx.ForEachRow(rows, []any{&state}, func() error {
		var feed durablepb.FeedState
		if err := proto.Unmarshal(state, &feed); err != nil {
			return err
		}
		for _, c := range feed.Cursors {
			im.discardedBuilds[int64(c.Offset.GetBuild())] = true
		}
		return nil
	})
	return err
}

// DeleteDiscardedOffsets deletes the sink offsets that only the schema's former contents refer to, because
// they would stop their projections. Call it after the last shard. It does nothing if the user may not.
func (im *Import) DeleteDiscardedOffsets(ctx context.Context) error {
	if len(im.discardedBuilds) == 0 || !im.mayReadOffsets || !im.mayDeleteOffsets {
		return nil
	}
	tx := im.db.begin()
	tx.queue(`DELETE FROM pando.projection_offsets WHERE build IN (SELECT unnest($1::bigint[]))`, slices.Sorted(maps.Keys(im.discardedBuilds)))
	return tx.run(ctx)
}
