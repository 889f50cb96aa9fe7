package router

import (
	"context"
	"fmt"
)

// termKey is the key of an entity's term in its contexts.
type termKey struct{}

// term is an epoch in a cluster, or in a log that outlives clusters.
type term struct {
	scope string
	epoch uint64
}

// WithTerm returns a context that carries the term under which an entity runs.
func WithTerm(ctx context.Context, scope string, epoch uint64) context.Context {
	return context.WithValue(ctx, termKey{}, term{scope, epoch})
}

// Term returns the term set by [WithTerm] as a string that sorts by age, oldest first, or "".
func Term(ctx context.Context) string {
	if t, ok := ctx.Value(termKey{}).(term); ok {
		return fmt.Sprintf("%s%016x", t.scope, t.epoch)
	}
	return ""
}
