package postgres_test

import (
	"context"
	"errors"
	"flag"
	"fmt"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/pando-go/pando/clusterd/entity"
	"github.com/pando-go/pando/clusterd/entity/postgres"
	"github.com/pando-go/pando/clusterd/internal/operations/health"
	"github.com/pando-go/pando/clusterd/internal/testsupport/longtest"
	"github.com/pando-go/pando/clusterd/internal/testsupport/pgtest"
)

// linkedNode is a node with its own path to the database.
type linkedNode struct {
	*node
	link  *pgtest.Link
	shard int // which it serves
}

func (n linkedNode) id(name string) string { return idIn(n.shard, name) }

// startLinked starts two nodes. The cluster calls through the first.
func (c *cluster) startLinked(server *pgtest.Server, cfg postgres.Config) (a, b linkedNode) {
	c.Helper()
	c.timing.Accuse, c.timing.Pause = time.Minute, time.Minute // a stall of the machine must not remove a member
	for _, n := range []*linkedNode{&a, &b} {
		n.link = pgtest.NewLink(c, server)
		pool := connect(c, n.link.URL()).Pool
		c.Cleanup(n.link.Refuse) // closing the pool would wait for silent connections
		n.node = c.start(cfg.New(pool))
	}
	b.shard = c.awaitShard(b.node)
	a.shard = c.awaitShard(a.node)
	return a, b
}

// The stale node still has its lease, and acts on commits that the new primary lacks.
func TestSystemNothingThatFollowsFromLostCommitIsStored(t *testing.T) {
	longtest.OrRace(t)
	t.Parallel()
	c, pair := newCluster(t), pgtest.StartPair(t, pgtest.Asynchronous)
	current, stale := c.startLinked(pair.Primary, small)
	pair.CatchUp()
	pair.Replication.Refuse()
	current.link.Refuse()
	promoted, called := make(chan none), make(chan error, 1)
	var firstCall sync.Once
	c.do(stale.id("ada"), func(t *turn) {
		t.State.Balance -= 30
		add.Send(t, current.id("send"), 30)
		work.Start(t, "pay", script(func(a *entity.Attempt) (string, error) {
			await(a, promoted)
			var err error
			for range 3 { // a deadline during an attempt hides the refusal
				ctx, cancel := context.WithTimeout(a, 2*time.Second) // the send is repeated meanwhile
				_, err = add.Call(ctx, stale, current.id("task"), 1)
				<-ctx.Done()
				cancel()
				if !errors.Is(err, entity.ErrUnknownOutcome) {
					break
				}
			}
			firstCall.Do(func() { called <- err })
			return "", nil
		}))
	})
	pair.Failover()
	current.link.Route(pair.Primary)
	c.add(current.id("ready"), 0, 0)
	close(promoted)
	ctx, cancel := context.WithTimeout(c.Context(), 2*time.Second)
	defer cancel()
	var reads atomic.Int32
	err := run.Call(ctx, c, current.id("read"), script(func(t *turn) (err error) {
		reads.Add(1)
		*t.State, err = get.Read(t, stale.id("ada"), none{})
		return err
	}))
	if err == nil || reads.Load() == 0 {
		t.Errorf("the reading turn: got %v after %d runs, want it to run and fail", err, reads.Load())
	}
	if err := <-called; !errors.Is(err, entity.ErrRetryable) || !strings.Contains(err.Error(), "failed over") {
		t.Errorf("the task's call: got %v, want a refusal because of the failover", err)
	}
	stale.link.Route(pair.Primary)
	c.awaitAccount(stale.id("ada"), 0)
	for _, name := range []string{"send", "task", "read"} {
		if got := c.get(current.id(name)).Balance; got != 0 {
			t.Errorf("a %s has stored %d, want 0", name, got)
		}
	}
	c.eventually(func() error { return lacks(health.Findings(stale.System()), "lost acknowledged commits") })
}

// The backup has the send, but not the commit in which its receiver took it. The timeline stays the same.
func TestSystemLostConfirmationDoesNotDeleteSend(t *testing.T) {
	longtest.Only(t)
	t.Parallel()
	c, server := newCluster(t), pgtest.Start(t)
	sender, receiver := c.startLinked(server, small)
	backedUp := make(chan none)
	c.do(sender.id("ada"), func(t *turn) {
		t.State.Balance -= 30
		run.Send(t, receiver.id("bob"), script(func(t *turn) error { t.State.Balance += 30; return await(t, backedUp) }))
	})
	restored := server.Clone(t)
	close(backedUp)
	server.Await(t, `NOT EXISTS (SELECT FROM pando.outbox)`)
	server.Crash()
	sender.link.Route(restored)
	c.add(sender.id("ready"), 0, 0)
	time.Sleep(time.Second) // the sender repeats the send
	receiver.link.Route(restored)
	restored.Await(t, `NOT EXISTS (SELECT FROM pando.outbox)`)
	c.must(differs("total", restored.Query(t, totalBalance), "0"))
}

// A context that outlives its handler's run, or is used for another cluster, is not tied to a server.
func TestSystemHandlerContextWorksElsewhere(t *testing.T) {
	longtest.Only(t)
	t.Parallel()
	c, other, server := newCluster(t), newCluster(t), pgtest.Start(t)
	n := c.start(small.New(connect(t, server.URL()).Pool))
	other.start(small.New(newDatabase(t).Pool))
	var detached atomic.Pointer[context.Context]
	c.do("ada", func(t *turn) {
		work.Start(t, "detach", script(func(a *entity.Attempt) (string, error) {
			detached.Store(new(context.WithoutCancel(a)))
			return "done", errOf(add.Call(a, other, "bob", 1))
		}))
	})
	c.awaitAccount("ada", 0, "done")
	server.Restart(t)
	c.add("ada", 1, 1) // the run has ended
	c.must(errOf(add.Call(*detached.Load(), c, "ada", 1)))
	c.must(differs("a loss is reported", lacks(health.Findings(n.System()), "lost") == nil, false))
}

func TestSystemCancelledWaitForStandbyIsNotAcknowledged(t *testing.T) {
	longtest.Only(t)
	t.Parallel()
	c, pair := newCluster(t), pgtest.StartPair(t, pgtest.Synchronous, "client_min_messages=error")
	link := pgtest.NewLink(t, pair.Primary)
	c.start(small.New(connect(t, link.URL()).Pool))
	c.add("ada", 100, 100)
	done := make(chan error, 1)
	silence := sync.OnceFunc(pair.Replication.Silence)
	go func() {
		done <- run.Call(c.Context(), c, "ada", script(func(t *turn) error { silence(); t.State.Balance += 30; return nil }))
	}()
	for range 3 { // also the waits of the attempts to resolve the commit
		pair.Primary.Await(t, `count(pg_cancel_backend(pid)) > 0 AND (`+totalBalance+`) = 130 FROM pg_stat_activity WHERE wait_event = 'SyncRep'`)
	}
	pair.Failover()
	link.Route(pair.Primary)
	c.must(<-done)
	c.must(differs("balance", pair.Primary.Query(t, totalBalance), "130"))
}

func TestSystemConnectionsToDemotedPrimaryAreReplaced(t *testing.T) {
	longtest.Only(t)
	t.Parallel()
	for name, through := range map[string]func(testing.TB, string) string{
		"direct": func(_ testing.TB, url string) string { return url }, "pgbouncer": pgtest.PgBouncer,
	} {
		t.Run(name, func(t *testing.T) {
			c, old := newCluster(t), pgtest.Start(t)
			link := pgtest.NewLink(t, old)
			c.start(shortLease.New(connect(t, through(t, link.URL())).Pool))
			c.add("ada", 1, 1)
			next := old.Clone(t)
			old.Demote(t)
			c.awaitRefusal("read-only", c.tryNote("bob"))
			link.Route(next)
			c.add("ada", 1, 2)
		})
	}
}

var outage = flag.Duration("outage", 0, "run TestSystemWritesResumeAfterSilentPrimary with the default lease and this outage, and limit the recovery to 20 s")

// pgxpool would wait for two minutes, which is longer than a call is retried.
func TestSystemWritesResumeAfterSilentPrimary(t *testing.T) {
	longtest.Only(t)
	t.Parallel()
	c, pair, cfg := newCluster(t), pgtest.StartPair(t, pgtest.Synchronous), shortLease
	if *outage > 0 {
		cfg = small
	}
	link := pgtest.NewLink(t, pair.Primary)
	db := connectWith(t, link.URL(), 4)
	defer link.Refuse()
	c.start(cfg.New(db.Pool))
	c.concurrently(16, func(i int) error { return errOf(add.Call(c.Context(), c, fmt.Sprint(i), 1)) })
	link.Silence()
	c.concurrently(16, func(i int) error { c.tryNote(fmt.Sprint(i))(); return nil })
	pair.Failover()
	if time.Sleep(*outage); *outage == 0 { // the application's own queries fill the pool with attempts to connect
		link.Refuse()
		link.Silence()
		c.eventually(func() error {
			db.Ping(c.briefly())
			stat := db.Stat()
			return differs("attempts to connect", stat.ConstructingConns(), stat.MaxConns())
		})
	}
	link.Route(pair.Primary)
	began := time.Now()
	c.concurrently(16, func(i int) error { return errOf(add.Call(c.Context(), c, fmt.Sprint(i), 1)) })
	took := time.Since(began)
	if t.Log("writes resumed after", took); *outage > 0 && took > 20*time.Second {
		t.Fail()
	}
	c.must(differs("total", pair.Primary.Query(t, totalBalance), "32"))
}

func TestSystemHalfSentTransactionLosesItsLocks(t *testing.T) {
	longtest.Only(t)
	t.Parallel()
	for _, transaction := range []string{"commit", "renewal"} {
		t.Run(transaction, func(t *testing.T) {
			t.Parallel()
			c, server := newCluster(t), pgtest.Start(t)
			healthy, lost := c.startLinked(server, shortLease)
			marker := "half-sent"
			if transaction == "renewal" {
				marker = server.Query(t, `SELECT holder FROM pando.cluster`)
			}
			lost.link.SilenceAfter(marker)
			c.eventually(func() error {
				note.Call(c.briefly(), c, lost.id("ada"), "half-sent")
				return differs("the node has vanished", lost.link.Silent(), true)
			})
			c.add(lost.id("ada"), 1, 1)
			c.eventually(healthy.Healthy)
		})
	}
}

func TestSystemBlockedClaimIsReported(t *testing.T) {
	longtest.Only(t)
	t.Parallel()
	c, db := newCluster(t), newDatabase(t)
	c.leave(c.start(shortLease.New(db.Pool)))
	tx, err := connect(t, db.url).Begin(c.Context())
	c.must(err)
	defer tx.Rollback(c.Context())
	c.must(errOf(tx.Exec(c.Context(), `SELECT FROM pando.shards WHERE shard = 2 FOR SHARE`)))
	n, err := c.launch(shortLease.New(db.Pool))
	c.must(err)
	c.eventually(func() error {
		findings := health.Findings(n.System())
		return errors.Join(lacks(findings, "shard 2"), lacks(findings, "pg_terminate_backend"), lacks(n.Healthy(), "shard 2"))
	})
	c.add(idIn(1, "ada"), 1, 1)
	c.must(errOf(tx.Exec(c.Context(), `SELECT`))) // the node leaves the transactions of others alone
	db.exec(`SELECT pg_terminate_backend($1)`, tx.Conn().PgConn().PID())
	c.add(idIn(2, "ada"), 1, 1)
	c.eventually(func() error {
		return differs("still reported", lacks(health.Findings(n.System()), "pg_terminate_backend") == nil, false)
	})
}

func TestSystemSurvivorOfRestartedMajorityKeepsSchema(t *testing.T) {
	longtest.Only(t)
	t.Parallel()
	c, db := newCluster(t), newDatabase(t)
	backend := small.WithLease(time.Minute).New(db.Pool) // waiting for it would take longer than a call is retried
	survivor, second, third := c.start(backend), c.start(backend), c.start(backend)
	c.awaitShard(third)
	c.add("ada", 1, 1)
	second.kill()
	third.kill()
	c.started = 1 // the same addresses
	c.must(errors.Join(errOf(c.launch(backend)), errOf(c.launch(backend))))
	c.eventually(func() error { return differs("the cluster has recovered", survivor.View().Branch != 0, true) })
	c.eventually(func() error {
		c.must(differs("another cluster is blamed", lacks(survivor.Healthy(), "another cluster") == nil, false))
		return c.nodes[2].Healthy()
	})
	c.add("ada", 1, 2)
}
