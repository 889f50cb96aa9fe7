package connpool

import (
	"context"
	"errors"
	"net"
	"strings"
	"testing"
	"time"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgxpool"

	"github.com/pando-go/pando/clusterd/internal/testsupport/longtest"
	"github.com/pando-go/pando/clusterd/internal/testsupport/pgtest"
)

func must[T any](v T, err error) T {
	if err != nil {
		panic(err)
	}
	return v
}

func open(t *testing.T, url string) *Pool {
	app := must(pgxpool.New(t.Context(), url))
	t.Cleanup(app.Close)
	return For(app)
}

func (p *Pool) send(class Class, timeout time.Duration, sql string, args ...any) error {
	ctx, cancel := context.WithTimeout(context.Background(), timeout)
	defer cancel()
	var batch pgx.Batch
	batch.Queue(sql, args...)
	_, err := p.Send(ctx, class, &batch)
	return err
}

// eventually gives up long before pgxpool gives up an attempt to connect.
func eventually(t *testing.T, f func() error) {
	t.Helper()
	for deadline := time.Now().Add(time.Minute); ; time.Sleep(10 * time.Millisecond) {
		if err := f(); err == nil {
			return
		} else if time.Now().After(deadline) {
			t.Fatal(err)
		}
	}
}

func TestSystemPool(t *testing.T) {
	longtest.OrRace(t)
	t.Parallel()
	server := pgtest.Start(t)
	t.Run("terminates without a privilege", func(t *testing.T) { terminatesWithoutPrivilege(t, server) }) // before the superuser's pools can
	for name, test := range map[string]func(*testing.T, *pgtest.Server){
		"sets the encoding":              setsEncoding,
		"stays within the limit":         staysWithinLimit,
		"replaces a stuck slot":          replacesStuckSlot,
		"interrupts silent transactions": interruptsSilentTransactions,
	} {
		t.Run(name, func(t *testing.T) { t.Parallel(); test(t, server) })
	}
}

func setsEncoding(t *testing.T, server *pgtest.Server) {
	var length int
	err := open(t, server.URL()+"&client_encoding=LATIN1").Transact(t.Context(), Write, func(tx pgx.Tx) error {
		return tx.QueryRow(t.Context(), "SELECT length('é' || $1)", "é").Scan(&length)
	})
	if length != 2 {
		t.Errorf("got %d characters, %v; want 2", length, err)
	}
}

func staysWithinLimit(t *testing.T, server *pgtest.Server) {
	p := open(t, server.URL()+"&pool_max_conns=1")
	if For(p.app) != p {
		t.Error("two users of a pool do not share its connections")
	}
	defer must(p.app.Acquire(t.Context())).Release()
	if err := p.send(Lease, responseTimeout+time.Second, "SELECT"); !errors.Is(err, context.DeadlineExceeded) {
		t.Errorf("while the application holds the only connection: got %v, want a timeout", err)
	}
}

func replacesStuckSlot(t *testing.T, server *pgtest.Server) {
	link := pgtest.NewLink(t, server)
	setUp := func(ctx context.Context, c *pgx.Conn) error {
		_, err := c.Exec(ctx, "SET app.hook = 'ran'; SET application_name = spare")
		return err
	}
	cfg := must(pgxpool.ParseConfig(link.URL()))
	password := cfg.ConnConfig.Password
	cfg.MaxConns, cfg.AfterConnect, cfg.ConnConfig.Password = 1, setUp, "expired"
	cfg.BeforeConnect = func(_ context.Context, c *pgx.ConnConfig) error { c.Password = password; return nil }
	for _, app := range []*pgxpool.Pool{
		must(pgxpool.NewWithConfig(t.Context(), cfg)),
		must(pgxpool.New2(t.Context(), link.URL(), pgxpool.Options{MaxConns: 1, AfterConnect: setUp})),
	} {
		t.Cleanup(app.Close)
		p := For(app)
		link.Silence()
		p.send(Lease, 500*time.Millisecond, "SELECT")
		link.Route(server)
		for range 3 {
			eventually(t, func() error { return p.send(Write, Timeout, "SELECT current_setting('app.hook')") })
		}
		app.Close()
		server.Await(t, `count(*) = 0 FROM pg_stat_activity WHERE application_name = 'spare'`)
	}
}

// A handler of the application may wait for the server without a deadline.
func interruptsSilentTransactions(t *testing.T, server *pgtest.Server) {
	link := pgtest.NewLink(t, server)
	p := open(t, link.URL())
	defer link.Refuse()
	ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
	defer cancel()
	err := p.Transact(ctx, Sink, func(tx pgx.Tx) error {
		eventually(t, func() error { return p.send(Lease, Timeout, "SELECT") })
		link.Silence()
		p.send(Lease, time.Second, "SELECT")
		_, err := tx.Exec(ctx, "SELECT")
		return err
	})
	if !errors.Is(err, net.ErrClosed) {
		t.Errorf("got %v, want a closed connection", err)
	}
}

func terminatesWithoutPrivilege(t *testing.T, server *pgtest.Server) {
	link, url := pgtest.NewLink(t, server), server.OrdinaryRole(t)
	vanishing, waiting := open(t, strings.Replace(link.URL(), "//postgres:", "//app:", 1)), open(t, url)
	defer link.Refuse()
	const lock = "SELECT pg_advisory_xact_lock(1), $1::text"
	slow := must(waiting.Begin(t.Context(), Sink, time.Hour))
	defer slow.Close(nil)
	for link.SilenceAfter("half-sent"); !link.Silent(); {
		vanishing.send(Write, time.Second, lock, "half-sent")
	}
	server.Await(t, `EXISTS (SELECT FROM pg_locks WHERE locktype = 'advisory' AND mode = 'ExclusiveLock')`)
	eventually(t, func() error { return waiting.send(Write, Timeout, lock, "") })
	if err := slow.Commit(t.Context()); err != nil {
		t.Errorf("a transaction within its time limit: %v", err)
	}
}

func TestSystemCancelledWaitForStandbyIsUnconfirmed(t *testing.T) {
	longtest.Only(t)
	t.Parallel()
	server := pgtest.Start(t, "synchronous_standby_names=missing", "synchronous_commit=off")
	server.Query(t, "CREATE TABLE t (); CHECKPOINT")
	const insert = "INSERT INTO t DEFAULT VALUES"
	for _, url := range []string{server.URL(), pgtest.PgBouncer(t, server.URL())} {
		p, errs := open(t, url), make(chan error, 1)
		for name, commit := range map[string]func() error{
			"Send": func() error { return p.send(Write, Timeout, insert) },
			"Transact": func() error {
				return p.Transact(t.Context(), Write, func(tx pgx.Tx) error { _, err := tx.Exec(t.Context(), insert); return err })
			},
		} {
			go func() { errs <- commit() }()
			server.Await(t, `count(pg_cancel_backend(pid)) > 0 FROM pg_stat_activity WHERE wait_event = 'SyncRep'`)
			if err := <-errs; !errors.Is(err, ErrUnconfirmed) {
				t.Errorf("%s: got %v, want %v", name, err, ErrUnconfirmed)
			}
		}
	}
}
