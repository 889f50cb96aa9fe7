package connpool

import (
	"context"
	"io"
	"sync/atomic"
	"testing"
	"time"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgxpool"

	"github.com/pando-go/pando/clusterd/internal/testsupport/longtest"
	"github.com/pando-go/pando/clusterd/internal/testsupport/pgtest"
)

func TestSystemConn(t *testing.T) {
	longtest.OrRace(t)
	t.Parallel()
	server := pgtest.Start(t)
	t.Run("survives a long transfer", func(t *testing.T) { survivesLongTransfer(t, server) })
	t.Run("calls the hook after an abort", func(t *testing.T) { callsHookAfterAbort(t, server) })
	t.Run("confirms only traced commits", func(t *testing.T) { confirmsOnlyTracedCommits(t, server) })
	t.Run("cancels through a pooler", func(t *testing.T) { cancelsThroughPooler(t, server) })
}

func survivesLongTransfer(t *testing.T, server *pgtest.Server) {
	p, ctx := open(t, server.URL()), t.Context()
	c := must(p.Acquire(ctx, Sink))
	defer c.Release(nil)
	must(c.Exec(ctx, `BEGIN; CREATE TEMP TABLE t (n int); SELECT pg_advisory_xact_lock_shared(`+markerKey+`, 0)`)) // overdue at once
	terminateWhen := func(condition string) {
		server.Await(t, `count(*) > 0 FROM pg_stat_activity WHERE state = 'active' AND `+condition)
		server.Query(t, `SELECT count(*) FROM (`+terminateSQL+`) terminated`)
	}

	source, sender := io.Pipe()
	defer sender.Close()
	copied := make(chan error, 1)
	go func() { _, err := c.PgConn().CopyFrom(ctx, source, "copy t from stdin"); copied <- err }()
	terminateWhen(`wait_event = 'ClientRead' AND query LIKE 'copy%'`)
	sender.Close()
	if err := <-copied; err != nil {
		t.Fatalf("copying: %v", err)
	}

	rows := must(c.Query(ctx, `SELECT repeat('x', 1 << 16) FROM generate_series(1, 1024)`))
	terminateWhen(`wait_event = 'ClientWrite'`)
	if rows.Close(); rows.Err() != nil {
		t.Errorf("reading: %v", rows.Err())
	}
}

func callsHookAfterAbort(t *testing.T, server *pgtest.Server) {
	var calls atomic.Int32
	cfg := must(pgxpool.ParseConfig(server.URL()))
	cfg.BeforeClose = func(*pgx.Conn) { calls.Add(1) }
	app := must(pgxpool.NewWithConfig(t.Context(), cfg))
	defer app.Close()
	c := must(For(app).Acquire(t.Context(), Sink))
	if c.Abort(); calls.Load() != 0 {
		t.Error("the hook was called while the connection was in use")
	}
	for range 2 {
		if c.Release(nil); calls.Load() != 1 {
			t.Errorf("got %d calls of the hook, want 1", calls.Load())
		}
	}
}

func cancelsThroughPooler(t *testing.T, server *pgtest.Server) {
	const sleeping = ` FROM pg_stat_activity WHERE wait_event = 'PgSleep'`
	p := open(t, pgtest.PgBouncer(t, server.URL()))
	p.cancelTimeout = time.Hour
	for _, abort := range []bool{false, true} {
		ctx, cancel := context.WithCancel(t.Context())
		defer cancel()
		c, released := must(p.Acquire(ctx, Sink)), make(chan struct{})
		go func() {
			defer close(released)
			_, err := c.Exec(ctx, "SELECT pg_sleep(600)")
			c.Release(err)
		}()
		if server.Await(t, `count(*) = 1`+sleeping); abort {
			c.Abort()
		} else {
			cancel()
		}
		<-released
		server.Await(t, `count(*) = 0`+sleeping)
	}
}
