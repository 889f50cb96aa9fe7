package entity_test

import (
	"errors"
	"fmt"
	"math"
	"sync/atomic"
	"testing"
	"time"

	"github.com/pando-go/pando/clusterd/entity"
	"github.com/pando-go/pando/clusterd/entity/entitytest"
)

func TestRetryAfterSetsThePause(t *testing.T) {
	const ms = time.Millisecond
	for name, c := range map[string]struct {
		err              error
		earliest, latest time.Duration // of the outcome
		want             string
	}{
		"plain":              {entity.RetryAfter(5*time.Minute, errBroken), 5 * time.Minute, 5 * time.Minute, "paid"},
		"wrapped":            {fmt.Errorf("pay: %w", entity.RetryAfter(time.Minute, errBroken)), time.Minute, time.Minute, "paid"},
		"nil":                {entity.RetryAfter(time.Minute, nil), time.Minute, time.Minute, "paid"},
		"tiny":               {entity.RetryAfter(1, errBroken), 200 * ms, 200 * ms, "paid"},
		"zero":               {entity.RetryAfter(0, errBroken), 100 * ms, 200 * ms, "paid"},
		"negative":           {entity.RetryAfter(math.MinInt64, errBroken), 100 * ms, 200 * ms, "paid"},
		"beyond GiveUpAfter": {entity.RetryAfter(math.MaxInt64, errBroken), time.Hour, time.Hour, unknown},
		"declared error":     {entity.RetryAfter(time.Minute, errFunds), 0, 0, rejected},
	} {
		t.Run(name, func(t *testing.T) {
			entitytest.Run(t, program(entity.GiveUpAfter(time.Hour)), func(k *entitytest.Kit) {
				var n, took atomic.Int64
				u, began := &user{k, k}, time.Now()
				u.startEach("ada", taskScripts.add(taskScript{func(*entity.Attempt) (string, error) {
					if n.Add(1) == 1 {
						return "", c.err
					}
					return "paid", nil
				}, func(*turn) error { took.Store(int64(time.Since(began))); return nil }}))
				k.Advance(2 * time.Hour)
				u.wantNotes("ada", c.want)
				if got := time.Duration(took.Load()); got < c.earliest || got > c.latest {
					k.Errorf("got the outcome after %v, want %v to %v", got, c.earliest, c.latest)
				}
			})
		})
	}
}

func TestRetryAfterDoesNotDelayACancellation(t *testing.T) {
	for _, pause := range []time.Duration{time.Hour, math.MaxInt64} {
		onShardWith(t, entity.Config{}, program(entity.GiveUpAfter(math.MaxInt64)), func(s *shard) {
			var n atomic.Int32
			s.startEach("ada", attempts(func(*entity.Attempt) (string, error) { n.Add(1); return "", entity.RetryAfter(pause, errBroken) }))
			advance(time.Minute)
			s.do("ada", func(c *turn) { c.Cancel("job") })
			s.wantNotes("ada", unknown)
			advance(2 * time.Hour)
			equal(s, "attempts", n.Load(), 1)
		})
	}
}

func TestRetryAfterInAJob(t *testing.T) {
	var n atomic.Int32
	job := entity.Job("report", "1 0 * * *", "UTC", func(*entity.Attempt, time.Time) error {
		n.Add(1)
		return entity.RetryAfter(25*time.Minute, errBroken)
	})
	entitytest.Run(t, []entity.Handler{job}, func(k *entitytest.Kit) {
		k.Advance(2 * time.Hour)
		equal(k, "attempts", n.Load(), 3)
	})
}

func TestRetryAfterIsTransparentInATurn(t *testing.T) {
	equal(t, "matches its cause", errors.Is(entity.RetryAfter(time.Hour, errBroken), errBroken), true)
	onShard(t, func(s *shard) {
		s.want(<-s.begin("ada", failWith(entity.RetryAfter(time.Hour, errBroken))), permanent, "failed: broken")
		s.want(<-s.begin("ada", failWith(entity.RetryAfter(time.Hour, errFunds))), rejected, "insufficient_funds")
	})
}
