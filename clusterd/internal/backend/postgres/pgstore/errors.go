package pgstore

import (
	"cmp"
	"errors"
	"fmt"
	"slices"

	"github.com/jackc/pgx/v5/pgconn"

	"github.com/pando-go/pando/clusterd/internal/backend/postgres/connpool"
)

// ErrLostCommits means that the database lacks a transaction that it had acknowledged.
var ErrLostCommits = errors.New("the database has lost acknowledged commits, as after a restore or an asynchronous failover")

// ErrNewEpoch means that a transaction has reached another server process than the earlier ones of its [Chain].
var ErrNewEpoch = errors.New("the database server has restarted or failed over")

// NameError means that the schema belongs to a cluster with another name.
type NameError struct {
	// Stored is the name in the schema.
	Stored         string
	wanted, schema string
}

func (e *NameError) Error() string {
	return fmt.Sprintf("the schema belongs to the cluster %q, not to %q; give each cluster its own schema, "+
		"or, to rename a stopped cluster, update the column name in %s.cluster", e.Stored, e.wanted, e.schema)
}

const (
	privilegeAdvice = "the database user lacks a privilege"
	poolerAdvice    = "the connection pooler does not support prepared statements; add default_query_exec_mode=exec to the URL"
)

// advice is keyed by SQLSTATE.
var advice = map[string]string{
	"42501": privilegeAdvice + " (if it may not create the schema, use pandoctl postgres-sql)",
	"25006": connpool.ErrReadOnly.Error(),
	"26000": poolerAdvice,
	"42P05": poolerAdvice,
	"55P03": "another transaction holds a lock on Pando's tables",
}

// explain adds the likely cause to an error of the server. err may be nil.
func explain(err error) error {
	if errors.As(err, new(*pgconn.ConnectError)) { // package connpool has explained it
		return err
	}
	if IsRejection(err) {
		e, _ := errors.AsType[*pgconn.PgError](err)
		return rejection{e}
	}
	if e, ok := errors.AsType[*pgconn.PgError](err); ok && advice[e.Code] != "" {
		return fmt.Errorf("%s: %w", advice[e.Code], err)
	}
	return err
}

// IsRejection reports whether the server has refused the data of a commit, so that repeating the commit
// is useless. That happens if users add constraints, indexes or triggers.
func IsRejection(err error) bool {
	const dataException, constraintViolation, limitExceeded, raisedByTrigger = "22", "23", "54", "P0"
	e, ok := errors.AsType[*pgconn.PgError](err)
	return ok && len(e.Code) > 2 && slices.Contains([]string{dataException, constraintViolation, limitExceeded, raisedByTrigger}, e.Code[:2])
}

// rejection omits the server's message, which may quote a state. Errors reach the callers of other
// entities, and the status page.
type rejection struct{ cause *pgconn.PgError }

func (r rejection) Unwrap() error { return r.cause }

func (r rejection) Error() string {
	return fmt.Sprintf("%s refuses the data (SQLSTATE %s); see the server's log", cmp.Or(r.cause.ConstraintName, "a constraint, index or trigger"), r.cause.Code)
}
