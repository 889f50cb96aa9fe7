package entity_test

import (
	"fmt"
	"sync/atomic"
	"testing"
	"time"

	"github.com/pando-go/pando/clusterd"
	"github.com/pando-go/pando/clusterd/entity"
	"github.com/pando-go/pando/clusterd/entity/embedded"
	"github.com/pando-go/pando/clusterd/internal/entities"
	"github.com/pando-go/pando/clusterd/internal/entities/durablepb"
	"github.com/pando-go/pando/clusterd/sharding/durable"
	"github.com/pando-go/pando/clusterd/store"
)

func TestCacheKeepsRecentEntitiesWithinItsSize(t *testing.T) {
	const limit = 16 << 10
	(&shard{cfg: entity.Config{CacheBytes: limit}}).runTest(t, program(), func(s *shard) {
		s.missingTypes() // it loads the recorded types
		before := s.rt.TypedStats().Loads
		for _, id := range numbers(100) {
			s.must(s.add(id, 1))
			s.wantBalance("0", 1)
		}
		stats := s.rt.TypedStats()
		if equal(s, "loads", stats.Loads-before, 100); stats.CachedBytes > limit || stats.CachedBytes < limit/2 {
			s.Errorf("got %d cached bytes, want just under %d", stats.CachedBytes, limit)
		}
		s.wantBalance("1", 1)
		equal(s, "loads of an evicted entity", s.rt.TypedStats().Loads-stats.Loads, 1)
		s.move()
		equal(s, "entities of the previous run", s.db.State().Cached("typed:account"), 0)
	})
}

func TestLoadOfAnEarlierRunIsDiscarded(t *testing.T) {
	(&shard{}).runTest(t, program(), func(s *shard) {
		s.must(s.add("ada", 1))
		s.move()
		s.set(func() { s.db.delay = time.Minute })
		slow := background(func() error { return s.add("ada", 1) })
		s.set(func() { s.db.delay = 0 })
		s.move()
		s.must(<-slow)
		advance(2 * time.Minute)
		s.wantBalance("ada", 2)
	})
}

func TestSupersededFirstStateIsCounted(t *testing.T) {
	(&shard{}).runTest(t, program(), func(s *shard) {
		s.set(func() { s.paused, s.silent = true, true })
		var calls []chan error
		for _, id := range []string{"first command", "ada", "ada"} {
			calls = append(calls, background(func() error { return s.add(id, 5) }))
		}
		s.set(func() { s.silent = false })
		s.resumeCommits()
		for _, done := range calls {
			s.must(<-done)
		}
		equal(s, "entities", s.db.State().Total("typed:account"), 2)
	})
}

func TestTimerScansAreBoundedAndTimersPunctual(t *testing.T) {
	onDatabase(t, func(s *shard) {
		s.set(func() { s.db.scans = []entities.TimerRange{} })
		var fired atomic.Int32
		for i, id := range numbers(40) {
			delay := time.Duration(i*i%37) * 17 * time.Second
			due := time.Now().Add(delay)
			tick := script(func(*turn) error { fired.Add(1); equal(s, "lateness", time.Since(due), 0); return nil })
			s.do(id, func(c *turn) { run.After(c, "t", delay, tick) })
			advance(time.Second)
		}
		advance(time.Hour)
		equal(s, "fired timers", fired.Load(), 40)
		s.set(func() {
			for _, r := range s.db.scans {
				if width := time.Duration(r.Until - r.After.Due); width > 2*time.Minute {
					s.Errorf("a scan covers %v", width)
				}
			}
			if n := len(s.db.scans); n == 0 || n > 300 {
				s.Errorf("got %d scans", n)
			}
		})
	})
}

func TestDueTimersLoadFewLargeEntitiesAtATime(t *testing.T) {
	(&shard{}).runTest(t, program(), func(s *shard) {
		for _, id := range numbers(20) {
			s.plant(&durablepb.Change{Kind: "typed:account", Id: id, Replace: true, State: make([]byte, 1<<20),
				Timers: []*durablepb.Timer{{Name: "t", Seq: 1, Due: time.Now().Add(time.Second).UnixNano()}}})
		}
		s.set(func() { s.db.scans = []entities.TimerRange{} })
		advance(time.Second)
		equal(s, "loaded entities", s.db.State().Cached("typed:account"), 20)
		s.set(func() { equal(s, "the second page", s.db.scans[1].Limit, 3) })
	})
}

func TestBlockedBehaviorDoesNotDelayTimersOfEvictedEntities(t *testing.T) {
	var gate chan none
	onCluster(t, 1, func(int) clusterd.Config {
		gate = make(chan none)
		backend := embedded.New(durable.Config{Store: new(store.Memory), Shards: 1, Expect: 1}, counters(gate))
		return nodeWith(entity.Config{CacheBytes: 1}.Host(backend, program()...))
	}, func(c *cluster) {
		var fired atomic.Bool
		c.must(errOf(c.askOnce("bob", "first", "add")))
		c.do("ada", func(t *turn) {
			run.After(t, "t", time.Second, script(func(*turn) error { fired.Store(true); return nil }))
		})
		blocked := background(func() error { return errOf(c.askOnce("bob", "second", "block")) })
		advance(2 * time.Second)
		equal(c, "the timer has fired", fired.Load(), true)
		rt := entities.Of(c.System())
		equal(c, "cached bytes", rt.TypedStats().CachedBytes, 0)
		close(gate)
		c.must(<-blocked)
		equal(c, "the behavior's reply to a repeated key", fmt.Sprintln(c.askOnce("bob", "first", "add")), "1 <nil>\n")
	})
}
