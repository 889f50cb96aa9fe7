package postgrestest

import (
	"testing"

	"github.com/pando-go/pando/clusterd/internal/testsupport/pgtest"
)

// PgBouncer starts PgBouncer in transaction mode in front of a database, until the test ends. It
// returns a URL for pgx that turns off named prepared statements, which older versions do not support.
func PgBouncer(t testing.TB, databaseURL string) string {
	t.Helper()
	u := parseURL(t, databaseURL)
	return redirect(*u, pgtest.PgBouncer(t, u)) + "&default_query_exec_mode=exec"
}
