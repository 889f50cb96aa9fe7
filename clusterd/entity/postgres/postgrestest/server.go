package postgrestest

import (
	"testing"

	"github.com/pando-go/pando/clusterd/internal/testsupport/pgtest"
)

// Server is a PostgreSQL server that belongs to one test. Its methods must not be called concurrently.
type Server struct{ server *pgtest.Server }

// Start starts a server, which is removed when the test ends. Each setting has the form "name=value".
// Unless "fsync=on" is among them, commits survive [Server.Crash] but do not wait for the disk.
func Start(t testing.TB, settings ...string) *Server {
	t.Helper()
	return &Server{pgtest.Start(t, settings...)}
}

// URL returns the URL with which the superuser connects to the database "postgres".
func (s *Server) URL() string { return s.server.URL() }

// Crash stops the server immediately, without a checkpoint.
func (s *Server) Crash() { s.server.Crash() }

// Restart crashes the server if it is running, and starts it at the same URL. It returns when
// recovery is complete.
func (s *Server) Restart(t testing.TB) {
	t.Helper()
	s.server.Restart(t)
}
