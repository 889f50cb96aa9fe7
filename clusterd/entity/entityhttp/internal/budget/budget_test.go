package budget

import (
	"math/rand/v2"
	"sync"
	"testing"
	"testing/synctest"
	"time"
)

const poolSize = 4 << 20

// fullPool returns a pool, and the two shares that fill its large tier.
func fullPool(t *testing.T) (*Pool, [2]*Share) {
	p := NewPool(poolSize)
	shares := [2]*Share{p.NewShare(), p.NewShare()}
	for _, s := range shares {
		wantReserve(t, s, 100*poolSize, Wait{}, nil, 0)
	}
	return p, shares
}

func wantReserve(t *testing.T, s *Share, bytes int64, wait Wait, want error, after time.Duration) {
	t.Helper()
	start := time.Now()
	if err := s.Reserve(t.Context(), bytes, wait); err != want || time.Since(start) != after {
		t.Errorf("%d bytes: got %v after %v, want %v after %v", bytes, err, time.Since(start), want, after)
	}
}

func TestLargeSharesDelayOnlyLargeOnes(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		p, held := fullPool(t)
		wait := Wait{Timeout: time.Minute}
		wantReserve(t, p.NewShare(), maxMedium, wait, nil, 0)
		wantReserve(t, p.NewShare(), maxMedium+1, wait, ErrFull, time.Minute)
		time.AfterFunc(time.Second, func() { wantReserve(t, held[0], maxMedium, Wait{}, nil, 0) })
		wantReserve(t, p.NewShare(), poolSize, wait, nil, time.Second)
	})
}

func TestLongBacklogRefusesImmediately(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		p, _ := fullPool(t)
		for range 2 * maxBacklog {
			go p.NewShare().Reserve(t.Context(), poolSize, Wait{Timeout: time.Minute})
		}
		synctest.Wait()
		wantReserve(t, p.NewShare(), poolSize, Wait{Timeout: time.Second}, ErrFull, 0)
		wantReserve(t, p.NewShare(), poolSize, Wait{Timeout: time.Second, Patient: true}, ErrFull, time.Second)
	})
}

func TestWaiterEvictsOverdueShare(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		p, held := fullPool(t)
		time.Sleep(time.Hour)
		held[0].OnEviction(func() { go held[0].Close() })
		wantReserve(t, p.NewShare(), poolSize, Wait{Timeout: time.Minute}, nil, evictAfter)
	})
}

func TestConcurrentUseLeaksNothing(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		p, random := NewPool(poolSize), rand.New(rand.NewPCG(1, 2))
		delay := func() time.Duration { return time.Duration(random.IntN(5)) * time.Second }
		var users sync.WaitGroup
		for range 100 {
			s, end := p.NewShare(), delay()
			users.Go(func() { time.Sleep(end); s.Close() })
			for range 4 {
				start, bytes, wait := delay(), int64(poolSize>>random.IntN(9)), Wait{Timeout: delay()}
				users.Go(func() { time.Sleep(start); _ = s.Reserve(t.Context(), bytes, wait) })
			}
		}
		users.Wait()
		for _, tier := range []tier{p.medium, p.large} {
			if tier.used != 0 || tier.backlog != 0 || len(tier.holders)+tier.waiters.Len() > 0 {
				t.Errorf("got %+v, want an empty tier", tier)
			}
		}
	})
}
