package pgstore

import (
	"context"
	"errors"
	"fmt"
	"strings"

	"github.com/cespare/xxhash/v2"
	"github.com/jackc/pgx/v5"

	"github.com/pando-go/pando/clusterd/internal/backend/postgres/connpool"
)

var errReplaced = errors.New("the schema was replaced with another one; restart all nodes to use it")

// Holder is the row that names the cluster that holds the schema.
type Holder struct {
	Identity        string
	Tenure, Counter int64
}

// Vacant reports whether a cluster without hosts renews the row. See [DB.RenewVacancy].
func (h Holder) Vacant() bool { return h.Identity == "" && h.Tenure != 0 }

// Cluster names the cluster that renews the row, even if it is vacant, or returns "" if the row was released.
// own is the identity of the caller's cluster.
func (h Holder) Cluster(own string) string {
	switch {
	case !h.Vacant():
		return h.Identity
	case h.Tenure == vacantTenure(own):
		return own
	}
	return fmt.Sprintf("%x (without hosts)", h.Tenure)
}

// Renew raises the counter if the cluster with this identity holds the schema. It takes the schema if
// that was released, or if the counter equals abandoned. joined is the first view of the calling node.
func (db *DB) Renew(ctx context.Context, chain *Chain, identity string, joined uint64, abandoned int64) (h Holder, err error) {
	tx := db.beginAs(connpool.Lease)
	tx.queue(`SELECT FROM pando.cluster FOR UPDATE`) // so that the last statement reports what this renewal has done
	tx.queue(`UPDATE pando.cluster SET holder = $1, counter = counter + 1,
			tenure = CASE holder WHEN $1 THEN tenure ELSE $2 END, last_join = greatest(CASE holder WHEN $1 THEN last_join END, $3)
		WHERE store_id = $4 AND (holder IN ($1, '') OR counter = $5)`, identity, NewToken(), int64(joined), db.ID, abandoned)
	tx.readHolder(&h)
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

// Vacancy describes the request of a node that serves no shards. See [DB.RenewVacancy].
type Vacancy struct {
	Identity  string // of its cluster
	Address   string
	Hostless  uint64 // a view in which no member will ever serve a shard, or 0
	Abandoned int64  // as in [DB.Renew]
}

// RenewVacancy is the form of Renew for a node that serves no shards. It leaves a lease of hosts alone, unless
// that is abandoned or they have all left. Otherwise it renews the row without naming a holder, so that any
// host can take it, and stores the node's address as the contact point.
func (db *DB) RenewVacancy(ctx context.Context, v Vacancy) (h Holder, err error) {
	tx := db.beginAs(connpool.Lease)
	tx.queue(`WITH vacant AS (UPDATE pando.cluster SET holder = '', tenure = $2, counter = counter + 1, last_join = 0
			WHERE store_id = $1 AND (holder = '' AND tenure IN (0, $2) OR counter = $3 OR holder = $4 AND greatest(last_join, 1) <= $5) RETURNING tenure)
		UPDATE pando.shards s SET tenure = v.tenure, address = $6 FROM vacant v WHERE shard = 0 AND (s.tenure <> v.tenure OR address <> $6)`,
		db.ID, vacantTenure(v.Identity), v.Abandoned, v.Identity, int64(v.Hostless), v.Address)
	tx.readHolder(&h)
	if err = tx.run(ctx); errors.Is(err, pgx.ErrNoRows) {
		err = errReplaced
	}
	return h, err
}

// vacantTenure identifies a cluster in a row that names no holder. It is the same for all branches.
func vacantTenure(identity string) int64 {
	cluster, _, _ := strings.Cut(identity, "/")
	return int64(xxhash.Sum64String(cluster)>>1) | 1
}

func (tx *transaction) readHolder(h *Holder) {
	tx.queue(`SELECT holder, tenure, counter FROM pando.cluster WHERE store_id = $1`, tx.db.ID).scan(&h.Identity, &h.Tenure, &h.Counter)
}
