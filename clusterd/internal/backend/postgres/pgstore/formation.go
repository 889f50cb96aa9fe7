package pgstore

import (
	"context"
	"errors"
	"fmt"
	"net"

	"github.com/jackc/pgx/v5"

	"github.com/pando-go/pando/clusterd/internal/backend/postgres/connpool"
)

// Identity returns the name under which a branch of a cluster holds the schema.
func Identity(clusterID string, branch uint64) string { return fmt.Sprintf("%s/%d", clusterID, branch) }

// ReadHolder returns the cluster that holds the schema, and the addresses of up to limit nodes that have
// claimed shards for it. Those with the newest claims come first. A vacant schema has one address.
func (db *DB) ReadHolder(ctx context.Context, limit int) (h Holder, addresses []string, err error) {
	tx := db.beginAs(connpool.Lease)
	tx.queue(`SELECT holder, tenure, counter, ARRAY(
			SELECT address FROM pando.shards s WHERE s.tenure = c.tenure AND c.tenure <> 0 GROUP BY address ORDER BY max(view) DESC, address LIMIT $2)
		FROM pando.cluster c WHERE store_id = $1`, db.ID, limit).scan(&h.Identity, &h.Tenure, &h.Counter, &addresses)
	if err = tx.run(ctx); errors.Is(err, pgx.ErrNoRows) {
		err = errReplaced
	}
	return h, addresses, err
}

// LocalAddress returns this end of a connection to the database, and the client port that the server sees.
// The port is 0 if the server was reached through a Unix socket.
func (db *DB) LocalAddress(ctx context.Context) (local net.Addr, clientPort int, err error) {
	err = db.conns.Transact(ctx, connpool.Write, func(tx pgx.Tx) error {
		local = tx.Conn().PgConn().Conn().LocalAddr()
		return tx.QueryRow(ctx, `SELECT coalesce(inet_client_port(), 0)`).Scan(&clientPort)
	})
	return local, clientPort, explain(err)
}
