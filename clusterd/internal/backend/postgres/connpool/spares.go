package connpool

import (
	"cmp"
	"context"
	"slices"
	"sync"
	"time"

	"github.com/jackc/pgx/v5/pgxpool"
)

const (
	// closingTime is how long pgxpool keeps the slot of a connection that did not answer a ping.
	closingTime = 15 * time.Second
	// spareIdleTime is how long an unused spare stays open.
	spareIdleTime = 2 * time.Second
	// sparePollInterval is how often a transaction looks for a connection while all spares are in use.
	sparePollInterval = 10 * time.Millisecond
)

// spares stands in for the slots of the application's pool that are stuck on a silent server. pgxpool gives
// an attempt to connect two minutes, and offers no way to cancel it. Such a slot has no connection to the
// new primary, so one spare for each stays within the application's limit.
//
// A spare is a pool of one connection, with the hooks and credentials of the application's pool.
type spares struct {
	app *pgxpool.Pool

	mu         sync.Mutex
	connecting int         // slots whose attempts to connect are overdue
	closing    []time.Time // when slots lost their pings
	silent     bool        // no spare has connected since the last timeout
	inUse      int
	idle       []idleSpare
}

type idleSpare struct {
	pool   *pgxpool.Pool
	expiry *time.Timer // closes the pool
}

// noteTimeout records that the application's pool did not deliver a connection in time.
func (s *spares) noteTimeout(lostPing bool) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.silent, s.connecting = true, int(s.app.Stat().ConstructingConns())
	if lostPing {
		s.closing = append(s.closing, time.Now())
	}
}

// stuckSlots returns the number of spares that may be open. Callers hold the lock.
func (s *spares) stuckSlots() int {
	if s.connecting+len(s.closing) == 0 {
		return 0
	}
	stat := s.app.Stat()
	s.connecting = min(s.connecting, int(stat.ConstructingConns()))
	s.closing = slices.DeleteFunc(s.closing, func(at time.Time) bool { return time.Since(at) > closingTime })
	s.closing = s.closing[:min(len(s.closing), int(stat.AcquiredConns()))]
	return s.connecting + len(s.closing)
}

// needed reports whether asking the application's pool would wait for a stuck slot, or add another one.
func (s *spares) needed() bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.stuckSlots() == 0 {
		return false
	}
	stat := s.app.Stat()
	return stat.IdleConns() == 0 && (s.silent || stat.TotalConns() >= stat.MaxConns())
}

// acquire returns a spare and its connection. If it returns neither those nor an error, try again.
func (s *spares) acquire(ctx context.Context) (*pgxpool.Pool, *pgxpool.Conn, error) {
	spare, err := s.take()
	if spare == nil {
		time.Sleep(sparePollInterval)
		return nil, nil, err
	}
	c, err := spare.Acquire(ctx)
	if err != nil {
		spare.Close() // cancels the attempt
		s.release(spare)
		if isTimeout(err) {
			err = nil
		}
		return nil, nil, err
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	s.silent = false
	return spare, c, nil
}

// take returns nil if all spares are in use.
func (s *spares) take() (spare *pgxpool.Pool, err error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.inUse >= s.stuckSlots() {
		return nil, nil
	}
	for ; spare == nil && len(s.idle) > 0; s.idle = s.idle[1:] {
		if s.idle[0].expiry.Stop() {
			spare = s.idle[0].pool
		}
	}
	if spare == nil {
		if spare, err = newSpare(s.app.Config()); err != nil {
			return nil, err
		}
	}
	s.inUse++
	return spare, nil
}

// release keeps a spare only if it has a connection, and the application's pool cannot open another.
func (s *spares) release(spare *pgxpool.Pool) {
	keep := spare.Stat().TotalConns() > 0 && s.needed()
	if !keep {
		spare.Close()
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	s.inUse--
	if keep {
		s.idle = append(s.idle, idleSpare{spare, time.AfterFunc(spareIdleTime, spare.Close)})
	}
}

func newSpare(cfg *pgxpool.Config) (*pgxpool.Pool, error) {
	neverPing := func(context.Context, pgxpool.ShouldPingParams) bool { return false }
	if o := cfg.New2Options; o != nil { // NewWithConfig panics on the configuration of such a pool
		o.MaxConns, o.MinConns, o.MinIdleConns, o.ShouldPing = 1, new(int32), new(int32), neverPing
		o.ConnectTimeout = new(responseTimeout)
		return pgxpool.New2(context.Background(), cfg.ConnString(), *o)
	}
	cfg.MaxConns, cfg.MinConns, cfg.MinIdleConns, cfg.ShouldPing = 1, 0, 0, neverPing
	cfg.ConnConfig.ConnectTimeout = min(cmp.Or(cfg.ConnConfig.ConnectTimeout, responseTimeout), responseTimeout)
	return pgxpool.NewWithConfig(context.Background(), cfg)
}
