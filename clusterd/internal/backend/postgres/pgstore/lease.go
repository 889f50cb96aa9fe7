package pgstore

import (
	"context"
	"errors"

	"github.com/jackc/pgx/v5"

	"github.com/pando-go/pando/clusterd/internal/backend/postgres/connpool"
)

var errReplaced = errors.New("the schema was replaced with another one; restart all nodes to use it")

// Holder is the row that names the cluster that holds the schema.
type Holder struct {
	Identity        string
	Tenure, Counter int64
}

// Renew raises the counter if the cluster with this identity holds the schema. It takes the schema if
// that was released, or if the counter equals abandoned. joined is the first view of the calling node.
func (db *DB) Renew(ctx context.Context, chain *Chain, identity string, joined uint64, abandoned int64) (h Holder, err error) {
	tx := db.beginAs(connpool.Lease)
	tx.queue(`SELECT FROM pando.cluster FOR UPDATE`) // so that the last statement reports what this renewal has done
	tx.queue(`UPDATE pando.cluster SET holder = $1, counter = counter + 1,
			tenure = CASE holder WHEN $1 THEN tenure ELSE $2 END, last_join = greatest(CASE holder WHEN $1 THEN last_join END, $3)
		WHERE store_id = $4 AND (holder IN ($1, '') OR counter = $5)`, identity, NewToken(), int64(joined), db.ID, abandoned)
	tx.queue(`SELECT holder, tenure, counter FROM pando.cluster WHERE store_id = $1`, db.ID).scan(&h.Identity, &h.Tenure, &h.Counter)
	if err = tx.runIn(ctx, chain); errors.Is(err, pgx.ErrNoRows) {
		err = errReplaced
	}
	return h, err
}

// Release lets the next cluster take the schema immediately. The caller knows that no node of the view
// will serve again. Release does nothing if a node that joined later has renewed the lease.
func (db *DB) Release(ctx context.Context, tenure int64, view uint64) error {
	tx := db.beginAs(connpool.Lease)
	tx.queue(`UPDATE pando.cluster SET holder = '', tenure = 0, counter = counter + 1 WHERE tenure = $1 AND last_join <= $2`, tenure, int64(view))
	return tx.run(ctx)
}
