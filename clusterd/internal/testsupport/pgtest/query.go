package pgtest

import (
	"context"
	"strings"
	"testing"
	"time"

	"github.com/jackc/pgx/v5/pgconn"
)

// Execute runs statements on a new connection, and returns the first value that they yield, as text.
func Execute(url, sql string) (string, error) {
	ctx, cancel := context.WithTimeout(context.Background(), timeout)
	defer cancel()
	conn, err := pgconn.Connect(ctx, url)
	if err != nil {
		return "", err
	}
	defer conn.Close(ctx)
	results, err := conn.Exec(ctx, sql).ReadAll()
	for _, r := range results {
		if len(r.Rows) > 0 && len(r.Rows[0]) > 0 {
			return string(r.Rows[0][0]), err
		}
	}
	return "", err
}

// Query calls [Execute] as the superuser, and fails the test on an error.
func (s *Server) Query(t testing.TB, sql string) string {
	t.Helper()
	value, err := Execute(s.URL(), sql)
	must(t, err)
	return value
}

// Await waits until an SQL condition holds.
func (s *Server) Await(t testing.TB, condition string) {
	t.Helper()
	for deadline := time.Now().Add(timeout); s.Query(t, "SELECT "+condition) != "t"; time.Sleep(20 * time.Millisecond) {
		if time.Now().After(deadline) {
			t.Fatalf("postgrestest: timed out waiting for %s", condition)
		}
	}
}

// Set changes a setting of the running server, unless that was passed to [Start].
func (s *Server) Set(t testing.TB, name, value string) {
	t.Helper()
	s.Query(t, "ALTER SYSTEM SET "+name+" = '"+value+"'")
	s.Query(t, "SELECT pg_reload_conf()")
	s.Await(t, "current_setting('"+name+"') = '"+value+"'")
}

// OrdinaryRole creates the role "app", whose only privilege is to create schemas, and returns its URL.
func (s *Server) OrdinaryRole(t testing.TB) string {
	t.Helper()
	s.Query(t, "CREATE ROLE app LOGIN PASSWORD '"+s.password+"'; GRANT CREATE ON DATABASE postgres TO app")
	return strings.Replace(s.URL(), "//postgres:", "//app:", 1)
}

func must(t testing.TB, err error) {
	t.Helper()
	if err != nil {
		t.Fatalf("postgrestest: %v", err)
	}
}
