package client

import (
	"context"
	"log/slog"
	"slices"
	"sync"
	"sync/atomic"
	"time"
)

const lookupTimeout = 30 * time.Second

// seedList holds the addresses that a client knows without a gateway. It is never empty.
type seedList struct {
	addresses atomic.Pointer[[]string]
	stale     chan struct{}
	cancel    context.CancelFunc
	running   sync.WaitGroup
}

// newSeedList returns a list that the caller must close. If lookup is nil, the list never changes.
func newSeedList(addresses []string, lookup func(context.Context) ([]string, error), log *slog.Logger) *seedList {
	ctx, cancel := context.WithCancel(context.Background())
	s := &seedList{stale: make(chan struct{}), cancel: cancel}
	s.addresses.Store(new(slices.Clone(addresses)))
	if lookup != nil {
		s.running.Go(func() { s.run(ctx, lookup, log) })
	}
	return s
}

func (s *seedList) get() []string { return *s.addresses.Load() }

// refresh starts a lookup unless one is running. It does not wait, so that a slow lookup delays no failover.
func (s *seedList) refresh() {
	select {
	case s.stale <- struct{}{}:
	default:
	}
}

func (s *seedList) close() {
	s.cancel()
	s.running.Wait()
}

func (s *seedList) run(ctx context.Context, lookup func(context.Context) ([]string, error), log *slog.Logger) {
	for failing := false; ; {
		select {
		case <-s.stale:
		case <-ctx.Done():
			return
		}
		limited, cancel := context.WithTimeout(ctx, lookupTimeout)
		addresses, err := lookup(limited)
		cancel()
		switch {
		case err == nil && len(addresses) > 0:
			s.addresses.Store(&addresses)
		case err != nil && !failing && ctx.Err() == nil:
			log.Warn("cannot look up the addresses of the nodes", "error", err)
		}
		failing = err != nil
	}
}
