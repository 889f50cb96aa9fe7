package entity_test

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/pando-go/pando/clusterd"
	"github.com/pando-go/pando/clusterd/entity"
	"github.com/pando-go/pando/clusterd/entity/entitytest"
	"github.com/pando-go/pando/clusterd/internal/entities"
	"github.com/pando-go/pando/clusterd/internal/entities/typed"
	"github.com/pando-go/pando/clusterd/store"
)

// This file tests that keys, feeds and histories cost disk space and not writes. Large values reach the limits
// of a shard in memory with few calls. Package embedded tests large counts.

func onDisk(t *testing.T, handlers []entity.Handler, test func(*cluster, *store.Memory)) {
	disk := new(store.Memory)
	onCluster(t, 1, func(int) clusterd.Config { return hostOn(disk, handlers) }, func(c *cluster) { test(c, disk) })
}

// onOneOfManyShards runs a test on the first of 256 shards, whose limits in memory are small. The ids must
// come from inFirstShard.
func onOneOfManyShards(t *testing.T, inMemory bool, handlers []entity.Handler, test func(*shard)) {
	cfg := entity.Config{IgnoreMissingTypes: true} // the shards with the recorded types do not exist
	(&shard{cfg: cfg, inMemory: inMemory, limits: entities.Config{Shards: 256}}).runTest(t, handlers, test)
}

func inFirstShard(i int) string { return fmt.Sprintf("{%s}%d", typed.ShardEntity(0, 256), i) }

var largeText = strings.Repeat("x", 256<<10)

func TestStoppedProjectionRefusesNoWrite(t *testing.T) {
	for _, condition := range []string{"failing", "paused", "removed"} {
		t.Run(condition, func(t *testing.T) {
			j, r, id := newJournal(), new(recorder), inFirstShard(0)
			handlers := j.with(report.Handle(r.events(j)))
			onOneOfManyShards(t, false, handlers, func(s *shard) {
				switch r.broken.Store(condition == "failing"); condition {
				case "paused": // the other shards do not answer
					equal(s, "the rebuild failed", report.Rebuild(s.soon(), s, entity.RebuildOptions{AcceptPartialHistory: true}) != nil, true)
				case "removed":
					s.restart(0, j.with()...)
				}
				const writes = 10
				for range writes {
					j.write(&s.user, id, "bad", largeText)
				}
				advance(2 * time.Minute)
				s.wantFindings("projection_stopped")
				equal(s, "the feed exceeds 2 MiB", s.db.State().FeedBytes() > 2<<20, true)
				if r.broken.Store(false); condition != "paused" {
					s.restart(0, handlers...)
					advance(time.Minute)
					equal(s, "handled events", len(strings.Fields(r.String())), 2*writes)
					equal(s, "bytes in the feed", s.db.State().FeedBytes(), 0)
				}
			})
		})
	}
}

func TestLimitsApplyOnlyInMemory(t *testing.T) {
	bounded, full := newJournal(), newJournal(entity.KeepFullHistory())
	stuck := entity.OnEvent(bounded.wrote, func(*entity.Attempt, entity.Record[string]) error { return errBroken })
	keyed := func(s *shard, id, key int) error {
		return errOf(pad.Call(s.soon(), s, inFirstShard(id), len(largeText), entity.Key(fmt.Sprint(key))))
	}
	for _, c := range []struct {
		name, refusal string
		fit           int
		handlers      []entity.Handler
		write         func(s *shard, i int) error
	}{
		{"keys of an entity", "too many idempotency keys", 8, program(), func(s *shard, i int) error { return keyed(s, 0, i) }},
		{"keys of a shard", "too many idempotency keys", 13, program(), func(s *shard, i int) error { return keyed(s, i, 0) }},
		{"feed", "feed is full", 8, bounded.with(report.Handle(stuck)), func(s *shard, i int) error { return bounded.tryWrite(&s.user, inFirstShard(i), largeText) }},
		{"history", "KeepFullHistory needs", 0, full.with(), func(s *shard, i int) error { return full.tryWrite(&s.user, inFirstShard(i), "a") }},
	} {
		t.Run(c.name, func(t *testing.T) {
			onOneOfManyShards(t, true, c.handlers, func(s *shard) {
				for i := range c.fit {
					s.must(c.write(s, i))
				}
				s.want(c.write(s, c.fit), retryable, c.refusal)
				s.moveToDisk()
				s.must(c.write(s, c.fit))
			})
		})
	}
}

func TestKeysOfTasksDoNotFillTheirReceiver(t *testing.T) {
	entitytest.Run(t, program(), func(k *entitytest.Kit) {
		u := &user{k, k}
		book := attempts(func(a *entity.Attempt) (string, error) {
			return "", errOf(pad.Call(a, a, "shop", len(largeText)/2, entity.Key(a.Key)))
		})
		for hour := range 24 {
			u.do("order", func(c *turn) { work.Start(c, "book", book) })
			k.Advance(time.Hour)
			u.wantBalance("shop", hour+1)
		}
	})
}

func TestNodeWithoutStoreKeepsTheLimitOnKeys(t *testing.T) {
	onCluster(t, 3, func(int) clusterd.Config { return hostOn(nil, program()) }, func(c *cluster) {
		primary := c.primaryOf("ada")
		c.Caller = c.Node(primary%3 + 1)
		c.must(errOf(pad.Call(c.Context(), c, "ada", 2<<20, entity.Key("large"))))
		c.want(errOf(add.Call(c.soon(), c, "ada", 1, entity.Key("new"))), retryable, "too many idempotency keys")
		c.Kill(primary)
		c.must(c.add("ada", 1))
		c.want(errOf(add.Call(c.soon(), c, "ada", 1, entity.Key("new"))), retryable, "too many idempotency keys")
	})
}

func TestFullHistoryOnEmbeddedBackend(t *testing.T) {
	j, r, texts := newJournal(entity.KeepFullHistory()), new(recorder), numbers(600)
	onDisk(t, j.with(report.Handle(r.events(j))), func(c *cluster, _ *store.Memory) {
		j.write(&c.user, "ada", texts[:300]...)
		c.Kill(1)
		c.Restart(1)
		c.Caller = c.Node(1)
		j.write(&c.user, "ada", texts[300:]...)
		j.wantHistory(&c.user, "ada", strings.Join(texts, " "))
		c.must(report.Rebuild(c.Context(), c, entity.RebuildOptions{Clear: r.clear}))
		r.want(&c.user, strings.Join(texts, " "))
	})
}

func TestSpaceComesBack(t *testing.T) {
	j, r := newJournal(entity.KeepFullHistory()), new(recorder)
	brief := entity.Define[string]("brief", entity.KeyTTL(time.Minute), entity.ExpireAfter(time.Minute))
	echo := entity.NewMethod[string, string](brief, "echo")
	handlers := j.with(report.Handle(r.events(j)), echo.Handle(func(c *entity.Context[string], text string) (string, error) {
		*c.State = text
		return text, nil
	}))
	onDisk(t, handlers, func(c *cluster, disk *store.Memory) {
		wantCopies := func(when string, want int) {
			advance(3 * time.Minute)
			size := 0
			c.must(disk.Range(nil, []byte{0xff}, func(key, value []byte) error { size += len(key) + len(value); return nil }))
			equal(c, "stored copies "+when, size/len(largeText), want)
		}
		r.broken.Store(true)
		j.write(&c.user, "ada", "bad", largeText)
		c.must(j.try(&c.user, "ada", func(t *turn) { t.State.Notes = []string{largeText} }))
		c.must(errOf(echo.Call(c.Context(), c, "ada", largeText, entity.Key("k"))))
		wantCopies("after an entity and a key have expired", 3)
		r.broken.Store(false)
		wantCopies("after the projection has caught up", 2)
		c.must(j.kind.EraseHistory(c.Context(), c, "ada"))
		wantCopies("without the history", 1)
		c.must(j.kind.Delete(c.Context(), c, "ada"))
		wantCopies("without the entity", 0)
	})
}
