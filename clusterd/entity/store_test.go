package entity_test

import (
	"cmp"
	"context"
	"flag"
	"fmt"
	"math"
	"os"
	"os/exec"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/pando-go/pando/clusterd/entity"
	"github.com/pando-go/pando/clusterd/internal/backend/raft/legacy"
	"github.com/pando-go/pando/clusterd/internal/entities"
	"github.com/pando-go/pando/clusterd/internal/entities/durablepb"
	"github.com/pando-go/pando/clusterd/internal/entities/shardstate"
	"github.com/pando-go/pando/clusterd/internal/testsupport/longtest"
	"github.com/pando-go/pando/clusterd/slots"
)

var onDemand = flag.Bool("ondemand", false, "make the tests of one shard load their entities on demand")

// needWholeState matches the tests of the embedded backend's limits for keys, and those that read its states
// through the feed. A database has its own feed.
const needWholeState = "KeyRepeatsResults|AtKeyLimit|KeyFromTask|NewProjectionBegins|StateFeed|ForgottenProjection|LeavesNewSources|EachBuildGivesStates|SkippedStateReturns|RenamedFieldWaits/state"

func TestSystemShardTestsPassWithEntitiesLoadedOnDemand(t *testing.T) {
	longtest.Only(t)
	if out, err := exec.CommandContext(t.Context(), os.Args[0], "-ondemand", "-test.skip", "^TestSystem|"+needWholeState).CombinedOutput(); err != nil {
		t.Errorf("%v\n%s", err, out)
	}
}

// database makes a backend an entities.Store, whose tables are the backend's whole state. Its cache evicts
// every entity as early as it may. The backend's lock guards the fields.
type database struct {
	*backend
	legacy.Store
	partial *shardstate.State
	loadErr error
	delay   time.Duration // between reading and replying
}

func onDatabase(t *testing.T, test func(*shard)) {
	synctest.Test(t, func(t *testing.T) {
		s := &shard{user: user{TB: t}, onDemand: true}
		s.start(shardstate.New(0, slots.Count), program())
		defer s.stop()
		test(s)
	})
}

// runState returns the state with which a run begins.
func (b *backend) runState() *shardstate.State {
	if b.db == nil {
		return b.state
	}
	metadata := b.state.Freeze().Message()
	if metadata.Ledger != nil {
		metadata.Ledger.Keys = nil
	}
	b.db.partial = shardstate.NewPartial(0, slots.Count, metadata, b.state.Usage().Tasks)
	return b.db.partial
}

func (b *backend) runStore() entities.Store {
	if b.db == nil {
		return legacy.Store{State: b.state}
	}
	return b.db
}

func (d *database) Names(context.Context) ([]shardstate.Name, error) { return d.state.Names(), nil }

func reply[T any](d *database, read T, done func(T, error)) {
	d.set(func() {
		err := d.loadErr
		time.AfterFunc(d.delay, func() { done(read, err) })
	})
}

func (d *database) LoadEntity(key shardstate.Key, done func(*durablepb.Entity, error)) {
	var e *durablepb.Entity
	if rec := d.state.Get(key); rec != nil {
		e = &durablepb.Entity{State: rec.State}
		for _, t := range rec.Timers {
			e.Timers = append(e.Timers, &durablepb.Timer{Name: t.Name, Due: t.Due, Run: t.Run, Seq: t.Seq, Type: t.Msg.Type, Data: t.Msg.Data})
		}
	}
	reply(d, e, done)
}

func (d *database) LoadKey(entity shardstate.Key, key string, done func(*durablepb.Receipt, error)) {
	ledger := d.state.Ledger()
	reply(d, ledger.Key(entity, key), done)
}

func (d *database) NextTimers(_ context.Context, r entities.TimerRange) (entities.TimerPage, error) {
	var page []entities.TimerPosition
	compare := func(a, b entities.TimerPosition) int {
		return cmp.Or(cmp.Compare(a.Due, b.Due), cmp.Compare(a.Entity.Kind, b.Entity.Kind), cmp.Compare(a.Entity.ID, b.Entity.ID))
	}
	for _, k := range d.state.Freeze().Message().Kinds {
		for _, e := range k.Entities {
			for _, t := range e.Timers {
				if at := (entities.TimerPosition{Due: t.Due, Entity: shardstate.Key{Kind: k.Name, ID: e.Id}}); compare(at, r.After) > 0 {
					page = append(page, at)
				}
			}
		}
	}
	slices.SortFunc(page, compare)
	return entities.TimerPage{Positions: page[:min(len(page), r.Limit)], End: math.MaxInt64}, nil
}

func TestUncommittedEntityIsNotEvicted(t *testing.T) {
	onDatabase(t, func(s *shard) {
		s.pauseCommits()
		first, second := background(func() error { return s.add("ada", 1) }), background(func() error { return s.add("ada", 1) })
		s.resumeCommits()
		s.must(cmp.Or(<-first, <-second))
		equal(s, "cached entities", s.db.partial.Cached("typed:account"), 0)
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
