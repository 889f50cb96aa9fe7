package pgstore

import (
	"crypto/rand"
	"encoding/hex"
	"strings"
	"testing"

	"github.com/jackc/pgx/v5/pgxpool"

	"github.com/pando-go/pando/clusterd/internal/testsupport/longtest"
	"github.com/pando-go/pando/clusterd/internal/testsupport/pgtest"
)

func TestSystemJoinSecretStaysOutOfServerLog(t *testing.T) {
	longtest.Only(t)
	server := pgtest.Start(t, "log_statement=all", "log_parameter_max_length_on_error=-1", "log_error_verbosity=verbose")
	ctx, direct, secret := t.Context(), server.OrdinaryRole(t), rand.Text()+rand.Text()
	for _, url := range []string{direct, pgtest.PgBouncer(t, direct)} {
		pool := must(pgxpool.New(ctx, url))
		defer pool.Close()
		db := must(Open(ctx, pool, Config{Shards: 1}))
		propose := func(want string) {
			if got, err := db.JoinSecret(ctx, secret); got != want || err != nil {
				t.Errorf("got the secret %q, %v; want %q", got, err, want)
			}
		}
		server.Query(t, `DELETE FROM pando.join_secret`)
		propose(secret)

		// A running node that loses the race to restore its secret must not reveal it either.
		server.Query(t, `DELETE FROM pando.join_secret`)
		winner, lost := must(pool.Begin(ctx)), make(chan struct{})
		defer winner.Rollback(ctx)
		must(winner.Exec(ctx, `INSERT INTO pando.join_secret (secret) VALUES (repeat('x', 32))`))
		go func() {
			defer close(lost)
			propose(strings.Repeat("x", 32))
		}()
		server.Await(t, `EXISTS (SELECT FROM pg_locks WHERE NOT granted)`)
		if err := winner.Commit(ctx); err != nil {
			t.Error(err)
		}
		<-lost
	}
	log := server.Log(t)
	if !strings.Contains(log, "join_secret") || !strings.Contains(log, "$1 = ") {
		t.Fatal("the server does not log statements with their parameters")
	}
	for line := range strings.Lines(log) {
		if strings.Contains(line, secret) || strings.Contains(line, hex.EncodeToString([]byte(secret))) {
			t.Errorf("the log has the secret: %s", line)
		}
	}
}

func TestSystemJoinSecretWithRowLevelSecurity(t *testing.T) {
	longtest.Only(t)
	ctx, server := t.Context(), pgtest.Start(t, "log_statement=all")
	pool := must(pgxpool.New(ctx, server.OrdinaryRole(t)))
	defer pool.Close()
	db := must(Open(ctx, pool, Config{Shards: 1}))
	server.Query(t, `ALTER TABLE pando.join_secret ENABLE ROW LEVEL SECURITY, FORCE ROW LEVEL SECURITY;
		CREATE POLICY nodes ON pando.join_secret TO app USING (true)`)
	first, second := must(db.JoinSecret(ctx, strings.Repeat("x", 32))), must(db.JoinSecret(ctx, strings.Repeat("y", 32)))
	if first != second || strings.Contains(server.Log(t), first) {
		t.Errorf("got %q and %q, want one secret that is not in the log", first, second)
	}
}
