// Package postgrestest provides real PostgreSQL servers for tests.
//
//	pool, err := pgxpool.New(ctx, postgrestest.Database(t))
//
// Servers run in a temporary directory and listen on the loopback interface. When the test runs as
// root, they run as the user nobody. The programs are looked up in PATH and where Debian installs
// them. If one is missing, the test is skipped, or fails if the environment variable CI is set.
//
// If the environment variable PANDO_TEST_POSTGRES holds a postgres:// URL, [Database] uses that server
// instead. Its user must be allowed to create databases.
//
// The servers use real sockets and real time, so they do not work inside a testing/synctest bubble.
package postgrestest
