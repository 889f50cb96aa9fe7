package postgres

import (
	"context"
	"errors"
	"runtime"
	"time"
)

const (
	maxQueuedLoads = 16 << 10
	maxLoadBatch   = 128
)

var errTooManyLoads = errors.New("too many reads are waiting for the database")

// loader combines the reads that queue up during one query into the next.
type loader[K, V any] struct {
	d     *Driver
	query func(context.Context, int64, []K) ([]V, error)
	queue chan load[K, V]
}

type load[K, V any] struct {
	key  K
	done func(V, error)
}

func newLoader[K, V any](d *Driver, query func(context.Context, int64, []K) ([]V, error)) loader[K, V] {
	return loader[K, V]{d, query, make(chan load[K, V], maxQueuedLoads)}
}

// add queues a read, or fails it if err is not nil or the queue is full.
func (l loader[K, V]) add(key K, done func(V, error), err error) {
	if err == nil {
		select {
		case l.queue <- load[K, V]{key, done}:
			return
		default:
			err = errTooManyLoads
		}
	}
	done(*new(V), err)
}

// await queues a read, and waits for its result.
func (l loader[K, V]) await(ctx context.Context, key K) (V, error) {
	var value V
	done := make(chan error, 1)
	l.add(key, func(v V, err error) { value = v; done <- err }, nil)
	select {
	case err := <-done:
		return value, err
	case <-ctx.Done():
		return *new(V), ctx.Err()
	}
}

func (l loader[K, V]) run(ctx context.Context) {
	for {
		select {
		case <-ctx.Done():
			return
		case first := <-l.queue:
			runtime.Gosched() // shard actors that are about to load then share the query
			l.read(ctx, l.gather(first))
		}
	}
}

func (l loader[K, V]) gather(first load[K, V]) []load[K, V] {
	batch := []load[K, V]{first}
	for len(batch) < maxLoadBatch {
		select {
		case next := <-l.queue:
			batch = append(batch, next)
		default:
			return batch
		}
	}
	return batch
}

func (l loader[K, V]) read(ctx context.Context, batch []load[K, V]) {
	keys, began := make([]K, len(batch)), time.Now()
	for i, load := range batch {
		keys[i] = load.key
	}
	values, err := l.query(ctx, l.d.epoch.Load(), keys)
	l.d.loadTimes.Add(time.Since(began))
	l.d.noteError(ctx, "load", err)
	if err != nil {
		values = make([]V, len(batch))
	}
	for i, load := range batch {
		load.done(values[i], err)
	}
}
