package bank

import (
	"context"
	"errors"
	"fmt"
	"strconv"
	"sync"
	"sync/atomic"
	"time"

	"github.com/pando-go/pando/clusterd/entity"
)

// StartReaders watches and follows the accounts "0" to n-1. Account i is read through callerOf(i), which
// must return another caller after that one has stopped. The test must call finish, which checks that the
// readers have caught up with the settled accounts, and stops them.
func (b *Books) StartReaders(n int, callerOf func(i int) entity.Caller) (finish func()) {
	ctx, stop := context.WithCancel(b.t.Context())
	var running sync.WaitGroup
	var readers []*reader
	for i := range n {
		r := &reader{program: b.program, id: strconv.Itoa(i), caller: func() entity.Caller { return callerOf(i) }}
		readers = append(readers, r)
		running.Go(func() { b.keepReading(ctx, r, r.watch) })
		running.Go(func() { b.keepReading(ctx, r, r.follow) })
	}
	return func() {
		defer running.Wait()
		defer stop()
		for _, r := range readers {
			if !b.t.Failed() {
				b.eventually(func() error { return r.checkCaughtUp(ctx) })
			}
		}
	}
}

// keepReading resumes a read when its caller has been replaced. Nothing else may end the read.
func (b *Books) keepReading(ctx context.Context, r *reader, read func(context.Context, entity.Caller) error) {
	for ctx.Err() == nil {
		via := r.caller()
		if err := read(ctx, via); !errors.Is(err, entity.ErrRetryable) {
			b.t.Errorf("a live read of account %s has ended: %v", r.id, err)
			return
		}
		for ctx.Err() == nil && r.caller() == via {
			time.Sleep(100 * time.Millisecond)
		}
	}
}

// reader watches and follows one account.
type reader struct {
	program           *Program
	id                string
	caller            func() entity.Caller
	watched, followed atomic.Int64 // the latest number of bookings
	cursor            entity.Cursor
}

func (r *reader) watch(ctx context.Context, via entity.Caller) error {
	least := r.watched.Load()
	for a, err := range r.program.get.Watch(ctx, via, r.id, none{}) {
		if err != nil {
			return err
		}
		n := int64(a.Bookings)
		if n < least {
			return fmt.Errorf("the watcher got %d bookings after %d", n, r.watched.Load())
		}
		r.watched.Store(n)
		least = n + 1
	}
	return nil
}

func (r *reader) follow(ctx context.Context, via entity.Caller) error {
	for record, err := range r.program.accounts.Follow(ctx, via, r.id, r.cursor) {
		if err != nil {
			return err
		}
		if event, _ := r.program.booked.From(record); int64(event.Number) != r.followed.Load()+1 {
			return fmt.Errorf("the follower got booking %d after %d", event.Number, r.followed.Load())
		}
		r.followed.Add(1)
		r.cursor = record.Cursor()
	}
	return nil
}

func (r *reader) checkCaughtUp(ctx context.Context) error {
	a, err := r.program.get.Call(ctx, r.caller(), r.id, none{})
	watched, followed, want := r.watched.Load(), r.followed.Load(), int64(a.Bookings)
	if err == nil && (watched != want || followed != want) {
		return fmt.Errorf("the watcher of account %s has %d bookings and its follower %d, want %d", r.id, watched, followed, want)
	}
	return err
}
