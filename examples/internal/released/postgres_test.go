package released

import (
	"regexp"
	"testing"
	"time"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgxpool"

	"github.com/pando-go/pando/clusterd"
	"github.com/pando-go/pando/clusterd/clustertest"
	"github.com/pando-go/pando/clusterd/entity"
	"github.com/pando-go/pando/clusterd/entity/postgres"
	"github.com/pando-go/pando/clusterd/entity/postgres/postgrestest"
)

// TestSystemPostgres starts a cluster on the dump of a database that a release was using.
func TestSystemPostgres(t *testing.T) {
	longOnly(t)
	forEachRelease(t, "postgres.sql", recordPostgres, checkPostgres)
}

// labelLog is a projection into the table label_log.
var labelLog = entity.NewProjection("label-log")

// dumpNoise matches the comments, empty lines and psql commands in a dump.
var dumpNoise = regexp.MustCompile(`(?m)^(--.*|\\.*|)\n`)

func recordPostgres(t *testing.T) (dump []byte) {
	url := newDatabase(t, "CREATE TABLE label_log (position serial, id text, label text)")
	runOnPostgres(t, url, recordingApp(), func(c *cluster, _ *pgxpool.Pool) {
		c.startNodes()
		c.writeProjected()
		for _, group := range entityGroups {
			c.writeTyped(group)
		}
		dump = []byte(run(c.T, "pg_dump", "--column-inserts", "--no-owner", url))
	})
	return dumpNoise.ReplaceAll(dump, nil)
}

func checkPostgres(t *testing.T, dump []byte) {
	for _, change := range upgradedApp(releaseOf(t)).refusedChanges() {
		runOnPostgres(t, newDatabase(t, string(dump)), upgradedApp(releaseOf(t)), func(c *cluster, _ *pgxpool.Pool) { c.checkChangeIsRefused(change) })
	}
	runOnPostgres(t, newDatabase(t, string(dump)), upgradedApp(releaseOf(t)), func(c *cluster, pool *pgxpool.Pool) {
		c.startNodes()
		c.checkTyped(false)
		time.Sleep(time.Until(dueTime.Add(5 * time.Second)))
		c.checkTyped(true)
		c.checkTypedAcceptsWrites()
		equal(c.T, "finalized version", int(c.Node(1).Finalized()), max(releases[releaseOf(t)].protocol, rowsProtocol))
		c.awaitProjection(labelLog)
		for query, want := range map[string]string{
			"SELECT string_agg(label, '' ORDER BY id, position) FROM label_log":                     "abc" + "a" + "abc",
			"SELECT state->'Words'->>0 FROM pando.entities WHERE kind = 'page' AND id = 'log-city'": "zürich",
			"SELECT json_text FROM pando.history WHERE id = 'projected' AND name = 'labeled'":       `"a"`,
		} {
			var got string
			must(c.T, pool.QueryRow(c.T.Context(), query).Scan(&got))
			equal(c.T, query, got, want)
		}
	})
}

// newDatabase returns the URL of a database in which the statements have run.
func newDatabase(t *testing.T, statements string) string {
	url := postgrestest.Database(t)
	conn, err := pgx.Connect(t.Context(), url)
	must(t, err)
	defer conn.Close(t.Context())
	_, err = conn.Exec(t.Context(), statements)
	must(t, err)
	return url
}

// runOnPostgres is like cluster.run for typed entities in a database. The nodes run in virtual time, so
// that the stored deadlines do not depend on the date. That time stands still while a node waits for
// the server, which works as long as the nodes do not read from idle connections.
func runOnPostgres(t *testing.T, url string, app *typedApp, f func(*cluster, *pgxpool.Pool)) {
	var pool *pgxpool.Pool
	clustertest.Run(t, 0, func(int) clusterd.Config {
		projection := entity.ProjectInto(postgres.Sink(pool), labelLog, entity.OnEvent(labeled, app.logLabel))
		host := entity.Host(postgres.Config{Shards: 2}.New(pool), append(app.handlers(), projection)...)
		return clusterd.Config{Seeds: []string{"n1:1"}, Services: append([]clusterd.Service{host}, app.savedServices()...)}
	}, func(k *clustertest.Kit) {
		if app.upgraded {
			time.Sleep(time.Until(upgradeTime))
		}
		var err error
		pool, err = pgxpool.New(k.T.Context(), url)
		must(k.T, err)
		k.T.Cleanup(pool.Close)
		f(&cluster{Kit: k, typed: app}, pool)
	})
}

func (app *typedApp) logLabel(tx postgres.Tx, r entity.Record[string]) error {
	if app.stalled.Load() {
		return errNotReady
	}
	_, err := tx.Exec(tx, "INSERT INTO label_log (id, label) VALUES ($1, $2)", r.ID, r.Value)
	return err
}
