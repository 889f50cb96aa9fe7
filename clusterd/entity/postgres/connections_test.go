package postgres_test

import (
	"context"
	"fmt"
	"sync"
	"testing"
	"time"

	"github.com/jackc/pgx/v5/pgxpool"

	"github.com/pando-go/pando/clusterd/entity/postgres/postgrestest"
	"github.com/pando-go/pando/clusterd/internal/testsupport/longtest"
	"github.com/pando-go/pando/clusterd/internal/testsupport/pgtest"
)

func TestSystemTextSurvivesOtherClientEncoding(t *testing.T) {
	longtest.OrRace(t)
	t.Parallel()
	c, db := newCluster(t), newDatabase(t)
	db.exec(`ALTER DATABASE ` + db.Config().ConnConfig.Database + ` SET client_encoding = 'LATIN1'`)
	for i, url := range []string{db.url, pgtest.PgBouncer(t, db.url)} {
		latin1, id := connect(t, url), fmt.Sprint("zürich", i)
		n := c.start(small.New(latin1.Pool))
		c.must(note.Call(c.Context(), c, id, "café 東京"))
		c.leave(n)
		n = c.start(small.New(latin1.Pool))
		c.must(differs("note", c.get(id).Notes[0], "café 東京"))
		c.leave(n)
		c.must(latin1.differs(`current_setting('client_encoding')`, "LATIN1")) // the application's queries keep theirs
	}
}

func TestSystemCommitsStayDurableAfterReload(t *testing.T) {
	longtest.Only(t)
	t.Parallel()
	c, server := newCluster(t), pgtest.Start(t, "wal_writer_delay=10s")
	c.start(small.New(connect(t, server.URL()).Pool))
	server.Set(t, "synchronous_commit", "off")
	for i := 1; i <= 40; i++ {
		if c.add("ada", 1, i); i%20 == 0 {
			server.Restart(t)
			c.must(differs("balance after a crash", server.Query(t, totalBalance), fmt.Sprint(i)))
		}
	}
}

func TestSystemCombiningWritesPreparesNoNewStatements(t *testing.T) {
	longtest.OrRace(t)
	t.Parallel()
	c, db := newCluster(t), connectWith(t, postgrestest.Database(t), 1)
	c.start(small.New(db.Pool))
	actions := []func(*turn){
		func(t *turn) { t.State.Balance++ },
		func(t *turn) { note.After(t, "new", time.Hour, "") },
		func(t *turn) { t.Cancel("old") },
		func(t *turn) { add.Send(t, "bob", 1) },
	}
	for subset := range 1 << len(actions) {
		c.do("ada", func(t *turn) { note.After(t, "old", time.Hour, "") })
		c.do("ada", func(t *turn) {
			for i, action := range actions {
				if subset&(1<<i) != 0 {
					action(t)
				}
			}
		})
	}
	c.must(db.differs(`SELECT count(*) FROM pg_prepared_statements WHERE statement ~ 'INTO pando\.calls'`, "1"))
}

func TestSystemHistoryReadsDoNotStarveWrites(t *testing.T) {
	longtest.OrRace(t)
	t.Parallel()
	c, db := newCluster(t), newDatabase(t)
	c.handlers = append(c.handlers, diaryProgram()[0])
	c.start(small.New(connectWith(t, db.url, 4).Pool))
	tx, err := db.Begin(c.Context())
	c.must(err)
	c.must(errOf(tx.Exec(c.Context(), `LOCK pando.erasures`))) // each read now holds its connection for a second or more
	ctx, cancel := context.WithCancel(c.Context())
	var readers sync.WaitGroup
	defer func() { cancel(); tx.Rollback(c.Context()); readers.Wait() }()
	for i := range 200 {
		readers.Go(func() {
			for range diaries.History(ctx, c, fmt.Sprint(i)) {
			}
		})
	}
	c.eventually(func() error {
		return db.differs(`EXISTS (SELECT FROM pg_stat_activity WHERE datname = current_database() AND wait_event = 'relation')`, "true")
	})
	writing, stop := context.WithTimeout(c.Context(), 30*time.Second)
	defer stop()
	for i := range 10 {
		c.must(errOf(add.Call(writing, c, fmt.Sprint(i), 1)))
	}
}

// connectWith returns a pool of the given size.
func connectWith(t testing.TB, url string, connections int32) *database {
	t.Helper()
	cfg := connect(t, url).Config()
	cfg.MaxConns = connections
	pool, err := pgxpool.NewWithConfig(t.Context(), cfg)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(pool.Close)
	return &database{pool, t, url}
}
