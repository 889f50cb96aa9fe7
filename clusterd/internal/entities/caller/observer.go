package caller

import (
	"context"

	"github.com/pando-go/pando/clusterd/internal/entities/durablepb"
)

type observerKey struct{}

// WithObserver returns a context whose calls report their final outcome to f, on the calling goroutine.
// Live reads report each new result, including an empty first page of events, and their final failure.
func WithObserver(ctx context.Context, f func(Request, *durablepb.Outcome)) context.Context {
	return context.WithValue(ctx, observerKey{}, f)
}

func notifyObserver(ctx context.Context, r Request, outcome *durablepb.Outcome) {
	if f, ok := ctx.Value(observerKey{}).(func(Request, *durablepb.Outcome)); ok {
		f(r, outcome)
	}
}
