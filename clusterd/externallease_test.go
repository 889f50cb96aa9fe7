package clusterd

import (
	"context"
	"errors"
	"log/slog"
	"path/filepath"
	"strings"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/pando-go/pando/clusterd/engine/downing"
	"github.com/pando-go/pando/clusterd/internal/membership"
	"github.com/pando-go/pando/clusterd/lease"
)

func TestLeaseConfig(t *testing.T) {
	for _, c := range []struct {
		name string
		s    downing.Strategy
		text string // "" = good
	}{
		{"good", lease.Majority{Store: slowStore{}}, ""},
		{"no store", lease.Majority{}, "without a Store"},
		{"no lease", downing.LeaseMajority{}, "requires a lease store"},
		{"pointer without a store", &lease.Majority{}, "without a Store"},
		{"pointer without a lease", &downing.LeaseMajority{}, "requires a lease store"},
		{"too short", lease.Majority{TTL: time.Second, Store: slowStore{}}, "at least Timing.LeaseFor"},
	} {
		cfg := Config{Name: "x", Listen: "127.0.0.1:0", Seeds: []string{"127.0.0.1:1"}, Downing: c.s}
		err := cfg.validate()
		if (err == nil) != (c.text == "") || err != nil && !strings.Contains(err.Error(), c.text) {
			t.Errorf("%s: got %v, want %q", c.name, err, c.text)
		}
	}
}

// slowStore never answers before its context ends.
type slowStore struct{}

func (slowStore) Acquire(ctx context.Context, _ string, _ time.Duration) (lease.Grant, error) {
	<-ctx.Done()
	return lease.Grant{}, ctx.Err()
}

func (slowStore) Renew(ctx context.Context, _ string, _ time.Duration, _ string) (lease.Grant, error) {
	<-ctx.Done()
	return lease.Grant{}, lease.ErrLost
}

func (slowStore) Release(ctx context.Context, _ string) error {
	<-ctx.Done()
	return errors.New("no answer")
}

// TestLeaseWorkerBoundsAStore: a store that does not answer is given up in time to claim
// again, and a stop waits no longer than its context.
func TestLeaseWorkerBoundsAStore(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var answers []claimResult
		c := newLeaseWorker(slowStore{}, slog.New(slog.DiscardHandler), func(a claimResult) { answers = append(answers, a) })
		began := time.Now()
		c.enqueue(membership.Claim{Stamp: 1, Owner: "a", TTL: 4 * time.Second})
		c.enqueue(membership.Claim{Stamp: 2, Owner: "a", TTL: 4 * time.Second, Renew: true})
		time.Sleep(5 * time.Second)
		synctest.Wait()
		want := []claimResult{{"a", membership.Denied{Stamp: 1}}, {"a", membership.Denied{Stamp: 2, Lost: true}}}
		if len(answers) != 2 || answers[0] != want[0] || answers[1] != want[1] {
			t.Errorf("got %v, want %v", answers, want)
		}
		for range 2 * claimLimit { // what finds no room is forgotten
			c.enqueue(membership.Claim{Owner: "a", Release: true})
		}
		ctx, cancel := context.WithTimeout(t.Context(), time.Second)
		defer cancel()
		c.stop(ctx)
		if took := time.Since(began); took > 7*time.Second {
			t.Errorf("stopped after %v, want 6 s", took)
		}
	})
	var none *leaseWorker // of a node without a store
	none.enqueue(membership.Claim{})
	none.stop(t.Context())
}

// lateStore grants the lease only once its gate is open, whatever the context says.
type lateStore struct {
	lease.Store
	gate  chan struct{}
	asked atomic.Int32
}

func (s *lateStore) Acquire(ctx context.Context, owner string, ttl time.Duration) (lease.Grant, error) {
	s.asked.Add(1)
	<-s.gate
	return s.Store.Acquire(context.WithoutCancel(ctx), owner, ttl)
}

// TestLateClaimIsGivenBack: a node is removed while its claims wait for the store. What they get
// is given back, or nobody would have the lease until it has expired.
func TestLateClaimIsGivenBack(t *testing.T) {
	const ttl = 4 * time.Second
	for name, waits := range map[string]time.Duration{"under way": 0, "queued": ttl + time.Second} {
		t.Run(name, func(t *testing.T) {
			file := &lease.File{Path: filepath.Join(t.TempDir(), "lease")}
			nodeTest(t, func(t *testing.T, c *cluster) {
				store := &lateStore{Store: lease.New(file), gate: make(chan struct{})}
				cfg := c.config("a:1")
				cfg.Seeds, cfg.Downing = []string{"a:1"}, lease.Majority{TTL: ttl, Store: store}
				n := c.start(cfg)
				c.eventually("a claim", func() bool { return store.asked.Load() > 0 })
				time.Sleep(waits)
				former := n.self()
				if err := n.Down(t.Context(), "a:1"); err != nil {
					t.Fatal(err)
				}
				c.eventually("the next incarnation", func() bool { return n.self() != former })
				close(store.gate)
				synctest.Wait()
				if r, err := file.Load(t.Context()); err != nil || r.Number == 0 || r.Owner == former.String() {
					t.Errorf("got %+v, %v; want a lease that was granted, and that %v does not hold", r, err, former)
				}
			})
		})
	}
}

// TestLeaseByPointer: a *lease.Majority is a strategy too, so its store must be asked.
func TestLeaseByPointer(t *testing.T) {
	nodeTest(t, func(t *testing.T, c *cluster) {
		cfg := c.config("a:1")
		cfg.Downing = &lease.Majority{Store: lease.New(&lease.File{Path: filepath.Join(t.TempDir(), "lease")})}
		c.eventually("the node may act", c.start(cfg).MayAct)
	})
}
