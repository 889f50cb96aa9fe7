package postgrestest

import (
	"crypto/rand"
	"os"
	"strings"
	"sync"
	"testing"

	"github.com/pando-go/pando/clusterd/internal/testsupport/pgtest"
)

// shared is the server that tests share under [Run].
var shared struct {
	sync.Mutex
	enabled bool
	server  *pgtest.Server
}

// Run runs a package's tests like m.Run, and lets all calls of [Database] share one server, which
// starts at the first call. Call it from TestMain.
func Run(m *testing.M) int {
	shared.enabled = true
	defer func() {
		if shared.server != nil {
			shared.server.Remove()
		}
	}()
	return m.Run()
}

// Database returns the URL of an empty database, which is removed when the test ends.
func Database(t testing.TB) string {
	t.Helper()
	server := os.Getenv("PANDO_TEST_POSTGRES")
	if server == "" {
		if !shared.enabled {
			return Start(t).URL()
		}
		server = sharedServer(t).URL()
	}
	u := pgtest.ParseURL(t, server)
	name := "pando_test_" + strings.ToLower(rand.Text())
	if _, err := pgtest.Execute(server, "CREATE DATABASE "+name); err != nil {
		t.Fatalf("postgrestest: create a database: %v", err)
	}
	t.Cleanup(func() {
		if _, err := pgtest.Execute(server, "DROP DATABASE "+name+" WITH (FORCE)"); err != nil {
			t.Errorf("postgrestest: drop database %s: %v", name, err)
		}
	})
	u.Path = "/" + name
	return u.String()
}

func sharedServer(t testing.TB) *pgtest.Server {
	t.Helper()
	shared.Lock()
	defer shared.Unlock()
	if shared.server == nil {
		shared.server = pgtest.NewServer(t, nil)
	}
	return shared.server
}
