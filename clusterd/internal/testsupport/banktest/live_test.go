package banktest

import (
	"context"
	"errors"
	"fmt"
	"sync"
	"sync/atomic"
	"time"

	"github.com/pando-go/pando/clusterd/entity"
)

// This file has the watchers and followers of the accounts.

var (
	// booked is the number of steps that an account has booked, including this one.
	booked   = entity.NewEvent[int](accounts, "booked")
	bookings = entity.NewQuery[none, int](accounts, "bookings")
)

func (a *account) bookings() (total int) {
	for _, n := range a.Steps {
		total += n
	}
	return total
}

func bookingsHandler() entity.Handler {
	return bookings.Handle(func(a *account, _ none) (int, error) { return a.bookings(), nil })
}

// liveReader watches and follows one account.
type liveReader struct {
	id                string
	watched, followed atomic.Int64 // the latest number of bookings
	cursor            entity.Cursor
}

func (r *liveReader) watch(ctx context.Context, via entity.Caller) error {
	least := r.watched.Load()
	for n, err := range bookings.Watch(ctx, via, r.id, none{}) {
		if err != nil {
			return err
		} else if int64(n) < least {
			return fmt.Errorf("the watcher got %d bookings after %d", n, r.watched.Load())
		}
		r.watched.Store(int64(n))
		least = int64(n) + 1
	}
	return nil
}

func (r *liveReader) follow(ctx context.Context, via entity.Caller) error {
	for record, err := range accounts.Follow(ctx, via, r.id, r.cursor) {
		if err != nil {
			return err
		} else if n, ok := booked.From(record); ok && int64(n) != r.followed.Add(1) {
			return fmt.Errorf("the follower got booking %d after %d", n, r.followed.Load()-1)
		}
		r.cursor = record.Cursor()
	}
	return nil
}

// startLiveReaders reads one account from the client, and one from each node. finish checks that the
// readers have caught up, and stops them.
func (s *scenario) startLiveReaders() (finish func()) {
	ctx, stop := context.WithCancel(s.T.Context())
	var running sync.WaitGroup
	readers := make([]liveReader, len(s.systems))
	for i := range readers {
		r := &readers[i]
		r.id = fmt.Sprint(i)
		running.Go(func() { s.keepReading(ctx, i, r.watch) })
		running.Go(func() { s.keepReading(ctx, i, r.follow) })
	}
	return func() {
		defer running.Wait()
		defer stop()
		for i := 0; i < len(readers) && !s.T.Failed(); i++ {
			r := &readers[i]
			want, err := bookings.Call(ctx, s.Node(1), r.id, none{})
			s.must(err)
			s.Eventually("the readers of account "+r.id+" have all bookings", func() bool {
				return r.watched.Load() == int64(want) && r.followed.Load() == int64(want)
			})
		}
	}
}

// keepReading resumes a read when its node has restarted. Nothing else may end the read.
func (s *scenario) keepReading(ctx context.Context, system int, read func(context.Context, entity.Caller) error) {
	for ctx.Err() == nil {
		sys := s.systems[system].Load()
		if err := read(ctx, caller{sys}); !errors.Is(err, entity.ErrRetryable) {
			s.T.Errorf("a live read on system %d has ended: %v", system, err)
			return
		}
		for ctx.Err() == nil && s.systems[system].Load() == sys {
			time.Sleep(100 * time.Millisecond)
		}
	}
}
