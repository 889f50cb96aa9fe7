package pgstore

import (
	"context"
	"net"
	"strings"
	"testing"

	"github.com/jackc/pgx/v5/pgconn"
	"github.com/jackc/pgx/v5/pgxpool"

	"github.com/pando-go/pando/clusterd/entity/postgres/postgrestest"
)

// poolError never connects or resolves a name, because the pool is not used.
func poolError(t *testing.T, url string) error {
	t.Setenv("PGHOST", t.TempDir())
	pool, err := NewPool(t.Context(), url)
	if err == nil {
		pool.Close()
	}
	return err
}

// TestSystemMistypedURLsHideThePassword connects to a real server, whichever host a URL seems to name.
func TestSystemMistypedURLsHideThePassword(t *testing.T) {
	server := must(pgxpool.ParseConfig(postgrestest.Database(t))).ConnConfig
	t.Setenv("PGHOST", t.TempDir())
	const valid = "postgres://app:hunter2@db/shop?sslmode=disable"
	for _, url := range []string{
		`"` + valid + `"`, "'" + valid + "'", " " + valid, "jdbc:" + valid, "DATABASE_URL=" + valid, "psql " + valid,
		"host=" + valid, "dbname=" + valid, "postgres://" + valid,
		"postgresql+psycopg://app:hunter2@db/shop?sslmode=disable", "app:hunter2@db/shop?sslmode=disable",
		"postgres://app:a@hunter2@db/shop", "postgres://app:a@hunter2/b@db/shop", "postgres://app:a@hunter2?b=c@db/shop",
		"postgres://app:1/hunter2@db/shop", "postgres://app:1/hunter2@db", "postgres://app:1/hunter2?b=c@db", "postgres://app:hunter2%zz@db",
		"postgres://app:hunter2/shop", "postgres:///app:hunter2@db", "postgres://db:5432?password=a@hunter2",
		"postgres://db/shop&password=hunter2", "postgres://db/shop?user=app?password=hunter2",
		"postgres://db/shop?sslmode=verify-ca&sslrootcert=ca?password=hunter2", "postgres://db/shop?sslmode=hunter2",
		"host=db user= password=hunter2", "host=db,password=hunter2", "Host=db;Password=hunter2", `"password=hunter2 host=db"`,
		"postgres://app;hunter2@db/shop", "postgres://apphunter2@db/shop", "postgres://hunter2:app@db/shop", "postgres://db/hunter2",
		"postgres://db/shop?pass=hunter2", "postgres://db/shop?hunter2=", "host=/run/hunter2",
	} {
		cfg, err := ParseURL(url)
		if err == nil {
			cfg.ConnConfig.LookupFunc = func(_ context.Context, host string) ([]string, error) {
				if host != "db" {
					return nil, &net.DNSError{Name: host, Err: "no such host"}
				}
				return []string{"127.0.0.1"}, nil
			}
			cfg.ConnConfig.DialFunc = func(ctx context.Context, _, _ string) (net.Conn, error) {
				network, address := pgconn.NetworkAddress(server.Host, server.Port)
				return server.DialFunc(ctx, network, address)
			}
			pool := must(pgxpool.NewWithConfig(t.Context(), cfg))
			_, err = Open(t.Context(), pool, Config{Cluster: "shop"})
			pool.Close()
		}
		t.Logf("%s: %v", url, err)
		if err == nil || strings.Contains(err.Error(), "hunter2") {
			t.Errorf("%s: got %v, want an error without the password", url, err)
		}
	}
}

func TestUnusualURLIsAccepted(t *testing.T) {
	for _, url := range []string{
		"postgres://", "postgresql:///shop?host=/run/pg@17", "postgres://app%40corp:a%40b@[::1]:1,db:2/a%40b", "postgres://app:a?b#c=d:e@db/shop",
		"postgres://app:a@db:5432/shop@eu?sslmode=disable", "postgres://db/shop@eu",
		"postgres://db/shop?user=app@corp&password=a@b", "postgres://app:a@db?application_name=shop:1@host&app.owner=a@b",
		"postgres://db/shop?options=-c%20app.password%3Da&TimeZone=UTC&channel_binding=require",
		"host=db user=app@corp password='a://b@c password=d' dbname = shop", "dbname=shop application_name=https://shop.example",
	} {
		if err := poolError(t, url); err != nil {
			t.Errorf("%s: %v", url, err)
		}
	}
}

func TestURLErrorNamesTheParameter(t *testing.T) {
	for _, name := range []string{"sslmode", "connect_timeout", "pool_max_conns", "channel_binding", "default_query_exec_mode", "port"} {
		if err := poolError(t, "postgres://db/shop?sslsni=1&"+name+"=no-verify"); err == nil || !strings.Contains(err.Error(), "invalid "+name) {
			t.Errorf("got %v, want an error that names %s", err, name)
		}
	}
}

func TestOwnPoolWithMalformedURLIsRefused(t *testing.T) {
	t.Setenv("PGHOST", t.TempDir())
	pool, err := pgxpool.New(t.Context(), "jdbc:postgres://app:hunter2@db/shop?sslmode=disable")
	if err != nil {
		t.Fatal(err)
	}
	defer pool.Close()
	if _, err := newDB(pool, Config{Cluster: "shop"}); err == nil || !strings.Contains(err.Error(), "malformed") {
		t.Errorf("got %v, want a malformed URL", err)
	}
}
