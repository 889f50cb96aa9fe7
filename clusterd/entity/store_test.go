package entity_test

import (
	"cmp"
	"context"
	"flag"
	"fmt"
	"os"
	"os/exec"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/pando-go/pando/clusterd/entity"
	"github.com/pando-go/pando/clusterd/internal/backend/memory"
	"github.com/pando-go/pando/clusterd/internal/entities"
	"github.com/pando-go/pando/clusterd/internal/entities/durablepb"
	"github.com/pando-go/pando/clusterd/internal/entities/shardstate"
	"github.com/pando-go/pando/clusterd/internal/testsupport/longtest"
)

var evicting = flag.Bool("evicting", false, "make the tests of one shard evict every entity as early as they may")

func TestSystemShardTestsPassWhileEvicting(t *testing.T) {
	longtest.Only(t)
	if out, err := exec.CommandContext(t.Context(), os.Args[0], "-evicting", "-test.skip=^TestSystem").CombinedOutput(); err != nil {
		t.Errorf("%v\n%s", err, out)
	}
}

// database is a store of rows with faults. The backend's lock guards the fields.
type database struct {
	*memory.Replica
	backend  *backend
	capped   bool
	loadErr  error
	writeErr error
	delay    time.Duration // between reading and replying
	// Unless scans is nil, NextTimers heeds both bounds of a range, and records it there.
	scans []entities.TimerRange
	// itemTrips counts the distinct times at which items were read, and lastTrip is the latest.
	itemTrips int
	lastTrip  time.Time
}

// onDatabase runs a test with the settings of PostgreSQL, and a cache that evicts every entity.
func onDatabase(t *testing.T, test func(*shard)) {
	s := &shard{cfg: entity.Config{CacheBytes: 1}, limits: entities.Config{MaxOutboxBytes: 64 << 20, KeyTTL: 24 * time.Hour}}
	s.runTest(t, program(), test)
}

func onShardInMemory(t *testing.T, test func(*shard)) {
	(&shard{inMemory: true}).runTest(t, program(), test)
}

func onDiskAndInMemory(t *testing.T, test func(*shard)) {
	t.Run("on disk", func(t *testing.T) { onShard(t, test) })
	t.Run("in memory", func(t *testing.T) { onShardInMemory(t, test) })
}

// moveToDisk begins a new run on a node that has a store.
func (b *backend) moveToDisk() {
	advance(0)
	b.set(func() { b.db = &database{Replica: b.db.Replica, backend: b} })
	b.move()
}

func (d *database) Traits() entities.Traits {
	traits := d.Replica.Traits()
	traits.Capped = d.capped
	return traits
}

func withFaults[T any](d *database, done func(T, error)) func(T, error) {
	return func(read T, err error) {
		d.backend.set(func() {
			err = cmp.Or(err, d.loadErr)
			time.AfterFunc(d.delay, func() { done(read, err) })
		})
	}
}

func (d *database) CheckWrite(shardstate.Key) (err error) {
	d.backend.set(func() { err = d.writeErr })
	return err
}

func (d *database) LoadEntity(key shardstate.Key, done func(*durablepb.Entity, error)) {
	d.Replica.LoadEntity(key, withFaults(d, done))
}

func (d *database) LoadKey(entity shardstate.Key, key string, done func(*durablepb.Receipt, error)) {
	d.Replica.LoadKey(entity, key, withFaults(d, done))
}

func (d *database) NextTimers(ctx context.Context, r entities.TimerRange) (entities.TimerPage, error) {
	page, err := d.Replica.NextTimers(ctx, r)
	d.backend.set(func() {
		if d.scans != nil {
			page.Positions = slices.DeleteFunc(page.Positions, func(p entities.TimerPosition) bool { return p.Due > r.Until })
			d.scans, page.End = append(d.scans, r), r.Until
		}
	})
	return page, err
}

func TestUncommittedEntityIsNotEvicted(t *testing.T) {
	onDatabase(t, func(s *shard) {
		s.pauseCommits()
		first, second := background(func() error { return s.add("ada", 1) }), background(func() error { return s.add("ada", 1) })
		s.resumeCommits()
		s.must(cmp.Or(<-first, <-second))
		equal(s, "cached entities", s.db.State().Cached("typed:account"), 0)
		s.wantBalance("ada", 2)
	})
}

func TestSlowKeyLookupDoesNotMissCommit(t *testing.T) {
	onDatabase(t, func(s *shard) {
		pay := func() error { return s.add("ada", 1, entity.Key("k")) }
		s.pauseCommits()
		first := background(pay)
		s.set(func() { s.db.delay = time.Millisecond })
		second := background(pay)
		s.resumeCommits()
		s.must(cmp.Or(<-first, <-second))
		s.wantBalance("ada", 1)
	})
}

func TestKeysInDatabaseLastADay(t *testing.T) {
	onDatabase(t, func(s *shard) {
		for _, want := range []int{1, 1, 2} {
			s.must(s.add("ada", 1, entity.Key("k")))
			s.wantBalance("ada", want)
			advance(23 * time.Hour)
		}
	})
}

func TestTimersAndTasksOutlastFailedLoads(t *testing.T) {
	onDatabase(t, func(s *shard) {
		for i := range 3 {
			s.do(fmt.Sprint(i), func(c *turn) { add.After(c, "later", time.Second, 1) })
		}
		s.do("ada", func(c *turn) {
			work.Start(c, "pay", attempts(func(*entity.Attempt) (string, error) { time.Sleep(time.Second); return "paid", nil }))
		})
		advance(0)
		s.set(func() { s.db.loadErr = errBroken })
		advance(time.Minute)
		equal(s, "timers during the outage", s.state.TimerCount(), 4)
		s.set(func() { s.db.loadErr = nil })
		advance(2 * time.Second)
		equal(s, "timers afterwards", s.state.TimerCount(), 0)
		s.wantBalance("2", 1)
		s.wantNotes("ada", "paid")
	})
}

func TestUndeliveredSendsOfDatabaseAreBounded(t *testing.T) {
	longtest.Only(t)
	onDatabase(t, func(s *shard) {
		stall[*durablepb.Delivery](s, 1000)
		send := script(func(c *turn) error { note.Send(c, "bob", strings.Repeat("x", 1<<20-2)); return nil })
		for range 64 {
			s.must(run.Call(s.Context(), s, "ada", send))
		}
		advance(0)
		s.want(run.Call(s.soon(), s, "ada", send), retryable, "undelivered")
		s.must(s.add("ada", 1))
	})
}
