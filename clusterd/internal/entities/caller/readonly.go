package caller

import (
	"context"

	"github.com/pando-go/pando/clusterd/internal/entities/durablepb"
	"github.com/pando-go/pando/clusterd/internal/entities/typed"
)

type readOnlyKey struct{}

// WithReadOnly returns a context whose calls fail unless they are queries.
func WithReadOnly(ctx context.Context) context.Context {
	return context.WithValue(ctx, readOnlyKey{}, true)
}

// writeForbidden is not a bad call, because the program is at fault and not its client.
var writeForbidden = typed.Errorf(durablepb.Outcome_INVALID, "the function of entityhttp.Read must not write: use entityhttp.Call")

func isReadOnly(ctx context.Context) bool { return ctx.Value(readOnlyKey{}) != nil }
