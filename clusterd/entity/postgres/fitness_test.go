package postgres_test

import (
	"fmt"
	"slices"
	"sync/atomic"
	"testing"
	"time"

	"github.com/pando-go/pando/clusterd/entity"
	"github.com/pando-go/pando/clusterd/entity/postgres"
	"github.com/pando-go/pando/clusterd/internal/entities"
	"github.com/pando-go/pando/clusterd/internal/entities/caller"
	"github.com/pando-go/pando/clusterd/internal/entities/typed"
	"github.com/pando-go/pando/clusterd/internal/operations/health"
	"github.com/pando-go/pando/clusterd/internal/testsupport/longtest"
)

// awaitAvoided waits until all nodes agree that other nodes than n serve every shard.
func (c *cluster) awaitAvoided(n *node) {
	c.Helper()
	for _, observer := range c.nodes {
		c.eventually(func() error {
			return differs("a shard is moving or on the node", slices.ContainsFunc(observer.status().Shards, func(s entities.ShardOwner) bool {
				return s.Run == 0 || s.Primary != s.Planned || s.Primary == n.System().Address()
			}), false)
		})
	}
}

func TestSystemNodeWithMissingTypesServesOnlyAsLastResort(t *testing.T) {
	t.Parallel()
	backend, c := small.New(newDatabase(t).Pool), newCluster(t)
	c.handlers = append(program(), couponProgram()...)
	complete := c.start(backend)
	c.add("ada", 1, 1)
	before := fmt.Sprint(complete.status().Shards)

	c.handlers = couponProgram()
	lacking, err := c.launch(backend)
	c.must(err)
	c.eventually(func() error { return lacks(lacking.Healthy(), "account version 1") })
	for shard := range shards {
		c.add(idIn(shard, "bob"), 1, 1)
	}
	c.must(differs("primaries and runs", fmt.Sprint(complete.status().Shards), before))

	c.leave(complete)
	c.must(redeem.Call(c.Context(), c, "spring", none{}))

	c.handlers = append(c.handlers, program()...)
	c.start(backend)
	c.awaitAvoided(lacking)
	c.add("ada", 1, 2)
}

func TestSystemNodeWithWrongClockServesNoShard(t *testing.T) {
	t.Parallel()
	for direction, skew := range map[string]time.Duration{"ahead of": 8760 * time.Hour, "behind": -8760 * time.Hour} {
		t.Run(direction+" the others", func(t *testing.T) {
			t.Parallel()
			testWrongClockOfOneNode(t, skew, direction)
		})
	}
}

func testWrongClockOfOneNode(t *testing.T, skew time.Duration, direction string) {
	const shardCount = 8 // so that each of three nodes has some
	backend, c := postgres.Config{Shards: shardCount}.New(newDatabase(t).Pool), newCluster(t)
	var jobRan [2 * shardCount]atomic.Bool
	for i := range jobRan {
		c.handlers = append(c.handlers, entity.Job(fmt.Sprint("job", i), "* * * * *", "UTC", func(*entity.Attempt, time.Time) error { jobRan[i].Store(true); return nil }))
	}
	right, _, wrong := c.start(backend), c.start(backend), c.start(backend)
	id := typed.ShardEntity(c.awaitShard(wrong), shardCount)
	c.do(id, func(t *turn) { note.Every(t, "tick", time.Second, "tick") })
	clockAlerts := func(n *node) []health.Finding {
		return slices.DeleteFunc(health.Findings(n.System()), func(f health.Finding) bool { return f.Condition != health.ClockSkewed })
	}

	caller.Of(wrong.System()).Skew.Store(int64(skew))
	for shard := range shardCount { // usually before the node has noticed
		c.add(typed.ShardEntity(shard, shardCount), 1, 1)
	}
	c.awaitAvoided(wrong)
	c.must(lacks(clockAlerts(wrong), direction+" that of n1:1"))
	c.must(differs("alerts of another node", len(clockAlerts(right)), 0))
	c.must(errOf(add.Call(c.Context(), wrong, id, 1)))

	caller.Of(wrong.System()).Skew.Store(0)
	c.awaitShard(wrong)
	c.must(differs("alerts after the remedy", len(clockAlerts(wrong)), 0))
	c.add(id, 1, 3, entity.Key("once"))
	c.add(id, 1, 3, entity.Key("once"))
	c.do(id, func(t *turn) {
		t.State.Notes = nil
		work.Start(t, "", script(func(a *entity.Attempt) (string, error) { return "", errOf(add.Call(a, a, id, 10, entity.Key(a.Key))) }))
	})
	c.eventually(func() error { return differs("balance", c.get(id).Balance, 13) })

	t.Run("timers and jobs", func(t *testing.T) {
		longtest.Only(t)
		c := *c
		c.TB = t
		for i := range jobRan {
			jobRan[i].Store(false)
		}
		time.Sleep(time.Until(time.Now().Truncate(time.Minute).Add(time.Minute)))
		c.eventually(func() error { return lacks(c.get(id).Notes, "tick") })
		for i := range jobRan {
			c.eventually(func() error { return differs(fmt.Sprint("job ", i, " has run"), jobRan[i].Load(), true) })
		}
	})
}
