package router

import (
	"context"
	"errors"
	"slices"
	"sync"
	"time"

	"github.com/pando-go/pando/clusterd/internal/node/leavetime"
	"github.com/pando-go/pando/clusterd/internal/sharding/placement"
)

// waits bounds the goroutines that wait for confirmations. It is immutable.
type waits struct {
	ctx    context.Context // ends with the node's incarnation
	cancel context.CancelFunc

	// forOrder is for the waits that hold up a move. Those that begin in a leave take a share of its time.
	// The others get theirs from [Tokens.Leaving].
	forOrder context.Context
	expire   context.CancelFunc
	leaving  bool
}

func newWaits() *waits {
	w := new(waits)
	w.ctx, w.cancel = context.WithCancel(context.Background())
	w.forOrder, w.expire = context.WithCancel(w.ctx)
	return w
}

// Leaving limits the waits that have begun before this node's leave.
func (t *Tokens) Leaving() {
	w := t.waits.Load()
	t.waits.Store(&waits{ctx: w.ctx, cancel: w.cancel, forOrder: w.ctx, expire: func() {}, leaving: true})
	share, cancel := t.withinLeave(w)
	context.AfterFunc(share, func() { cancel(); w.expire() })
}

// withinLeave returns the context for a wait that holds up a move.
func (t *Tokens) withinLeave(w *waits) (context.Context, context.CancelFunc) {
	return leavetime.Of(t.sys).ForOrder(w.forOrder)
}

// noteTimeout records if a wait has ended because a leave was short of time.
func (t *Tokens) noteTimeout(w *waits, err error) {
	if errors.Is(err, context.DeadlineExceeded) || errors.Is(err, context.Canceled) && w.ctx.Err() == nil {
		t.unordered.Store(true)
	}
}

// ConfirmLeave asks all members, in the background, to confirm that their messages by way of this node have
// reached their homes. The function that it returns reports whether they have.
func (t *Tokens) ConfirmLeave() (confirmed func() bool) {
	ctx, done := t.waits.Load().ctx, make(chan struct{})
	var asks sync.WaitGroup
	for _, m := range t.View().Members {
		asks.Go(func() { t.ask(ctx, m.Node, leavingID, placement.Correction{}) })
	}
	go func() {
		asks.Wait()
		close(done)
		t.cfg.Poke()
	}()
	return func() bool {
		select {
		case <-done:
			return true
		default:
			return false
		}
	}
}

// TimedOut reports whether a leave has moved slots before it was confirmed that this keeps messages in order.
func (t *Tokens) TimedOut() bool { return t.unordered.Load() }

// firstPoll is how often a wait checks a local condition, at first.
const firstPoll = 50 * time.Microsecond

// pollEach waits until done has been true for each element, and reports whether that was so before ctx ended.
// It changes list.
func pollEach[T any](ctx context.Context, list []T, done func(T) bool) bool {
	for start := time.Now(); ; {
		if list = slices.DeleteFunc(list, done); len(list) == 0 {
			return true
		}
		select {
		case <-time.After(firstPoll + time.Since(start)/16):
		case <-ctx.Done():
			return false
		}
	}
}

// awaitAll waits until all channels are closed, or returns the error of ctx.
func awaitAll(ctx context.Context, list []<-chan struct{}) error {
	for _, done := range list {
		select {
		case <-done:
		case <-ctx.Done():
			return ctx.Err()
		}
	}
	return nil
}
