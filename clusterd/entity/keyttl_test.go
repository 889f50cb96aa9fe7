package entity_test

import (
	"testing"
	"time"

	"github.com/pando-go/pando/clusterd/entity"
	"github.com/pando-go/pando/clusterd/internal/entities"
)

// The task's first attempt stores a key with the short lifetime, and the second runs with the long one.
func TestLongerDefaultKeyTTLRepeatsNoCallOfATask(t *testing.T) {
	onShard(t, func(s *shard) {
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
		s.limits.KeyTTL, s.limits.MinKeyTTL = entities.DiskKeyTTL, entities.CappedKeyTTL
		s.restart(30*time.Hour, program()...)
		advance(2 * time.Second)
		s.wantBalance("bob", 5)
		s.wantNotes("ada", unknown)
	})
}
