package postgres_test

import (
	"errors"
	"fmt"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/pando-go/pando/clusterd/entity"
	"github.com/pando-go/pando/clusterd/entity/postgres"
	"github.com/pando-go/pando/clusterd/entity/postgres/postgrestest"
	"github.com/pando-go/pando/clusterd/internal/operations/health"
	"github.com/pando-go/pando/clusterd/internal/testsupport/longtest"
	"github.com/pando-go/pando/clusterd/internal/testsupport/pgtest"
)

const totalBalance = `SELECT sum((state->'Balance')::int) FROM pando.entities`

const shortLeaseTime = 2 * time.Second

// shortLease is for tests that wait for a lease to expire.
var shortLease = small.WithLease(shortLeaseTime)

// awaitRefusal waits until a call fails as retryable, with an error that contains text.
func (c *cluster) awaitRefusal(text string, call func() error) {
	c.Helper()
	c.eventually(func() error {
		err := call()
		return errors.Join(lacks(err, text), differs("retryable", errors.Is(err, entity.ErrRetryable), true))
	})
}

func (c *cluster) tryGet(id string) func() error {
	return func() error { return errOf(get.Call(c.briefly(), c, id, none{})) }
}

func (c *cluster) tryNote(id string) func() error {
	return func() error { return note.Call(c.briefly(), c, id, "") }
}

func TestSystemCommitWithUnknownOutcomeAppliesOnce(t *testing.T) {
	longtest.OrRace(t)
	t.Parallel()
	c, db := newCluster(t), newDatabase(t)
	pool, proxy := db.proxied()
	c.start(small.New(pool))
	overtaken, delivered := make(chan none), make(chan none)
	late := func(commit *pgtest.Commit) {
		defer close(delivered)
		commit.Disconnect()
		await(t.Context(), overtaken)
		commit.Deliver()
	}
	var turns atomic.Int64
	for _, fault := range []func(*pgtest.Commit){(*pgtest.Commit).Disconnect, (*pgtest.Commit).Deliver, late} {
		proxy.CutCommit("put_entity", fault)
		c.do("ada", func(t *turn) { t.State.Balance++; turns.Add(1) })
		c.must(db.differs(totalBalance, fmt.Sprint(turns.Load())))
	}
	c.add("ada", 10, 13)
	close(overtaken)
	<-delivered
	c.must(db.differs(totalBalance, "13"))
}

func TestSystemFencedOwnerDropsItsCache(t *testing.T) {
	longtest.OrRace(t)
	t.Parallel()
	c, db := newCluster(t), newDatabase(t)
	n := c.start(small.New(db.Pool))
	c.add("ada", 1, 1)
	db.exec(`UPDATE pando.shards SET token = 1; UPDATE pando.entities SET json_text = '{"Balance":50}'`)
	c.add("ada", 1, 51)
	c.must(differs("fenced runs", n.status().Fenced, 1))
}

func TestSystemLostCommitsDropWarmCache(t *testing.T) {
	longtest.OrRace(t)
	t.Parallel()
	c, db := newCluster(t), newDatabase(t)
	n := c.start(small.New(db.Pool))
	const failover = `LOCK pando.commits; DELETE FROM pando.commits; UPDATE pando.entities SET json_text = '{"Balance":1}'`
	c.add("ada", 5, 5)
	db.exec(failover)
	c.add("ada", 1, 2) // a commit notices
	db.exec(failover)
	c.awaitAccount("ada", 1) // so does a renewal
	c.must(lacks(health.Findings(n.System()), "lost acknowledged commits"))
}

func TestSystemLockedRowStopsOnlyItsShard(t *testing.T) {
	longtest.Only(t)
	t.Parallel()
	c, db := newCluster(t), newDatabase(t)
	c.start(postgres.Config{Shards: shards, Writers: 1}.New(connect(t, db.url).Pool))
	c.add(idIn(0, "locked"), 1, 1)
	tx, err := db.Begin(c.Context())
	c.must(err)
	defer tx.Rollback(c.Context())
	c.must(errOf(tx.Exec(c.Context(), `SELECT FROM pando.entities FOR UPDATE`)))
	done := make(chan error, 1)
	go func() { done <- errOf(add.Call(c.Context(), c, idIn(0, "locked"), 1)) }()
	c.awaitRefusal("holds a lock", c.tryNote(idIn(0, "other")))
	c.add(idIn(1, "free"), 1, 1)
	c.must(errors.Join(tx.Rollback(c.Context()), <-done, db.differs(totalBalance, "3")))
}

func TestSystemRejectedRowStopsOnlyItsEntity(t *testing.T) {
	longtest.OrRace(t)
	t.Parallel()
	c, db := newCluster(t), newDatabase(t)
	c.start(small.New(db.Pool))
	db.exec(`ALTER TABLE pando.entities ADD CONSTRAINT no_notes CHECK (NOT state ? 'Notes')`)
	c.awaitRefusal("no_notes", c.tryNote(idIn(0, "rejected")))
	c.add(idIn(0, "other"), 1, 1)
}

func TestSystemFailedLoadIsNotAnEmptyState(t *testing.T) {
	longtest.OrRace(t)
	t.Parallel()
	c, db := newCluster(t), newDatabase(t)
	first := c.start(small.New(db.Pool))
	c.add("cold", 5, 5, entity.Key("k"))
	c.leave(first)
	c.start(small.New(db.Pool))
	c.add("cached", 1, 1)

	db.exec(`ALTER TABLE pando.entities RENAME TO hidden`)
	c.awaitRefusal("cannot load the entity", c.tryGet("cold"))
	c.awaitRefusal("cannot load the entity", func() error { return errOf(add.Call(c.briefly(), c, "cold", 0)) })
	c.awaitAccount("cached", 1) // needs no query
	db.exec(`ALTER TABLE pando.hidden RENAME TO entities; ALTER TABLE pando.idempotency_keys RENAME TO hidden`)
	c.awaitRefusal("cannot look up the idempotency key", func() error { return errOf(add.Call(c.briefly(), c, "cold", 5, entity.Key("k"))) })
	c.awaitAccount("cold", 5)
}

func TestSystemCacheStaysWithinItsLimit(t *testing.T) {
	longtest.OrRace(t)
	t.Parallel()
	const limit = 64 << 10
	c := newCluster(t)
	n := c.start(postgres.Config{Shards: shards, CacheBytes: limit}.New(newDatabase(t).Pool))
	text := strings.Repeat("x", 2<<10)
	c.concurrently(400, func(i int) error { return note.Call(c.Context(), c, fmt.Sprint(i/2), text) })
	c.concurrently(200, func(i int) error {
		a, err := get.Call(c.Context(), c, fmt.Sprint(i), none{})
		return errors.Join(err, differs("notes", len(a.Notes), 2))
	})
	c.eventually(func() error {
		cached := n.status().CachedBytes
		return differs(fmt.Sprint(cached, " bytes fill the cache"), limit/2 < cached && cached <= limit, true)
	})
}

func TestSystemOutage(t *testing.T) {
	longtest.OrRace(t)
	t.Parallel()
	c, db := newCluster(t), newDatabase(t)
	pool, proxy := db.proxied()
	n := c.start(shortLease.New(pool))
	c.add("cached", 1, 1)
	proxy.CutCommit("put_entity", func(commit *pgtest.Commit) { commit.Deliver(); proxy.Block() })
	c.eventually(func() error {
		return differs("unknown", errors.Is(c.tryNote("in flight")(), entity.ErrUnknownOutcome), true)
	})
	c.awaitRefusal("the database is unavailable", c.tryNote("new"))
	c.awaitRefusal("the database is unavailable", c.tryGet("cached"))
	c.awaitRefusal("the database is unavailable", c.tryNote("new"))
	c.must(errors.Join(
		n.Alive(c.Context()), differs("members", len(n.View().Members), 1),
		lacks(n.Healthy(), "the database is unavailable"), lacks(health.Findings(n.System()), "the database is unavailable"),
	))
	proxy.Unblock()
	c.add("cached", 1, 2)
	c.eventually(n.Healthy)
}

func TestSystemNodeWithoutDatabaseHandsOverShards(t *testing.T) {
	longtest.OrRace(t)
	t.Parallel()
	c, db := newCluster(t), newDatabase(t)
	pool, proxy := db.proxied()
	c.timing.Accuse, c.timing.Pause = time.Minute, time.Minute // a stall of the machine must not remove a member
	isolated := c.start(shortLease.New(pool))
	c.awaitShard(c.start(shortLease.New(db.Pool)))
	id := idIn(c.awaitShard(isolated), "ada")
	c.add(id, 1, 1)
	proxy.Block()
	c.add(id, 1, 2)
	c.must(differs("members", len(isolated.View().Members), 2))
	proxy.Unblock()
	c.awaitShard(isolated)
	c.must(differs("balance", c.get(id).Balance, 2))
}

// awaitOtherCluster waits until a read is refused because another cluster holds the schema. If the machine
// stalls, the other's lease expires, so a current read is also correct once that much time has passed.
func (c *cluster) awaitOtherCluster(since time.Time, id string, balance int) {
	c.Helper()
	c.eventually(func() error {
		a, err := get.Call(c.briefly(), c, id, none{})
		if err != nil {
			return errors.Join(lacks(err, "another cluster"), differs("retryable", errors.Is(err, entity.ErrRetryable), true))
		}
		c.must(errors.Join(differs("waited for the lease", time.Since(since) >= shortLeaseTime*3/2, true), differs("balance", a.Balance, balance)))
		return nil
	})
}

func TestSystemSecondClusterWaitsForFirst(t *testing.T) {
	longtest.Only(t)
	t.Parallel()
	first, second, db := newCluster(t), newCluster(t), newDatabase(t)
	pool, proxy := db.proxied()
	first.start(shortLease.New(pool))
	first.add("ada", 1, 1)
	launched := time.Now()
	second.must(errOf(second.launch(shortLease.New(db.Pool))))
	second.awaitOtherCluster(launched, "ada", 1)

	proxy.Block()
	second.add("ada", 1, 2)
	first.wantError(first.tryGet("ada")(), entity.ErrRetryable) // the cached balance would be stale
	unblocked := time.Now()
	proxy.Unblock()
	first.awaitOtherCluster(unblocked, "ada", 2)
	second.leave(second.nodes[0])
	first.must(differs("balance", first.get("ada").Balance, 2))
}

// keepAdding makes calls to all shards until the returned function is called. That checks that each has
// applied once, and that each read saw the write before it.
func (c *cluster) keepAdding(db *database) (stop func()) {
	var stopped atomic.Bool
	var total atomic.Int64
	via, done := c.nodes[0], make(chan error, shards)
	for shard := range shards {
		go func() {
			var err error
			for want, last := 1, false; err == nil && !last; want++ {
				last = stopped.Load()
				_, addErr := add.Call(c.Context(), via, idIn(shard, "ada"), 1)
				a, getErr := get.Call(c.Context(), via, idIn(shard, "ada"), none{})
				err = errors.Join(addErr, getErr, differs("balance", a.Balance, want))
				total.Add(1)
				time.Sleep(5 * time.Millisecond)
			}
			done <- err
		}()
	}
	c.eventually(func() error { return differs("calls have begun", total.Load() > shards, true) })
	return func() {
		stopped.Store(true)
		for range shards {
			c.must(<-done)
		}
		c.must(db.differs(totalBalance, fmt.Sprint(total.Load())))
	}
}

func TestSystemCallsOutlastJoinsLeavesAndCrashes(t *testing.T) {
	longtest.Only(t)
	t.Parallel()
	server := postgrestest.Start(t)
	c, db := newCluster(t), connect(t, server.URL())
	start := func() *node { return c.start(postgres.Config{Shards: 16}.New(connect(t, db.url).Pool)) }
	start()
	stop := c.keepAdding(db)
	second, third := start(), start()
	c.awaitShard(third)
	server.Restart(t)
	c.awaitShard(second)
	second.kill()
	c.eventually(func() error { return differs("members", len(third.View().Members), 2) })
	c.leave(third)
	stop()
}

func TestSystemFatalTaskEndsAsUnknown(t *testing.T) {
	longtest.Only(t)
	t.Parallel()
	c, db := newCluster(t), newDatabase(t)
	attempts, outcomes := make(chan none), make(chan error, 1)
	c.host.MaxCrashes = 3
	start := startFatal.Handle(func(t *turn, _ none) error { fatal.Start(t, "", none{}); return nil })
	c.handlers = append(c.handlers, start, fatal.Handle(func(a *entity.Attempt, _ none) (none, error) {
		select {
		case attempts <- none{}:
		case <-a.Done():
		}
		return none{}, await(a, nil)
	}, func(_ *turn, _, _ none, err error) error {
		select {
		case outcomes <- err:
		default:
		}
		return nil
	}))
	c.start(small.New(db.Pool))
	c.must(startFatal.Call(c.Context(), c, "ada", none{}))
	for crashes := 0; crashes <= c.host.MaxCrashes; crashes++ {
		select {
		case <-attempts:
			c.nodes[0].kill()
			db.exec(`UPDATE pando.cluster SET holder = ''`) // spares the next cluster the wait
			c.start(small.New(db.Pool))
		case err := <-outcomes:
			c.wantError(err, entity.ErrUnknownOutcome)
			c.must(differs("crashes", crashes, c.host.MaxCrashes))
			c.eventually(func() error { return lacks(health.Findings(c.System()), "task doomed.fatal") })
			return
		case <-time.After(2 * time.Minute):
			t.Fatalf("after %d crashes the task neither runs nor ends", crashes)
		}
	}
	t.Fatal("the task was attempted again after the limit")
}

var (
	doomed     = entity.Define[account]("doomed")
	startFatal = entity.NewCommand[none](doomed, "start")
	fatal      = entity.NewTask[none, none](doomed, "fatal")
)
