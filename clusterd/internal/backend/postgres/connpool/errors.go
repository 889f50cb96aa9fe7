package connpool

import (
	"context"
	"errors"
	"os"

	"github.com/jackc/pgx/v5/pgconn"
)

var (
	// ErrReadOnly means that a connection has reached a standby, whose data is stale.
	ErrReadOnly = errors.New("the server is read-only; connect to the primary")
	// ErrUnconfirmed means that a transaction is visible, but that a failover may still lose it. It is
	// durable once a later transaction that writes has committed on the same server.
	ErrUnconfirmed = errors.New("the server committed with a warning, so a synchronous standby may lack the transaction")
)

// SQLSTATE codes.
const (
	readOnlyTransaction = "25006"
	lockNotAvailable    = "55P03"
)

// HasCode reports whether err is an error of the server with the given SQLSTATE.
func HasCode(err error, code string) bool {
	e, ok := errors.AsType[*pgconn.PgError](err)
	return ok && e.Code == code
}

func isReadOnly(err error) bool {
	return errors.Is(err, ErrReadOnly) || HasCode(err, readOnlyTransaction)
}

func isTimeout(err error) bool {
	return errors.Is(err, context.DeadlineExceeded) || errors.Is(err, os.ErrDeadlineExceeded)
}
