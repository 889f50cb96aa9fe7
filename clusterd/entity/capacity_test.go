package entity_test

import (
	"errors"
	"fmt"
	"sync/atomic"
	"testing"
	"time"

	"github.com/pando-go/pando/clusterd"
	"github.com/pando-go/pando/clusterd/entity"
	"github.com/pando-go/pando/clusterd/internal/entities"
	"github.com/pando-go/pando/clusterd/internal/entities/durablepb"
)

// whenFull runs a test for each way in which a shard can be full. text is a part of its refusals.
func whenFull(t *testing.T, test func(s *shard, fill func(), text string)) {
	for text, capacity := range map[string]entities.Capacity{"disks": {Full: true}, "memory limit": {MemoryFull: true}} {
		t.Run(text, func(t *testing.T) {
			onShard(t, func(s *shard) { test(s, func() { advance(0); s.set(func() { s.capacity = capacity }) }, text) })
		})
	}
}

func TestFullShardRefusesOnlyGrowth(t *testing.T) {
	whenFull(t, func(s *shard, fill func(), text string) {
		s.must(s.add("ada", 10, entity.Key("old")))
		fill()
		err := note.Call(s.soon(), s, "ada", "more")
		s.want(err, retryable, text)
		equal(s, "matches ErrDiskFull", errors.Is(err, clusterd.ErrDiskFull), s.Capacity(0).Full)
		s.want(errOf(add.Call(s.soon(), s, "ada", 1, entity.Key("new"))), retryable, text)
		s.must(errors.Join(s.add("ada", 10, entity.Key("old")), s.add("ada", -1)))
		s.wantBalance("ada", 9)
		s.must(run.Call(s.soon(), s, "ada", script(func(c *turn) error { c.Delete(); return nil }), entity.Key("delete")))
	})
}

func TestTimersSendsAndOutcomesWaitForSpace(t *testing.T) {
	whenFull(t, func(s *shard, fill func(), _ string) {
		var charges atomic.Int32
		stall[*durablepb.Delivery](s, 1)
		s.do("ada", func(c *turn) {
			add.After(c, "t", time.Second, 1)
			add.SendOr(c, "bob", 2, refund)
			work.Start(c, "pay", attempts(func(*entity.Attempt) (string, error) { charges.Add(1); time.Sleep(time.Second); return "paid", nil }))
		})
		fill()
		advance(5 * time.Minute)
		equal(s, "states", len(listIDs(&s.user, accounts)), 0)
		s.restart(0, program()...) // with more space
		advance(time.Minute)
		equal(s, "states", fmt.Sprint(s.account("ada"), s.account("bob")), "{1 [paid]} {2 []}")
		equal(s, "charges", charges.Load(), 1)
	})
}

func TestReceiptsCountTowardMemoryLimit(t *testing.T) {
	onShard(t, func(s *shard) {
		s.must(errOf(pad.Call(s.Context(), s, "ada", 10_000, entity.Key("k"))))
		if got := s.state.HeapBytes(); got < 10_000 {
			s.Errorf("got %d bytes, want the stored reply included", got)
		}
	})
}
