// Package batcher combines the requests that arrive during one round trip into the next.
//
// A request never waits for others to arrive, so batches form only under load. An idle [Batcher] has no
// goroutines, and needs no closing.
package batcher

import (
	"context"
	"slices"
	"sync"
	"sync/atomic"
)

// Batcher serves requests in the order of their arrival. It is safe for concurrent use. Its queue is bounded
// only by the number of callers.
type Batcher[In, Out any] struct {
	// Workers is the most batches that are served at a time. It must be positive.
	Workers int
	// Fit returns how many of the oldest requests fit into a batch, which has at least one. It must not block.
	Fit func([]Request[In, Out]) int
	// Serve must reply once to each request. Its context ends when no caller waits for the batch any more.
	Serve func(context.Context, []Request[In, Out])

	mu      sync.Mutex
	waiting []Request[In, Out]
	serving int // requests
	running int // workers
}

// Request is one call of [Batcher.Do].
type Request[In, Out any] struct {
	// Context ends when the caller no longer waits.
	Context context.Context
	// In is the caller's argument.
	In In

	reply chan result[Out]
}

type result[Out any] struct {
	out Out
	err error
}

// Reply passes the results to the caller. It does not block.
func (r Request[In, Out]) Reply(out Out, err error) { r.reply <- result[Out]{out, err} }

// Fail replies with an error.
func (r Request[In, Out]) Fail(err error) { r.reply <- result[Out]{err: err} }

// Do waits for the reply to a request. If ctx ends first, the request may still be served.
func (b *Batcher[In, Out]) Do(ctx context.Context, in In) (out Out, err error) {
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	r := Request[In, Out]{ctx, in, make(chan result[Out], 1)}
	b.mu.Lock()
	b.waiting = append(b.waiting, r)
	if b.running < b.Workers {
		b.running++
		go b.work()
	}
	b.mu.Unlock()
	select {
	case reply := <-r.reply:
		return reply.out, reply.err
	case <-ctx.Done():
		return out, ctx.Err()
	}
}

func (b *Batcher[In, Out]) work() {
	for batch := b.next(0); batch != nil; batch = b.next(len(batch)) {
		b.serve(batch)
	}
}

// next returns a worker's next batch, or nil if it must exit. It leaves the other workers an equal share.
func (b *Batcher[In, Out]) next(served int) []Request[In, Out] {
	b.mu.Lock()
	defer b.mu.Unlock()
	b.serving -= served
	b.waiting = slices.DeleteFunc(b.waiting, func(r Request[In, Out]) bool { return r.Context.Err() != nil })
	if len(b.waiting) == 0 {
		b.running, b.waiting = b.running-1, nil
		return nil
	}
	share := (len(b.waiting) + b.serving + b.Workers - 1) / b.Workers
	n := max(min(b.Fit(b.waiting), share, len(b.waiting)), 1)
	batch := slices.Clone(b.waiting[:n])
	b.waiting, b.serving = slices.Delete(b.waiting, 0, n), b.serving+n
	return batch
}

func (b *Batcher[In, Out]) serve(batch []Request[In, Out]) {
	ctx, cancel := context.WithCancel(context.Background())
	defer cancel()
	var gone atomic.Int64
	for _, r := range batch {
		defer context.AfterFunc(r.Context, func() {
			if gone.Add(1) == int64(len(batch)) {
				cancel()
			}
		})()
	}
	b.Serve(ctx, batch)
}
