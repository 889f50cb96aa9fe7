package entity_test

import (
	"errors"
	"testing"
	"time"

	"github.com/pando-go/pando/clusterd/entity"
	"github.com/pando-go/pando/clusterd/internal/entities/shardstate"
)

// wantKeysRemoved checks that expired keys take no space. Rows keep them for up to another lifetime.
func (s *shard) wantKeysRemoved(lifetime time.Duration) {
	s.Helper()
	advance(lifetime)
	equal(s, "usage of the rows", s.db.State().Usage(), shardstate.Usage{})
	equal(s, "usage", s.state.Usage(), shardstate.Usage{})
}

func TestKeyRepeatsResultsAndRejections(t *testing.T) {
	onDiskAndInMemory(t, func(s *shard) {
		s.want(s.add("ada", -1, entity.Key("out")), rejected, "")
		s.must(s.add("ada", 5, entity.Key("in")))
		s.must(s.add("bob", 7, entity.Key("in")))
		s.want(s.add("ada", -1, entity.Key("out")), rejected, "1 missing")
		s.want(s.add("ada", 6, entity.Key("in")), permanent, "different request")
		s.want(errOf(pad.Call(s.Context(), s, "ada", 5, entity.Key("in"))), permanent, "different request")

		s.must(accounts.Delete(s.Context(), s, "ada"))
		s.restart(59*time.Minute, program()...)
		reply, err := add.Call(s.Context(), s, "ada", 5, entity.Key("in"))
		s.must(err)
		equal(s, "reply", reply, 5)
		s.wantBalance("ada", 0)

		advance(2 * time.Minute)
		s.want(run.Call(s.Context(), s, "ada", failWith(errBroken), entity.Key("in")), permanent, "broken") // the key has expired
		s.wantKeysRemoved(time.Hour)
		s.must(s.add("ada", 6, entity.Key("in")))
	})
}

func TestKeyIsNotUsedUpByFailure(t *testing.T) {
	onShard(t, func(s *shard) {
		s.want(run.Call(s.Context(), s, "ada", failWith(errBroken), entity.Key("k")), permanent, "broken")
		s.must(s.add("ada", 1, entity.Key("k")))
	})
}

func TestConcurrentCallsWithOneKeyApplyOnce(t *testing.T) {
	onShard(t, func(s *shard) {
		s.pauseCommits()
		call := func() error { return s.add("ada", 5, entity.Key("k")) }
		first, second := background(call), background(call)
		equal(s, "replies before the commit", len(first)+len(second), 0)
		s.resumeCommits()
		s.must(errors.Join(<-first, <-second))
		s.wantBalance("ada", 5)
	})
}

func TestKeySurvivesNewFieldAndNewMethodName(t *testing.T) {
	type before struct{ N int }
	type after struct{ Added, N int }
	old := entity.NewCommand[before](entity.Define[int]("k", entity.KeyTTL(24*time.Hour)), "old")
	renamed := entity.NewCommand[after](entity.Define[int]("k"), "new", "old")
	onShard(t, func(s *shard) {
		s.restart(0, old.Handle(func(*entity.Context[int], before) error { return nil }))
		s.must(old.Call(s.Context(), s, "a", before{1}, entity.Key("k")))
		s.restart(23*time.Hour, renamed.Handle(func(*entity.Context[int], after) error { return errBroken }))
		s.must(renamed.Call(s.Context(), s, "a", after{N: 1}, entity.Key("k")))
		s.want(renamed.Call(s.Context(), s, "a", after{1, 1}, entity.Key("k")), permanent, "different request")
	})
}

func TestEntityAtKeyLimitRefusesOnlyItsNewKeys(t *testing.T) {
	onShardInMemory(t, func(s *shard) {
		s.must(s.add("ada", 1, entity.Key("old")))
		s.must(errOf(pad.Call(s.Context(), s, "ada", 2<<20, entity.Key("large"))))
		s.want(errOf(add.Call(s.soon(), s, "ada", 1, entity.Key("new"))), retryable, "too many idempotency keys")
		s.must(errors.Join(s.add("ada", 1, entity.Key("old")), s.add("ada", 1), s.add("bob", 1, entity.Key("new"))))
		s.wantBalance("ada", 3)
	})
}

func TestKeyFromTaskLastsAsLongAsItsRetries(t *testing.T) {
	for name, c := range map[string]struct {
		outage  time.Duration
		outcome string
	}{
		"retried after the kind's KeyTTL": {20 * time.Hour, "paid"},
		"retried after the key is gone":   {72 * time.Hour, unknown},
	} {
		t.Run(name, func(t *testing.T) {
			onDiskAndInMemory(t, func(s *shard) {
				began := time.Now()
				s.do("ada", func(t *turn) {
					work.Start(t, "pay", attempts(func(a *entity.Attempt) (string, error) {
						time.Sleep(time.Second) // the shard forgets expired keys meanwhile
						if _, err := add.Call(a, a, "bob", 5, entity.Key(a.Key)); err != nil || time.Since(began) > time.Hour {
							return "paid", err
						}
						return awaitCancel(a)
					}))
				})
				advance(2 * time.Second)
				s.restart(c.outage, program()...)
				advance(2 * time.Second)
				s.wantBalance("bob", 5)
				s.wantNotes("ada", c.outcome)
				advance(6 * time.Hour)
				s.wantKeysRemoved(25 * time.Hour)
			})
		})
	}
}
